package io.ackrecovery.lines.seeks;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.RunningBroker.Steps;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.transaction.common.exception.TransactionConflictException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A seek that comes before the replay has ended stays done, and nothing else is taken for a seek. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class SeekDuringReplayIT {
    private static final CompletableFuture<Void> OPEN = CompletableFuture.completedFuture(null);

    @AutoClose
    private static RunningBroker broker;

    private static Topics admin;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
        });
        admin = broker.broker().getAdminClient().topics();
    }

    /** Nothing holds the replay here. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void resetCursorOnATopicThatIsNotLoaded(boolean byTime) throws Exception {
        String topic = "persistent://public/default/reset-unloaded-" + byTime;
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 30);
            for (Message<Integer> message :
                    TransactionClient.receive(consumer, 30).subList(1, 30)) {
                Transaction transaction = broker.client().begin();
                TransactionClient.ack(consumer, transaction, List.of(message));
                TransactionClient.commit(transaction);
            }
        }
        awaitWrites(topic);
        broker.unload(topic);

        if (byTime) {
            admin.resetCursor(topic, SUBSCRIPTION, 1);
        } else {
            admin.resetCursor(topic, SUBSCRIPTION, MessageId.earliest);
        }

        assertDeliveredAtEachLoad(topic, IntStream.range(0, 30).toArray());
    }

    @Test
    void openTransactionsKeepTheirMessagesAndCanEnd() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "replay-seek-open", 10, 1);
        TxnID committedLater = orders.acknowledgeEach(4, 5);
        orders.commit(orders.acknowledgeEach(1, 4));
        TxnID abortedLater = orders.acknowledgeEach(6, 8);
        orders.commit(orders.acknowledgeEach(8, 9));

        beforeReplay(orders, () -> seek(orders, 2));

        assertDeliveredAtEachLoad(orders.topic(), 2, 3, 5, 8, 9);
        orders.commit(committedLater);
        orders.abort(abortedLater);
        orders.commit(orders.acknowledgeEach(3, 4));
        assertDeliveredAtEachLoad(orders.topic(), 2, 5, 6, 7, 8, 9);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aListThatWasRefusedStaysRefused(int batchSize) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "replay-seek-refused-" + batchSize, 8, batchSize);
        orders.commit(orders.acknowledgeEach(2, 3));
        orders.commit(orders.acknowledgeEach(3, 4));
        TxnID refused = orders.begin();
        assertThatThrownBy(() -> await(orders.request(refused, 3, 6)))
                .hasCauseInstanceOf(TransactionConflictException.class);

        beforeReplay(orders, () -> seek(orders, 0));

        orders.commit(refused);
        assertDeliveredAtEachLoad(orders.topic(), 0, 1, 2, 3, 4, 5, 6, 7);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aBatchKeepsOnlyThePartOfAnOpenTransaction(boolean sendsBatchSize) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "replay-seek-parts-" + sendsBatchSize, 9, 3);
        int size = sendsBatchSize ? 3 : 0;
        acknowledgePart(orders, 1, size);
        orders.commit(acknowledgePart(orders, 0, size));
        orders.commit(acknowledgePart(orders, 4, size));
        orders.commit(orders.acknowledgeEach(6, 9));

        beforeReplay(orders, () -> seek(orders, 0));

        assertDeliveredAtEachLoad(orders.topic(), 0, 2, 3, 4, 5, 6, 7, 8);
    }

    @Test
    void cumulativeAcknowledgements() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "replay-seek-cumulative", 8, 1);
        for (int last : new int[] {1, 4}) {
            TxnID transaction = orders.begin();
            await(orders.requestUpTo(transaction, last));
            orders.commit(transaction);
        }
        TxnID open = orders.begin();
        await(orders.requestUpTo(open, 5));

        beforeReplay(orders, () -> seek(orders, 3));

        assertDeliveredAtEachLoad(orders.topic(), 3, 4, 5, 6, 7);
        orders.commit(open);
        assertDeliveredAtEachLoad(orders.topic(), 6, 7);
    }

    @Test
    void theLogIsTheCheckpointOfAnEarlierSeek() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "replay-seek-twice", 8, 1);
        orders.commit(orders.acknowledgeEach(1, 7));
        seek(orders, 0);
        orders.commit(orders.acknowledgeEach(2, 6));
        orders.reload();

        beforeReplay(orders, () -> seek(orders, 3));

        assertDeliveredAtEachLoad(orders.topic(), 3, 4, 5, 6, 7);
    }

    @Test
    void aSeekOverWhatTheReplayHasJustRestored() throws Exception {
        DirectSubscription orders = withRewoundCursor("replay-seek-restored");

        duringReplay(orders, 2, () -> {
            admin.getStats(orders.topic());
            Pause.until(() -> cursor(orders).isMessageDeleted(orders.entry(4)));
            assertThat(cursor(orders).isMessageDeleted(orders.entry(19))).isFalse();
            seek(orders, 3);
        });

        assertDeliveredAtEachLoad(orders.topic(), IntStream.range(3, 22).toArray());
    }

    @ParameterizedTest
    @ValueSource(strings = {"skip", "expiry", "trim", "compaction", "seek-forward"})
    void otherChangesOfTheCursorLeaveTheCommitsInForce(String change) throws Exception {
        DirectSubscription orders = withRewoundCursor("replay-" + change);

        duringReplay(orders, 2, () -> {
            admin.getStats(orders.topic());
            Pause.until(() -> cursor(orders).isMessageDeleted(orders.entry(4)));
            switch (change) {
                case "skip" -> admin.skipMessages(orders.topic(), SUBSCRIPTION, 1);
                case "expiry" -> admin.expireMessages(orders.topic(), SUBSCRIPTION, id(orders.entry(0)), false);
                case "seek-forward" -> seek(orders, 15);
                case "trim" -> {
                    cursor(orders).markDelete(orders.entry(12));
                    admin.trimTopic(orders.topic());
                }
                default -> {
                    admin.triggerCompaction(orders.topic());
                    Pause.until(() ->
                            admin.compactionStatus(orders.topic()).status.name().equals("SUCCESS"));
                    cursor(orders).delete(orders.entry(0));
                }
            }
            Pause.until(() -> cursor(orders).isMessageDeleted(orders.entry(0)));
        });

        assertDeliveredAtEachLoad(orders.topic(), 20, 21);
    }

    /** The cursor forgets the ack set of a batch when a later commit completes or passes it. */
    @Test
    void aReplayThatCompletesBatchesRestoresAllCommits() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "replay-batches", 15, 3);
        for (int message : new int[] {4, 3, 5, 7}) {
            orders.commit(acknowledgePart(orders, message, 3));
        }
        TxnID cumulative = orders.begin();
        await(orders.subscription().transactionCumulativeAcknowledge(cumulative, List.of(orders.part(9, 11))));
        orders.commit(cumulative);
        orders.commit(acknowledgePart(orders, 13, 3));
        rewind(orders);

        orders.reload();

        assertDeliveredAtEachLoad(orders.topic(), 11, 12, 14);
    }

    /** Messages 1 to 19 of 22 are committed one by one, and only the log has that. */
    private static DirectSubscription withRewoundCursor(String name) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, name, 22, 1);
        for (int message = 1; message < 20; message++) {
            orders.commit(orders.acknowledgeEach(message, message + 1));
        }
        rewind(orders);
        return orders;
    }

    /** With Pulsar's own store a seek leaves the log alone, so the cursor ends up as after a crash. */
    private static void rewind(DirectSubscription orders) throws Exception {
        awaitWrites(orders.topic());
        broker.withStockStores(() -> {
            orders.reload();
            awaitWrites(orders.topic());
            seek(orders, 0);
            return null;
        });
    }

    private static TxnID acknowledgePart(DirectSubscription orders, int message, int batchSize) throws Exception {
        TxnID transaction = orders.begin();
        await(orders.subscription()
                .transactionIndividualAcknowledge(
                        transaction, List.of(MutablePair.of(orders.part(message, message + 1), batchSize))));
        return transaction;
    }

    private static void beforeReplay(DirectSubscription orders, Steps steps) throws Exception {
        duringReplay(orders, 0, steps);
    }

    /** Unloads the topic. The steps must load it, and its replay gets only the first ledgers until they have ended. */
    private static void duringReplay(DirectSubscription orders, int readable, Steps steps) throws Exception {
        awaitWrites(orders.topic());
        List<Long> ledgers = broker.ledgersOfLog(orders.topic());
        // The load itself may need the last ledgers.
        List<Long> held = readable == 0 ? ledgers : ledgers.subList(readable, readable + 1);
        broker.unload(orders.topic());
        CompletableFuture<Void> gate = new CompletableFuture<>();
        broker.tap().gate(ledger -> held.contains(ledger) ? gate : OPEN, ledger -> OPEN);
        try {
            steps.run();
            assertThat(orders.subscription().getPendingAckHandle().pendingAckHandleFuture())
                    .isNotDone();
        } finally {
            gate.complete(null);
        }
        await(orders.subscription().getPendingAckHandle().pendingAckHandleFuture());
    }

    private static void seek(DirectSubscription orders, int message) throws Exception {
        admin.resetCursor(orders.topic(), SUBSCRIPTION, id(orders.entry(message)));
    }

    private static MessageId id(Position entry) {
        return new MessageIdImpl(entry.getLedgerId(), entry.getEntryId(), -1);
    }

    private static ManagedCursor cursor(DirectSubscription orders) {
        return orders.subscription().getCursor();
    }

    /** In Pulsar, an unload or seek races with the writes of the cursor. This one ends after the earlier ones. */
    private static void awaitWrites(String topic) throws Exception {
        ManagedCursor cursor = broker.subscription(topic).getCursor();
        cursor.markDelete(cursor.getMarkDeletedPosition());
    }

    /** Now, and after each of two reloads. */
    private static void assertDeliveredAtEachLoad(String topic, int... expected) throws Exception {
        for (int load = 0; load < 3; load++) {
            if (load > 0) {
                awaitWrites(topic);
                broker.unload(topic);
            }
            try (Consumer<Integer> consumer = broker.client().subscribeToBatches(topic)) {
                assertThat(broker.client().deliveredBeforeNext(consumer))
                        .as("after %d reloads", load)
                        .containsExactlyElementsOf(
                                IntStream.of(expected).boxed().toList());
            }
        }
    }
}
