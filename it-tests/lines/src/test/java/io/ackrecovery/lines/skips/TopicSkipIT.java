package io.ackrecovery.lines.skips;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a skip in a topic does to its consumers. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class TopicSkipIT {

    /** Each ledger has five transactions with one message. Every third one is aborted. */
    private static final int TRANSACTIONS = 15;

    private static final List<Integer> WITHOUT_SECOND_LEDGER = List.of(1, 2, 4, 10, 11, 13, 14);

    /** A plain message, after which a topic has nothing more. */
    private static final int END = 100;

    private static BrokerCluster cluster;
    private static RunningBroker broker;

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        cluster = BrokerCluster.withoutGarbageCollection(1);
        startBroker();
    }

    private static void startBroker() throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            SnapshotNamespace.configure(conf);
            conf.setManagedLedgerCacheSizeMB(0);
            conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "300ms");
        });
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            broker.close();
        } finally {
            cluster.close();
        }
    }

    /** The snapshot lies in the deleted ledger, so the replay meets only a part of what consumers would meet. */
    @Test
    void allSubscriptionsGoOnAfterTheSkipOfADeletedLedger() throws Exception {
        String topic = "persistent://public/default/deleted";
        List<String> rounds = List.of("skip", "reload", "restart");
        for (String round : rounds) {
            broker.client().subscribe(topic, "shared-" + round).close();
            broker.client().subscribe(topic, "failover-" + round).close();
        }
        broker.broker().getBookKeeperClient().deleteLedger(write(topic, 6));
        JsonNode preview = stopped(topic).awaitPreview();
        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        String skip = "pulsar-admin ack-recovery skip --topic " + topic;
        String printed = shell.run(skip).output();

        try (Consumer<Integer> waiting = broker.client().subscribe(topic, "waiting", SubscriptionType.Shared)) {
            shell.paste(skip + " --yes");
            assertThat(readToEnd(waiting)).isEqualTo(WITHOUT_SECOND_LEDGER);
        }
        for (String round : rounds) {
            if (round.equals("reload")) {
                broker.unload(topic);
            } else if (round.equals("restart")) {
                SnapshotNamespace.takeSnapshot(broker, topic);
                broker.close();
                startBroker();
            }
            assertGetsAllButTheLoss(topic, "shared-" + round, SubscriptionType.Shared);
            assertGetsAllButTheLoss(topic, "failover-" + round, SubscriptionType.Failover);
            assertGetsAllButTheLoss(topic, "new-" + round, SubscriptionType.Exclusive);
        }
        assertThat(preview.get("paragraphs").toString()).contains("was deleted, so after a skip consumers go on");
        assertThat(printed).containsIgnoringWhitespaces("was deleted, so after a skip consumers go on");
    }

    /** The load has seen the markers in the lost ledger, and the snapshot is older. */
    @Test
    void aSkipInALoadedTopicChangesNoTransaction() throws Exception {
        String topic = "persistent://public/default/loaded";
        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        String skip = "pulsar-admin ack-recovery skip --yes --topic " + topic;
        broker.client().subscribe(topic).close();
        List<Transaction> begun = new ArrayList<>();
        for (int message = 0; message < 3; message++) {
            begun.add(broker.client().begin(Duration.ofHours(1)));
            broker.client().produce(topic, begun.get(message), message, 1);
        }
        broker.client().produce(topic, 3, 7);
        TransactionClient.abort(begun.get(0));
        TransactionClient.commit(begun.get(1));
        broker.client().produce(topic, 50, 8);
        broker.client().produce(topic, END, 1);
        broker.unload(topic);
        RecoveryResource recovery = load(topic);
        recovery.awaitRecovered();
        assertThat(shell.pasteRefused(skip)).as("a healthy topic").contains("No stopped recovery matches");

        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOf(topic).get(1));
        assertThat(shell.pasteRefused(skip)).contains("A transaction that began before the end of that ledger is open");
        TransactionClient.commit(begun.get(2));
        PersistentTopic before = broker.loaded(topic);
        assertThat(shell.paste(skip)).contains("10 entries", "was sent between");

        Pause.until(before::isClosingOrDeleting);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(readToEnd(consumer)).containsExactly(1, 2, 3, 4, 5, 6, 7, 8, 9);
        }
        JsonNode status = recovery.awaitRecovered();
        assertThat(status.get("inDoubt")).isEmpty();
        assertThat(status.get("gaps")).as("the topic does not look whole").hasSize(1);
        assertThat(shell.pasteRefused(skip)).contains("Its loss is already skipped");
    }

    /** Pulsar only logs that failure, and the next load would doubt the transactions that have ended in the gap. */
    @Test
    void aLoadedTopicSkipsNothingIfItsSnapshotCannotBeStored() throws Exception {
        String topic =
                SnapshotNamespace.create(broker, "public/unstored", false).topic("results");
        broker.client().subscribe(topic).close();
        Transaction aborted = broker.client().begin(Duration.ofHours(1));
        broker.client().produce(topic, aborted, 0, 1);
        broker.client().produce(topic, 1, 9);
        TransactionClient.abort(aborted);
        broker.client().produce(topic, 50, 12);
        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOf(topic).get(1));
        broker.loaded("persistent://public/unstored/__transaction_buffer_snapshot")
                .terminate()
                .get();

        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        assertThat(shell.pasteRefused("pulsar-admin ack-recovery skip --yes --topic " + topic))
                .contains("snapshot could not be stored");
        assertThat(shell.paste("pulsar-admin ack-recovery skip --topic " + topic))
                .as("the entries are not given up")
                .contains("10 entries");
    }

    @Test
    void aSkipOfDataThatHasReturnedSaysAndRecordsThat() throws Exception {
        String topic = "persistent://public/default/returned";
        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            disk.forget(write(topic, 0));
            stopped(topic);
        }
        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());

        assertThat(shell.paste("pulsar-admin ack-recovery skip --yes --topic " + topic))
                .contains("Nothing was skipped")
                .doesNotContain("entries");

        String history = "pulsar-admin ack-recovery history --topic " + topic;
        Pause.until(() -> shell.paste(history).contains("nothing was skipped"));
        assertThat(shell.paste(history)).doesNotContain("gap:");
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(readToEnd(consumer)).contains(5, 7, 8);
        }
    }

    @Test
    void consumersPassEntriesThatNoBookieHas() throws Exception {
        String topic = "persistent://public/default/forgotten";
        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            disk.forget(write(topic, 0));
            RecoveryResource recovery = stopped(topic);
            assertThat(recovery.awaitPreview().get("notes").toString()).contains("No bookie has these entries");
            recovery.skip();

            assertGetsAllButTheLoss(topic, "during", SubscriptionType.Shared);
        }
        broker.unload(topic);
        assertGetsAllButTheLoss(topic, "after-its-return", SubscriptionType.Failover);
    }

    /** The skip reloads the topic, and that load reads the gap again. */
    @Test
    void consumersGoOnAlthoughAnOutageFollowsTheSkip() throws Exception {
        String topic = "persistent://public/default/outage";
        long ledger = write(topic, 0);
        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            disk.forget(ledger);
            RecoveryResource recovery = stopped(topic);
            assertThat(recovery.awaitPreview().get("notes").toString()).contains("consumers go on");
            broker.tap().failReads(ledger, Integer.MAX_VALUE);
            recovery.skip();

            JsonNode status = recovery.await(each -> each.path("phase").asText().equals("recovered")
                    || each.path("lastCause").asText().contains("stays unavailable"));
            assertThat(status.get("gaps")).as("skipped without proof").isEmpty();
            broker.tap().failReads(ledger, 0);

            assertGetsAllButTheLoss(topic, "after", SubscriptionType.Shared);
        }
    }

    @Test
    void anOutageThatFollowsASkipCanBeSkippedToo() throws Exception {
        String topic = "persistent://public/default/lasting-outage";
        long ledger = write(topic, 0);
        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            disk.forget(ledger);
            RecoveryResource recovery = stopped(topic);
            recovery.awaitPreview();
            broker.tap().failReads(ledger, Integer.MAX_VALUE);
            recovery.skip();
            recovery.await(status -> status.path("lastCause").asText().contains("stays unavailable"));

            recovery.skipAll();
            assertOnlyUnread(topic, ledger);
            broker.unload(topic);
            assertOnlyUnread(topic, ledger);
        }
    }

    @Test
    void aCorruptEntryIsNotPassed() throws Exception {
        String topic = "persistent://public/default/corrupt";
        long ledger = write(topic, 0);
        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            disk.corrupt(ledger, 0);
            stopped(topic);

            assertThat(new OperatorShell(folder, broker.broker().getWebServiceAddress())
                            .paste("pulsar-admin ack-recovery skip --yes --topic " + topic))
                    .containsIgnoringWhitespaces("damaged, but still exist, so a skip does not move consumers");
            assertOnlyUnread(topic, ledger);
        }
    }

    @Test
    void anUnavailableLedgerIsNotPassed() throws Exception {
        String topic = "persistent://public/default/unavailable";
        long ledger = write(topic, 0);
        broker.tap().failReads(ledger, Integer.MAX_VALUE);
        RecoveryResource recovery = load(topic);
        recovery.await(status -> status.path("lastCause").asText().contains("stays unavailable"));

        assertThat(recovery.awaitPreview().get("notes").toString()).contains("not proven lost");
        recovery.skipAll();
        assertOnlyUnread(topic, ledger);
    }

    @Test
    void theSkipOfAnEarlierReleaseGivesUpNothing() throws Exception {
        String topic = "persistent://public/default/earlier";
        long ledger = write(topic, 0);
        SnapshotNamespace.load(broker, topic)
                .getManagedLedger()
                .setProperty("ack-recovery.approved-gaps", "1 " + ledger);
        broker.broker()
                .getLocalMetadataStore()
                .put(node("approvals", topic), ("1 " + ledger).getBytes(UTF_8), Optional.empty())
                .get();
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(ledger);

        assertOnlyUnread(topic, ledger);
        broker.unload(topic);
        assertOnlyUnread(topic, ledger);
    }

    /**
     * Leaves the topic unloaded, and returns its second ledger.
     *
     * @param beforeSnapshot how many transactions the snapshot covers
     */
    private static long write(String topic, int beforeSnapshot) throws Exception {
        broker.broker().getAdminClient().topics().createSubscription(topic, "idle", MessageId.earliest);
        for (int i = 0; i < TRANSACTIONS; i++) {
            Transaction transaction = broker.client().begin();
            broker.client().produce(topic, transaction, i, 1);
            if (i % 3 == 0) {
                TransactionClient.abort(transaction);
            } else {
                TransactionClient.commit(transaction);
            }
            if (i + 1 == beforeSnapshot) {
                SnapshotNamespace.takeSnapshot(broker, topic);
            }
        }
        broker.client().produce(topic, END, 1);
        long second = broker.ledgersOf(topic).get(1);
        broker.unload(topic);
        return second;
    }

    private static RecoveryResource load(String topic) throws Exception {
        SnapshotNamespace.load(broker, topic);
        return new RecoveryResource(
                broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
    }

    private static RecoveryResource stopped(String topic) throws Exception {
        RecoveryResource recovery = load(topic);
        recovery.await("stopped");
        return recovery;
    }

    private static void assertGetsAllButTheLoss(String topic, String subscription, SubscriptionType type)
            throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, subscription, type)) {
            assertThat(readToEnd(consumer)).as(subscription).isEqualTo(WITHOUT_SECOND_LEDGER);
            Pause.until(
                    () -> broker.loaded(topic).getSubscription(subscription).getNumberOfEntriesInBacklog(true) == 0);
        }
    }

    private static List<Integer> readToEnd(Consumer<Integer> consumer) throws Exception {
        List<Integer> values = new ArrayList<>();
        while (true) {
            Message<Integer> message = consumer.receive(1, TimeUnit.MINUTES);
            assertThat(message).as("the message after %s", values).isNotNull();
            consumer.acknowledge(message);
            if (message.getValue() == END) {
                return values;
            }
            values.add(message.getValue());
        }
    }

    private static void assertOnlyUnread(String topic, long ledger) throws Exception {
        assertThat(load(topic).awaitRecovered().get("gaps")).isNotEmpty();
        byte[] losses = broker.broker()
                .getLocalMetadataStore()
                .get(node("losses", topic))
                .get()
                .orElseThrow()
                .getValue();
        assertThat(new String(losses, UTF_8)).contains("unread " + ledger).doesNotContain("gone");
        assertThat(broker.loaded(topic).getSubscription("idle").getCursor().getTotalNonContiguousDeletedMessagesRange())
                .as("acknowledged ranges")
                .isZero();
    }

    private static String node(String kind, String topic) {
        return "/ack-recovery/" + kind + "/"
                + URLEncoder.encode(TopicName.get(topic).getPersistenceNamingEncoding(), UTF_8);
    }
}
