package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.admin.hanging.EndPreview;
import io.ackrecovery.admin.hanging.Participant;
import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.hanging.Fact;
import io.ackrecovery.store.hanging.Ruling;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * A fresh look at one transaction for an operator's command. Does not depend on the periodic check.
 *
 * @param holders where it is open in this broker
 * @param stuck those of them whose lock is not released
 */
record Examination(
        TxnID transaction,
        Presence presence,
        NamedTopics topics,
        List<Holder> holders,
        List<Holder> stuck,
        Evidence evidence) {

    /** The search is limited, and most subscriptions of a topic have no part in the transaction. */
    private static final Comparator<Holder> TOPICS_FIRST = Comparator.comparing(SubscriptionHolder.class::isInstance);

    /** Loads the named topics, but no coordinator. */
    static CompletableFuture<Examination> of(
            TxnID transaction, List<String> names, Coordinators coordinators, EvidenceSearch search, long now) {
        return NamedTopics.load(search.participants(), names)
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
                    return search.run(transaction, presence, logs, now)
                            .thenApply(evidence -> evidence.and(
                                    topics.notRecovered().isEmpty() ? Set.of() : Set.of(Fact.NOT_RECOVERED)))
                            .thenCombine(
                                    search.locks().stuck(holders),
                                    (evidence, stuck) ->
                                            new Examination(transaction, presence, topics, holders, stuck, evidence));
                }));
    }

    /** Adds what other brokers or a search have found. */
    Examination and(Set<Fact> facts) {
        return new Examination(transaction, presence, topics, holders, stuck, evidence.and(facts));
    }

    /** Why no end is possible now. */
    Stream<String> obstacles() {
        return Stream.concat(
                stuck.stream().map(holder -> holder.name() + " " + HolderLocks.STUCK),
                holders.stream()
                        .flatMap(holder -> holder
                                .obstacle(transaction)
                                .map(reason -> "in " + holder.topic().getName() + ", " + reason)
                                .stream()));
    }

    EndPreview preview(String broker, boolean ownsCoordinator) {
        Ruling ruling = evidence.ruling();
        List<Participant> participants = evidence.participants(transaction, holders);
        List<String> notes = new ArrayList<>();
        if (!(presence instanceof Presence.Elsewhere)
                && (!participants.isEmpty() || ruling.decision().isPresent())) {
            notes.add(ruling.reason());
        }
        // Earlier versions of pulsar-admin print only the notes.
        Ruling.End commit = ruling.end(Decision.COMMIT);
        if (commit.refusal().isEmpty()
                && commit.acknowledgements() == Decision.ABORT
                && holders.stream().anyMatch(SubscriptionHolder.class::isInstance)) {
            notes.add(commit.effect());
        }
        ruling.unexamined().ifPresent(notes::add);
        if (presence instanceof Presence.NotKnown answer) {
            notes.add("no answer from its coordinator: " + answer.reason());
        }

        return new EndPreview(
                broker,
                transaction.toString(),
                coordinator(),
                decision().map(Decision::toString).orElse(null),
                participants,
                topics.examined().stream().sorted().toList(),
                topics.missing(),
                topics.notRecovered(),
                mayHaveCommitted(),
                evidence.logs(search -> search.facts().contains(Fact.MESSAGES_ABORTED)
                                || search.facts().contains(Fact.ACKS_ABORTED))
                        .toList(),
                obstacles().toList(),
                notes,
                Fact.names(evidence.facts()),
                ownsCoordinator,
                presence.equals(Coordinators.notLoaded()));
    }

    /** Without the coordinator, what the logs say: earlier versions of pulsar-admin compare this field between brokers. */
    private Optional<Decision> decision() {
        return evidence.and(Set.of(Fact.FORGOTTEN)).ruling().decision();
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
