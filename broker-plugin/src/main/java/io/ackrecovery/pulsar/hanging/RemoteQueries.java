package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the coordinators that this broker does not have about old transactions, and loads those that no broker has.
 * Sends one query at a time. Not thread-safe.
 */
final class RemoteQueries {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteQueries.class);

    /** A query that a coordinator answers without asking its participants is cheap: this many count as one. */
    private static final int CHEAP_PER_QUERY = 20;

    private final Coordinators coordinators;
    private final LongTransactions lists;
    private final int maxQueries;

    /** By coordinator: the successive checks that found it not loaded. */
    private final Map<Long, Integer> notLoaded = new HashMap<>();

    /** By coordinator: why the last attempt has not loaded it. */
    private final Map<Long, String> loadFailures = new ConcurrentHashMap<>();

    RemoteQueries(Coordinators coordinators, LongTransactions lists, int maxQueries) {
        this.lists = lists;
        this.coordinators = coordinators;
        this.maxQueries = maxQueries;
    }

    /**
     * Gives the suspects their answers.
     *
     * @param isPeriodic false for an operator's look, which asks without pauses and loads nothing
     */
    CompletableFuture<?> ask(List<Suspect> old, long now, boolean isPeriodic) {
        Map<Long, List<Suspect>> byCoordinator =
                old.stream().collect(Collectors.groupingBy(suspect -> suspect.id.getMostSigBits()));
        if (isPeriodic) {
            notLoaded.keySet().retainAll(byCoordinator.keySet());
            loadFailures.keySet().retainAll(notLoaded.keySet());
        }
        List<Suspect> likelyForgotten = new ArrayList<>();
        List<Suspect> due = new ArrayList<>();
        BiConsumer<Suspect, Boolean> enqueue = (suspect, isLikely) -> {
            if (isLikely || suspect.is(Presence.Forgotten.class) || (!isPeriodic && !suspect.isListed())) {
                likelyForgotten.add(suspect);
            } else if (!isPeriodic || suspect.askAt() <= now) {
                due.add(suspect);
            }
        };
        return Stages.forEach(
                        List.copyOf(byCoordinator.entrySet()),
                        Calls.AT_ONCE,
                        each -> stats(each.getKey(), each.getValue(), now, isPeriodic)
                                .thenCompose(loaded -> loaded.isPresent()
                                        ? sort(each.getKey(), loaded.get(), each.getValue(), enqueue)
                                        : CompletableFuture.<Void>completedFuture(null)))
                .thenCompose(sorted -> askFirst(likelyForgotten, maxQueries * CHEAP_PER_QUERY, now))
                .thenCompose(asked -> askFirst(due, maxQueries, now));
    }

    /** Passes on each suspect, and whether its coordinator has probably forgotten it. */
    private CompletableFuture<Void> sort(
            long id, TransactionCoordinatorStats stats, List<Suspect> suspects, BiConsumer<Suspect, Boolean> enqueue) {
        return lists.of(id, stats)
                .thenAccept(list -> suspects.forEach(suspect -> {
                    boolean isOutside = isOutside(stats, suspect.id);
                    suspect.onList(!isOutside && list.isPresent() && list.get().contains(suspect.id.getLeastSigBits()));
                    enqueue.accept(suspect, isOutside || (list.isPresent() && !suspect.isListed()));
                }));
    }

    /** A coordinator without transactions has the low-water mark 0. */
    private static boolean isOutside(TransactionCoordinatorStats stats, TxnID transaction) {
        long number = transaction.getLeastSigBits();
        return stats.ongoingTxnSize == 0 || number <= stats.lowWaterMark || number > stats.leastSigBits;
    }

    /** Empty if the coordinator cannot be asked, which is then the answer for all its suspects. */
    private CompletableFuture<Optional<TransactionCoordinatorStats>> stats(
            long id, List<Suspect> suspects, long now, boolean mayLoad) {
        return coordinators
                .exists(id)
                .thenCompose(exists -> exists
                        ? coordinators.stats(id).thenApply(stats -> {
                            if (stats.isPresent()) {
                                notLoaded.remove(id);
                                return stats;
                            }
                            if (mayLoad) {
                                load(id, suspects.get(0).id);
                            }
                            return answer(suspects, whyNotLoaded(id), now);
                        })
                        : CompletableFuture.completedFuture(answer(suspects, Presence.Forgotten.NEVER_ASSIGNED, now)))
                .exceptionally(failure -> answer(suspects, new Presence.NotKnown(Causes.text(failure)), now));
    }

    private static Optional<TransactionCoordinatorStats> answer(List<Suspect> suspects, Presence answer, long now) {
        for (Suspect suspect : suspects) {
            suspect.onList(false);
            suspect.onAnswer(answer, now);
        }
        return Optional.empty();
    }

    private Presence whyNotLoaded(long id) {
        String failure = loadFailures.get(id);
        return failure == null
                ? Coordinators.notLoaded()
                : new Presence.NotKnown("the coordinator is not loaded: " + failure);
    }

    /** At the 1st, 2nd, 4th, ... check, because the coordinator's recovery may have stopped. */
    private void load(long id, TxnID open) {
        int checks = notLoaded.merge(id, 1, Integer::sum);
        if (Integer.bitCount(checks) == 1 || checks % Suspect.MAX_INTERVALS == 0) {
            LOG.info("Loading the coordinator of an old open transaction: coordinator={} transaction={}", id, open);
            coordinators.load(id).exceptionally(failure -> {
                loadFailures.put(
                        id, Objects.requireNonNullElse(Causes.unwrap(failure).getMessage(), Causes.text(failure)));
                return null;
            });
        }
    }

    /** Those that have waited longest. */
    private CompletableFuture<List<Void>> askFirst(List<Suspect> suspects, int max, long now) {
        List<Suspect> first = suspects.stream()
                .sorted(Comparator.comparingLong(Suspect::askAt).thenComparingLong(each -> each.id.getLeastSigBits()))
                .limit(max)
                .toList();
        // Otherwise a broker that has stopped answering would cost a timeout for each.
        Set<Long> failing = new HashSet<>();
        // A coordinator sends a request to each participant before it answers.
        AtomicInteger requestsLeft = new AtomicInteger(maxQueries * CHEAP_PER_QUERY);
        return Stages.forEach(
                first,
                1,
                suspect -> requestsLeft.get() <= 0 || failing.contains(suspect.id.getMostSigBits())
                        ? CompletableFuture.<Void>completedFuture(null)
                        : coordinators.ask(suspect.id).thenAccept(answer -> {
                            suspect.onAnswer(answer, now);
                            if (!(answer instanceof Presence.Forgotten)) {
                                suspect.postponeQuery(answer, now);
                            }
                            if (answer instanceof Presence.NotKnown) {
                                failing.add(suspect.id.getMostSigBits());
                            } else if (answer instanceof Presence.Elsewhere running) {
                                requestsLeft.addAndGet(-running.participants());
                            }
                        }));
    }
}
