package io.ackrecovery.lines.repair;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static io.ackrecovery.lines.fixtures.DoomedBookies.SAFE;
import static io.ackrecovery.lines.fixtures.DoomedBookies.STRIPED;
import static io.ackrecovery.lines.fixtures.KeyedTopic.range;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.impl.LedgerMetadataUtils;
import org.apache.pulsar.broker.delayed.bucket.BucketDelayedDeliveryTracker;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.apache.pulsar.common.policies.data.RetentionPolicies;
import org.apache.pulsar.common.protocol.schema.PostSchemaPayload;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a repair, each reader passes the loss, and gets everything that has a copy in any form. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
@Tag("layout")
class RepairReadersIT {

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

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCompactedLedgerKeepsItsCopiesOfLostMessages(boolean crashes) throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/copies-" + crashes);
        topic.put(0, 5);
        long ledger = bookies.newLedgerOn(DOOMED, topic.name());
        topic.put(5, 15);
        topic.commit(15, 25);
        bookies.placeOn(SAFE, topic::compact);
        if (crashes) {
            bookies.crash(topic.name(), ledger);
        }
        bookies.stop(DOOMED);

        bookies.repairOf("public/copies-" + crashes).repair();

        assertThat(topic.tableView()).isEqualTo(range(0, 25));
        assertThat(topic.receive(SUBSCRIPTION, 25)).isEqualTo(range(0, 25));
        assertThat(topic.read()).isEqualTo(range(0, 5));
        topic.put(25, 26);
        topic.compact();
        bookies.reload(topic.name());
        assertThat(topic.tableView()).isEqualTo(range(0, 26));
        assertThat(topic.receive("new", 26)).isEqualTo(range(0, 26));
    }

    @Test
    void compactionPassesALossAfterItsHorizon() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/horizon");
        topic.put(0, 5);
        topic.compact();
        topic.trim();
        bookies.newLedgerOn(DOOMED, topic.name());
        topic.put(5, 10);
        bookies.stop(DOOMED);

        bookies.repairOf("public/horizon").repair();

        assertThat(topic.tableView()).isEqualTo(range(0, 5));
        topic.commit(10, 15);
        assertThat(topic.receive("new", 10)).isEqualTo(range(0, 5, 10, 15));
        topic.compact();
        bookies.reload(topic.name());
        assertThat(topic.tableView()).isEqualTo(range(0, 5, 10, 15));
    }

    @Test
    void findsACompactedLedgerThatHasLostItsPointer() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/pointer");
        topic.put(0, 30);
        topic.compact();
        topic.trim();
        bookies.reload(topic.name());
        topic.put(30, 32);
        topic.compact();
        topic.crash();
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf("public/pointer")
                        .repair()
                        .at("/totals/0/cursors")
                        .asInt())
                .isOne();

        assertThat(topic.tableView()).isEqualTo(range(0, 32));
        topic.put(32, 33);
        topic.compact();
        assertThat(topic.tableView()).isEqualTo(range(0, 33));
    }

    @Test
    void namesATopicThatWasCompactedWithoutItsPointer() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/older");
        topic.put(0, 5);
        topic.compact();
        topic.dropPointer();
        bookies.reload(topic.name());
        topic.put(5, 6);
        topic.compact();
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf("public/older").preview().at("/next/0/text").asText())
                .startsWith("Check the keys of " + topic.name());
    }

    @Test
    void keepsARetentionPolicyWhoseCompactedLedgerHasLostItsPointer() throws Exception {
        String topic = bookies.newTopic("public/retention");
        RetentionPolicies forGood = new RetentionPolicies(-1, -1);
        bookies.admin().topicPolicies().setRetention(topic, forGood);
        KeyedTopic policies = new KeyedTopic(bookies, "persistent://public/retention/__change_events");
        long compacted = policies.compact();
        policies.trim();
        // The state in which version 1.2.0, or a load on emptied bookies, leaves the cursor.
        policies.dropPointer();
        bookies.admin().namespaces().unload("public/retention");
        SnapshotNamespace.load(broker, topic);
        assertThat(bookies.admin().topicPolicies().getRetention(topic)).isNull();
        bookies.stop(DOOMED);

        RepairResource repair = bookies.repairOf("public/retention");
        assertThat(repair.preview().at("/next/0/text").asText()).contains(policies.name(), "ledger " + compacted);
        repair.choosing(policies.name(), compacted).repair();

        assertThat(bookies.admin().topicPolicies().getRetention(topic)).isEqualTo(forGood);
    }

    @Test
    void savesTheRestOfACompactedLedgerAndWhatTheTopicRetains() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/rest");
        topic.put(0, 30);
        topic.compact();
        topic.trim();
        bookies.reload(topic.name());
        topic.commit(30, 60);
        LedgerMetadata compacted = topic.compactStriped();
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf("public/rest")
                        .repair()
                        .at("/totals/0/compacted")
                        .asInt())
                .isOne();

        List<Integer> kept = range(0, 60).stream()
                .filter(key -> key >= 30 || bookies.survives(compacted, key))
                .toList();
        assertThat(topic.tableView()).hasSize(50).isEqualTo(kept);
        topic.compact();
        assertThat(topic.tableView()).isEqualTo(kept);
    }

    @Test
    void mergesATopicAndItsCompactedLedgerThatHaveEachLostAPart() throws Exception {
        KeyedTopic topic = new KeyedTopic(bookies, bookies.newTopic("public/both") + "-plain");
        topic.put(0, 10);
        bookies.newLedgerOn(DOOMED, topic.name());
        topic.put(10, 20);
        LedgerMetadata compacted = topic.compactStriped();
        bookies.stop(DOOMED);

        bookies.repairOf("public/both").repair();

        List<Integer> kept = range(0, 20).stream()
                .filter(key -> key < 10 || bookies.survives(compacted, key))
                .toList();
        assertThat(topic.tableView()).hasSizeBetween(16, 17).isEqualTo(kept);

        topic.trim();
        bookies.reload(topic.name());
        topic.commit(20, 21);
        topic.compact();
        assertThat(topic.tableView())
                .isEqualTo(Stream.concat(kept.stream(), Stream.of(20)).toList());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void keepsTheOtherVersionsOfASchema(int lost) throws Exception {
        String namespace = "public/schema-" + lost;
        String topic = "persistent://" + namespace + "/orders";
        PulsarAdmin admin = bookies.admin();
        admin.namespaces().createNamespace(namespace);
        admin.topics().createNonPartitionedTopic(topic);
        for (int version : range(0, 3)) {
            bookies.placeOn(
                    version == lost ? DOOMED : SAFE,
                    () -> admin.schemas()
                            .createSchemaAsync(topic, schema(version))
                            .get());
        }
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf(namespace).repair().at("/next/0/text").asText())
                .startsWith("Restore the schema of " + topic);

        assertThat(admin.schemas().getAllSchemas(topic)).hasSize(2);
        assertVersions(topic, range(0, lost, lost + 1, 3));
        // The steps of the manual.
        admin.schemas().deleteSchema(topic, true);
        for (int version : range(0, 3)) {
            admin.schemas().createSchema(topic, schema(version));
        }
        assertVersions(topic, range(0, 3));
    }

    private static void assertVersions(String topic, List<Integer> versions) throws Exception {
        for (int version : versions) {
            assertThat(bookies.admin().schemas().getSchemaInfo(topic, version).getSchemaDefinition())
                    .contains("field" + version);
        }
    }

    private static PostSchemaPayload schema(int version) {
        return new PostSchemaPayload(
                "AVRO",
                "{'type':'record','name':'Order','fields':[{'name':'field%d','type':'int','default':0}]}"
                        .formatted(version)
                        .replace('\'', '"'),
                Map.of());
    }

    @Test
    void keepsASnapshotFromAfterTheLoss() throws Exception {
        String namespace = "public/snapshot";
        String topic = bookies.newTopic(namespace);
        bookies.admin().namespaces().setPersistence(namespace, new PersistencePolicies(3, 2, 2, 0));
        long ledger = bookies.newLedgerOn(STRIPED, topic);
        bookies.newLedgerOn(STRIPED, "persistent://" + namespace + "/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT);
        for (int value : range(0, 15)) {
            bookies.commit(topic, value);
            bookies.abort(topic);
            SnapshotNamespace.takeSnapshot(broker, topic);
        }
        LedgerMetadata messages = bookies.bookKeeper().getLedgerMetadata(ledger).get();
        bookies.stop(DOOMED);
        SnapshotNamespace.takeSnapshot(broker, topic);

        bookies.repairOf(namespace).repair();

        assertThat(broker.loaded(topic).getTransactionBuffer().getOngoingTxnCount())
                .isZero();
        List<Integer> kept = range(0, 15).stream()
                .filter(value -> bookies.survives(messages, 4L * value))
                .toList();
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).hasSize(10).isEqualTo(kept);
        new KeyedTopic(bookies, "persistent://" + namespace + "/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT)
                .compact();
    }

    @Test
    void savesTheReadablePoliciesOnceNoMessageCanExpire(@TempDir Path folder) throws Exception {
        String namespace = "public/policies";
        String topic = bookies.newTopic(namespace);
        String other = topic + "-other";
        PulsarAdmin admin = bookies.admin();
        admin.topics().createNonPartitionedTopic(other);
        bookies.commit(topic, 0);
        admin.topicPolicies().setMaxProducers(topic, 7);
        bookies.placeOn(
                DOOMED,
                () -> admin.topicPolicies().setMaxProducersAsync(other, 5).get());
        bookies.stop(DOOMED);

        String printed = bookies.repairOf(namespace)
                .run(true, "incomplete")
                .at("/next/0/command")
                .asText();
        admin.namespaces().unload(namespace);
        bookies.shell(folder).paste(printed);
        bookies.repairOf(namespace).repair();

        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
        assertThat(admin.topicPolicies().getMaxProducers(topic)).isEqualTo(7);
        assertThat(admin.topicPolicies().getMaxProducers(other)).isNull();
    }

    @Test
    void loadsNoTopicWhoseRetentionMayBeLostWithAnOpenLedger() throws Exception {
        String namespace = "public/open-policies";
        String topic = bookies.newTopic(namespace);
        String policies = "persistent://" + namespace + "/" + SystemTopicNames.NAMESPACE_EVENTS_LOCAL_NAME;
        bookies.commit(topic, 0);
        long ledger = bookies.newLedgerOn(DOOMED, policies);
        bookies.admin().topicPolicies().setRetention(topic, new RetentionPolicies(-1, -1));
        // After an unload, the broker's own clients would load the policies again.
        bookies.restart(conf -> {});
        broker = bookies.broker();
        LedgerDamage.reopen(bookies.bookKeeper(), ledger);
        bookies.stop(DOOMED);

        for (int run = 0; run < 2; run++) {
            assertThat(bookies.repairOf(namespace)
                            .run(true, "incomplete")
                            .at("/next/0/command")
                            .asText())
                    .contains("set-retention");
        }
        assertThat(broker.broker().getBrokerService().getTopicReference(topic)).isEmpty();

        bookies.admin().namespaces().setRetention(namespace, new RetentionPolicies(-1, -1));
        assertThat(bookies.repairOf(namespace).repair().get("consequences").toString())
                .contains("Topic policies may be lost");
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
    }

    /** Its subscription stands for the replicator of global policies, which reads no compacted ledger either. */
    @Test
    void namesACursorThatStandsAtALossInASystemTopic() throws Exception {
        String topic = bookies.newTopic("public/global");
        KeyedTopic policies = new KeyedTopic(bookies, "persistent://public/global/__change_events");
        bookies.admin().topics().createSubscription(policies.name(), "behind", MessageId.earliest);
        bookies.newLedgerOn(DOOMED, policies.name());
        bookies.admin().topicPolicies().setMaxProducers(topic, 7);
        bookies.placeOn(SAFE, policies::compact);
        bookies.newLedgerOn(SAFE, policies.name());
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf("public/global")
                        .run(true, "incomplete")
                        .get("problems")
                        .toString())
                .contains("subscription behind will stand still");
    }

    @Test
    void aSubscriptionPassesMoreHolesThanItCanStore() throws Exception {
        String namespace = "public/holes";
        String topic = bookies.newTopic(namespace);
        bookies.admin().namespaces().setPersistence(namespace, new PersistencePolicies(3, 2, 2, 0));
        bookies.admin().namespaces().setDispatcherPauseOnAckStatePersistent(namespace);
        bookies.newLedgerOn(STRIPED, topic);
        bookies.admin().topics().createSubscription(topic, "delayed", MessageId.latest);
        broker.loaded(topic)
                .getSubscription("delayed")
                .getCursor()
                .putCursorProperty(BucketDelayedDeliveryTracker.DELAYED_BUCKET_KEY_PREFIX + "_1_2", "3")
                .get();
        broker.client().produce(topic, 1_500);
        bookies.stop(DOOMED);

        bookies.repairOf(namespace).repair();

        assertThat(broker.loaded(topic).getSubscription("delayed").getNumberOfEntriesInBacklog(true))
                .isEqualTo(1_000);
        broker.loaded(topic).getManagedLedger().getConfig().setMaxUnackedRangesToPersist(150);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, SubscriptionType.Shared)) {
            for (int received = 0; received < 1_000; received++) {
                consumer.acknowledge(TransactionClient.receive(consumer, 1).get(0));
            }
            Pause.until(() -> broker.subscription(topic).getNumberOfEntriesInBacklog(true) == 0);
        }
        bookies.admin().topics().resetCursor(topic, SUBSCRIPTION, MessageId.earliest);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).hasSize(1_000).isSorted();
    }

    @Test
    void anAbortDoesNotMakeASharedSubscriptionReadALostMessage() throws Exception {
        KeyedTopic topic = KeyedTopic.in(bookies, "public/redelivery");
        topic.put(0, 3);
        // With a compactor, no load acknowledges lost messages in advance.
        topic.compact();
        bookies.newLedgerOn(DOOMED, topic.name());
        topic.put(3, 4);
        bookies.newLedgerOn(SAFE, topic.name());
        topic.put(4, 5);
        Transaction holder = bookies.placeOn(SAFE, () -> {
            Transaction transaction = broker.client().begin();
            try (Consumer<Integer> consumer = broker.client().subscribe(topic.name())) {
                TransactionClient.ack(
                        consumer,
                        transaction,
                        TransactionClient.receive(consumer, 4).subList(3, 4));
            }
            return transaction;
        });
        bookies.stop(DOOMED);
        bookies.repairOf("public/redelivery").repair();

        try (Consumer<Integer> consumer = broker.broker()
                .getClient()
                .newConsumer(Schema.INT32)
                .topic(topic.name())
                .subscriptionName(SUBSCRIPTION)
                .subscriptionType(SubscriptionType.Shared)
                .receiverQueueSize(0)
                .subscribe()) {
            TransactionClient.abort(holder);

            for (int key : List.of(0, 1, 2, 4)) {
                assertThat(consumer.receiveAsync().thenApply(Message::getValue))
                        .succeedsWithin(Pause.TIMEOUT)
                        .isEqualTo(key);
            }
        }
    }

    @Test
    void theCheckpointAfterASeekPassesLostAcknowledgements() throws Exception {
        String topic = bookies.newTopic("public/checkpoint");
        broker.client().produce(topic, 3);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 3);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, messages.subList(1, 2));
            bookies.placeOn(
                    DOOMED,
                    () -> consumer.acknowledgeAsync(messages.get(2).getMessageId(), transaction)
                            .get());
            bookies.stop(DOOMED);
            TransactionClient.commit(transaction);
        }
        assertThat(bookies.repairOf("public/checkpoint")
                        .repair()
                        .at("/totals/0/entries")
                        .asInt())
                .isOne();

        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            consumer.seek(MessageId.earliest);
        }

        bookies.reload(topic);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 1, 2);
    }

    @Test
    void namesALedgerOfAnUnknownKindAndLeavesIt() throws Exception {
        String topic = bookies.newTopic("public/bucket");
        LedgerHandle bucket = bookies.placeOn(
                DOOMED,
                () -> bookies.bookKeeper()
                        .createLedger(
                                2,
                                2,
                                2,
                                BookKeeper.DigestType.CRC32,
                                new byte[0],
                                LedgerMetadataUtils.buildMetadataForDelayedIndexBucket("key", topic, SUBSCRIPTION)));
        bucket.addEntry(new byte[1]);
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf("public/bucket")
                        .run(true, "incomplete")
                        .get("problems")
                        .toString())
                .contains("Ledger " + bucket.getId() + " stays damaged", "delayed-index-bucket public/bucket/orders");
        assertThat(bookies.bookKeeper().getLedgerMetadata(bucket.getId()).get().getState())
                .isEqualTo(LedgerMetadata.State.OPEN);
    }
}
