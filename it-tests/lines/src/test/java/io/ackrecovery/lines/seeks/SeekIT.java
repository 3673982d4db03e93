package io.ackrecovery.lines.seeks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.common.exception.TransactionConflictException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a seek and an unload, messages that transactions had acknowledged are delivered again. No periodic check comes in between. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("version")
class SeekIT {

    private static RunningBroker broker;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(1);
            conf.getProperties().setProperty("ackRecoveryCheckpointInterval", "1h");
        });
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
    }

    @Test
    void theCommitWasWrittenBeforeTheHandleWaitedForIt() throws Exception {
        String topic = "persistent://public/default/slow-handle";
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 3);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, 3);
            ManagedLedgerImpl log =
                    (ManagedLedgerImpl) broker.cursorOfLog(topic).getManagedLedger();
            long entries = log.getEntriesAddedCounter();
            SubscriptionRequests.interceptStore(broker.subscription(topic), (store, method, arguments) -> {
                Object result = Interception.proceed(store, method, arguments);
                if (method.getName().equals("appendCommitMark")) {
                    Pause.until(() -> log.getEntriesAddedCounter() > entries);
                    // The log's thread also runs the callbacks.
                    CompletableFuture.runAsync(() -> {}, log.getExecutor()).get(15, TimeUnit.SECONDS);
                }
                return result;
            });
            TransactionClient.commit(transaction);
            consumer.seek(MessageId.earliest);
        }
        assertThat(deliveredAfterUnload(topic)).containsExactly(0, 1, 2);
    }

    @Test
    void aTransactionIsCommittedRightAfterTheSeek() throws Exception {
        String topic = "persistent://public/default/next-commit";
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 3);
            commit(consumer, TransactionClient.receive(consumer, 3));
            consumer.seek(MessageId.earliest);
            commit(consumer, TransactionClient.receive(consumer, 3).subList(2, 3));
        }
        assertThat(deliveredAfterUnload(topic)).containsExactly(0, 1);
    }

    /** A rate-limited write would leave the cursor dirty, and its flush skips compacted keys after the next seek. */
    @Test
    void theReplayOfACheckpointDoesNotWriteACursorThatHasItsAcknowledgements() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "covered-checkpoint", 3, 1);
        orders.commit(orders.acknowledgeEach(1, 3));
        DirectSubscription.await(orders.subscription().resetCursor(orders.entry(0)));
        orders.commit(orders.acknowledgeEach(2, 3));

        orders.reload();

        assertThat(broker.loaded(orders.topic()).getManagedLedger().getStats().getMarkDeleteTotal())
                .isZero();
        assertThat(orders.delivered()).containsExactly(0, 1);
    }

    @Test
    void theAcknowledgementsWereReplayed() throws Exception {
        String topic = "persistent://public/default/replayed";
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 3);
            commit(consumer, TransactionClient.receive(consumer, 3).subList(1, 3));
        }
        seekAfterUnload(topic);
        assertThat(deliveredAfterUnload(topic)).containsExactly(0, 1, 2);
    }

    @Test
    void onlyAPartOfABatchWasAcknowledged() throws Exception {
        String topic = "persistent://public/default/part";
        try (Consumer<Integer> consumer = subscribe(topic)) {
            broker.client().produceBatches(topic, 3, 3);
            commit(consumer, TransactionClient.receive(consumer, 3).subList(1, 2));
            consumer.seek(MessageId.earliest);
        }
        assertThat(deliveredAfterUnload(topic)).containsExactly(0, 1, 2);
    }

    @Test
    void onlyAPartOfABatchWasReplayed() throws Exception {
        String topic = "persistent://public/default/replayed-part";
        try (Consumer<Integer> consumer = subscribe(topic)) {
            broker.client().produceBatches(topic, 3, 3);
            commit(consumer, TransactionClient.receive(consumer, 3).subList(1, 2));
        }
        seekAfterUnload(topic);
        assertThat(deliveredAfterUnload(topic)).containsExactly(0, 1, 2);
    }

    @Test
    void aPartOfABatchWasAcknowledgedCumulatively() throws Exception {
        String topic = "persistent://public/default/cumulative-part";
        try (Consumer<Integer> consumer = subscribe(topic)) {
            broker.client().produceBatches(topic, 3, 3);
            commitUpTo(consumer, TransactionClient.receive(consumer, 3).get(1));
            consumer.seek(MessageId.earliest);
        }
        assertThat(deliveredAfterUnload(topic)).containsExactly(0, 1, 2);
    }

    /** Pulsar stores the mark-delete position only once per second. */
    @Test
    void aCumulativeAcknowledgementAfterTheSeekIsNotStoredYet() throws Exception {
        String topic = "persistent://public/default/cumulative";
        try (Consumer<Integer> consumer = subscribe(topic)) {
            broker.client().produce(topic, 4);
            commitUpTo(consumer, TransactionClient.receive(consumer, 4).get(3));
            awaitStored(topic);
            consumer.seek(MessageId.earliest);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 4);
            commitUpTo(consumer, messages.get(0));
            commitUpTo(consumer, messages.get(1));
        }
        assertThat(deliveredAfterUnload(topic)).containsExactly(2, 3);
    }

    /** If a write of the cursor ends during the seek, Pulsar 4.2 keeps its position as the persistent one, and skips all writes below it. */
    @Test
    void thePersistentPositionIsFromBeforeTheSeek() throws Exception {
        String topic = "persistent://public/default/overlap";
        try (Consumer<Integer> consumer = subscribe(topic)) {
            broker.client().produce(topic, 3);
            commitUpTo(consumer, TransactionClient.receive(consumer, 3).get(2));
            Position before = awaitStored(topic);
            consumer.seek(MessageId.earliest);
            Interception.setField(
                    ManagedCursorImpl.class,
                    "persistentMarkDeletePosition",
                    broker.subscription(topic).getCursor(),
                    before);
        }
        assertThat(deliveredAfterUnload(topic)).containsExactly(0, 1, 2);
    }

    @Test
    void aRefusedListIsCommittedAfterManyOtherMessages() throws Exception {
        ServiceConfiguration conf = broker.broker().getConfiguration();
        conf.setManagedLedgerMaxEntriesPerLedger(10_000);
        try {
            DirectSubscription orders = new DirectSubscription(broker, "many-after-seek", 3_406, 1);
            orders.commit(orders.acknowledgeEach(1, 2));
            TxnID refused = orders.begin();
            assertThatThrownBy(() -> DirectSubscription.await(orders.request(refused, 1, 3)))
                    .hasCauseInstanceOf(TransactionConflictException.class);
            DirectSubscription.await(orders.subscription().resetCursor(orders.entry(0)));
            TxnID large = orders.begin();
            DirectSubscription.await(orders.request(large, 6, 3_406));
            orders.commit(large);
            orders.commit(refused);

            assertThat(deliveredAfterUnload(orders.topic())).containsExactly(0, 1, 2, 3, 4, 5);
        } finally {
            conf.setManagedLedgerMaxEntriesPerLedger(BrokerCluster.ENTRIES_PER_LEDGER);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void withoutASeekAnUnloadMakesNoCheckpoint(boolean keepsParts) throws Exception {
        String topic = "persistent://public/default/no-seek-" + keepsParts;
        ServiceConfiguration conf = broker.broker().getConfiguration();
        conf.setAcknowledgmentAtBatchIndexLevelEnabled(keepsParts);
        try (Consumer<Integer> consumer = subscribe(topic)) {
            broker.client().produceBatches(topic, 15, 3);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 15);
            commit(consumer, messages.subList(1, 2));
            commit(consumer, messages.subList(3, 6));
            for (int last : new int[] {6, 7, 8, 13}) {
                commitUpTo(consumer, messages.get(last));
            }
            ManagedLedgerImpl log =
                    (ManagedLedgerImpl) broker.cursorOfLog(topic).getManagedLedger();
            long entries = log.getEntriesAddedCounter();

            broker.unload(topic);
            assertThat(log.getEntriesAddedCounter()).isEqualTo(entries);
        } finally {
            conf.setAcknowledgmentAtBatchIndexLevelEnabled(true);
        }
    }

    private static Position awaitStored(String topic) throws Exception {
        ManagedCursor cursor = broker.subscription(topic).getCursor();
        Pause.until(() -> cursor.getMarkDeletedPosition().equals(cursor.getPersistentMarkDeletedPosition()));
        return cursor.getMarkDeletedPosition();
    }

    private static void commitUpTo(Consumer<Integer> consumer, Message<Integer> last) throws Exception {
        Transaction transaction = broker.client().begin();
        consumer.acknowledgeCumulativeAsync(last.getMessageId(), transaction).get(15, TimeUnit.SECONDS);
        TransactionClient.commit(transaction);
    }

    private static Consumer<Integer> subscribe(String topic) throws Exception {
        return broker.client().subscribeToBatches(topic, SubscriptionType.Failover);
    }

    private static void commit(Consumer<Integer> consumer, List<Message<Integer>> messages) throws Exception {
        Transaction transaction = broker.client().begin();
        TransactionClient.ack(consumer, transaction, messages);
        TransactionClient.commit(transaction);
    }

    private static void seekAfterUnload(String topic) throws Exception {
        broker.unload(topic);
        try (Consumer<Integer> consumer = subscribe(topic)) {
            consumer.seek(MessageId.earliest);
        }
    }

    private static List<Integer> deliveredAfterUnload(String topic) throws Exception {
        broker.unload(topic);
        try (Consumer<Integer> consumer = subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }
}
