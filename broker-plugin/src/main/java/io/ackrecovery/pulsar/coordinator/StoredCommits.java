package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The transactions of one coordinator that an operator has committed. Their records can return with their
 * bookies, and show them as open or aborting. An abort would then hide the committed messages. Thread-safe.
 */
final class StoredCommits {

    private final StoredDecisions decisions;
    private final Set<TxnId> committed = ConcurrentHashMap.newKeySet();

    StoredCommits(StoredDecisions decisions) {
        this.decisions = decisions;
    }

    /**
     * Returns a log whose replay ends only when the decisions are read, so that a failure is retried like any other. That
     * takes two round trips, of which the check of the owner shares the first.
     *
     * @param others syncs the store, and reads the transactions that the coordinator has without a record
     * @param alongside a further read that needs the sync
     */
    PendingAckLog readAtEndOf(
            PendingAckLog replayed,
            CoordinatorTransactions transactions,
            Supplier<CompletableFuture<Set<TxnId>>> others,
            Supplier<CompletableFuture<Void>> alongside) {
        return new ForwardingLog(replayed) {
            @Override
            public CompletionStage<Void> confirmOwned() {
                List<TxnId> recorded = transactions.uncommitted();
                CompletableFuture<List<TxnId>> found = Stages.call(others)
                        .thenCompose(more -> decisions
                                .committed(Stream.concat(recorded.stream(), more.stream())
                                        .distinct()
                                        .toList())
                                .thenCombine(Stages.call(alongside), (commits, read) -> commits));
                return Stages.classified(
                        super.confirmOwned().thenCompose(owned -> found).thenAccept(committed::addAll),
                        FailureContext.of(name(), "read the operators' decisions"));
            }
        };
    }

    void update(TxnId transaction, Decision decision) {
        if (decision == Decision.COMMIT) {
            committed.add(transaction);
        } else {
            committed.remove(transaction);
        }
    }

    boolean contains(TxnId transaction) {
        return committed.contains(transaction);
    }
}
