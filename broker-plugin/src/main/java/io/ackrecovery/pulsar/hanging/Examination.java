package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * A fresh look at one transaction for an operator's command. Does not depend on the periodic check.
 *
 * @param holders where it is open in this broker
 */
record Examination(TxnID transaction, Presence presence, NamedTopics topics, List<Holder> holders, Evidence evidence) {

    /** Fails with a {@link Refusal} if a coordinator of this broker is still running the transaction. */
    static CompletableFuture<Examination> of(
            TxnID transaction, List<String> names, Coordinators coordinators, EvidenceSearch search, long now) {
        return loadCoordinator(transaction.getMostSigBits(), coordinators)
                .thenCompose(loaded -> NamedTopics.load(search.participants(), names))
                .thenCompose(topics -> coordinators.find(transaction).thenCompose(presence -> {
                    // After the answer: a coordinator forgets a healthy transaction only when these have ended it.
                    List<Holder> holders =
                            Holder.byTransaction(coordinators.broker()).getOrDefault(transaction, List.of());
                    if (!topics.ready().stream().allMatch(Holder::isReady)) {
                        throw new Refusal(503, "a topic was unloaded meanwhile; repeat the command");
                    }
                    List<Holder> logs = Stream.concat(holders.stream(), topics.ready().stream())
                            .distinct()
                            .toList();
                    return refuseIfRunning(transaction, presence, search, now)
                            .thenCompose(allowed -> search.run(transaction, presence, logs))
                            .thenApply(evidence -> new Examination(transaction, presence, topics, holders, evidence));
                }));
    }

    private static CompletableFuture<Void> loadCoordinator(long id, Coordinators coordinators) {
        return coordinators.exists(id).thenCompose(exists -> {
            if (!exists) {
                throw new Refusal(409, "there is no transaction coordinator " + id);
            }
            return coordinators
                    .stats(id)
                    .thenCompose(stats ->
                            stats.isPresent() ? CompletableFuture.<Void>completedFuture(null) : coordinators.load(id))
                    .exceptionally(failure -> {
                        throw new Refusal(
                                503,
                                "transaction coordinator " + id + " does not load; check its recovery: "
                                        + Causes.text(failure));
                    });
        });
    }

    private static CompletableFuture<Void> refuseIfRunning(
            TxnID transaction, Presence presence, EvidenceSearch search, long now) {
        if (!(presence instanceof Presence.Here here && here.isRunning(now))) {
            return CompletableFuture.completedFuture(null);
        }
        return search.isInDoubt(transaction).thenAccept(inDoubt -> {
            if (!inDoubt) {
                throw new Refusal(
                        409,
                        "the coordinator is still running transaction " + transaction
                                + "; wait for its timeout, or use pulsar-admin transactions abort-transaction");
            }
        });
    }

    /** Why no end is possible now. */
    Stream<String> obstacles() {
        return holders.stream()
                .flatMap(
                        holder -> holder
                                .obstacle(transaction)
                                .map(reason -> "in " + holder.topic().getName() + ", " + reason)
                                .stream());
    }

    EndPreview preview(String broker) {
        List<Participant> participants = evidence.participants(transaction, holders);
        List<String> notes = new ArrayList<>();
        if (!participants.isEmpty() || evidence.decision().isPresent()) {
            notes.add(evidence.basis());
        }
        if (presence instanceof Presence.NotKnown answer) {
            notes.add("no answer from its coordinator: " + answer.reason());
        }
        obstacles().forEach(notes::add);
        return new EndPreview(
                broker,
                transaction.toString(),
                coordinator(),
                evidence.decision().map(Decision::toString).orElse(null),
                participants,
                topics.examined().stream().sorted().toList(),
                topics.missing(),
                topics.notRecovered(),
                notes);
    }

    private String coordinator() {
        if (presence instanceof Presence.Here) {
            return "here";
        }
        if (presence instanceof Presence.Elsewhere) {
            return "elsewhere";
        }
        return presence instanceof Presence.Forgotten ? "forgotten" : "not_known";
    }
}
