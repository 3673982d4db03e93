package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import io.netty.util.Timer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.transaction.recover.TransactionRecoverTrackerImpl;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStoreProvider;
import org.apache.pulsar.transaction.coordinator.TransactionRecoverTracker;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the stores of a broker's transaction coordinators. */
public final class CoordinatorProvider implements TransactionMetadataStoreProvider {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorProvider.class);

    private final TransactionMetadataStoreProvider stock;
    private final BundleUnloads unloads = new BundleUnloads();
    private final AtomicBoolean reported = new AtomicBoolean();

    /** @param stock Pulsar's default provider, used if this version of Pulsar does not let us find the broker */
    public CoordinatorProvider(TransactionMetadataStoreProvider stock) {
        this.stock = stock;
    }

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
        return Stages.call(() -> {
            Supplier<CompletableFuture<TransactionMetadataStore>> stockStore =
                    () -> stock.openStore(id, factory, config, timeouts, recovered, maxActive, writer, timer);
            PulsarService broker =
                    recovered instanceof TransactionRecoverTrackerImpl tracker ? StockInternals.broker(tracker) : null;
            if (broker == null && !reported.getAndSet(true)) {
                LOG.warn(
                        "Transaction coordinators are not supervised: Ack Recovery cannot find the broker of a coordinator"
                                + " in this version of Pulsar");
            }
            if (!(factory instanceof ManagedLedgerFactoryImpl) && !reported.getAndSet(true)) {
                LOG.warn("Transaction coordinators are not supervised: their logs are not stored in BookKeeper");
            }
            if (broker == null) {
                return stockStore.get();
            }
            CoordinatorStore store =
                    new CoordinatorStore(broker, id, factory, config, timeouts, recovered, maxActive, writer, timer);
            return new CoordinatorLoadRequest(
                            broker,
                            BrokerSupervisions.of(broker),
                            id,
                            new CoordinatorSettings(factory, config, writer),
                            store,
                            stockStore,
                            unloads)
                    .start();
        });
    }
}
