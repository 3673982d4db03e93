package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.bookkeeper.versioning.Versioned;
import org.apache.pulsar.broker.transaction.buffer.TransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.metadata.TransactionBufferSnapshot;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows {@code docs/snapshots.md} after the loss of the bookies with a snapshot topic's last ledger and schema. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class GoneSnapshotsIT {
    private static final List<Integer> GONE = List.of(0, 1);
    private static final List<Integer> LEFT = List.of(2, 3);
    private static final String TOPIC = "persistent://public/gone/orders";
    private static final String SNAPSHOTS = "persistent://public/gone/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT;

    @AutoClose
    private final ProductionCluster cluster = new ProductionCluster(BrokerCluster.OURS, SnapshotNamespace::configure);

    private final RunningBroker broker = cluster.brokers().get(0);

    GoneSnapshotsIT() throws Exception {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRepairDeliversNoAbortedMessage(boolean crashed, @TempDir Path folder) throws Exception {
        writeWithStockBuffer();
        List<Long> ledgers = broker.ledgersOf(SNAPSHOTS);
        assertThat(ledgers).hasSize(1);
        assertThat(cluster.bookiesOf(ledgers.get(0))).hasSameElementsAs(GONE);
        broker.unload(TOPIC);
        // Otherwise Pulsar's reader could load the snapshot topic again before the bookies have stopped.
        broker.setBundleActive(SNAPSHOTS, false);
        broker.loaded(SNAPSHOTS).close(true).get();
        if (crashed) {
            reopen(ledgers.get(0));
        }
        cluster.inject(Fault.STOP, GONE);
        broker.setBundleActive(SNAPSHOTS, true);
        assertThat(SnapshotNamespace.load(broker, TOPIC).getManagedLedger().getProperties())
                .doesNotContainKey("ackRecoveryTransactions");
        // Pulsar closes a topic whose snapshot writer does not connect.
        Pause.until(() ->
                broker.broker().getBrokerService().getTopicReference(TOPIC).isEmpty());

        OperatorShell shell = new OperatorShell(folder, cluster.webUrl());
        shell.paste("pulsar-admin topics update-properties --property ackRecoveryTransactions=true " + TOPIC);
        assertThat(shell.paste("pulsar-admin topics get-properties " + TOPIC)).contains("ackRecoveryTransactions");
        long last = lastLedger(shell.paste("pulsar-admin topics info-internal " + SNAPSHOTS));
        assertThat(last == ledgers.get(0))
                .as("the snapshot topic cannot start a ledger")
                .isEqualTo(crashed);
        broker.broker().getBookKeeperClient().deleteLedger(last);
        shell.paste("pulsar-admin schemas delete --force " + SNAPSHOTS);
        shell.paste("pulsar-admin topics delete --force " + SNAPSHOTS);
        shell.paste("pulsar-admin topics unload " + TOPIC);

        try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
            abortOneAndCommit(1);
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(0, 1);
        }
        SnapshotNamespace.takeSnapshot(broker, TOPIC);
    }

    /** Pulsar's own buffer does not set the property that protects a topic without a snapshot. */
    private void writeWithStockBuffer() throws Exception {
        TransactionBufferProvider ours = broker.broker().getTransactionBufferProvider();
        broker.broker().setTransactionBufferProvider(new TopicTransactionBufferProvider());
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
        broker.broker().setTransactionBufferProvider(ours);
    }

    /** Gives a ledger the metadata that a crash of its writer leaves. */
    private void reopen(long ledger) throws Exception {
        LedgerManager ledgers = broker.broker().getBookKeeperClient().getLedgerManager();
        Versioned<LedgerMetadata> closed = ledgers.readLedgerMetadata(ledger).get();
        LedgerMetadata open = LedgerMetadataBuilder.create()
                .withId(ledger)
                .withEnsembleSize(GONE.size())
                .withWriteQuorumSize(GONE.size())
                .withAckQuorumSize(GONE.size())
                .withDigestType(closed.getValue().getDigestType())
                .withPassword(closed.getValue().getPassword())
                .newEnsembleEntry(0, closed.getValue().getEnsembleAt(0))
                .build();
        ledgers.writeLedgerMetadata(ledger, open, closed.getVersion()).get();
    }

    private static long lastLedger(String info) throws Exception {
        JsonNode ledgers =
                new ObjectMapper().readTree(info.substring(info.indexOf('{'))).get("ledgers");
        return ledgers.get(ledgers.size() - 1).get("ledgerId").asLong();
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
