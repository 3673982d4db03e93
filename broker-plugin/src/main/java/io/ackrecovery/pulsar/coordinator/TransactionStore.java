package io.ackrecovery.pulsar.coordinator;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;

/** Pulsar's own store of a coordinator's transactions, which reports each one that the broker reads. */
final class TransactionStore extends MLTransactionMetadataStore {

    private final Consumer<TxnID> onRead;

    TransactionStore(
            TransactionCoordinatorID id,
            MLTransactionLogImpl log,
            TransactionTimeoutTracker timeouts,
            MLTransactionSequenceIdGenerator ids,
            long maxActive,
            Consumer<TxnID> onRead) {
        super(id, log, timeouts, ids, maxActive);
        this.onRead = onRead;
    }

    @Override
    public CompletableFuture<TxnMeta> getTxnMeta(TxnID transaction) {
        onRead.accept(transaction);
        return super.getTxnMeta(transaction);
    }

    /** The transactions that have not ended. */
    List<TxnMeta> unfinished() {
        long any = -1;
        return getSlowTransactions(any);
    }
}
