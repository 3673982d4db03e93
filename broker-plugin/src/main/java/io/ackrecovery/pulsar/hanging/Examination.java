package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.Comparator;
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

    /** The search is limited, and most subscriptions of a topic have no part in the transaction. */
    private static final Comparator<Holder> TOPICS_FIRST = Comparator.comparing(SubscriptionHolder.class::isInstance);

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
                    List<Holder> logs = Stream.concat(
                                    holders.stream(), topics.ready().stream().sorted(TOPICS_FIRST))
                            .distinct()
                            .toList();
                    refuseIfRunning(transaction, presence, now);
                    return search.run(transaction, presence, logs)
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
                    .thenCompose(stats -> stats.isPresent()
                            ? CompletableFuture.<Void>completedFuture(null)
                            : loadIfAllowed(id, coordinators))
                    .exceptionally(failure -> {
                        throw new Refusal(
                                503,
                                "transaction coordinator " + id + " does not load; check its recovery: "
                                        + Causes.text(failure));
                    });
        });
    }

    private static CompletableFuture<Void> loadIfAllowed(long id, Coordinators coordinators) {
        return coordinators.mayLoad()
                ? coordinators.load(id)
                : CompletableFuture.failedFuture(new IllegalStateException(
                        "with Pulsar's own provider, a client with transactions must connect first"));
    }

    private static void refuseIfRunning(TxnID transaction, Presence presence, long now) {
        if (presence instanceof Presence.Here here && here.isRunning(now)) {
            throw new Refusal(
                    409,
                    "the coordinator is still running transaction " + transaction
                            + "; wait for its timeout, or use pulsar-admin transactions abort-transaction");
        }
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

        return new EndPreview(
                broker,
                transaction.toString(),
                coordinator(),
                evidence.decision().map(Decision::toString).orElse(null),
                participants,
                topics.examined().stream().sorted().toList(),
                topics.missing(),
                topics.notRecovered(),
                mayHaveCommitted(),
                evidence.logs(search -> search.markers().contains(Decision.ABORT))
                        .toList(),
                obstacles().toList(),
                notes);
    }

    private List<String> mayHaveCommitted() {
        List<String> open = holders.stream()
                .filter(TopicHolder.class::isInstance)
                .map(holder -> holder.topic().getName())
                .toList();
        return evidence.logs(MarkerSearch.Result::isPartial)
                .filter(log -> log.subscription() == null && !open.contains(log.topic()))
                .map(Participant::topic)
                .toList();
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
