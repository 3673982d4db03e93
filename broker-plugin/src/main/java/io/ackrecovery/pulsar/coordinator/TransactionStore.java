package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.pulsar.logs.StoredDecisions;
import io.ackrecovery.pulsar.logs.TxnIds;
import io.ackrecovery.store.hanging.Decision;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.InvalidTxnStatusException;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * Pulsar's own store of a coordinator's transactions, which reports each one that the broker reads,
 * and aborts none of the {@link StoredCommits}.
 */
final class TransactionStore extends MLTransactionMetadataStore implements StoredDecisions.Listener {

    private final StoredCommits commits;
    private final Consumer<TxnID> onRead;

    TransactionStore(
            TransactionCoordinatorID id,
            MLTransactionLogImpl log,
            TransactionTimeoutTracker timeouts,
            MLTransactionSequenceIdGenerator ids,
            long maxActive,
            StoredCommits commits,
            Consumer<TxnID> onRead) {
        super(id, log, timeouts, ids, maxActive);
        this.commits = commits;
        this.onRead = onRead;
    }

    @Override
    public CompletableFuture<TxnMeta> getTxnMeta(TxnID transaction) {
        onRead.accept(transaction);
        return super.getTxnMeta(transaction);
    }

    @Override
    public CompletableFuture<Void> updateTxnStatus(
            TxnID transaction, TxnStatus next, TxnStatus expected, boolean isTimeout) {
        return next == TxnStatus.ABORTING && commits.contains(TxnIds.fromPulsar(transaction))
                ? CompletableFuture.failedFuture(new InvalidTxnStatusException(
                        "An operator has committed transaction " + transaction + "; end it as find-hanging says"))
                : super.updateTxnStatus(transaction, next, expected, isTimeout);
    }

    @Override
    public void onStored(TxnID transaction, Decision decision) {
        commits.update(TxnIds.fromPulsar(transaction), decision);
    }

    /** The transactions that have not ended. */
    List<TxnMeta> unfinished() {
        long any = -1;
        return getSlowTransactions(any);
    }
}
