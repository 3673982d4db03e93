package io.ackrecovery.lines.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.apache.pulsar.common.util.Codec;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A topic's property approves a ledger that is older than the installation, and has an aborted message. The ledger is
 * striped, so a failed read does not show how many of its entries are unavailable.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class ApprovedLedgerIT {

    private static final List<Integer> COMMITTED =
            IntStream.range(0, 25).boxed().toList();

    @AutoClose
    private static BrokerCluster cluster;

    @AutoClose
    private static RunningBroker broker;

    private String topic;
    private long ledger;
    private RecoveryResource recovery;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster(2);
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            SnapshotNamespace.configure(conf);
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "200ms");
        });
    }

    @BeforeEach
    void approveFirstLedger() throws Exception {
        PulsarAdmin admin = broker.broker().getAdminClient();
        SnapshotNamespace namespace = SnapshotNamespace.create(broker, "public/" + UUID.randomUUID(), false);
        admin.namespaces().setPersistence(namespace.name(), new PersistencePolicies(2, 1, 1, 0));
        topic = namespace.topic("orders");
        broker.client().subscribe(topic).close();
        Transaction aborted = broker.client().begin();
        broker.client().produce(topic, aborted, SnapshotNamespace.ABORTED, 1);
        TransactionClient.abort(aborted);
        broker.client().produce(topic, COMMITTED.size());
        ledger = broker.ledgersOf(topic).get(0);
        admin.topics().updateProperties(topic, Map.of("ack-recovery.approved-gaps", "1 " + ledger));
        broker.unload(topic);
        store("/ack-recovery/approvals-required-from", Long.toString(Long.MAX_VALUE / 10));
        recovery = new RecoveryResource(broker, managedLedger() + "__transaction_buffer");
    }

    @Test
    void thePropertyAloneSkipsNoLedgerThatExists() throws Exception {
        loadWhileUnavailable();
        recovery.await(status ->
                status.path("attempts").asInt() > 5 || !status.path("gaps").isEmpty());

        broker.tap().failReads(ledger, 0);

        assertThat(delivered()).isEqualTo(COMMITTED);
        assertThat(recovery.awaitRecovered().get("gaps")).isEmpty();
    }

    @Test
    void aConfirmedSkipHidesTheLedgerWhenItReturns() throws Exception {
        store("/ack-recovery/approvals/" + Codec.encode(managedLedger()), "1 " + ledger);
        loadWhileUnavailable();
        assertThat(recovery.awaitRecovered().get("gaps")).isNotEmpty();

        assertHiddenAfterReturn();
    }

    /** The first release stored only the property. */
    @Test
    void aSuperuserConfirmsTheFirstReleasesSkipOfAnUnavailableLedger() throws Exception {
        loadWhileUnavailable();

        assertThat(recovery.skipAll()).isNotEmpty();

        broker.unload(topic);
        SnapshotNamespace.load(broker, topic)
                .getTransactionBuffer()
                .checkIfTBRecoverCompletely()
                .get();
        assertThat(recovery.awaitRecovered().get("gaps")).isNotEmpty();
        assertHiddenAfterReturn();
    }

    @Test
    void theFirstReleasesSkipOfADeletedLedgerNeedsNoConfirmation() throws Exception {
        broker.broker().getBookKeeperClient().deleteLedger(ledger);

        SnapshotNamespace.load(broker, topic);

        assertThat(recovery.awaitRecovered().get("gaps")).hasSize(1);
    }

    private void assertHiddenAfterReturn() throws Exception {
        SnapshotNamespace.takeSnapshot(broker, topic);
        broker.tap().failReads(ledger, 0);
        assertThat(delivered()).isEqualTo(COMMITTED);
        broker.unload(topic);
        assertThat(delivered()).containsAll(COMMITTED).doesNotContain(SnapshotNamespace.ABORTED);
    }

    private void loadWhileUnavailable() throws Exception {
        broker.tap().failReads(ledger, Integer.MAX_VALUE);
        SnapshotNamespace.load(broker, topic);
    }

    private List<Integer> delivered() throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private String managedLedger() {
        return TopicName.get(topic).getPersistenceNamingEncoding();
    }

    private static void store(String path, String text) throws Exception {
        broker.broker()
                .getLocalMetadataStore()
                .put(path, text.getBytes(UTF_8), Optional.empty())
                .get();
    }
}
