package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.admin.recoveries.Refusal;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedParticipant;
import io.ackrecovery.pulsar.operations.hanging.access.LoadedSubscription;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.operations.hanging.evidence.EvidenceSearch.Asked;
import io.ackrecovery.pulsar.runtime.Clocks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Makes the {@link Examination}s of one request, which share the loads of topics and the reads of logs. A failure
 * affects only the transactions that need what has failed. Used once, on the thread of {@link PulsarCalls}.
 */
public final class Examinations {

    /** The search is limited, and most subscriptions of a topic have no part in the transaction. */
    private static final Comparator<LoadedParticipant> TOPICS_FIRST =
            Comparator.comparing(LoadedSubscription.class::isInstance);

    private record Begun(Asked asked, NamedTopics topics, List<LoadedParticipant> holders) {}

    private final EvidenceSearch search;
    private final Clocks clocks;
    private final Map<TxnID, List<String>> wanted;
    private final boolean isAmongOthers;
    private final long begunAt;
    private final Map<TxnID, CompletableFuture<Examination>> results = new HashMap<>();

    /**
     * @param wanted the topics to load for each transaction
     * @param isAmongOthers whether other transactions may end at the same time
     */
    public Examinations(EvidenceSearch search, Clocks clocks, Map<TxnID, List<String>> wanted, boolean isAmongOthers) {
        this.search = search;
        this.clocks = clocks;
        this.wanted = wanted;
        this.isAmongOthers = isAmongOthers;
        begunAt = clocks.monotonic();
    }

    /** Loads the named topics, but no coordinator. Returns a completed result for each transaction. */
    public CompletableFuture<Function<TxnID, CompletableFuture<Examination>>> run(
            Function<TxnID, CompletableFuture<CoordinatorAnswer>> askCoordinator) {
        List<TxnID> ids = List.copyOf(wanted.keySet());
        List<String> names =
                wanted.values().stream().flatMap(List::stream).distinct().toList();
        return NamedTopics.loadEach(search.participants(), names)
                .thenCompose(topics -> Stages.forEach(ids, PulsarCalls.AT_ONCE, askCoordinator)
                        .thenComposeAsync(
                                answers -> examine(begin(ids, answers, topics)),
                                search.calls().thread()))
                .thenApply(done -> id -> results.getOrDefault(
                        id,
                        CompletableFuture.failedFuture(new Refusal(503, "it was not reached; repeat the command"))));
    }

    private List<Begun> begin(
            List<TxnID> ids, List<CoordinatorAnswer> answers, Function<List<String>, NamedTopics> loaded) {
        // After the answers: a coordinator forgets a healthy transaction after its participants end it.
        Map<TxnID, List<LoadedParticipant>> open =
                LoadedParticipant.byTransaction(search.participants().broker());
        List<Begun> begun = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            TxnID id = ids.get(i);
            try {
                NamedTopics topics = loaded.apply(Objects.requireNonNull(wanted.get(id)));
                if (!topics.ready().stream().allMatch(LoadedParticipant::isReady)) {
                    throw new Refusal(503, "a topic was unloaded meanwhile; repeat the command");
                }
                List<LoadedParticipant> holders = open.getOrDefault(id, List.of());
                List<LoadedParticipant> logs = Stream.concat(
                                holders.stream(), topics.ready().stream().sorted(TOPICS_FIRST))
                        .distinct()
                        .toList();
                begun.add(new Begun(new Asked(id, answers.get(i), logs), topics, holders));
            } catch (RuntimeException failed) {
                results.put(id, CompletableFuture.failedFuture(failed));
            }
        }
        return begun;
    }

    private CompletableFuture<Void> examine(List<Begun> begun) {
        List<LoadedParticipant> holders = begun.stream()
                .flatMap(each -> each.holders().stream())
                .distinct()
                .toList();
        CompletableFuture<Set<TxnID>> kept = search.keptOpen(
                holders.stream().flatMap(holder -> holder.open().stream()).toList());
        return search.locks()
                .stuck(holders)
                .thenCompose(stuck -> kept.thenComposeAsync(
                        others -> searchEvidence(begun, stuck, others),
                        search.calls().thread()));
    }

    /** One search has a deadline, but always a result for its first transaction. */
    private CompletableFuture<Void> searchEvidence(List<Begun> begun, List<LoadedParticipant> stuck, Set<TxnID> kept) {
        if (begun.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        return search.run(begun.stream().map(Begun::asked).toList(), clocks.wall())
                .thenCompose(found -> {
                    found.failed().forEach((id, failure) -> results.put(id, CompletableFuture.failedFuture(failure)));
                    List<Begun> rest = new ArrayList<>();
                    for (Begun each : begun) {
                        TxnID id = each.asked().transaction();
                        TransactionEvidence evidence = found.found().get(id);
                        if (evidence != null) {
                            results.put(id, CompletableFuture.completedFuture(finish(each, evidence, stuck, kept)));
                        } else if (!results.containsKey(id)) {
                            rest.add(each);
                        }
                    }
                    boolean hasTime = clocks.monotonic() - begunAt
                            < 2 * search.calls().timeout().toMillis();
                    return searchEvidence(hasTime ? rest : List.of(), stuck, kept);
                });
    }

    private Examination finish(
            Begun begun, TransactionEvidence evidence, List<LoadedParticipant> stuck, Set<TxnID> kept) {
        return new Examination(
                begun.asked().transaction(),
                begun.asked().answer(),
                begun.topics(),
                begun.holders(),
                begun.holders().stream().filter(stuck::contains).toList(),
                new LoadedParticipant.Others(kept, isAmongOthers),
                evidence.and(begun.topics().notRecovered().isEmpty() ? Set.of() : Set.of(Fact.NOT_RECOVERED)));
    }
}
