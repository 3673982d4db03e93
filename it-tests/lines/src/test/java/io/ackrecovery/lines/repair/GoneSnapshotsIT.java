package io.ackrecovery.lines.repair;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.transaction.buffer.metadata.TransactionBufferSnapshot;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code repair} after the loss of the bookies with a snapshot topic's last ledger and schema. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class GoneSnapshotsIT {
    private static final List<Integer> GONE = List.of(0, 1);
    private static final List<Integer> LEFT = List.of(2, 3);
    private static final String TOPIC = "persistent://public/gone/orders";
    private static final String SNAPSHOTS = "persistent://public/gone/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT;

    @AutoClose
    private final ProductionCluster cluster = new ProductionCluster(BrokerCluster.OURS, conf -> {
        SnapshotNamespace.configure(conf);
        BrokerCluster.serveApi(conf);
    });

    private final RunningBroker broker = cluster.brokers().get(0);

    GoneSnapshotsIT() throws Exception {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRepairDeliversNoAbortedMessage(boolean crashed, @TempDir Path folder) throws Exception {
        // Pulsar's own buffer does not set the property that protects a topic without a snapshot.
        broker.withStockBuffers(this::write);
        List<Long> ledgers = broker.ledgersOf(SNAPSHOTS);
        assertThat(ledgers).hasSize(1);
        assertThat(cluster.bookiesOf(ledgers.get(0))).hasSameElementsAs(GONE);
        broker.unload(TOPIC);
        // Otherwise Pulsar's reader could load the snapshot topic again before the bookies have stopped.
        broker.setBundleActive(SNAPSHOTS, false);
        broker.loaded(SNAPSHOTS).close(true).get();
        if (crashed) {
            LedgerDamage.reopen(broker.broker().getBookKeeperClient(), ledgers.get(0));
        }
        cluster.inject(Fault.STOP, GONE);
        broker.setBundleActive(SNAPSHOTS, true);
        assertThat(SnapshotNamespace.load(broker, TOPIC).getManagedLedger().getProperties())
                .doesNotContainKey("ackRecoveryTransactions");
        // Pulsar closes a topic whose snapshot writer does not connect.
        Pause.until(() ->
                broker.broker().getBrokerService().getTopicReference(TOPIC).isEmpty());

        List<String> bookies = cluster.storage().bookieIds();
        new OperatorShell(folder, cluster.webUrl())
                .paste("pulsar-admin ack-recovery repair --namespace public/gone --yes --bookies " + bookies.get(0)
                        + "," + bookies.get(1));

        try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
            abortOneAndCommit(1);
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(0, 1);
        }
        SnapshotNamespace.takeSnapshot(broker, TOPIC);
    }

    private void write() throws Exception {
        PulsarAdmin admin = broker.broker().getAdminClient();
        cluster.writeOn(LEFT, () -> {
            cluster.createNamespace(broker, "gone", Quorums.MIRRORED);
            broker.client().subscribe(TOPIC).close();
            return null;
        });
        cluster.writeOn(GONE, () -> {
            admin.schemas().deleteSchema(SNAPSHOTS, true);
            broker.unload(SNAPSHOTS);
            broker.broker()
                    .getClient()
                    .newProducer(Schema.AVRO(TransactionBufferSnapshot.class))
                    .topic(SNAPSHOTS)
                    .create()
                    .close();
            return null;
        });
        abortOneAndCommit(0);
        SnapshotNamespace.takeSnapshot(broker, TOPIC);
    }

    private void abortOneAndCommit(int value) throws Exception {
        Transaction aborted = broker.client().begin();
        broker.client().produce(TOPIC, aborted, SnapshotNamespace.ABORTED, 1);
        TransactionClient.abort(aborted);
        Transaction committed = broker.client().begin();
        broker.client().produce(TOPIC, committed, value, 1);
        TransactionClient.commit(committed);
    }
}
