package io.ackrecovery.lines.guards;

import static io.ackrecovery.lines.fixtures.CompactedKeys.COMPACTED;
import static io.ackrecovery.lines.fixtures.CompactedKeys.RECEIVER_QUEUE;
import static io.ackrecovery.lines.fixtures.CompactedKeys.RECENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ForeignOwner;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.CompactedKeys;
import io.ackrecovery.lines.fixtures.LostLedger;
import io.ackrecovery.lines.fixtures.Release;
import io.ackrecovery.log.bookkeeper.Cursors;
import io.netty.channel.Channel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.ClientCnx;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.client.impl.TransactionMetaStoreHandler;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Shows defects of Pulsar that fault tests have found. They do not need the plug-in. If one of
 * these tests fails on a new version, Pulsar has fixed the defect, and the fault test should no longer allow for it.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("control")
class StockDefectsIT {

    /** More lookups of one ledger than any backoff would allow. */
    private static final int LOOP = 300;

    /** Not the shared one, because a stock broker can hang at the logs of other tests. */
    @AutoClose
    private static BrokerCluster cluster;

    private static RunningBroker stock;

    private final Queue<Executable> reads = new ConcurrentLinkedQueue<>();

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        stock = cluster.run(BrokerCluster.STOCK, CompactedKeys::postponeFlush);
    }

    @AfterAll
    static void stop() throws Exception {
        stock.close();
    }

    @ParameterizedTest
    @EnumSource
    void treatsALostLedgerAsTheManualSays(LostLedger kind) throws Exception {
        // The loop logs each read.
        try (LogLines quiet = LogLines.withBroker();
                BrokerCluster own = new BrokerCluster();
                RunningBroker broker = own.run(BrokerCluster.STOCK, LostLedger::configure)) {
            LostLedger.writeHealthy(broker);
            long lost = kind.create(broker);

            CompletableFuture<?> damaged = kind.load(broker);
            Pause.until(() -> damaged.isDone() || broker.tap().lookups(lost) > LOOP);
            CompletableFuture<?> healthy =
                    broker.client().subscribeAsync(LostLedger.HEALTHY).thenCompose(Consumer::receiveAsync);
            Awaitility.await()
                    .atMost(2, TimeUnit.MINUTES)
                    .until(() -> healthy.isDone() || broker.tap().lookups(lost) > 10 * LOOP);

            String seen = broker.tap().lookups(lost) > LOOP ? "loops" : "does not load";
            assertThat(succeeded(damaged)).isFalse();
            assertThat(seen + (succeeded(healthy) ? "" : ", blocks others"))
                    .as("%s", quiet.all().stream().limit(3).toList())
                    .isEqualTo(statedFor(kind));
        }
    }

    private static boolean succeeded(CompletableFuture<?> load) {
        return load.isDone() && !load.isCompletedExceptionally();
    }

    /** The table's first release has the loop in subscriptions, and its last one has Pulsar's fix. */
    private static String statedFor(LostLedger kind) throws IOException {
        List<List<String>> table = Files.readAllLines(Path.of("../../../docs/changes-to-pulsar.md")).stream()
                .dropWhile(line -> !line.startsWith("| stock Pulsar |"))
                .takeWhile(line -> line.startsWith("|"))
                .map(line -> List.of(line.split(" *\\| *")))
                .toList();
        return table.get(Release.failsAPendingAckReplayAtALoss() ? table.size() - 1 : 2)
                .get(table.get(0).indexOf(kind.name().toLowerCase(Locale.ROOT)));
    }

    @Test
    void sendsAWholeBatchThatIsAcknowledgedDuringARead() throws Throwable {
        String topic = "persistent://public/default/whole-batch";
        try (Consumer<Integer> consumer = stock.client().subscribeToBatches(topic)) {
            stock.client().produceBatches(topic, 2, 2);
            List<Message<Integer>> batch = TransactionClient.receive(consumer, 2);
            ManagedCursor cursor = stock.subscription(topic).getCursor();
            consumer.acknowledge(batch.get(0));
            Pause.until(() -> cursor.getDeletedBatchIndexesAsLongArray(
                            cursor.getManagedLedger().getLastConfirmedEntry())
                    != null);

            holdReads(topic);
            consumer.redeliverUnacknowledgedMessages();
            Pause.until(() -> reads.size() == 1);
            consumer.acknowledge(batch.get(1));
            Pause.until(() -> cursor.getNumberOfEntriesInBacklog(false) == 0);
            reads.remove().execute();

            // Both messages twice. Counted in the broker, because the consumer does not always receive both duplicates.
            Pause.until(() -> stock.subscription(topic).getConsumers().get(0).getMsgOutCounter() == 4);
        }
    }

    /** The handle then has an empty ack set for the batch, which overlaps no other. */
    @Test
    void acceptsASecondAcknowledgementOnceTransactionsHaveTheWholeBatch() throws Exception {
        String topic = "persistent://public/default/last-of-batch";
        TransactionClient client = stock.client();
        try (Consumer<Integer> consumer = client.subscribeToBatches(topic)) {
            client.produceBatches(topic, 10, 10);
            List<Message<Integer>> batch = TransactionClient.receive(consumer, 10);
            Transaction first = client.begin();
            TransactionClient.ack(consumer, first, batch.subList(0, 9));
            assertThatThrownBy(() -> TransactionClient.ack(consumer, client.begin(), batch.subList(8, 9)))
                    .hasMessageContaining("in pending ack status");

            TransactionClient.ack(consumer, first, batch.subList(9, 10));
            Transaction second = client.begin();
            TransactionClient.ack(consumer, second, batch.subList(9, 10));
            TransactionClient.commit(first);
            TransactionClient.commit(second);

            assertThat(List.of(first.getState(), second.getState())).containsOnly(Transaction.State.COMMITTED);
        }
    }

    @Test
    void skipsMessagesIfARedeliveryIsRequestedDuringARead() throws Throwable {
        assumeFalse(Release.ignoresReadsFromBeforeARedelivery());
        String topic = "persistent://public/default/skipped-by-redelivery";
        try (Consumer<Integer> consumer = stock.client().subscribe(topic, SubscriptionType.Failover)) {
            stock.client().produce(topic, 0, 1);
            TransactionClient.receive(consumer, 1);

            holdReads(topic);
            stock.client().produce(topic, 1, 1);
            Pause.until(() -> reads.size() == 1);
            consumer.redeliverUnacknowledgedMessages();
            Pause.until(() -> reads.size() == 2);
            Executable older = reads.remove();
            reads.remove(); // The read for the redelivery takes longer than the next one.
            older.execute();
            Pause.until(((ManagedCursorImpl) stock.subscription(topic).getCursor())::hasPendingReadRequest);
            stock.client().produce(topic, 2, 1);
            Pause.until(() -> reads.size() == 1);
            reads.remove().execute();

            assertThat(TransactionClient.receive(consumer, 1))
                    .map(Message::getValue)
                    .containsExactly(2);
        }
    }

    /** The flush repeats the last mark-delete, which moves the read position after the mark-delete position. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void skipsCompactedKeysIfADirtyCursorIsFlushedAfterASeek(boolean wasRateLimited) throws Exception {
        String topic = "persistent://public/default/flushed-compacted-" + wasRateLimited;
        CompactedKeys.write(stock, topic);
        try (Consumer<Integer> consumer = CompactedKeys.subscribe(stock, topic)) {
            ManagedCursor cursor = Cursors.withLedger(stock.subscription(topic).getCursor());
            CompactedKeys.seekToEarliest(consumer);
            TransactionClient.receive(consumer, COMPACTED + RECENT);
            cursor.setThrottleMarkDelete(wasRateLimited ? 0.001 : 0);
            for (int entry = 0; entry < RECENT; entry++) {
                cursor.markDelete(PositionFactory.create(stock.ledgersOf(topic).get(0), entry));
            }
            CompactedKeys.seekToEarliest(consumer);

            CompactedKeys.flush(cursor);

            assertThat(stock.client().deliveredBeforeNext(consumer))
                    .hasSize((wasRateLimited ? RECEIVER_QUEUE : COMPACTED) + RECENT);
            consumer.seek(MessageId.earliest);
            assertThat(TransactionClient.receive(consumer, COMPACTED))
                    .map(Message::getValue)
                    .isEqualTo(IntStream.range(0, COMPACTED).boxed().toList());
        }
    }

    /** Since 5.0.1, a cursor that was stored without consumers becomes dirty when one connects. */
    @Test
    void skipsCompactedKeysAtTheFirstFlushOfACursorThatWasIdle() throws Exception {
        String topic = "persistent://public/default/idle-compacted";
        CompactedKeys.write(stock, topic);
        CompactedKeys.subscribe(stock, topic).close();
        stock.unload(topic);
        try (Consumer<Integer> consumer = CompactedKeys.subscribe(stock, topic)) {
            CompactedKeys.seekToEarliest(consumer);

            CompactedKeys.flush(stock.subscription(topic).getCursor());

            assertThat(stock.client().deliveredBeforeNext(consumer))
                    .hasSize((Release.storesWhetherACursorIsIdle() ? RECEIVER_QUEUE : COMPACTED) + RECENT);
        }
    }

    /** A redelivery starts after the mark-delete position. */
    @Test
    void skipsCompactedKeysIfARedeliveryIsRequestedAfterASeek() throws Exception {
        String topic = "persistent://public/default/redelivered-compacted";
        CompactedKeys.write(stock, topic);
        try (Consumer<Integer> consumer = CompactedKeys.subscribe(stock, topic)) {
            CompactedKeys.seekToEarliest(consumer);
            assertThat(TransactionClient.receive(consumer, 1))
                    .map(Message::getValue)
                    .containsExactly(0);

            stock.subscription(topic).getConsumers().get(0).redeliverUnacknowledgedMessages(0);

            assertThat(stock.client().deliveredBeforeNext(consumer)).hasSize(RECEIVER_QUEUE - 1 + RECENT);
        }
    }

    @Test
    void dropsTheMessageAfterAnUncountedEntry() throws Exception {
        String topic = "persistent://public/default/uncounted-entry";
        stock.client().subscribe(topic).close();
        stock.client().produce(topic, 0, 1);
        stock.tap().leaveUncountedEntry(stock.ledgersOf(topic).get(0));
        stock.client().produce(topic, 1, 2);
        stock.unload(topic);

        try (Consumer<Integer> consumer = stock.client().subscribe(topic)) {
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 4);
            assertThat(messages).map(Message::getValue).containsExactly(0, 1, 1, 2);
            ManagedCursor cursor = stock.subscription(topic).getCursor();
            consumer.acknowledge(messages.get(0));
            consumer.acknowledge(messages.get(1));
            Pause.until(() -> cursor.getMarkDeletedPosition().getEntryId() == 1);
            consumer.acknowledge(messages.get(3));

            // The mark-delete position skips the unacknowledged first entry of the second ledger.
            Pause.until(() -> cursor.getMarkDeletedPosition()
                    .equals(cursor.getManagedLedger().getLastConfirmedEntry()));
        }
    }

    @Test
    void letsAFormerOwnerDeliverWhatTheNewOneHasAcknowledged() throws Exception {
        String topic = "persistent://public/default/former-owner";
        stock.client().subscribe(topic).close();
        stock.client().produce(topic, 0, 2);

        try (ForeignOwner owner = new ForeignOwner(stock.broker())) {
            owner.take(stock.loaded(topic).getManagedLedger().getName())
                    .openCursor(TransactionClient.SUBSCRIPTION)
                    .markDelete(PositionFactory.create(stock.ledgersOf(topic).get(0), 0));

            // Fencing stops only writes, and a new consumer needs none.
            try (Consumer<Integer> consumer = stock.client().subscribe(topic)) {
                assertThat(TransactionClient.receive(consumer, 1))
                        .map(Message::getValue)
                        .containsExactly(0);
            }
        }
    }

    @Test
    void letsAFormerOwnerOverwriteTheCursorOfTheNewOne() throws Exception {
        String topic = "persistent://public/default/overwritten-cursor";
        stock.client().subscribe(topic).close();
        stock.client().produce(topic, 0, 3);
        ManagedCursor former = stock.subscription(topic).getCursor();
        long ledger = stock.ledgersOf(topic).get(0);
        former.setThrottleMarkDelete(0);
        Cursors.withLedger(former).markDelete(PositionFactory.create(ledger, 0));

        try (ForeignOwner owner = new ForeignOwner(stock.broker())) {
            ManagedCursor current =
                    owner.take(former.getManagedLedger().getName()).openCursor(TransactionClient.SUBSCRIPTION);
            Position second = PositionFactory.create(ledger, 1);
            Cursors.withLedger(current).markDelete(second);
            // The broker still takes itself for the owner, so it adopts the new version of the cursor's metadata.
            assertThatThrownBy(() -> former.markDelete(second)).isInstanceOf(ManagedLedgerException.class);
            stock.unload(topic);
            current.markDelete(PositionFactory.create(ledger, 2));

            // As after a crash of the new owner.
            try (Consumer<Integer> consumer = stock.client().subscribe(topic)) {
                assertThat(stock.client().deliveredBeforeNext(consumer).contains(2))
                        .isEqualTo(!Release.protectsCursorsFromFormerOwners());
            }
        }
    }

    @Test
    void doesNotAnswerACommitIfTheSubscriptionWasClosedBeforeItOpenedALog() throws Exception {
        String topic = "persistent://public/default/unanswered-commit";
        stock.client().subscribe(topic).close();
        PersistentSubscription closed = stock.subscription(topic);
        stock.unload(topic);

        CompletableFuture<Void> commit = SubscriptionRequests.end(closed, new TxnID(0, 1), TxnAction.COMMIT);

        // The abort runs after the commit, on the same thread.
        assertThat(SubscriptionRequests.end(closed, new TxnID(0, 2), TxnAction.ABORT))
                .failsWithin(Pause.TIMEOUT)
                .withThrowableThat()
                .withCauseInstanceOf(ServiceUnitNotReadyException.class);
        assertThat(commit).isNotDone();
    }

    @Test
    void leavesAClientOnAConnectionThatClosedRightAfterTheCoordinatorAnswered() throws Exception {
        try (PulsarClientImpl client = (PulsarClientImpl) PulsarClient.builder()
                .serviceUrl(stock.broker().getBrokerServiceUrl())
                .ioThreads(1)
                .operationTimeout(3, TimeUnit.SECONDS)
                .lookupTimeout(1, TimeUnit.MINUTES)
                .build()) {
            CompletableFuture<Void> connected = new CompletableFuture<>();
            String topic = SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN
                    .getPartition(0)
                    .toString();
            TransactionMetaStoreHandler handler = new TransactionMetaStoreHandler(0, client, topic, connected) {
                /** The handler's only thread sends the request, runs the task below, and only then handles the answer. */
                @Override
                public CompletableFuture<Void> connectionOpened(ClientCnx connection) {
                    Executor thread = client.getInternalExecutorService();
                    return CompletableFuture.supplyAsync(
                                    () -> {
                                        CompletableFuture<Void> opened = super.connectionOpened(connection);
                                        if (!connected.isDone()) {
                                            thread.execute(() -> closeWhenAnswered(connection));
                                        }
                                        return opened;
                                    },
                                    thread)
                            .thenCompose(opened -> opened);
                }
            };
            handler.start();
            assertThat(connected).succeedsWithin(Pause.TIMEOUT);

            assertThat(handler.newTransactionAsync(1, TimeUnit.MINUTES))
                    .failsWithin(Pause.TIMEOUT)
                    .withThrowableThat()
                    .withCauseInstanceOf(PulsarClientException.TimeoutException.class);
        }
    }

    private static void closeWhenAnswered(ClientCnx connection) {
        Pause.until(connection.getPendingRequests()::isEmpty);
        Channel channel = connection.ctx().channel();
        channel.close();
        // Handlers are removed after they have been told of the close.
        Pause.until(() -> channel.pipeline().first() == null);
    }

    /** From now on, reads of the topic wait in {@link #reads}. */
    private void holdReads(String topic) throws ReflectiveOperationException {
        Interception.wrapField(
                ManagedLedgerImpl.class,
                "entryCache",
                stock.loaded(topic).getManagedLedger(),
                (cache, method, arguments) -> {
                    if (!method.getName().equals("asyncReadEntry")) {
                        return Interception.proceed(cache, method, arguments);
                    }
                    reads.add(() -> Interception.proceed(cache, method, arguments));
                    return null;
                });
    }
}
