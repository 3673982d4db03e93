package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.ScalableRecords;
import io.ackrecovery.operations.survey.ParticipantLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.logs.StoredDecisions;
import io.ackrecovery.pulsar.logs.StoredKeptIds;
import io.ackrecovery.pulsar.logs.TxnIds;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.ParticipantLocks;
import io.ackrecovery.pulsar.operations.hanging.access.Participants;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.access.UnloadedLogs;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.status.LossPreviews;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Collects the {@link TransactionEvidence} of a transaction from what this broker has loaded, and from the last entries of
 * the other participants that its coordinator lists.
 *
 * @param doubts knows the transactions of a coordinator that a skip has left in doubt
 * @param askAgain asks the coordinator of an unassigned id after a loaded log was read; never fails
 */
public record EvidenceSearch(
        PulsarCalls calls,
        ParticipantLocks locks,
        Participants participants,
        StoredDecisions decisions,
        LossPreviews doubts,
        Function<TxnID, CompletableFuture<CoordinatorAnswer>> askAgain,
        int maxEntries) {

    private static final int MAX_LOGS = 32;
    private static final int LOGS_AT_ONCE = 4;

    /** Searches the logs in the given order. They must be ready. */
    public CompletableFuture<TransactionEvidence> run(
            TxnID transaction, CoordinatorAnswer coordinatorAnswer, List<LoadedParticipant> logs, long now) {
        return inScalableCoordinator(transaction)
                .thenCompose(scalable -> inLogs(transaction, counterToVerify(coordinatorAnswer, scalable), logs)
                        .thenApply(found -> found.and(scalable)))
                .thenCombine(
                        isInDoubt(transaction, coordinatorAnswer),
                        (found, inDoubt) -> found.and(coordinatorAnswer.facts(inDoubt, now)))
                .thenCombine(
                        calls.make(() -> decisions.get(transaction)),
                        (found, stored) ->
                                found.and(stored.map(Fact::ofOperator).stream().toList()))
                .thenCombine(
                        coordinatorAnswer instanceof CoordinatorAnswer.Forgotten
                                ? keptOpen(transaction)
                                : CompletableFuture.completedFuture(Set.<Fact>of()),
                        TransactionEvidence::and)
                .thenCompose(found -> withParticipants(found, coordinatorAnswer))
                .thenCompose(found -> inListed(transaction, found).thenApply(found::and));
    }

    /** The stored decisions, and what the last entries of these logs record. Needs nothing to be loaded. */
    public CompletableFuture<TransactionEvidence> recorded(TxnID transaction, List<Participant> logs) {
        TransactionEvidence listed = TransactionEvidence.of(Set.of()).with(logs);
        return inListed(transaction, listed)
                .thenCombine(inScalableCoordinator(transaction), Fact::union)
                .thenCombine(keptOpen(transaction), Fact::union)
                .thenCombine(
                        calls.make(() -> decisions.get(transaction)),
                        (found, stored) -> listed.and(found)
                                .and(stored.map(Fact::ofOperator).stream().toList()));
    }

    CompletableFuture<Set<Fact>> keptOpen(TxnID transaction) {
        return keptOpen(List.of(transaction)).thenApply(kept -> kept.isEmpty() ? Set.of() : Set.of(Fact.KEPT_OPEN));
    }

    /** Those of the transactions that the plug-in's buffers and stores keep open. One read for each coordinator. */
    CompletableFuture<Set<TxnID>> keptOpen(Collection<TxnID> transactions) {
        Map<Long, List<TxnID>> byCoordinator =
                transactions.stream().collect(Collectors.groupingBy(TxnID::getMostSigBits));
        return Stages.forEach(
                        List.copyOf(byCoordinator.entrySet()),
                        PulsarCalls.AT_ONCE,
                        each -> calls.make(StoredKeptIds.of(participants.broker(), each.getKey())::read)
                                .thenApply(kept ->
                                        each.getValue().stream().filter(id -> kept.contains(id.getLeastSigBits()))))
                .thenApply(all -> all.stream().flatMap(Function.identity()).collect(Collectors.toSet()));
    }

    CompletableFuture<Set<Fact>> inScalableCoordinator(TxnID transaction) {
        ScalableRecords records =
                new ScalableRecords(new ShardedMetadata(participants.broker().getLocalMetadataStore()));
        return calls.make(() -> records.facts(TxnIds.fromPulsar(transaction)));
    }

    /** An id beyond the counter casts doubt on the counter, unless a scalable coordinator explains the id. */
    private static Optional<TransactionCounter> counterToVerify(CoordinatorAnswer answer, Set<Fact> scalable) {
        return answer instanceof CoordinatorAnswer.Forgotten absent && absent.isUnassigned() && scalable.isEmpty()
                ? Optional.of(absent.counter())
                : Optional.empty();
    }

    /** Asks the participants for their current state. Reads no log. */
    public CompletableFuture<TransactionEvidence> withParticipants(
            TransactionEvidence found, CoordinatorAnswer coordinatorAnswer) {
        return coordinatorAnswer instanceof CoordinatorAnswer.Here here
                ? participants.of(here.transaction()).thenApply(found::with)
                : CompletableFuture.completedFuture(found);
    }

    CompletableFuture<Boolean> isInDoubt(TxnID transaction, CoordinatorAnswer coordinatorAnswer) {
        return coordinatorAnswer instanceof CoordinatorAnswer.Here here && here.status() == Status.OPEN
                ? inDoubt(transaction.getMostSigBits()).thenApply(all -> all.contains(transaction.toString()))
                : CompletableFuture.completedFuture(false);
    }

    /** The coordinator must be in this broker. */
    public CompletableFuture<List<String>> inDoubt(long coordinator) {
        return calls.make(() -> doubts.inDoubt(LogKind.logOfCoordinator(coordinator)));
    }

    /** After a failure, omits the remaining logs, each of which could take a timeout. */
    private CompletableFuture<TransactionEvidence> inLogs(
            TxnID transaction, Optional<TransactionCounter> counter, List<LoadedParticipant> logs) {
        AtomicInteger left = new AtomicInteger(MAX_LOGS);
        return Stages.forEach(logs, LOGS_AT_ONCE, log -> {
                    MarkerSearch search =
                            new MarkerSearch(participants.unloaded(), locks, log, transaction, counter, askAgain);
                    return left.getAndDecrement() <= 0
                            ? search.omit()
                            : search.run(maxEntries).exceptionallyCompose(failure -> {
                                left.set(0);
                                return search.omit();
                            });
                })
                .thenApply(searches -> new TransactionEvidence(
                        searches.stream()
                                .flatMap(search -> search.facts().stream())
                                .collect(Collectors.toSet()),
                        List.of(),
                        searches));
    }

    /** Returns what it has found within one timeout. */
    CompletableFuture<Set<Fact>> inListed(TxnID transaction, TransactionEvidence found) {
        List<Participant> others = found.listed().stream()
                .filter(each -> !each.deleted() && found.logs(search -> true).noneMatch(each::hasNameOf))
                .toList();
        if (others.isEmpty()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        UnloadedLogs unloaded = participants.unloaded();
        Map<Participant, Set<Fact>> read = new ConcurrentHashMap<>();
        return calls.read(isAwaited -> unloaded.open()
                        .thenCompose(logs -> Stages.forEach(
                                others.stream().limit(MAX_LOGS).toList(),
                                LOGS_AT_ONCE,
                                each -> inListed(transaction, logs, each, isAwaited)
                                        .thenAccept(facts -> read.put(each, facts)))))
                .handle((all, failure) -> others.stream()
                        .flatMap(each -> orAssumed(each, read.getOrDefault(each, Set.of())).stream())
                        .collect(Collectors.toSet()));
    }

    private CompletableFuture<Set<Fact>> inListed(
            TxnID transaction, StoredLogs logs, Participant listed, BooleanSupplier isAwaited) {
        if (listed.subscription() == null && !participants.unloaded().canDecodeTopics()) {
            return CompletableFuture.completedFuture(Set.of());
        }
        TxnId id = TxnIds.fromPulsar(transaction);
        AtomicBoolean hasGap = new AtomicBoolean();
        return logs.participant(listed.topic(), Optional.ofNullable(listed.subscription()))
                .thenCompose(log -> log instanceof ParticipantLog.Present present
                        ? participants
                                .unloaded()
                                .trace(
                                        present.log(),
                                        Set.of(id),
                                        reader -> logs.readLast(
                                                present.log().name(), maxEntries, reader, () -> hasGap.set(true)),
                                        isAwaited)
                                .thenApply(read -> Fact.union(
                                        read.facts(id), read.isComplete() ? Set.of() : Set.of(Fact.NOT_RECOVERED)))
                        : CompletableFuture.completedFuture(Set.<Fact>of()))
                .thenApply(facts -> hasGap.get() ? Fact.union(facts, Set.of(Fact.ENTRIES_LOST)) : facts)
                .exceptionally(unreadable -> Set.of());
    }

    /** A subscription whose last entries show nothing can have earlier acknowledgements, which a commit would apply. */
    private static Set<Fact> orAssumed(Participant listed, Set<Fact> found) {
        if (listed.subscription() == null
                || !Set.of(Fact.NOT_RECOVERED, Fact.ENTRIES_LOST).containsAll(found)) {
            return found;
        }
        return found.contains(Fact.ENTRIES_LOST) ? Set.of(Fact.ACKS_OPEN, Fact.ENTRIES_LOST) : Set.of(Fact.ACKS_OPEN);
    }
}
