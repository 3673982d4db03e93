package io.ackrecovery.lines.topics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SnapshotReaders;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.AbortedTxnProcessor;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.admin.LongRunningProcessStatus;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.transaction.TransactionImpl;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.RetentionPolicies;
import org.apache.pulsar.common.util.Codec;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What producers and consumers see while the recovery of a transaction buffer waits, stops or starts over. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("version")
class TopicRecoveryIT {

    private static final Duration ANSWER = Duration.ofSeconds(20);
    private static final int ALWAYS = Integer.MAX_VALUE;

    @AutoClose
    private static RunningBroker broker;

    private static SnapshotReaders snapshots;
    private static PulsarAdmin admin;

    @AutoClose
    private final LogLines lines = new LogLines();

    private String namespace;
    private String topic;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setTransactionBufferSnapshotMinTimeInMillis(
                    (int) Duration.ofHours(1).toMillis());
            conf.setTransactionBufferSnapshotSegmentSize(1_000);
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
            conf.getProperties().setProperty("ackRecoveryStoreOpenTimeout", "2s");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "200ms");
        });
        snapshots = new SnapshotReaders(broker.broker());
        admin = broker.broker().getAdminClient();
    }

    @BeforeEach
    void createTopic() throws Exception {
        namespace = "public/" + UUID.randomUUID();
        admin.namespaces().createNamespace(namespace);
        topic = "persistent://" + namespace + "/topic";
        broker.client().subscribe(topic).close();
        awaitReady(topic);
    }

    @AfterEach
    void reset() {
        snapshots.heal();
        broker.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(false);
        broker.broker().getConfiguration().setBrokerDeduplicationEnabled(false);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAbortDoesNotDisturbARunningProducer(boolean deduplication) throws Exception {
        useDeduplication(deduplication);
        // Keeps the low-water mark below the next transaction: Pulsar refuses the messages of those up to it.
        Transaction older = broker.client().begin();
        Transaction aborted = broker.client().begin();
        try (Producer<Integer> producer = broker.client().producer(topic)) {
            producer.newMessage(aborted).value(100).send();
            broker.client().end(aborted.getTxnID(), false);
            List<CompletableFuture<?>> sent = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                sent.add(producer.sendAsync(i));
                sent.add(producer.newMessage(aborted).value(100).sendAsync());
            }
            assertThat(CompletableFuture.allOf(sent.toArray(CompletableFuture[]::new)))
                    .succeedsWithin(ANSWER);
        }
        assertThat(delivered()).isEqualTo(numbers(0, 20));
        TransactionClient.abort(older);
    }

    @Test
    void aFirstMessageAfterItsAbortDoesNotBlockTheTopic() throws Exception {
        TopicWriter writer = new TopicWriter(broker.loaded(topic));
        TxnID aborted = new TxnID(7, 1);
        assertThat(writer.end(aborted, false)).succeedsWithin(ANSWER);
        assertThat(writer.send(aborted)).succeedsWithin(ANSWER);
        assertThat(delivered()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStoppedTopicStoresMessagesInOrder(boolean deduplication) throws Exception {
        useDeduplication(deduplication);
        commitInSecondLedger();
        stop();
        Transaction transaction = broker.client().begin();
        assertThat(((TransactionImpl) transaction).registerProducedTopic(topic)).succeedsWithin(ANSWER);
        try (Producer<Integer> producer = broker.client().producer(topic)) {
            assertThat(CompletableFuture.allOf(
                            producer.sendAsync(25),
                            producer.newMessage(transaction).value(26).sendAsync(),
                            producer.sendAsync(27)))
                    .succeedsWithin(ANSWER);
        }
        trimTwoLedgers();
        broker.unload(topic);
        TransactionClient.commit(transaction);
        assertThat(delivered()).isEqualTo(numbers(19, 28));
    }

    @Test
    void aMessageThatWaitedForTheStopIsHeldBackOnceTheLossIsTrimmed() throws Exception {
        commitInSecondLedger();
        loseFirstLedger(topic);
        snapshots.hold();
        Pause.until(buffer(topic)::checkIfInitializing);
        TopicWriter writer = new TopicWriter(broker.loaded(topic));
        TxnID open = new TxnID(7, 1);
        CompletableFuture<Position> sent = writer.send(open);
        snapshots.heal();
        assertThat(sent).succeedsWithin(ANSWER);
        trimTwoLedgers();
        awaitReady(topic);
        assertThat(buffer(topic).getMaxReadPosition()).isLessThan(sent.get());
        assertThat(writer.end(open, false)).succeedsWithin(ANSWER);
        assertThat(delivered()).isEqualTo(numbers(19, 25));
    }

    @Test
    void plainMessagesThatWaitedForTheStopKeepTheirPlace() throws Exception {
        assumeTrue(Release.queuesPlainMessagesDuringARecovery(), "earlier releases let plain messages overtake");
        commitInSecondLedger();
        loseFirstLedger(topic);
        snapshots.hold();
        Pause.until(buffer(topic)::checkIfInitializing);
        TopicWriter writer = new TopicWriter(broker.loaded(topic));
        TxnID open = new TxnID(7, 1);
        List<CompletableFuture<Position>> sent =
                new ArrayList<>(List.of(writer.send(open), writer.send(null), writer.send(open), writer.send(null)));

        snapshots.heal();
        assertThat(sent.get(0)).succeedsWithin(ANSWER);
        sent.addAll(List.of(writer.send(null), writer.send(open)));

        assertThat(CompletableFuture.allOf(sent.toArray(CompletableFuture<?>[]::new)))
                .succeedsWithin(ANSWER);
        assertThat(sent).map(CompletableFuture::join).isSorted();
        assertThat(buffer(topic).checkIfInitializing()).isTrue();
    }

    @Test
    @Tag("I18")
    void aStoppedTopicIsReleasedAfterAnUnload() throws Exception {
        commitInSecondLedger();
        stop();
        WeakReference<Object> stopped = new WeakReference<>(buffer(topic));
        broker.unload(topic);
        Awaitility.await().atMost(ANSWER).pollInterval(Duration.ofMillis(500)).until(() -> {
            System.gc();
            return stopped.get() == null;
        });
    }

    @Test
    void aTopicWithoutTransactionsWaitsForUnavailableSnapshots() throws Exception {
        admin.namespaces().setRetention(namespace, new RetentionPolicies(-1, -1));
        broker.unload(topic);
        broker.client().produce(topic, 15);
        broker.subscription(topic)
                .getCursor()
                .markDelete(PositionFactory.create(broker.ledgersOf(topic).get(1), 0));
        loseFirstLedger(topic);
        snapshots.fail(ALWAYS);
        loadUntilFailed(3);
        snapshots.heal();
        assertThat(delivered()).isEqualTo(numbers(11, 15));
        assertThat(readWholeTopic()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anOperatorSkipsASnapshotThatStaysUnavailable(boolean segments) throws Exception {
        if (segments) {
            useSegments();
        }
        abortOneAndSendOne();
        snapshots.fail(ALWAYS);
        loadUntilFailed(1);

        assertThat(recovery().preview().at("/gap/where").asText()).isEqualTo("snapshot");
        recovery().skip();

        assertThat(delivered()).containsExactly(1);
        assertThat(recovery().awaitRecovered().get("gaps")).isEmpty();
        assertThat(linesWith("A skip reads the whole topic")).as("audit log").isOne();
    }

    @Test
    void aSkipDoesNotWaitForTheSnapshotsOfOtherTopics() throws Exception {
        abortOneAndSendOne();
        snapshots.hold();
        for (String name : List.of(topic + "-fails", topic + "-hangs", topic, topic + "-last")) {
            Pause.until(buffer(name)::checkIfInitializing);
        }
        snapshots.failHeld();
        assertThat(recovery().await("backing_off").get("lastCause").asText()).contains("before those of other topics");

        recovery().skip();

        recovery().awaitRecovered();
        assertThat(readWholeTopic()).isTrue();
        // Pulsar 5 makes a buffer ready on the thread that the held read blocks.
        snapshots.heal();
        awaitReady(topic + "-next-to-read-its-snapshot");
        assertThat(delivered()).containsExactly(1);
    }

    @Test
    void aSnapshotThatIsBeingReadSurvivesItsSkip() throws Exception {
        abortOneAndSendOne();
        snapshots.fail(1);
        snapshots.hold();
        loadUntilFailed(1);

        recovery().skip();
        snapshots.heal();

        assertThat(delivered()).containsExactly(1);
        assertThat(readWholeTopic()).isFalse();
    }

    @Test
    void onlyASkipApprovesAGap() throws Exception {
        // The subscription passes the lost ledger, which would then be trimmed.
        admin.namespaces().setRetention(namespace, new RetentionPolicies(60, 100));
        Pause.until(() -> broker.loaded(topic).getManagedLedger().getConfig().getRetentionTimeMillis() > 0);
        commitInSecondLedger();
        admin.topics().updateProperties(topic, approvalOfFirstLedger());
        stop();

        recovery().skip();
        awaitReady(topic);
        broker.unload(topic);
        awaitReady(topic);
        assertThat(recovery().awaitRecovered().get("gaps")).hasSize(1);

        MetadataStore store = broker.broker().getLocalMetadataStore();
        String record =
                "/ack-recovery/approvals/" + Codec.encode(TopicName.get(topic).getPersistenceNamingEncoding());
        assertThat(store.get(record).get()).isPresent();
        admin.topics().delete(topic, true);
        Pause.until(() -> store.get(record).get().isEmpty());
    }

    @Test
    void anApprovalFromBeforeTheUpgradeStillCounts() throws Exception {
        commitInSecondLedger();
        admin.topics().updateProperties(topic, approvalOfFirstLedger());
        loseFirstLedger(topic);
        byte[] upgraded = Long.toString(System.currentTimeMillis()).getBytes(StandardCharsets.UTF_8);
        broker.broker()
                .getLocalMetadataStore()
                .put("/ack-recovery/approvals-required-from", upgraded, Optional.empty())
                .get();

        awaitReady(topic);

        assertThat(recovery().awaitRecovered().get("gaps")).hasSize(1);
    }

    @Test
    void aCommitThatTimedOutCannotBeTurnedIntoAnAbort() throws Exception {
        long commit = commitInSecondLedger();
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(commit);
        buffer(topic);
        recovery().await("stopped");
        recovery().skip();
        awaitReady(topic);
        String inDoubt = recovery().awaitRecovered().at("/inDoubt/0").asText();

        CompletableFuture<Void> writable = new CompletableFuture<>();
        broker.tap()
                .gateAdds(
                        broker.loaded(topic).getManagedLedger().getLedgersInfo().lastKey(), writable);
        try {
            HangingResource api = new HangingResource(broker);
            assertThat(api.sendAcceptingLoss(inDoubt, "commit", topic)).startsWith("50");
            assertThat(api.sendAcceptingLoss(inDoubt, "abort", topic)).contains("can still take effect");
        } finally {
            writable.complete(null);
        }

        Pause.until(() -> buffer(topic).getCommittedTxnCount() == 1);
        assertThat(buffer(topic).getAbortedTxnCount()).isZero();
    }

    @Test
    void aCommitSurvivesIfTheSnapshotReturnsBeforeItsLedger() throws Exception {
        long ledger = commitInSecondLedger();
        takeSnapshot();
        broker.unload(topic);
        broker.tap().failReads(ledger, ALWAYS);
        snapshots.fail(ALWAYS);
        loadUntilFailed(2);
        snapshots.heal();
        awaitReady(topic);
        broker.tap().failReads(ledger, 0);
        assertThat(buffer(topic).getOngoingTxnCount()).isZero();
        assertThat(delivered()).isEqualTo(numbers(0, 25));
    }

    @Test
    void aCommitThatIsTrimmedDuringTheReplayLeavesNothingOpen() throws Exception {
        long ledger = commitInSecondLedger();
        broker.unload(topic);
        broker.tap().failReads(ledger, ALWAYS);
        loadUntilFailed(1);
        trimTwoLedgers();
        awaitReady(topic);
        assertThat(buffer(topic).getOngoingTxnCount()).isZero();
        assertThat(delivered()).isEqualTo(numbers(19, 25));
    }

    @Test
    void aSnapshotThatArrivesAfterATimeoutForgetsNoAbort() throws Exception {
        useSegments();
        TxnID aborted = new TxnID(7, 1);
        assertThat(new TopicWriter(broker.loaded(topic)).send(aborted)).succeedsWithin(ANSWER);
        broker.unload(topic);
        snapshots.fail(2);
        snapshots.hold();
        CompletableFuture<Void> abort = buffer(topic).abortTxn(aborted, -1);
        Pause.until(() -> abort.isDone() || linesWith("timed out") > 0);
        snapshots.heal();
        assertThat(abort).succeedsWithin(ANSWER);
        awaitReady(topic + "-next-to-read-its-snapshot");
        broker.client().produce(topic, 1);
        takeSnapshot();
        broker.unload(topic);
        awaitReady(topic);
        assertThat(buffer(topic).getTransactionInBufferStats(aborted).aborted).isTrue();
        assertThat(delivered()).containsExactly(0);
    }

    @Test
    void aLostSegmentLeavesNothingOfItsSnapshot() throws Exception {
        // Room for two aborts.
        broker.broker().getConfiguration().setTransactionBufferSnapshotSegmentSize(topic.length() + 14);
        useSegments();
        broker.broker().getConfiguration().setTransactionBufferSnapshotSegmentSize(1_000);
        TopicWriter writer = new TopicWriter(broker.loaded(topic));
        String segments = systemTopic(SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS);
        for (int i = 0; i < 3; i++) {
            assertThat(writer.send(new TxnID(7, i))).succeedsWithin(ANSWER);
            assertThat(writer.end(new TxnID(7, i), false)).succeedsWithin(ANSWER);
        }
        Pause.until(() -> buffer(topic).getStats(false).segmentsStats.segmentsSize == 1);
        takeSnapshot();
        loseFirstLedger(segments);
        broker.unload(topic);
        assertThat(delivered()).isEmpty();
        assertThat(readWholeTopic()).isTrue();
        assertThat(buffer(topic).getStats(false).segmentsStats.unsealedAbortTxnIDSize)
                .isEqualTo(3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void compactedSnapshotsAreReplacedOnlyIfTheyAreLost(boolean lost) throws Exception {
        Transaction aborted = broker.client().begin();
        broker.client().produce(topic, aborted, 0, 1);
        TransactionClient.abort(aborted);
        takeSnapshot();
        String stored = systemTopic(SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT);
        admin.topics().triggerCompaction(stored);
        Pause.until(() -> admin.topics().compactionStatus(stored).status == LongRunningProcessStatus.Status.SUCCESS);
        ManagedCursor compaction =
                broker.loaded(stored).getSubscription("__compaction").getCursor();
        Pause.until(() -> compaction.getProperties().containsKey("CompactedTopicLedger"));
        if (lost) {
            broker.broker()
                    .getBookKeeperClient()
                    .deleteLedger(compaction.getProperties().get("CompactedTopicLedger"));
        }
        broker.unload(topic);
        snapshots.fail(lost ? ALWAYS : 3);
        assertThat(delivered()).isEmpty();
        assertThat(readWholeTopic()).isEqualTo(lost);
    }

    @Test
    void theFirstTransactionalMessageDoesNotWaitForTheMetadataStore() throws Throwable {
        Queue<Executable> stalled = new ConcurrentLinkedQueue<>();
        ManagedLedger ledger = broker.loaded(topic).getManagedLedger();
        Object store = Interception.field(ManagedLedgerImpl.class, "store", ledger);
        Interception.wrapField(
                ManagedLedgerImpl.class,
                "store",
                ledger,
                (real, method, arguments) -> method.getName().equals("asyncUpdateLedgerIds")
                        ? stalled.add(() -> Interception.proceed(real, method, arguments))
                        : Interception.proceed(real, method, arguments));
        try {
            assertThat(new TopicWriter(broker.loaded(topic)).send(new TxnID(7, 1)))
                    .succeedsWithin(ANSWER);
        } finally {
            Interception.setField(ManagedLedgerImpl.class, "store", ledger, store);
            for (Executable update : stalled) {
                update.execute();
            }
        }
    }

    /** Aborts 0 and sends 1, both before the snapshot. Unloads the topic. */
    private void abortOneAndSendOne() throws Exception {
        Transaction aborted = broker.client().begin();
        broker.client().produce(topic, aborted, 0, 1);
        TransactionClient.abort(aborted);
        broker.client().produce(topic, 1, 1);
        takeSnapshot();
        broker.unload(topic);
    }

    private Map<String, String> approvalOfFirstLedger() {
        return Map.of(
                "ack-recovery.approved-gaps", "1 " + broker.ledgersOf(topic).get(0));
    }

    private void useDeduplication(boolean enabled) throws Exception {
        broker.broker().getConfiguration().setBrokerDeduplicationEnabled(enabled);
        // Otherwise deduplication replays the ledgers that a test loses.
        broker.broker().getConfiguration().setBrokerDeduplicationEntriesInterval(1);
        broker.unload(topic);
        awaitReady(topic);
        assertThat(broker.loaded(topic).isDeduplicationEnabled()).isEqualTo(enabled);
    }

    private void useSegments() throws Exception {
        broker.broker().getConfiguration().setTransactionBufferSegmentedSnapshotEnabled(true);
        broker.unload(topic);
        awaitReady(topic);
    }

    /** Sends 0 to 24, the first ledger in a transaction. Returns the ledger with the commit. The third begins at 19. */
    private long commitInSecondLedger() throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 0, 10);
        TransactionClient.commit(transaction);
        broker.client().produce(topic, 10, 15);
        return broker.ledgersOf(topic).get(1);
    }

    private static void loseFirstLedger(String name) throws Exception {
        long lost = broker.ledgersOf(name).get(0);
        broker.unload(name);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
    }

    private void stop() throws Exception {
        loseFirstLedger(topic);
        TopicTransactionBuffer buffer = buffer(topic);
        Pause.until(() -> buffer.checkIfTBRecoverCompletely().isCompletedExceptionally());
    }

    private void trimTwoLedgers() throws Exception {
        long third = broker.ledgersOf(topic).get(2);
        broker.subscription(topic).getCursor().markDelete(PositionFactory.create(third, -1));
        Pause.until(() -> {
            broker.loaded(topic).getManagedLedger().trimConsumedLedgersInBackground(new CompletableFuture<>());
            return broker.ledgersOf(topic).get(0) == third;
        });
    }

    /** Pulsar drops a snapshot while it writes a segment. */
    private void takeSnapshot() throws Exception {
        TopicTransactionBuffer buffer = buffer(topic);
        var processor = (AbortedTxnProcessor)
                Interception.field(TopicTransactionBuffer.class, "snapshotAbortedTxnProcessor", buffer);
        Pause.until(() -> processor
                .takeAbortedTxnsSnapshot(buffer.getMaxReadPosition())
                .handle((none, failure) -> failure == null)
                .get());
    }

    private void loadUntilFailed(int attempts) throws Exception {
        buffer(topic);
        Pause.until(() -> linesWith("LogUnavailable") >= attempts
                || !lines.at(Level.ERROR).isEmpty());
        assertThat(lines.at(Level.ERROR)).isEmpty();
    }

    private boolean readWholeTopic() {
        return linesWith("reading the whole topic") > 0;
    }

    private long linesWith(String text) {
        return lines.all().stream()
                .filter(line -> line.contains(namespace) && line.contains(text))
                .count();
    }

    private RecoveryResource recovery() {
        return new RecoveryResource(
                broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
    }

    private String systemTopic(String name) {
        return "persistent://" + namespace + "/" + name;
    }

    /** Loads the topic. */
    private static TopicTransactionBuffer buffer(String name) throws Exception {
        var loaded = (PersistentTopic)
                broker.broker().getBrokerService().getOrCreateTopic(name).get(ANSWER.toSeconds(), TimeUnit.SECONDS);
        return (TopicTransactionBuffer) loaded.getTransactionBuffer();
    }

    private static void awaitReady(String name) throws Exception {
        assertThat(buffer(name).getTransactionBufferFuture()).succeedsWithin(ANSWER);
    }

    private List<Integer> delivered() throws Exception {
        awaitReady(topic);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private static List<Integer> numbers(int from, int until) {
        return IntStream.range(from, until).boxed().toList();
    }
}
