package io.ackrecovery.pulsar;

import io.ackrecovery.pulsar.compat.Feature;
import io.netty.util.Timer;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStoreProvider;
import org.apache.pulsar.transaction.coordinator.TransactionRecoverTracker;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStoreProvider;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;

/**
 * The class to set as {@code transactionMetadataStoreProviderClassName} in broker.conf. Its transaction coordinators are Pulsar's own,
 * except that the replay of their logs is supervised.
 */
public final class ActorTransactionMetadataStoreProvider implements TransactionMetadataStoreProvider {

    private final TransactionMetadataStoreProvider plugin = PluginClasses.create(
            Feature.COORDINATOR_RECOVERY,
            TransactionMetadataStoreProvider.class,
            PluginClasses.COORDINATORS,
            new MLTransactionMetadataStoreProvider());

    @Override
    public CompletableFuture<TransactionMetadataStore> openStore(
            TransactionCoordinatorID id,
            ManagedLedgerFactory factory,
            ManagedLedgerConfig config,
            TransactionTimeoutTracker timeouts,
            TransactionRecoverTracker recovered,
            long maxActive,
            TxnLogBufferedWriterConfig writer,
            Timer timer) {
        return plugin.openStore(id, factory, config, timeouts, recovered, maxActive, writer, timer);
    }
}
