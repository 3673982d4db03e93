package io.ackrecovery.pulsar.operations.hanging.access;

import io.ackrecovery.store.internal.TransactionCounter;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.TransactionCoordinatorStats;

/** Answers about many transactions with one look at each coordinator. For one request. Thread-safe. */
public final class CoordinatorSnapshots {

    private interface Snapshot extends BiFunction<TxnID, Boolean, CoordinatorAnswer> {}

    private final Coordinators coordinators;
    private final Map<Long, CompletableFuture<Snapshot>> snapshots = new ConcurrentHashMap<>();

    public CoordinatorSnapshots(Coordinators coordinators) {
        this.coordinators = coordinators;
    }

    /**
     * Never fails. A coordinator in another broker is not asked about single transactions, so the answer can be {@link
     * CoordinatorAnswer.NotExcluded}.
     *
     * @param isGone whether that broker has just said that its coordinator does not have the transaction
     */
    public CompletableFuture<CoordinatorAnswer> find(TxnID transaction, boolean isGone) {
        return snapshots
                .computeIfAbsent(transaction.getMostSigBits(), this::take)
                .thenApply(snapshot -> snapshot.apply(transaction, isGone))
                .exceptionally(Coordinators::notKnown);
    }

    private CompletableFuture<Snapshot> take(long id) {
        Coordinators.Local local = coordinators.local().get(id);
        if (local != null) {
            return CompletableFuture.completedFuture((transaction, isGone) -> local.find(transaction));
        }
        return coordinators
                .exists(id)
                .thenCompose(exists -> exists
                        ? coordinators.statsIfOwned(id).thenApply(CoordinatorSnapshots::elsewhere)
                        : CompletableFuture.completedFuture(
                                (transaction, isGone) -> CoordinatorAnswer.Forgotten.NO_COORDINATOR));
    }

    private static Snapshot elsewhere(Optional<TransactionCoordinatorStats> stats) {
        return (transaction, isGone) -> stats.map(now ->
                        isGone || !new TransactionCounter(now.leastSigBits).hasPassed(transaction.getLeastSigBits())
                                ? Coordinators.absent(transaction, now)
                                : new CoordinatorAnswer.NotExcluded())
                .orElseGet(Coordinators::notLoaded);
    }
}
