package io.ackrecovery.lines.repair;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static io.ackrecovery.lines.fixtures.DoomedBookies.SAFE;
import static io.ackrecovery.lines.fixtures.DoomedBookies.STRIPED;
import static io.ackrecovery.lines.fixtures.KeyedTopic.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import java.nio.charset.StandardCharsets;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Reader;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.apache.pulsar.common.util.FutureUtil;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The result of a repair is true, and a loss costs nothing later. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("layout")
class RepairedTopicsIT {

    @AutoClose
    private static DoomedBookies bookies;

    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        bookies = new DoomedBookies();
        broker = bookies.broker();
    }

    @AfterEach
    void restore() throws Exception {
        bookies.restore();
    }

    @Test
    void aCompactedSubscriptionAtTheStartOfALossHasNoBacklog() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/backlog");
        topic.put(0, 5);
        topic.compact();
        topic.trim();
        long lost = bookies.newLedgerOn(DOOMED, topic.name());
        topic.put(5, 10);
        bookies.stop(DOOMED);
        bookies.repairOf("public/backlog").repair();
        topic.put(10, 15);
        assertThat(topic.receive(SUBSCRIPTION, 10)).isEqualTo(range(0, 5, 10, 15));
        bookies.reload(topic.name());

        try (Consumer<Integer> consumer = topic.subscribe(SUBSCRIPTION)) {
            List<Message<Integer>> again = TransactionClient.receive(consumer, 10);
            assertThat(again)
                    .as("without an acknowledgement")
                    .extracting(Message::getValue)
                    .isEqualTo(range(0, 5, 10, 15));
            for (Message<Integer> message : again) {
                consumer.acknowledge(message);
            }
        }

        Pause.until(() -> broker.subscription(topic.name()).getNumberOfEntriesInBacklog(true) == 0);
        topic.compact();
        broker.loaded(topic.name()).getManagedLedger().getConfig().setRetentionTime(0, TimeUnit.SECONDS);
        Pause.until(() -> {
            bookies.admin().topics().trimTopic(topic.name());
            return !broker.ledgersOf(topic.name()).contains(lost);
        });
    }

    /** Deduplication and replicators read like this cursor. Pulsar 5 would read across its acknowledged entries. */
    @Test
    void aCursorWithoutADispatcherPassesALossAfterAnUpdateOfPolicies() throws Exception {
        String namespace = "public/updated";
        String topic = bookies.newTopic(namespace);
        bookies.admin().namespaces().setPersistence(namespace, new PersistencePolicies(3, 2, 2, 0));
        bookies.newLedgerOn(STRIPED, topic);
        bookies.admin().topics().createSubscription(topic, "plain", MessageId.latest);
        broker.client().produce(topic, 30);
        bookies.stop(DOOMED);
        bookies.repairOf(namespace).repair();
        ManagedLedger ledgers = broker.loaded(topic).getManagedLedger();

        bookies.admin().namespaces().setPersistence(namespace, new PersistencePolicies(2, 2, 2, 0));
        Pause.until(() -> ledgers.getConfig().getEnsembleSize() == 2);

        List<Entry> read =
                broker.loaded(topic).getSubscription("plain").getCursor().readEntries(20);
        read.forEach(Entry::release);
        assertThat(read).hasSize(20);
    }

    @Test
    void encryptedBatchesAreNotChecked() throws Exception {
        String topic = withDoomedMessage("public/encrypted");
        String key = "-----BEGIN PUBLIC KEY-----\n"
                + Base64.getMimeEncoder()
                        .encodeToString(KeyPairGenerator.getInstance("RSA")
                                .generateKeyPair()
                                .getPublic()
                                .getEncoded())
                + "\n-----END PUBLIC KEY-----\n";
        try (Producer<byte[]> producer = broker.broker()
                .getClient()
                .newProducer()
                .topic(topic)
                .addEncryptionKey("key")
                .defaultCryptoKeyReader("data:application/x-pem-file;base64,"
                        + Base64.getEncoder().encodeToString(key.getBytes(StandardCharsets.UTF_8)))
                .batchingMaxMessages(5)
                .batchingMaxPublishDelay(1, TimeUnit.MINUTES)
                .create()) {
            FutureUtil.waitForAll(range(0, 10).stream()
                            .map(each -> producer.sendAsync(new byte[4]))
                            .toList())
                    .get();
        }

        assertNotChecked(topic, "encrypted batches");
    }

    @Test
    void aLastMessageWithALostChunkIsNotChecked() throws Exception {
        String topic = bookies.newTopic("public/chunks");
        bookies.admin().namespaces().setPersistence("public/chunks", new PersistencePolicies(3, 2, 2, 0));
        bookies.newLedgerOn(STRIPED, topic);
        try (Producer<byte[]> producer = broker.broker()
                .getClient()
                .newProducer()
                .topic(topic)
                .enableBatching(false)
                .enableChunking(true)
                .chunkMaxMessageSize(1_000)
                .create()) {
            producer.send(new byte[6_000]);
        }

        assertNotChecked(topic, "last message is incomplete");
        broker.client().produce(topic, 1);
        assertThat(new KeyedTopic(bookies, topic).receive(SUBSCRIPTION, 1)).containsExactly(0);
    }

    @Test
    void aTopicForSharedSubscriptionsIsNotChecked() throws Exception {
        String topic = withDoomedMessage("public/only-shared");
        broker.client().produce(topic, 1, 1);
        bookies.admin().topicPolicies().setSubscriptionTypesEnabled(topic, Set.of(SubscriptionType.Shared));

        assertNotChecked(topic, "policies");
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(broker.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
    }

    private static String withDoomedMessage(String namespace) throws Exception {
        String topic = bookies.newTopic(namespace);
        bookies.newLedgerOn(DOOMED, topic);
        broker.client().produce(topic, 1);
        bookies.newLedgerOn(SAFE, topic);
        bookies.restore();
        return topic;
    }

    private static void assertNotChecked(String topic, String reason) throws Exception {
        bookies.stop(DOOMED);
        assertThat(bookies.repairOf(TopicName.get(topic).getNamespace())
                        .repair()
                        .at("/next/0/text")
                        .asText())
                .contains(topic, "not checked", reason);
    }

    @Test
    void theLastMessageIsSearchedOnce() throws Exception {
        String topic = withDoomedMessage("public/last");
        broker.client().produce(topic, 1, 1);
        Transaction aborted = broker.client().begin();
        broker.client().produce(topic, aborted, 2, 100);
        TransactionClient.abort(aborted);
        bookies.stop(DOOMED);
        bookies.repairOf("public/last").repair();

        try (Reader<byte[]> reader = broker.broker()
                .getClient()
                .newReader()
                .topic(topic)
                .startMessageId(MessageId.latest)
                .create()) {
            MessageId last = reader.getLastMessageIds().get(0);
            long before = entriesRead(topic);
            assertThat(last).isEqualByComparingTo(reader.getLastMessageIds().get(0));
            assertThat(entriesRead(topic) - before).isOne();

            bookies.commit(topic, 2);
            assertThat(last).isLessThan(reader.getLastMessageIds().get(0));
        }
    }

    private static long entriesRead(String topic) {
        return broker.loaded(topic).getManagedLedger().getStats().getEntriesReadTotalCount();
    }

    @ParameterizedTest
    @ValueSource(strings = {"namespace", "topic"})
    void aHealthyTopicThatNeedsMoreBookiesIsNamed(String level) throws Exception {
        String namespace = "public/wide-" + level;
        String topic = bookies.newTopic(namespace);
        PersistencePolicies wide = new PersistencePolicies(4, 4, 2, 0);
        if (level.equals("topic")) {
            bookies.admin().topicPolicies().setPersistence(topic, wide);
        } else {
            bookies.admin().namespaces().setPersistence(namespace, wide);
        }
        Pause.until(() -> broker.loaded(topic).getManagedLedger().getConfig().getEnsembleSize() == 4);
        bookies.newLedgerOn(range(1, 5), topic);
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf(namespace)
                        .run(true, "incomplete")
                        .get("problems")
                        .toString())
                .contains(topic + " cannot load: its ledgers need 4 bookies, and 3 can write");
    }
}
