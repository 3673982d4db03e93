package io.ackrecovery.it.support;

import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;

/** Opens a broker's logs like another process would, with its own client and managed ledger factory. Blocking. */
public final class ForeignOwner implements AutoCloseable {

    private final ManagedLedgerFactoryImpl factory;
    private final AutoCloseable ownMetadata;

    /** @param broker provides the bookies and the metadata store */
    public ForeignOwner(PulsarService broker) throws Exception {
        this(broker.getLocalMetadataStore(), () -> {});
    }

    private ForeignOwner(MetadataStoreExtended metadata, AutoCloseable ownMetadata) throws Exception {
        ClientConfiguration client = new ClientConfiguration().setMetadataServiceUri("metadata-store:shared");
        client.setProperty("metadata-store-instance", metadata);
        factory = new ManagedLedgerFactoryImpl(metadata, client);
        this.ownMetadata = ownMetadata;
    }

    /** For logs whose broker has ended. */
    public static ForeignOwner of(BrokerCluster cluster) throws Exception {
        MetadataStoreExtended metadata = MetadataStoreExtended.create(
                cluster.metadataUrl(), MetadataStoreConfig.builder().build());
        return new ForeignOwner(metadata, metadata);
    }

    /** Opens the log of {@link TransactionClient#SUBSCRIPTION}, which fences the current owner. */
    public ManagedLedger takeLog(String topic) throws InterruptedException, ManagedLedgerException {
        return take(SubscriptionLogs.name(topic));
    }

    /** Opens any managed ledger, which fences the current owner. */
    public ManagedLedger take(String name) throws InterruptedException, ManagedLedgerException {
        ManagedLedgerConfig config = new ManagedLedgerConfig();
        config.setEnsembleSize(1).setWriteQuorumSize(1).setAckQuorumSize(1);
        return factory.open(name, config);
    }

    @Override
    public void close() {
        try {
            factory.shutdown();
            ownMetadata.close();
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } catch (Exception failed) {
            throw new IllegalStateException(failed);
        }
    }
}
