package io.ackrecovery.it;

import static io.ackrecovery.log.bookkeeper.BufferSnapshots.HAD_TRANSACTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.log.bookkeeper.MemoryOffloader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.TransactionBufferSnapshotServiceFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.TransactionBufferProvider;
import org.apache.pulsar.broker.transaction.buffer.impl.TableView;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.client.impl.conf.ClientConfigurationData;
import org.apache.pulsar.client.impl.transaction.TransactionImpl;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.protocol.Commands;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Topics with transactions whose messages or snapshots are damaged, each loaded by Pulsar's own provider and by ours. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class TransactionBufferIT {

    private static RunningBroker broker;
    private static TransactionBufferProvider ours;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setNumTransactionReplayThreadPoolSize(4);
            // On a slow machine, a periodic snapshot would cover the ledgers that the tests damage.
            conf.setTransactionBufferSnapshotMinTimeInMillis(
                    (int) Duration.ofHours(1).toMillis());
        });
        ours = broker.broker().getTransactionBufferProvider();
    }

    @AfterEach
    void useOurs() {
        broker.broker().setTransactionBufferProvider(ours);
    }

    @AfterAll
    static void close() throws Exception {
        broker.close();
    }

    @Test
    void deliversExactlyWhatWasCommitted() throws Exception {
        String topic = "persistent://public/default/buffer-healthy";
        List<Integer> committed = writeTransactions(topic);
        for (TransactionBufferProvider provider : List.of(ours, new TopicTransactionBufferProvider(), ours)) {
            broker.broker().setTransactionBufferProvider(provider);
            broker.unload(topic);
            assertThat(delivered(topic, committed.size())).isEqualTo(committed);
        }
    }

    /** Writes three committed and two aborted transactions, and one that stays open, after which no message is delivered. */
    private static List<Integer> writeTransactions(String topic) throws Exception {
        broker.client().subscribe(topic).close();
        broker.client().produce(topic, 0, 5);
        for (int i = 1; i <= 5; i++) {
            Transaction transaction = broker.client().begin();
            broker.client().produce(topic, transaction, 10 * i, 8);
            if (i % 2 == 1) {
                TransactionClient.commit(transaction);
            } else {
                TransactionClient.abort(transaction);
            }
        }
        Transaction open = broker.client().begin();
        broker.client().produce(topic, open, 60, 3);
        broker.client().produce(topic, 70, 3);
        return IntStream.of(0, 10, 30, 50)
                .boxed()
                .flatMap(first ->
                        IntStream.range(first, first + (first == 0 ? 5 : 8)).boxed())
                .toList();
    }

    private static List<Integer> delivered(String topic, int awaited) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return TransactionClient.delivered(consumer, awaited);
        }
    }

    @Test
    void aLostLedgerStopsTheRecoveryWhileOtherMessagesFlowAndCanBeSkipped() throws Exception {
        String topic = "persistent://public/default/buffer-lost";
        String healthy = "persistent://public/default/buffer-neighbour";
        writeTransactions(topic);
        writeTransactions(healthy);
        long lost = broker.ledgersOf(topic).get(2);
        broker.broker().getBookKeeperClient().deleteLedger(lost);

        broker.broker().setTransactionBufferProvider(new TopicTransactionBufferProvider());
        try (LogLines lines = LogLines.withBroker()) {
            broker.unload(topic);
            broker.unload(healthy);
            broker.client().produce(topic, 80, 1);
            Pause.until(() -> lines.all().size() > 500);
        }
        broker.broker().setTransactionBufferProvider(ours);
        broker.unload(healthy);
        try (LogLines lines = new LogLines()) {
            broker.unload(topic);
            assertThat(delivered(healthy, 29)).hasSize(29);
            broker.client().produce(topic, 81, 1);
            broker.client().produce(topic, broker.client().begin(), 90, 1);
            Pause.until(() -> !lines.at(Level.ERROR).isEmpty());
            assertThat(lines.at(Level.ERROR)).singleElement().asString().contains("ledger " + lost);
        }
        RecoveryResource recovery = recovery(topic);
        assertThat(recovery.get().get("phase").asText()).isEqualTo("stopped");
        recovery.skip();
        recovery.awaitRecovered();
        List<String> inDoubt = new ArrayList<>();
        recovery.get().get("inDoubt").forEach(transaction -> inDoubt.add(transaction.asText()));
        for (String transaction : inDoubt) {
            recovery.end(transaction, "commit");
        }
        assertThat(recovery.get().get("inDoubt")).isEmpty();
        broker.client().produce(topic, broker.client().begin(), 100, 1);
    }

    private static RecoveryResource recovery(String topic) {
        return new RecoveryResource(
                broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
    }

    @Test
    void anOutageDelaysTheTransactionsUntilItHasHealed() throws Exception {
        String topic = "persistent://public/default/buffer-outage";
        List<Integer> committed = writeTransactions(topic);
        broker.tap().failReads(broker.ledgersOf(topic).get(2), 4);
        broker.unload(topic);
        assertThat(delivered(topic, committed.size())).isEqualTo(committed);
    }

    /** Consumers read each ledger to its end, also past the entries that the topic has counted. */
    @Test
    @Tag("slow")
    void anUncountedMessageOfAnOpenTransactionIsHeldBack() throws Exception {
        String topic = "persistent://public/default/buffer-uncounted";
        Transaction open = writeUncountedMessage(topic);

        assertHeldBackUntilAbort(topic, open);
    }

    @Test
    @Tag("slow")
    void anUncountedMessageInTieredStorageIsHeldBack() throws Exception {
        String topic = "persistent://public/default/buffer-uncounted-offloaded";
        LedgerOffloader before = broker.broker().getDefaultOffloader();
        Interception.setField(PulsarService.class, "defaultOffloader", broker.broker(), new MemoryOffloader());
        try {
            Transaction open = writeUncountedMessage(topic);
            ManagedLedger ledgers = broker.loaded(topic).getManagedLedger();
            ledgers.offloadPrefix(ledgers.getLastConfirmedEntry());

            assertHeldBackUntilAbort(topic, open);
        } finally {
            Interception.setField(PulsarService.class, "defaultOffloader", broker.broker(), before);
        }
    }

    /** Message 0 is committed, 1 is uncounted, and 2 is plain. Returns the open transaction of message 1. */
    private static Transaction writeUncountedMessage(String topic) throws Exception {
        broker.client().subscribe(topic).close();
        Transaction committed = broker.client().begin();
        broker.client().produce(topic, committed, 0, 1);
        TransactionClient.commit(committed);
        Transaction open = broker.client().begin();
        leaveUncountedMessage(topic, open, 1);
        broker.client().produce(topic, 2, 1);
        return open;
    }

    private static void assertHeldBackUntilAbort(String topic, Transaction open) throws Exception {
        for (TransactionBufferProvider provider : List.of(ours, new TopicTransactionBufferProvider(), ours)) {
            broker.broker().setTransactionBufferProvider(provider);
            broker.unload(topic);
            assertThat(delivered(topic, 1)).containsExactly(0);
        }
        TransactionClient.abort(open);
        assertThat(delivered(topic, 2)).containsExactly(0, 2);
    }

    /** A bookie stores the message, but its write fails. Without a producer, which would send it again. */
    private static void leaveUncountedMessage(String topic, Transaction transaction, int value) throws Exception {
        ((TransactionImpl) transaction).registerProducedTopic(topic).get(15, TimeUnit.SECONDS);
        TxnID id = transaction.getTxnID();
        MessageMetadata metadata = new MessageMetadata()
                .setProducerName("failing")
                .setSequenceId(0)
                .setPublishTime(1)
                .setTxnidMostBits(id.getMostSigBits())
                .setTxnidLeastBits(id.getLeastSigBits());
        ByteBuf message =
                Commands.serializeMetadataAndPayload(Commands.ChecksumType.Crc32c, metadata, Unpooled.copyInt(value));
        PersistentTopic loaded = broker.loaded(topic);
        broker.tap().leaveUncountedEntry(broker.ledgersOf(topic).get(0));
        broker.tap().failCreations(loaded.getManagedLedger().getName(), 1);
        assertThat(loaded.getTransactionBuffer().appendBufferToTxn(id, 0, message))
                .failsWithin(Pause.TIMEOUT)
                .withThrowableOfType(ExecutionException.class);
        message.release();
        loaded.getManagedLedger().readyToCreateNewLedger();
    }

    /** Pulsar's own provider takes a topic without a snapshot for one that never had a transaction. */
    @Test
    @Tag("slow")
    void aLostSnapshotIsReplacedByTheWholeTopic() throws Exception {
        String namespace = "public/lost-snapshots";
        broker.broker().getAdminClient().namespaces().createNamespace(namespace);
        String theirs = "persistent://" + namespace + "/theirs";
        String topic = "persistent://" + namespace + "/ours";
        writeTransactions(theirs);
        List<Integer> committed = writeTransactions(topic);
        broker.unload(theirs);
        broker.unload(topic);

        broker.broker()
                .getAdminClient()
                .topics()
                .delete("persistent://" + namespace + "/__transaction_buffer_snapshot", true);
        forgetSnapshots(Duration.ofSeconds(5));

        try (LogLines lines = new LogLines()) {
            assertThat(delivered(topic, committed.size())).isEqualTo(committed);
            Pause.until(() -> broker.loaded(topic).getTransactionBufferStats(false).lastSnapshotTimestamps > 0);
            broker.unload(topic);
            assertThat(delivered(topic, committed.size())).isEqualTo(committed);
            assertThat(readsOfWholeTopic(lines, topic)).hasSize(1);
        }
        broker.broker().setTransactionBufferProvider(new TopicTransactionBufferProvider());
        assertThat(delivered(theirs, committed.size() + 1)).hasSizeGreaterThan(committed.size());
    }

    /** Most topics are like this one, and they can be very large. */
    @Test
    @Tag("slow")
    void aTopicWithoutTransactionsIsNotReadAfterAShortOutageOfTheSnapshots() throws Exception {
        String topic = "persistent://public/default/buffer-unused";
        List<Integer> sent = writeWithoutTransactions(topic);
        AtomicInteger failures = failSnapshotReads(topic, 2);
        try (LogLines lines = new LogLines()) {
            assertThat(delivered(topic, sent.size())).isEqualTo(sent);
            assertThat(failures).hasValue(-1);
            broker.unload(topic);
            assertThat(delivered(topic, sent.size())).isEqualTo(sent);
            assertThat(readsOfWholeTopic(lines, topic)).isEmpty();
        }

        broker.unload(topic);
        failures.set(2);
        broker.client().produce(topic, broker.client().begin(), 10, 1);
        broker.unload(topic);
        assertThat(delivered(topic, sent.size()))
                .as("without the message of the open transaction")
                .isEqualTo(sent);
    }

    /** A marked topic needs a snapshot. The outage can prevent one, and each load would then read the whole topic again. */
    @Test
    @Tag("slow")
    void aTopicWithoutTransactionsIsNotMarkedAfterALongOutageOfTheSnapshots() throws Exception {
        String topic = "persistent://public/default/buffer-read-in-vain";
        List<Integer> sent = writeWithoutTransactions(topic);
        AtomicInteger failures = failSnapshotReads(topic, 3);
        try (LogLines lines = new LogLines()) {
            assertThat(delivered(topic, sent.size())).isEqualTo(sent);
            assertThat(readsOfWholeTopic(lines, topic)).isEmpty();
        }
        assertThat(broker.loaded(topic).getManagedLedger().getProperties()).doesNotContainKey(HAD_TRANSACTIONS);

        broker.client().produce(topic, broker.client().begin(), 10, 1);
        broker.unload(topic);
        failures.set(3);
        assertThat(delivered(topic, sent.size()))
                .as("without the message of the open transaction")
                .isEqualTo(sent);
    }

    /** Returns the messages. The topic is unloaded afterwards. */
    private static List<Integer> writeWithoutTransactions(String topic) throws Exception {
        List<Integer> sent = List.of(0, 1, 2);
        broker.client().subscribe(topic).close();
        broker.client().produce(topic, sent.size());
        broker.unload(topic);
        return sent;
    }

    /** Returns how many more reads will fail. Each read lowers it. */
    private static AtomicInteger failSnapshotReads(String topic, int count) throws Exception {
        AtomicInteger failures = new AtomicInteger(count);
        TableView<?> view = broker.broker()
                .getTransactionBufferSnapshotServiceFactory()
                .getTxnBufferSnapshotService()
                .getTableView();
        Interception.wrapField(TableView.class, "snapshots", view, (snapshots, method, arguments) -> {
            if (method.getName().equals("get") && topic.equals(arguments[0]) && failures.getAndDecrement() > 0) {
                throw new IllegalStateException("The reader of the snapshots is not connected");
            }
            return Interception.proceed(snapshots, method, arguments);
        });
        return failures;
    }

    private static List<String> readsOfWholeTopic(LogLines lines, String topic) {
        return lines.at(Level.WARN).stream()
                .filter(line -> line.contains(topic) && line.contains("reading the whole topic"))
                .toList();
    }

    /**
     * As after a restart, the broker then has no snapshot in memory.
     *
     * @param readTimeout after which a read of a snapshot fails, if its ledger is lost
     */
    private static void forgetSnapshots(Duration readTimeout) throws Exception {
        ClientConfigurationData client = ((PulsarClientImpl) broker.broker().getClient()).getConfiguration();
        long before = client.getOperationTimeoutMs();
        client.setOperationTimeoutMs(readTimeout.toMillis());
        Interception.setField(
                PulsarService.class,
                "transactionBufferSnapshotServiceFactory",
                broker.broker(),
                new TransactionBufferSnapshotServiceFactory(broker.broker()));
        client.setOperationTimeoutMs(before);
    }

    /** With Pulsar's own provider, all topics of the namespace close and load again every 30 seconds. */
    @Test
    @Timeout(value = 8, unit = TimeUnit.MINUTES)
    @Tag("slow")
    void anUnreadableSnapshotIsReplacedByTheWholeTopic() throws Exception {
        String namespace = "public/unreadable-snapshots";
        broker.broker().getAdminClient().namespaces().createNamespace(namespace);
        Compactions.onlyOnRequest(broker.broker().getAdminClient(), namespace);
        String topic = "persistent://" + namespace + "/ours";
        String snapshots = "persistent://" + namespace + "/__transaction_buffer_snapshot";
        List<Integer> committed = writeTransactions(topic);
        broker.unload(snapshots);
        String theirs = "persistent://" + namespace + "/theirs";
        writeTransactions(theirs);
        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOf(snapshots).get(0));
        broker.unload(snapshots);
        forgetSnapshots(Duration.ofSeconds(5));

        broker.unload(topic);
        assertThat(delivered(topic, committed.size())).isEqualTo(committed);

        broker.broker().setTransactionBufferProvider(new TopicTransactionBufferProvider());
        forgetSnapshots(Duration.ofSeconds(5));
        broker.unload(theirs);
        try (Consumer<Integer> consumer = broker.client().subscribe(theirs)) {
            Topic loaded = broker.loaded(theirs);
            Awaitility.await()
                    .atMost(Duration.ofMinutes(1))
                    .until(() -> broker.broker()
                            .getBrokerService()
                            .getTopicReference(theirs)
                            .filter(current -> current == loaded)
                            .isEmpty());
            assertThat(consumer.receive(0, TimeUnit.SECONDS)).isNull();
        }
    }

    /** Pulsar's own provider aborts the transaction as soon as its coordinator has ended it, although it was committed. */
    @Test
    @Tag("slow")
    void aLostCommitNeverHidesCommittedMessages() throws Exception {
        String theirs = "persistent://public/default/buffer-theirs-lost-commit";
        String topic = "persistent://public/default/buffer-lost-commit";
        TxnID committed = null;
        broker.broker().getConfiguration().setAutoSkipNonRecoverableData(true);
        try {
            for (String each : List.of(theirs, topic)) {
                committed = loseCommit(each);
                broker.broker()
                        .setTransactionBufferProvider(each.equals(topic) ? ours : new TopicTransactionBufferProvider());
                broker.unload(each);
                broker.client().produce(each, 50, 1);
                if (each.equals(topic)) {
                    recovery(topic).await("stopped");
                    recovery(topic).skip();
                    recovery(topic).awaitRecovered();
                }
                TxnID another = new TxnID(committed.getMostSigBits(), committed.getLeastSigBits() + 1_000_000);
                broker.loaded(each)
                        .endTxn(another, TxnAction.COMMIT_VALUE, committed.getLeastSigBits())
                        .get(15, TimeUnit.SECONDS);
            }
            assertThat(delivered(theirs, 13)).contains(50).doesNotContain(1, 2);
            try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                assertThat(consumer.receive(5, TimeUnit.SECONDS)).isNull();
            }
            // The other topic's ledger is lost without an approval, and could have an abort.
            HangingResource hanging = new HangingResource(broker);
            assertThat(hanging.send(committed, "commit", topic))
                    .startsWith("409")
                    .contains("--accept-loss");
            assertThat(hanging.sendAcceptingLoss(committed, "commit", topic)).startsWith("200");
            assertThat(delivered(topic, 15)).contains(1, 2, 50);
        } finally {
            broker.broker().getConfiguration().setAutoSkipNonRecoverableData(false);
        }
    }

    /** Sends 1 and 2 in a transaction, and deletes the ledger with its commit. */
    private static TxnID loseCommit(String topic) throws Exception {
        broker.client().subscribe(topic).close();
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 1, 2);
        broker.client().produce(topic, 10, BrokerCluster.ENTRIES_PER_LEDGER - 2);
        TransactionClient.commit(transaction);
        broker.client().produce(topic, 20, BrokerCluster.ENTRIES_PER_LEDGER + 3);
        broker.broker()
                .getBookKeeperClient()
                .deleteLedger(broker.ledgersOf(topic).get(1));
        return transaction.getTxnID();
    }

    /** Pulsar 4 reads the snapshots of a namespace on several threads, and can then take one topic's snapshot for another's. */
    @Test
    @Tag("slow")
    void manyTopicsOfOneNamespaceLoadAtTheSameTime() throws Exception {
        List<String> topics = IntStream.range(0, 100)
                .mapToObj(i -> "persistent://public/default/buffer-many-" + i)
                .toList();
        for (String topic : topics) {
            Transaction aborted = broker.client().begin();
            broker.client().produce(topic, aborted, 1, 1);
            TransactionClient.abort(aborted);
            broker.client().produce(topic, 2, 1);
        }
        for (String topic : topics) {
            broker.unload(topic);
        }
        List<CompletableFuture<Consumer<Integer>>> consumers =
                topics.stream().map(broker.client()::subscribeAsync).toList();
        for (CompletableFuture<Consumer<Integer>> subscribed : consumers) {
            try (Consumer<Integer> consumer = subscribed.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                assertThat(consumer.receive(15, TimeUnit.SECONDS).getValue()).isEqualTo(2);
            }
        }
    }
}
