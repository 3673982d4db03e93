package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.it.support.TransactionClient;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.EventLoopGroup;
import io.opentelemetry.api.OpenTelemetry;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.pulsar.broker.BookKeeperClientFactory;
import org.apache.pulsar.broker.ManagedLedgerClientFactory;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.storage.BookkeeperManagedLedgerStorageClass;
import org.apache.pulsar.broker.storage.ManagedLedgerStorageClass;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.apache.pulsar.common.policies.data.Policies;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A broker with more storage classes: a second BookKeeper cluster, and one that the plug-in does not know. */
@Tag("long")
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class StorageClassesIT {

    private static final String SECOND = "second";
    private static final String UNKNOWN = "unknown";

    /** More than the default cluster creates during these tests. */
    private static final int USED_LEDGER_IDS = 100;

    @AutoClose
    private static BrokerCluster cluster;

    @AutoClose
    private static BrokerCluster secondCluster;

    private static RunningBroker broker;

    @AutoClose
    private final LogLines lines = new LogLines();

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        secondCluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            conf.setManagedLedgerStorageClassName(Storage.class.getName());
            conf.setTransactionBufferSnapshotMinTimeInMillis(Integer.MAX_VALUE);
            // Only a ledger with more entries is read in batches.
            conf.getProperties().setProperty("ackRecoveryStoreMaxBatchEntries", "5");
        });
    }

    @AfterAll
    static void close() throws Exception {
        broker.close();
    }

    @Test
    void ignoresALedgerWithTheSameIdInTheDefaultCluster() throws Exception {
        var second = (BookkeeperManagedLedgerStorageClass) broker.broker()
                .getManagedLedgerStorage()
                .getManagedLedgerStorageClass(SECOND)
                .orElseThrow();
        for (int i = 0; i < USED_LEDGER_IDS; i++) {
            second.getBookKeeperClient().createLedger(1, 1, BookKeeper.DigestType.CRC32C, new byte[0]);
        }
        String topic = createNamespace(SECOND) + "topic";
        Transaction open = write(topic);
        writeToDefaultCluster(broker.ledgersOf(topic).get(0));

        assertRecovers(topic, open);
        assertThat(lines.all()).noneMatch(line -> line.contains("not supervised"));
    }

    @Test
    void pulsarRecoversTopicsAndSubscriptionsInUnknownStorage() throws Exception {
        String namespace = createNamespace(UNKNOWN);
        for (String topic : List.of(namespace + "one", namespace + "other")) {
            assertRecovers(topic, write(topic));
        }

        assertWarnedOnce("transaction buffers is not supervised");
        assertWarnedOnce("Pending-ack logs are not supervised");
    }

    @Test
    void pulsarRecoversCoordinatorsInUnknownStorage() throws Exception {
        long id = 801;
        broker.broker().getAdminClient().namespaces().setPersistence("pulsar/system", persistence(UNKNOWN));
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.load(id);
        TxnID open = coordinators.begin(id);
        coordinators.commit(coordinators.begin(id));

        coordinators.unload(id);
        coordinators.loadEventually(id);

        assertThat(coordinators.unfinished(id)).containsExactly(open.getLeastSigBits());
        assertWarnedOnce("Transaction coordinators are not supervised");
    }

    /** Returns the prefix of its topics. */
    private static String createNamespace(String storageClass) throws Exception {
        Policies policies = new Policies();
        policies.replication_clusters =
                Set.of(broker.broker().getConfiguration().getClusterName());
        policies.persistence = persistence(storageClass);
        broker.broker().getAdminClient().namespaces().createNamespace("public/" + storageClass, policies);
        return "persistent://public/" + storageClass + "/";
    }

    private static PersistencePolicies persistence(String storageClass) {
        return new PersistencePolicies(1, 1, 1, 0, storageClass);
    }

    /** Aborts messages in the first ledger, and sends 0 to 9. Returns a transaction that has acknowledged 0 to 7. */
    private static Transaction write(String topic) throws Exception {
        broker.client().subscribe(topic, "reader").close();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            Transaction aborted = broker.client().begin();
            broker.client().produce(topic, aborted, 100, 5);
            TransactionClient.abort(aborted);
            broker.client().produce(topic, 10);
            Transaction open = broker.client().begin();
            TransactionClient.ack(consumer, open, 8);
            return open;
        }
    }

    private static void writeToDefaultCluster(long id) throws Exception {
        LedgerHandle ledger = broker.broker()
                .getBookKeeperClient()
                .createLedgerAdv(id, 1, 1, 1, BookKeeper.DigestType.CRC32C, new byte[0], Map.of());
        ByteBuf message = TopicWriter.message(null, 10);
        for (int entry = 0; entry < BrokerCluster.ENTRIES_PER_LEDGER; entry++) {
            ledger.addEntry(entry, ByteBufUtil.getBytes(message));
        }
        message.release();
        ledger.close();
    }

    private static void assertRecovers(String topic, Transaction open) throws Exception {
        broker.unload(topic);
        try (Consumer<Integer> reader = broker.client().subscribe(topic, "reader");
                Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(reader.receive(20, TimeUnit.SECONDS).getValue())
                    .as("first message")
                    .isZero();
            TransactionClient.commit(open);
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(8, 9);
        }
    }

    private void assertWarnedOnce(String text) {
        assertThat(lines.at(Level.WARN)).filteredOn(line -> line.contains(text)).hasSize(1);
    }

    private record StorageClass(String getName, ManagedLedgerFactory getManagedLedgerFactory)
            implements ManagedLedgerStorageClass {}

    /** Created by the broker. */
    static final class Storage extends ManagedLedgerClientFactory {
        private final ManagedLedgerClientFactory second = new ManagedLedgerClientFactory();

        @Override
        public void initialize(
                ServiceConfiguration conf,
                MetadataStoreExtended metadata,
                BookKeeperClientFactory clients,
                EventLoopGroup threads,
                OpenTelemetry telemetry)
                throws Exception {
            super.initialize(conf, metadata, clients, threads, telemetry);
            ServiceConfiguration other = BrokerCluster.configuration(cluster.metadataUrl(), BrokerCluster.OURS);
            other.setBookkeeperMetadataServiceUri(
                    secondCluster.metadataUrl().replace("zk:", "zk+null://") + "/ledgers");
            second.initialize(other, metadata, clients, threads, telemetry);
        }

        @Override
        public Optional<ManagedLedgerStorageClass> getManagedLedgerStorageClass(String name) {
            if (UNKNOWN.equals(name)) {
                return Optional.of(new StorageClass(name, (ManagedLedgerFactory)
                        Interception.wrap(ManagedLedgerFactory.class, managedLedgerFactory, Interception::proceed)));
            }
            return SECOND.equals(name)
                    ? Optional.of(second.getDefaultStorageClass())
                    : super.getManagedLedgerStorageClass(name);
        }

        @Override
        public void close() throws IOException {
            second.close();
            super.close();
        }
    }
}
