package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * Carries out an operator's decision on this broker. Each step is durable and may be repeated.
 *
 * @param others where other brokers have it open, in case its coordinator has lost their records
 * @param giveUp whether the coordinator may end the transaction without the participants that were deleted
 */
record Ending(
        Examination found,
        List<Participant> others,
        Decision decision,
        boolean giveUp,
        Participants participants,
        StoredDecisions decisions) {

    /** Throws or fails with a {@link Refusal}. */
    CompletableFuture<?> run() {
        refuseIfUnsafe();
        if (found.holders().isEmpty()
                && found.evidence().decision().isEmpty()
                && found.presence() instanceof Presence.Forgotten) {
            // Perhaps a mistyped id, which must not get a decision.
            return CompletableFuture.completedFuture(null);
        }
        return calls().make(() -> decisions.putIfAbsent(id(), decision))
                .thenCompose(first -> {
                    if (first != decision && !found.evidence().isFinal()) {
                        throw contradiction("an operator has decided to " + first + " it");
                    }
                    return found.presence() instanceof Presence.Here here
                            ? endInCoordinator(here)
                            : CompletableFuture.completedFuture(null);
                })
                .thenCompose(ended -> Stages.forEach(found.holders(), Calls.AT_ONCE, this::endIn));
    }

    private void refuseIfUnsafe() {
        if (found.presence() instanceof Presence.NotKnown answer) {
            throw new Refusal(503, "it is not known whether the coordinator has the transaction: " + answer.reason());
        }
        if (found.presence() instanceof Presence.Elsewhere) {
            throw new Refusal(409, "a coordinator on another broker has the transaction; end it there first");
        }
        if (found.evidence().decision().filter(recorded -> recorded != decision).isPresent()) {
            throw contradiction(found.evidence().basis());
        }
        found.obstacles().findFirst().ifPresent(obstacle -> {
            throw contradiction(obstacle);
        });
        for (Participant participant : found.evidence().listed()) {
            if (participant.deleted() && !giveUp) {
                throw contradiction(participant.topic() + " was deleted; use --give-up to end it without this topic");
            }
        }
    }

    private Refusal contradiction(String reason) {
        return new Refusal(409, "cannot " + decision + " transaction " + id() + ": " + reason);
    }

    /** Takes the steps of Pulsar's {@code endTransaction}, of which each call would retry for good. */
    private CompletableFuture<Void> endInCoordinator(Presence.Here here) {
        TxnStatus ending = decision == Decision.COMMIT ? TxnStatus.COMMITTING : TxnStatus.ABORTING;
        TxnStatus ended = decision == Decision.COMMIT ? TxnStatus.COMMITTED : TxnStatus.ABORTED;
        List<Participant> unlisted = unlisted();
        // Participants can join for as long as it is open.
        CompletableFuture<List<Participant>> all = here.status() == Status.OPEN
                ? Stages.forEach(unlisted, 1, each -> participants.register(id(), each))
                        .thenCompose(registered -> update(TxnStatus.OPEN, ending))
                        .thenCompose(decided -> participants.of(here.transaction()))
                : CompletableFuture.completedFuture(Stream.concat(found.evidence().listed().stream(), unlisted.stream())
                        .toList());
        return all.thenCompose(listed -> Stages.forEach(listed, Calls.AT_ONCE, this::send))
                .thenCompose(sent -> update(ending, ended))
                .exceptionallyCompose(failure -> here.transaction().status() == ended
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    /** These must end it before the coordinator does. Afterwards, the next low-water mark would abort it there. */
    private List<Participant> unlisted() {
        return Stream.concat(found.holders().stream().map(holder -> holder.describe("holds it")), others.stream())
                .filter(open -> found.evidence().listed().stream().noneMatch(open::hasNameOf))
                .toList();
    }

    private CompletableFuture<Void> update(TxnStatus from, TxnStatus to) {
        return calls().make(() ->
                participants.broker().getTransactionMetadataStoreService().updateTxnStatus(id(), to, from, false));
    }

    private CompletableFuture<Void> send(Participant participant) {
        return participants.end(id(), participant, decision).exceptionally(failure -> {
            if (participant.deleted() && giveUp) {
                return null;
            }
            throw notEnded(participant.topic(), Causes.text(failure));
        });
    }

    /** Pulsar reports success for some ends that it has ignored. */
    private CompletableFuture<Void> endIn(Holder holder) {
        TxnAction action = decision == Decision.COMMIT ? TxnAction.COMMIT : TxnAction.ABORT;
        return calls().make(() -> holder.open().contains(id()) ? holder.end(id(), action) : alreadyEnded())
                .handle((none, failure) -> {
                    if (failure != null || holder.open().contains(id())) {
                        throw notEnded(
                                holder.topic().getName(), failure == null ? "it is still open" : Causes.text(failure));
                    }
                    return null;
                });
    }

    /** Without a coordinator, a low-water mark may have aborted it. The repeated command finds that marker. */
    private CompletableFuture<Void> alreadyEnded() {
        return found.presence() instanceof Presence.Here
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new IllegalStateException("something else has ended it meanwhile"));
    }

    private static Refusal notEnded(String topic, String reason) {
        return new Refusal(503, "the transaction has not ended in " + topic + "; repeat the command: " + reason);
    }

    private TxnID id() {
        return found.transaction();
    }

    private Calls calls() {
        return participants.calls();
    }
}
