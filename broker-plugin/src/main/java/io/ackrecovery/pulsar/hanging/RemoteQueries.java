package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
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

    /** For each allowed query, this many that a coordinator answers without its participants. */
    private static final int CHEAP_PER_QUERY = 20;

    private final Coordinators coordinators;
    private final int maxQueries;

    /** By coordinator: the successive checks that found it not loaded. */
    private final Map<Long, Integer> notLoaded = new HashMap<>();

    RemoteQueries(Coordinators coordinators, int maxQueries) {
        this.coordinators = coordinators;
        this.maxQueries = maxQueries;
    }

    /** Gives the suspects their answers. */
    CompletableFuture<?> ask(List<Suspect> old, long now) {
        Map<Long, List<Suspect>> byCoordinator =
                old.stream().collect(Collectors.groupingBy(suspect -> suspect.id.getMostSigBits()));
        notLoaded.keySet().retainAll(byCoordinator.keySet());
        List<Suspect> likelyForgotten = new ArrayList<>();
        List<Suspect> due = new ArrayList<>();
        return Stages.forEach(
                        List.copyOf(byCoordinator.entrySet()),
                        Calls.AT_ONCE,
                        each -> stats(each.getKey(), each.getValue(), now)
                                .thenAccept(loaded -> loaded.ifPresent(stats -> each.getValue()
                                        .forEach(suspect -> {
                                            if (suspect.is(Presence.Forgotten.class) || hasPassed(stats, suspect.id)) {
                                                likelyForgotten.add(suspect);
                                            } else if (suspect.askAt() <= now) {
                                                due.add(suspect);
                                            }
                                        }))))
                .thenCompose(sorted -> askFirst(likelyForgotten, maxQueries * CHEAP_PER_QUERY, now))
                .thenCompose(asked -> askFirst(due, maxQueries, now));
    }

    /** A coordinator without transactions has the low-water mark 0. */
    private static boolean hasPassed(TransactionCoordinatorStats stats, TxnID transaction) {
        return stats.ongoingTxnSize == 0 || transaction.getLeastSigBits() <= stats.lowWaterMark;
    }

    /** Empty if the coordinator cannot be asked, which is then the answer for all its suspects. */
    private CompletableFuture<Optional<TransactionCoordinatorStats>> stats(long id, List<Suspect> suspects, long now) {
        return coordinators
                .exists(id)
                .thenCompose(exists -> exists
                        ? coordinators.stats(id)
                        : CompletableFuture.failedFuture(new IllegalArgumentException("there is no such coordinator")))
                .handle((stats, failure) -> {
                    if (failure == null && stats.isPresent()) {
                        notLoaded.remove(id);
                        return stats;
                    }
                    Presence answer =
                            failure == null ? Coordinators.notLoaded() : new Presence.NotKnown(Causes.text(failure));
                    suspects.forEach(suspect -> suspect.onAnswer(answer, now));
                    if (failure == null && coordinators.mayLoad()) {
                        load(id, suspects.get(0).id);
                    }
                    return Optional.empty();
                });
    }

    /** At the 1st, 2nd, 4th, ... check, because the coordinator's recovery may have stopped. */
    private void load(long id, TxnID open) {
        int checks = notLoaded.merge(id, 1, Integer::sum);
        if (Integer.bitCount(checks) == 1 || checks % Suspect.MAX_INTERVALS == 0) {
            LOG.info("Loading the coordinator of an old open transaction: coordinator={} transaction={}", id, open);
            coordinators.load(id).exceptionally(failure -> {
                LOG.debug("Coordinator {} is still not loaded: {}", id, Causes.text(failure));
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
