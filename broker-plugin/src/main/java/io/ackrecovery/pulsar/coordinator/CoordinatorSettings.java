package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.pulsar.compat.StockInternals;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;

/**
 * What a broker looks up for each load of a coordinator.
 *
 * @param writer only its switch for batching can change while the broker runs
 */
record CoordinatorSettings(
        ManagedLedgerFactory factory, ManagedLedgerConfig config, TxnLogBufferedWriterConfig writer) {

    /** Repeats the broker's lookup, and the changes that the constructor of {@link CoordinatorStore} makes to its result. */
    static CompletableFuture<CoordinatorSettings> lookUp(
            PulsarService broker, TransactionCoordinatorID id, TransactionNumbers numbers) {
        BrokerService service = broker.getBrokerService();
        TopicName log = MLTransactionLogImpl.getMLTransactionLogName(id);
        return service.getManagedLedgerConfig(log).thenApply(config -> {
            TxnLogBufferedWriterConfig writer = new TxnLogBufferedWriterConfig();
            writer.setBatchEnabled(broker.getConfiguration().isTransactionLogBatchedWriteEnabled());
            if (writer.isBatchEnabled()) {
                config.setDeletionAtBatchIndexLevelEnabled(true);
            }
            StockInternals.storesNoMessages(config);
            config.setManagedLedgerInterceptor(numbers);
            return new CoordinatorSettings(
                    service.getManagedLedgerFactoryForTopic(log, config.getStorageClassName()), config, writer);
        });
    }
}
