package io.ackrecovery.lines.topics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.fixtures.SnapshotNamespace.Fate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.api.proto.MarkerType;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.common.util.Codec;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A broker with {@code messagingProtocols=kafka}. The test stands in for the handler: it sets that name after the start,
 * and writes to the topic as a handler does.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class KafkaHandlerIT {

    /** With the epoch 0, the id of all transactions of one Kafka producer. */
    private static final long PRODUCER = 4_711;

    /** Pulsar consumers get it, unless a replay from a snapshot has met its marker. */
    private static final int KAFKA_ABORTED = 2_000;

    private static final String MARK = "ackRecoveryTransactions";

    private static final AtomicInteger ENDS = new AtomicInteger();

    @AutoClose
    private static BrokerCluster cluster;

    private static RunningBroker broker;
    private static String spare;

    private SnapshotNamespace namespace;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster(2);
        spare = cluster.bookieIds().get(1);
        cluster.stopBookie(1);
        SnapshotNamespace.stopGarbageCollection(cluster);
        startBroker();
    }

    private static void startBroker() throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            SnapshotNamespace.configure(conf);
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "200ms");
        });
        useKafka(true);
    }

    /** A broker remembers the snapshots that it has read. */
    private static void restart() throws Exception {
        broker.close();
        startBroker();
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @BeforeEach
    void createNamespace() throws Exception {
        useKafka(true);
        broker.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(false);
        namespace = SnapshotNamespace.create(broker, "public/" + UUID.randomUUID(), false);
    }

    @Test
    void aLostSnapshotHidesNoCommittedMessageOfAKafkaProducer() throws Exception {
        String topic = namespace.topic("orders");
        broker.client().subscribe(topic).close();
        Transaction first = broker.client().begin();
        broker.client().produce(topic, first, 0, 1);
        TransactionClient.commit(first);
        transact(topic, SnapshotNamespace.ABORTED, false);
        for (int value : List.of(1, 2, 3)) {
            transact(topic, value, true);
        }
        SnapshotNamespace.takeSnapshot(broker, topic);
        namespace.suffer(Fate.LOST_LAST_LEDGER);

        restart();

        List<Integer> delivered = delivered(topic);
        assertThat(delivered).containsSubsequence(0, 1, 2, 3);
        broker.withStockBuffers(() -> {
            broker.unload(topic);
            assertThat(delivered(topic)).startsWith(delivered.toArray(Integer[]::new));
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMarkedTopicWithBothKindsOfTrafficSurvivesTheLossOfItsSnapshot(boolean segments) throws Exception {
        broker.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(segments);
        String stock = namespace.topic("stock");
        String ours = namespace.topic("ours");
        String pending = namespace.topic("pending");
        List<String> both = List.of(stock, ours);
        useKafka(false);
        for (String topic : List.of(stock, ours, pending)) {
            broker.client().subscribe(topic).close();
            transactInPulsar(topic, 0, true);
            transactInPulsar(topic, SnapshotNamespace.ABORTED, false);
            transact(topic, KAFKA_ABORTED, false);
            transact(topic, 1, true);
            Pause.until(() -> isMarked(topic));
        }
        useKafka(true);
        Transaction open = broker.client().begin();
        broker.client().produce(pending, open, SnapshotNamespace.ABORTED, 1);
        for (String topic : List.of(stock, ours, pending)) {
            broker.unload(topic);
        }
        for (String suffix : segments ? List.of("_indexes", "_segments") : List.of("")) {
            broker.broker()
                    .getAdminClient()
                    .topics()
                    .delete(namespace.topic("__transaction_buffer_snapshot" + suffix), true);
        }
        restart();
        broker.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(segments);

        // A snapshot from the first load would make the second one apply the Kafka abort between them.
        reload(stock, ours);
        for (String topic : both) {
            transact(topic, KAFKA_ABORTED, false);
            transact(topic, 2, true);
        }
        reload(stock, ours);
        assertThat(deliveredAgain(stock))
                .containsExactly(0, SnapshotNamespace.ABORTED, KAFKA_ABORTED, 1, KAFKA_ABORTED, 2);
        assertThat(deliveredAgain(ours)).containsExactly(0, KAFKA_ABORTED, 1, KAFKA_ABORTED, 2);

        // The next Pulsar transaction writes a snapshot, which must have the earlier abort.
        transactInPulsar(ours, 3, true);
        broker.unload(ours);
        broker.withStockBuffers(() -> assertThat(isSupervised(ours)).isFalse());
        assertThat(deliveredAgain(ours)).containsExactly(0, KAFKA_ABORTED, 1, KAFKA_ABORTED, 2, 3);

        assertThat(isSupervised(pending)).isTrue();
        transact(pending, 2, true);
        assertThat(broker.loaded(pending).getMaxReadPosition())
                .isLessThan(broker.loaded(pending).getLastPosition());
        broker.broker().getAdminClient().transactions().abortTransaction(open.getTxnID());
        assertThat(deliveredAgain(pending)).containsExactly(0, KAFKA_ABORTED, 1, 2);
    }

    @Test
    void aMarkedTopicWithASnapshotDeliversWhatAStockBrokerDoes() throws Exception {
        String stock = namespace.topic("stock");
        String ours = namespace.topic("ours");
        useKafka(false);
        for (String topic : List.of(stock, ours)) {
            broker.client().subscribe(topic).close();
            transact(topic, KAFKA_ABORTED, false);
            transactInPulsar(topic, SnapshotNamespace.ABORTED, false);
            SnapshotNamespace.takeSnapshot(broker, topic);
            transact(topic, 0, true);
            transactInPulsar(topic, SnapshotNamespace.ABORTED, false);
            transactInPulsar(topic, 1, true);
            Pause.until(() -> isMarked(topic));
        }
        useKafka(true);

        reload(stock, ours);

        assertThat(delivered(ours)).isEqualTo(delivered(stock)).containsExactly(KAFKA_ABORTED, 0, 1);
    }

    @Test
    void kafkaTransactionsMarkNoTopicAndAnOperatorsMarkHidesNone() throws Exception {
        String topic = namespace.topic("orders");
        broker.client().subscribe(topic).close();
        transact(topic, KAFKA_ABORTED, false);
        transact(topic, 0, true);
        for (boolean hasHandler : List.of(false, true)) {
            useKafka(hasHandler);
            broker.unload(topic);
            assertThat(isSupervised(topic)).isFalse();
            assertThat(deliveredAgain(topic)).containsExactly(KAFKA_ABORTED, 0);
            assertThat(isMarked(topic)).isFalse();
        }

        broker.broker().getAdminClient().topics().updateProperties(topic, Map.of(MARK, "true"));
        broker.unload(topic);
        assertThat(isSupervised(topic)).isTrue();
        transact(topic, KAFKA_ABORTED, false);
        transact(topic, 1, true);
        broker.unload(topic);

        assertThat(deliveredAgain(topic)).containsExactly(KAFKA_ABORTED, 0, KAFKA_ABORTED, 1);
    }

    @Test
    void aWholeReadTreatsKafkaTransactionsAsAStockBrokerDoes() throws Exception {
        String stock = namespace.topic("stock");
        String ours = namespace.topic("ours");
        for (String topic : List.of(stock, ours)) {
            broker.client().subscribe(topic).close();
            transact(topic, 0, false);
            broker.broker().getAdminClient().topics().skipAllMessages(topic, TransactionClient.SUBSCRIPTION);
            Transaction aborted = broker.client().begin();
            broker.client().produce(topic, aborted, SnapshotNamespace.ABORTED, 1);
            TransactionClient.abort(aborted);
            transact(topic, 1, true);
            send(topic, 2);
            broker.unload(topic);
            storeLosses(topic, "1\nsnapshot-discarded");
        }
        broker.broker().getAdminClient().topics().delete(namespace.topic("__transaction_buffer_snapshot"), true);
        restart();

        broker.withStockBuffers(() -> assertThat(isSupervised(stock)).isFalse());
        assertThat(isSupervised(ours)).isTrue();
        for (String topic : List.of(stock, ours)) {
            end(topic, true);
            transact(topic, 3, true);
        }

        assertThat(delivered(stock)).containsExactly(SnapshotNamespace.ABORTED, 1, 2, 3);
        assertThat(delivered(ours)).containsExactly(1, 2, 3);
    }

    @Test
    void aReplayFromASnapshotAppliesAKafkaAbortAsAStockBrokerDoes() throws Exception {
        String stock = namespace.topic("stock");
        String ours = namespace.topic("ours");
        for (String topic : List.of(stock, ours)) {
            namespace.writePlain(TopicName.get(topic).getLocalName());
            SnapshotNamespace.takeSnapshot(broker, topic);
            transact(topic, SnapshotNamespace.ABORTED, false);
            // Pulsar hides this one too.
            transact(topic, -7, true);
            broker.unload(topic);
            storeLosses(topic, "1\nsnapshot-discarded");
        }

        broker.withStockBuffers(() -> assertThat(isSupervised(stock)).isFalse());
        assertThat(isSupervised(ours)).isTrue();

        assertThat(delivered(ours)).isEqualTo(delivered(stock)).isEqualTo(SnapshotNamespace.COMMITTED);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void pulsarRecoversAHealthyTopic(boolean segments) throws Exception {
        broker.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(segments);
        try (LogLines lines = new LogLines()) {
            String topic = namespace.write("orders");
            Transaction open = broker.client().begin();
            broker.client().produce(topic, open, SnapshotNamespace.ABORTED, 1);

            broker.unload(topic);
            TransactionClient.abort(open);

            assertThat(delivered(topic)).isEqualTo(SnapshotNamespace.COMMITTED);
            assertThat(broker.loaded(topic).getManagedLedger().getProperties()).isEmpty();
            assertThat(lines.all()).noneMatch(line -> line.contains(managedLedger(topic) + "__transaction_buffer"));
            assertThat(new DiagnosisResource(broker).get("?topic=" + topic).findValuesAsText("cause"))
                    .containsOnly("no_consumer", "bookies_down");
        }
    }

    @Test
    void aTopicWithADiscardedSnapshotWaitsUntilThatIsKnown() throws Exception {
        String topic = namespace.write("orders");
        broker.unload(topic);
        broker.broker().getAdminClient().topics().delete(namespace.topic("__transaction_buffer_snapshot"), true);
        storeLosses(topic, "unreadable");
        restart();

        try (LogLines lines = new LogLines()) {
            CompletableFuture<Void> ready =
                    SnapshotNamespace.load(broker, topic).getTransactionBuffer().checkIfTBRecoverCompletely();
            Pause.until(() -> ready.isDone()
                    || lines.all().stream()
                                    .filter(line -> line.contains("/ack-recovery/losses/"))
                                    .count()
                            > 1);
            assertThat(ready).isNotDone();
            new DiagnosisResource(broker).ofTopic(topic, "loading");

            storeLosses(topic, "1\nsnapshot-discarded");

            assertThat(ready).succeedsWithin(Pause.TIMEOUT);
        }
        assertThat(delivered(topic)).isEqualTo(SnapshotNamespace.COMMITTED);
    }

    @Test
    void aTopicKeepsItsSkipUntilThatIsTrimmed() throws Exception {
        useKafka(false);
        String topic = namespace.topic("orders");
        broker.client().subscribe(topic).close();
        Transaction aborted = broker.client().begin();
        broker.client().produce(topic, aborted, SnapshotNamespace.ABORTED, 1);
        TransactionClient.abort(aborted);
        broker.client().produce(topic, SnapshotNamespace.COMMITTED.size());
        long ledger = broker.ledgersOf(topic).get(0);
        broker.unload(topic);
        broker.tap().failReads(ledger, Integer.MAX_VALUE);
        SnapshotNamespace.load(broker, topic);
        new RecoveryResource(broker, managedLedger(topic) + "__transaction_buffer").skipAll();

        useKafka(true);
        broker.broker().getAdminClient().topics().removeProperties(topic, MARK);
        broker.unload(topic);
        assertThat(isSupervised(topic)).isTrue();
        SnapshotNamespace.takeSnapshot(broker, topic);
        broker.tap().failReads(ledger, 0);
        broker.unload(topic);
        assertThat(delivered(topic)).isEqualTo(SnapshotNamespace.COMMITTED);

        broker.broker().getAdminClient().topics().skipAllMessages(topic, TransactionClient.SUBSCRIPTION);
        Pause.until(() -> {
            broker.loaded(topic).getManagedLedger().trimConsumedLedgersInBackground(new CompletableFuture<>());
            return !broker.ledgersOf(topic).contains(ledger);
        });
        broker.unload(topic);
        assertThat(isSupervised(topic)).as("with the mark").isTrue();
        broker.broker().getAdminClient().topics().removeProperties(topic, MARK);
        broker.unload(topic);
        assertThat(isSupervised(topic)).isFalse();
    }

    /** The steps of the manual. */
    @Test
    void anOperatorSkipsALedgerAtWhichPulsarsReplayHangs(@TempDir Path folder) throws Exception {
        String topic = namespace.write("orders");
        long lost = broker.ledgersOf(topic).get(4);
        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        SnapshotNamespace.load(broker, topic);
        new DiagnosisResource(broker).ofTopic(topic, "loading");

        shell.paste("pulsar-admin topics update-properties --property 'ack-recovery.approved-gaps=1 " + lost + "' "
                + topic);
        shell.paste("pulsar-admin topics unload " + topic);
        SnapshotNamespace.load(broker, topic);
        new RecoveryResource(broker, managedLedger(topic) + "__transaction_buffer").skipAll();

        broker.unload(topic);
        assertThat(isSupervised(topic)).isTrue();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(TransactionClient.receive(consumer, 25))
                    .map(Message::getValue)
                    .isEqualTo(SnapshotNamespace.COMMITTED.subList(0, 25));
        }
    }

    @Test
    void aRepairIsRefused() throws Exception {
        assertThat(new RepairResource(broker, spare, namespace.name()).refusal())
                .contains("transactionBufferProviderClassName", "kafka in messagingProtocols");
    }

    /** Loads the topic. */
    private static boolean isSupervised(String topic) throws Exception {
        try (LogLines lines = new LogLines()) {
            assertThat(SnapshotNamespace.load(broker, topic)
                            .getTransactionBuffer()
                            .checkIfTBRecoverCompletely())
                    .succeedsWithin(Pause.TIMEOUT);
            return lines.all().stream()
                    .anyMatch(line -> line.startsWith("Recovery")
                            && line.contains(managedLedger(topic) + "__transaction_buffer"));
        }
    }

    /** Loads the first topic with Pulsar's buffer, and the second with ours. */
    private static void reload(String stock, String ours) throws Exception {
        broker.unload(stock);
        broker.withStockBuffers(() -> assertThat(isSupervised(stock)).isFalse());
        broker.unload(ours);
        assertThat(SnapshotNamespace.load(broker, ours).getTransactionBuffer().checkIfTBRecoverCompletely())
                .succeedsWithin(Pause.TIMEOUT);
    }

    private static boolean isMarked(String topic) throws Exception {
        return broker.loaded(topic).getManagedLedger().getProperties().containsKey(MARK);
    }

    private static void transactInPulsar(String topic, int value, boolean commit) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, value, 1);
        if (commit) {
            TransactionClient.commit(transaction);
        } else {
            TransactionClient.abort(transaction);
        }
    }

    private static void useKafka(boolean isUsed) {
        broker.broker().getConfiguration().setMessagingProtocols(isUsed ? Set.of("kafka") : Set.of());
    }

    private static void transact(String topic, int value, boolean commit) throws Exception {
        send(topic, value);
        end(topic, commit);
    }

    private static void send(String topic, int value) throws Exception {
        publish(topic, metadata().setSequenceId(value), value);
    }

    private static void end(String topic, boolean commit) throws Exception {
        publish(topic, metadata().setMarkerType(commit ? MarkerType.TXN_COMMIT_VALUE : MarkerType.TXN_ABORT_VALUE), 0);
    }

    /** KoP and Starlight for Kafka leave the producer's name empty, in markers too. */
    private static MessageMetadata metadata() {
        return new MessageMetadata()
                .setProducerName("")
                .setSequenceId(0)
                .setPublishTime(1)
                .setUncompressedSize(Integer.BYTES)
                .setTxnidMostBits(PRODUCER)
                .setTxnidLeastBits(0);
    }

    private static void publish(String topic, MessageMetadata metadata, int value) throws Exception {
        ByteBuf entry =
                Commands.serializeMetadataAndPayload(Commands.ChecksumType.Crc32c, metadata, Unpooled.copyInt(value));
        CompletableFuture<Optional<Exception>> stored = new CompletableFuture<>();
        broker.loaded(topic)
                .publishMessage(entry, (failure, ledger, id) -> stored.complete(Optional.ofNullable(failure)));
        assertThat(stored.get()).isEmpty();
        entry.release();
    }

    private static void storeLosses(String topic, String text) throws Exception {
        MetadataStore store = broker.broker().getLocalMetadataStore();
        store.put("/ack-recovery/losses", new byte[0], Optional.empty()).get();
        store.put("/ack-recovery/losses/" + Codec.encode(managedLedger(topic)), text.getBytes(UTF_8), Optional.empty())
                .get();
    }

    private static List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    /** Like {@link #delivered}, for a topic that is read more than once. */
    private static List<Integer> deliveredAgain(String topic) throws Exception {
        int end = ENDS.decrementAndGet();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, "until" + end)) {
            broker.client().produce(topic, end, 1);
            return broker.client().deliveredBefore(consumer, end).stream()
                    .filter(value -> value >= 0)
                    .toList();
        }
    }

    private static String managedLedger(String topic) {
        return TopicName.get(topic).getPersistenceNamingEncoding();
    }
}
