package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.PluginActors;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LostLedger;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fatal error ends the actor system while logs are in each phase. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class SupervisorCrashIT {

    @AutoClose
    private static BrokerCluster cluster;

    private static RunningBroker ours;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        ours = cluster.run(BrokerCluster.OURS, conf -> {
            LostLedger.configure(conf);
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "1s");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "2s");
            // An unload that waited for an ended actor would outlast the test.
            conf.getProperties().setProperty("ackRecoveryStoreCloseTimeout", "1m");
        });
    }

    @AfterAll
    static void stop() throws Exception {
        ours.close();
    }

    @Test
    @Order(1)
    void logsInUseGoOnAlthoughTheyWouldNotLoad() throws Exception {
        String topic = "persistent://public/default/in-use";
        Transaction open = acknowledgeAllButTheLast(topic);

        ours.loseMiddleLedgerOfLog(topic);
        Object loaded = ours.loaded(topic);

        crash();

        assertOnlyTheLastIsLeft(topic, open);
        assertThat(ours.loaded(topic)).isSameAs(loaded);
        ofSubscription(topic).awaitRecovered();
    }

    @Test
    @Order(1)
    void aSeekOutlastsTheNextUnload() throws Exception {
        String topic = "persistent://public/default/seeks";
        TransactionClient.commit(acknowledgeAllButTheLast(topic));

        crash();
        ours.broker().getAdminClient().topics().resetCursor(topic, TransactionClient.SUBSCRIPTION, MessageId.earliest);
        ours.unload(topic);

        try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
            assertThat(ours.client().deliveredBeforeNext(consumer)).hasSize(36);
        }
    }

    @Test
    @Order(1)
    @Tag("I18")
    void aCoordinatorStillForgetsEndedTransactions() throws Exception {
        crash();

        TxnID id = Coordinators.of(ours.broker()).begin(0);
        TxnID asRead = new TxnID(id.getMostSigBits(), id.getLeastSigBits());
        ours.broker().getTransactionMetadataStoreService().getTxnMeta(asRead).get();
        WeakReference<TxnID> kept = new WeakReference<>(asRead);
        asRead = null;
        ours.client().end(id, true);

        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .pollInterval(Duration.ofSeconds(1))
                .until(() -> {
                    System.gc();
                    return kept.get() == null;
                });
    }

    @Test
    @Order(1)
    void aLogWhoseActorIsKilledUnloadsLoadsAndIsDeleted() throws Exception {
        String topic = "persistent://public/default/killed";
        Transaction open = acknowledgeAllButTheLast(topic);

        PluginActors.of(ours).killLogActors();
        ours.unload(topic);
        ours.client().subscribe(topic).close();

        assertOnlyTheLastIsLeft(topic, open);
        ours.broker().getAdminClient().topics().delete(topic);
    }

    /** Before and after the handle has received a record. */
    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    @Order(2)
    void aReplayStartsOver(int ledger) throws Exception {
        String topic = "persistent://public/default/replaying-" + ledger;
        Transaction open = acknowledgeAllButTheLast(topic);
        long unreadable = ours.ledgersOfLog(topic).get(ledger);
        ours.unload(topic);
        ours.tap().failReads(unreadable, Integer.MAX_VALUE);
        ours.broker().getAdminClient().topics().getStats(topic);
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .untilAsserted(() -> assertThat(
                                ofSubscription(topic).get().path("attempts").asInt())
                        .isGreaterThan(1));

        crash();
        ours.tap().failReads(unreadable, 0);

        ofSubscription(topic).awaitRecovered();
        assertOnlyTheLastIsLeft(topic, open);
    }

    @Test
    @Order(2)
    void aTopicListsItsTransactionsInDoubtAgain() throws Exception {
        String topic = "persistent://public/default/in-doubt";
        ours.client().subscribe(topic).close();
        Transaction open = ours.client().begin();
        ours.client().produce(topic, open, 0, 25);
        long lost = ours.ledgersOf(topic).get(1);
        ours.unload(topic);
        ours.broker().getBookKeeperClient().deleteLedger(lost);
        ours.broker().getAdminClient().topics().getStats(topic);
        RecoveryResource buffer = new RecoveryResource(
                ours, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
        buffer.skipAll();
        Object loaded = ours.loaded(topic);

        crash();

        assertThat(buffer.awaitRecovered().get("inDoubt"))
                .map(JsonNode::asText)
                .containsExactly(open.getTxnID().toString());
        assertThat(ours.loaded(topic)).isSameAs(loaded);
        TransactionClient.commit(open);
    }

    /** Last, because a client would load the coordinator. */
    @Test
    @Order(3)
    void aStoppedLogOfEachKindIsListedAndCanBeSkipped() throws Exception {
        LostLedger.SUBSCRIPTION.create(ours);
        LostLedger.TOPIC.create(ours);
        ours.client().close();
        LostLedger.COORDINATOR.create(ours);
        for (LostLedger log : LostLedger.values()) {
            log.loadOnce(ours);
            new RecoveryResource(ours, log.recovery()).await("stopped");
        }

        crash();

        for (LostLedger log : LostLedger.values()) {
            RecoveryResource recovery = new RecoveryResource(ours, log.recovery());
            recovery.await("stopped");
            assertThat(recovery.skipAll()).as(log.name()).isNotEmpty();
        }
        try (TransactionClient client = new TransactionClient(ours.broker(), Pause.TIMEOUT)) {
            assertThat(client.deliveredBeforeNext(client.subscribe(LostLedger.SUBSCRIPTION.topic())))
                    .containsExactly(0, 36, 37, 38, 39);
        }
    }

    /** Waits for the restart, without a request that would cause it. */
    private static void crash() throws Exception {
        try (LogLines lines = new LogLines()) {
            PluginActors.of(ours).runOutOfMemory();
            Pause.until(() -> lines.all().stream().anyMatch(line -> line.contains("Ack Recovery is active")));
        }
    }

    private static Transaction acknowledgeAllButTheLast(String topic) throws Exception {
        try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
            ours.client().produce(topic, 36);
            Transaction open = ours.client().begin();
            TransactionClient.ack(consumer, open, 35);
            return open;
        }
    }

    private static void assertOnlyTheLastIsLeft(String topic, Transaction open) throws Exception {
        TransactionClient.commit(open);
        try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
            assertThat(ours.client().deliveredBeforeNext(consumer)).containsExactly(35);
        }
    }

    private static RecoveryResource ofSubscription(String topic) {
        return new RecoveryResource(
                ours, TopicName.get(topic).getPersistenceNamingEncoding() + "-sub__transaction_pending_ack");
    }
}
