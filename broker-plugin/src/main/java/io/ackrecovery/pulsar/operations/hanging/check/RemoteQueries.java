package io.ackrecovery.pulsar.operations.hanging.check;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.operations.hanging.access.CoordinatorAnswer;
import io.ackrecovery.pulsar.operations.hanging.access.Coordinators;
import io.ackrecovery.pulsar.operations.hanging.access.PulsarCalls;
import io.ackrecovery.pulsar.runtime.Clocks;
import io.ackrecovery.pulsar.runtime.HangingSettings;
import io.ackrecovery.pulsar.transactions.CoordinatorStats;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out what the coordinators that this broker does not have know about old transactions, and loads those that no
 * broker has. Not thread-safe.
 *
 * <p>No request reaches a participant. The statistics exclude a transaction once all older ones have ended. Before that,
 * the coordinator's log shows it. The periodic check reads that only for a transaction that is missing from the {@link
 * LongTransactions}, and never {@linkplain Coordinators#ask asks}. An operator's look also reads the log of a coordinator
 * without a list, and asks about the transactions that the log does not have.
 */
final class RemoteQueries {

    private static final Logger LOG = LoggerFactory.getLogger(RemoteQueries.class);

    /** For an operator's look. Leaves most connections of the broker's admin client to Pulsar. */
    private static final int LOOK_AT_ONCE = 4;

    private final Coordinators coordinators;
    private final LongTransactions lists;
    private final Clocks clocks;
    private final long timeoutMillis;

    /** By coordinator: the successive checks that found it not loaded. */
    private final Map<Long, Integer> notLoaded = new HashMap<>();

    /** By coordinator: why the last attempt has not loaded it. */
    private final Map<Long, String> loadFailures = new ConcurrentHashMap<>();

    RemoteQueries(Coordinators coordinators, LongTransactions lists, HangingSettings settings, Clocks clocks) {
        this.lists = lists;
        this.coordinators = coordinators;
        this.clocks = clocks;
        timeoutMillis = settings.timeout().toMillis();
    }

    /**
     * Gives the transactions their answers.
     *
     * @param isPeriodic false for an operator's look, which asks without pauses and loads nothing
     */
    CompletableFuture<?> ask(List<TrackedTransaction> old, long now, boolean isPeriodic) {
        Map<Long, List<TrackedTransaction>> byCoordinator =
                old.stream().collect(Collectors.groupingBy(tracked -> tracked.id.getMostSigBits()));
        if (isPeriodic) {
            notLoaded.keySet().retainAll(byCoordinator.keySet());
            loadFailures.keySet().retainAll(notLoaded.keySet());
        }
        List<TrackedTransaction> unconfirmed = new ArrayList<>();
        Round round = new Round(now, isPeriodic, unconfirmed);
        return Stages.forEach(
                        List.copyOf(byCoordinator.entrySet()),
                        PulsarCalls.AT_ONCE,
                        each -> stats(each.getKey(), each.getValue(), now, isPeriodic)
                                .thenCompose(loaded -> loaded.isPresent()
                                        ? examine(each.getKey(), loaded.get(), each.getValue(), round)
                                        : CompletableFuture.<Void>completedFuture(null)))
                .thenCompose(examined -> confirm(unconfirmed, now));
    }

    /** @param unconfirmed collects the transactions of a look that only their coordinator's log does not have */
    private record Round(long now, boolean isPeriodic, List<TrackedTransaction> unconfirmed) {}

    /** One reading of the statistics is enough here, because a transaction hangs only after two such answers. */
    private CompletableFuture<Void> examine(
            long id, TransactionCoordinatorStats stats, List<TrackedTransaction> transactions, Round round) {
        return lists.of(id, stats).thenCompose(list -> {
            List<TrackedTransaction> suspects = new ArrayList<>();
            for (TrackedTransaction tracked : transactions) {
                long number = tracked.id.getLeastSigBits();
                if (!CoordinatorStats.isReady(stats) || CoordinatorStats.excludes(stats, number)) {
                    tracked.onAnswer(Coordinators.absent(tracked.id, stats), round.now());
                } else if (CoordinatorStats.isOldest(stats, number)
                        || list.map(listed -> listed.contains(number)).orElse(round.isPeriodic())) {
                    tracked.onAnswer(new CoordinatorAnswer.NotExcluded(), round.now());
                } else {
                    suspects.add(tracked);
                }
            }
            return suspects.stream().anyMatch(tracked -> !round.isPeriodic() || tracked.askAt() <= round.now())
                    ? readLog(id, stats, suspects, round)
                    : CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<Void> readLog(
            long id, TransactionCoordinatorStats stats, List<TrackedTransaction> suspects, Round round) {
        return coordinators.inLog(id).handle((unfinished, failure) -> {
            for (TrackedTransaction tracked : suspects) {
                Status status = failure == null ? unfinished.get(tracked.id.getLeastSigBits()) : null;
                if (failure != null || status != null) {
                    tracked.onAnswer(
                            status != null ? new CoordinatorAnswer.Elsewhere(status) : unreadable(failure),
                            round.now());
                    tracked.postponeQuery(round.now());
                } else if (round.isPeriodic()) {
                    tracked.onAnswer(Coordinators.absent(tracked.id, stats), round.now());
                } else {
                    // After a repair, a coordinator can have a transaction without a record. It has no participants.
                    round.unconfirmed().add(tracked);
                }
            }
            return null;
        });
    }

    private static CoordinatorAnswer unreadable(Throwable failure) {
        return new CoordinatorAnswer.NotKnown(
                "the coordinator has an older transaction, and its log cannot be read: " + Causes.text(failure));
    }

    /** Empty if the coordinator cannot be asked, which is then the answer for all its transactions. */
    private CompletableFuture<Optional<TransactionCoordinatorStats>> stats(
            long id, List<TrackedTransaction> transactions, long now, boolean mayLoad) {
        return coordinators
                .exists(id)
                .thenCompose(exists -> exists
                        ? (mayLoad ? coordinators.stats(id) : coordinators.statsIfOwned(id)).thenApply(stats -> {
                            if (stats.isPresent()) {
                                notLoaded.remove(id);
                                return stats;
                            }
                            if (mayLoad) {
                                load(id, transactions.get(0).id);
                            }
                            return answer(transactions, whyNotLoaded(id), now);
                        })
                        : CompletableFuture.completedFuture(
                                answer(transactions, CoordinatorAnswer.Forgotten.NO_COORDINATOR, now)))
                .exceptionally(failure -> answer(transactions, Coordinators.notKnown(failure), now));
    }

    private static Optional<TransactionCoordinatorStats> answer(
            List<TrackedTransaction> transactions, CoordinatorAnswer answer, long now) {
        transactions.forEach(tracked -> tracked.onAnswer(answer, now));
        return Optional.empty();
    }

    private CoordinatorAnswer whyNotLoaded(long id) {
        String failure = loadFailures.get(id);
        return failure == null
                ? Coordinators.notLoaded()
                : new CoordinatorAnswer.NotKnown("the coordinator is not loaded: " + failure);
    }

    /** At the 1st, 2nd, 4th, ... check, because the coordinator's recovery may have stopped. */
    private void load(long id, TxnID open) {
        int checks = notLoaded.merge(id, 1, Integer::sum);
        if (Integer.bitCount(checks) == 1 || checks % TrackedTransaction.MAX_INTERVALS == 0) {
            LOG.info("Loading the coordinator of an old open transaction: coordinator={} transaction={}", id, open);
            coordinators.load(id).exceptionally(failure -> {
                loadFailures.put(
                        id, Objects.requireNonNullElse(Causes.unwrap(failure).getMessage(), Causes.text(failure)));
                return null;
            });
        }
    }

    /** Asks for about one timeout at most. The others stay pending. */
    private CompletableFuture<List<Void>> confirm(List<TrackedTransaction> transactions, long now) {
        long begun = clocks.monotonic();
        // Otherwise a broker that has stopped answering would cost a timeout for each.
        Set<Long> failing = new HashSet<>();
        return Stages.forEach(
                transactions,
                LOOK_AT_ONCE,
                tracked -> clocks.monotonic() - begun > timeoutMillis || failing.contains(tracked.id.getMostSigBits())
                        ? CompletableFuture.<Void>completedFuture(null)
                        : coordinators.ask(tracked.id).thenAccept(answer -> {
                            tracked.onAnswer(answer, now);
                            if (answer instanceof CoordinatorAnswer.NotKnown) {
                                failing.add(tracked.id.getMostSigBits());
                            }
                        }));
    }
}
