package io.ackrecovery.pulsar.operations.hanging.ending;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.hanging.TransactionRequest;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.pulsar.guard.GuardedSubscription;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedBuffer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedSubscription;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch;
import io.ackrecovery.pulsar.operations.hanging.evidence.Examination;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * Carries out an operator's decision on this broker. Each step is durable and may be repeated.
 *
 * @param request names where other brokers have the transaction open, in case its coordinator has lost their records
 */
public record Ending(
        Examination found,
        TransactionRequest request,
        Decision decision,
        Coordinators coordinators,
        EvidenceSearch search) {

    /** Throws or fails with a {@link Refusal}. */
    public CompletableFuture<?> run(long now) {
        return run(retirement(now));
    }

    Retirement retirement(long now) {
        return id -> new UnassignedIds(coordinators, id.getMostSigBits(), List.of(id.getLeastSigBits())).retire(now);
    }

    /** Whether {@link #run} gets as far as its {@link Retirement}. */
    boolean retiresId() {
        try {
            refuseIfUnsafe();
            return !isUnheardOf() && needsRetirement();
        } catch (Refusal refused) {
            return false;
        }
    }

    private boolean needsRetirement() {
        return found.coordinatorAnswer().isUnassigned() && ruling().claimsId(decision);
    }

    private boolean isUnheardOf() {
        return found.coordinatorAnswer() instanceof CoordinatorAnswer.Forgotten
                && !ruling().isOpen()
                && found.holders().isEmpty()
                && ruling().decision().isEmpty();
    }

    CompletableFuture<?> run(Retirement retirement) {
        refuseIfUnsafe();
        if (isUnheardOf()) {
            // Perhaps a mistyped id, which must not get a decision.
            return found.coordinatorAnswer().isUnassigned() && !ruling().isScalable()
                    ? refuseUnassigned()
                    : CompletableFuture.completedFuture(null);
        }
        return store(retirement)
                .thenCompose(stored -> found.coordinatorAnswer() instanceof CoordinatorAnswer.Here here
                        ? endInCoordinator(here)
                        : CompletableFuture.completedFuture(null))
                .thenCompose(ended -> endInHolders(LoadedBuffer.class, decision))
                .thenCompose(ended -> request.messagesOnly()
                        ? CompletableFuture.completedFuture(null)
                        : endInHolders(LoadedSubscription.class, plan().acknowledgements()));
    }

    private CompletableFuture<Void> refuseUnassigned() {
        long coordinator = id().getMostSigBits();
        return coordinators.exists(coordinator).thenAccept(exists -> {
            throw contradiction((exists
                            ? "the coordinator has not assigned this number"
                            : "there is no transaction coordinator " + coordinator)
                    + ", and no examined topic has it open");
        });
    }

    /** Retires an unassigned id first, or the decision would bind a future transaction with this id. */
    CompletableFuture<Void> store(Retirement retirement) {
        return needsRetirement() ? retirement.retire(id()).thenCompose(retired -> storeDecision()) : storeDecision();
    }

    /** Another command may have stored its decision since the examination. */
    private CompletableFuture<Void> storeDecision() {
        if (!plan().isBinding()) {
            return CompletableFuture.completedFuture(null);
        }
        return calls().make(() -> search.decisions().putIfAbsent(id(), decision))
                .thenCompose(first -> {
                    if (first == decision) {
                        return CompletableFuture.completedFuture(null);
                    }
                    if (!found.evidence().facts().contains(Fact.ofOperator(first))) {
                        throw contradiction("an operator has decided to " + first + " it");
                    }
                    return calls().make(() -> search.decisions().replace(id(), decision));
                })
                .thenRun(this::notifyCoordinator);
    }

    /** Keeps a timeout or a client from aborting a committed transaction, even if this command gets no further. */
    private void notifyCoordinator() {
        TransactionMetadataStore store = coordinators
                .broker()
                .getTransactionMetadataStoreService()
                .getStores()
                .get(TransactionCoordinatorID.get(id().getMostSigBits()));
        if (found.coordinatorAnswer() instanceof CoordinatorAnswer.Here
                && store instanceof StoredDecisions.Listener ours) {
            ours.onStored(id(), decision);
        }
    }

    void refuseIfRuledOut() {
        plan().refusal().ifPresent(reason -> {
            throw contradiction(reason);
        });
    }

    private void refuseIfUnsafe() {
        if (found.coordinatorAnswer() instanceof CoordinatorAnswer.NotKnown answer) {
            throw new Refusal(503, "it is not known whether the coordinator has the transaction: " + answer.reason());
        }
        if (found.isElsewhere()) {
            throw new Refusal(409, "a coordinator on another broker has the transaction; end it there first");
        }
        refuseIfRuledOut();
        found.obstacles().findFirst().ifPresent(obstacle -> {
            throw contradiction(obstacle);
        });
        for (Participant participant : found.evidence().participants(id(), found.holders())) {
            if (participant.cannotEnd() && !request.giveUp()) {
                throw contradiction(participant.topic() + " " + participant.state()
                        + "; use --give-up to end it without this topic");
            }
        }
    }

    private Refusal contradiction(String reason) {
        return new Refusal(409, "cannot " + decision + " transaction " + id() + ": " + reason);
    }

    /** Takes the steps of Pulsar's {@code endTransaction}, of which each call would retry for good. */
    private CompletableFuture<Void> endInCoordinator(CoordinatorAnswer.Here here) {
        TxnStatus ending = decision == Decision.COMMIT ? TxnStatus.COMMITTING : TxnStatus.ABORTING;
        TxnStatus ended = decision == Decision.COMMIT ? TxnStatus.COMMITTED : TxnStatus.ABORTED;
        List<Participant> unlisted = unlisted();
        List<Participant> known = Stream.concat(found.evidence().listed().stream(), unlisted.stream())
                .toList();
        // Pulsar finishes an interrupted commit in every participant, so what must be released goes first.
        CompletableFuture<?> released = plan().acknowledgements() == decision
                ? CompletableFuture.completedFuture(null)
                : sendToSubscriptions(known);
        // Participants can join for as long as it is open.
        CompletableFuture<List<Participant>> all = released.thenCompose(first -> here.status() == Status.OPEN
                ? Stages.forEach(unlisted, 1, each -> search.participants().register(id(), each))
                        .thenCompose(registered -> update(TxnStatus.OPEN, ending))
                        .thenCompose(decided -> search.participants().of(here.transaction(), 0))
                : CompletableFuture.completedFuture(known));
        return all.thenCompose(listed -> sendToTopics(listed).thenCompose(sent -> sendToSubscriptions(listed)))
                .thenCompose(sent -> update(ending, ended))
                .exceptionallyCompose(failure -> here.transaction().status() == ended
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    /** The participants must end the transaction before the coordinator forgets it, or a low-water mark aborts it. */
    private List<Participant> unlisted() {
        return Stream.concat(
                        found.holders().stream().map(holder -> holder.describe("holds it")),
                        request.unlisted().stream())
                .filter(open -> found.evidence().listed().stream().noneMatch(open::hasNameOf))
                .toList();
    }

    private CompletableFuture<Void> update(TxnStatus from, TxnStatus to) {
        return calls().make(() -> search.participants()
                .broker()
                .getTransactionMetadataStoreService()
                .updateTxnStatus(id(), to, from, false));
    }

    private CompletableFuture<List<Void>> sendToTopics(List<Participant> all) {
        return Stages.forEach(
                all.stream().filter(each -> each.subscription() == null).toList(),
                PulsarCalls.AT_ONCE,
                topic -> send(topic, decision));
    }

    private CompletableFuture<List<Void>> sendToSubscriptions(List<Participant> all) {
        return Stages.forEach(
                all.stream().filter(each -> each.subscription() != null).toList(),
                PulsarCalls.AT_ONCE,
                subscription -> send(subscription, plan().acknowledgements()));
    }

    private CompletableFuture<Void> send(Participant participant, Decision end) {
        return search.participants().end(id(), participant, end).exceptionally(failure -> {
            if (participant.cannotEnd() && request.giveUp()) {
                return null;
            }
            throw notEnded(participant.topic(), Causes.text(failure));
        });
    }

    private CompletableFuture<List<Void>> endInHolders(Class<? extends LoadedParticipant> kind, Decision end) {
        List<LoadedParticipant> holders = found.holders().stream()
                .filter(holder ->
                        kind.isInstance(holder) && !holder.describe("holds it").cannotEnd())
                .toList();
        return Stages.forEach(holders, PulsarCalls.AT_ONCE, holder -> endIn(holder, end));
    }

    /** Pulsar reports success for some ends that it has ignored. */
    private CompletableFuture<Void> endIn(LoadedParticipant holder, Decision end) {
        TxnAction action = end == Decision.COMMIT ? TxnAction.COMMIT : TxnAction.ABORT;
        return search.locks()
                .call(
                        holder,
                        () -> (holder.open().contains(id())
                                        ? holder.end(id(), action).thenRun(() -> allowReuse(holder))
                                        : alreadyEnded())
                                .handle((none, failure) -> Optional.ofNullable(failure)))
                .thenCompose(failure -> search.locks()
                        .call(holder, () -> CompletableFuture.completedFuture(holder.trace(id(), Set.of())))
                        .thenAccept(trace -> {
                            if (end == Decision.COMMIT && trace.markers().contains(Decision.ABORT)) {
                                throw notEnded(holder.topic().getName(), "a low-water mark has aborted it meanwhile");
                            }
                            if (failure.isPresent() || trace.isOpen()) {
                                throw notEnded(
                                        holder.topic().getName(),
                                        failure.map(Causes::text).orElse("it is still open"));
                            }
                        }))
                .exceptionally(failure -> {
                    throw Causes.unwrap(failure) instanceof Refusal refusal
                            ? refusal
                            : notEnded(holder.topic().getName(), Causes.text(failure));
                });
    }

    private void allowReuse(LoadedParticipant holder) {
        if (!ruling().claimsId(decision) && holder instanceof LoadedSubscription subscription) {
            GuardedSubscription.allowReuse(subscription.handle(), id());
        }
    }

    /** Without a coordinator, a low-water mark may have aborted it. The repeated command finds that marker. */
    private CompletableFuture<Void> alreadyEnded() {
        return found.coordinatorAnswer() instanceof CoordinatorAnswer.Here
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new IllegalStateException("something else has ended it meanwhile"));
    }

    private static Refusal notEnded(String topic, String reason) {
        return new Refusal(503, "the transaction has not ended in " + topic + "; repeat the command: " + reason);
    }

    private Ruling ruling() {
        return found.evidence().ruling();
    }

    private Ruling.End plan() {
        return ruling().end(decision);
    }

    private TxnID id() {
        return found.transaction();
    }

    private PulsarCalls calls() {
        return search.calls();
    }
}
