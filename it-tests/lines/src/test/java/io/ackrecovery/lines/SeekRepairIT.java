package io.ackrecovery.lines;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CursorLedgers;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.client.admin.LongRunningProcessStatus.Status;
import org.apache.pulsar.client.admin.Topics;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the default settings, the repair of a seek changes nothing but the log. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class SeekRepairIT {
    private static final int COMPACTED = 200;
    private static final int RECENT = 5;

    @AutoClose
    private static RunningBroker broker;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(COMPACTED);
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
        });
    }

    @Test
    void aConsumerGetsTheKeysThatOnlyTheCompactedLedgerHas() throws Exception {
        String topic = "persistent://public/default/repair-compacted";
        compactFirstLedger(topic);
        try (Consumer<Integer> consumer = broker.broker()
                .getClient()
                .newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .readCompacted(true)
                .receiverQueueSize(10)
                .subscribe()) {
            PersistentSubscription subscription = broker.subscription(topic);
            Position last = broker.loaded(topic).getManagedLedger().getLastConfirmedEntry();
            // The first repair can be faster than the consumer. The second comes a whole interval later.
            for (int round = 0; round < 2; round++) {
                TxnID transaction = new TxnID(0, 1_000_000L + round);
                await(subscription.transactionIndividualAcknowledge(transaction, List.of(MutablePair.of(last, 0))));
                await(SubscriptionRequests.end(subscription, transaction, TxnAction.COMMIT));
                Position logEnd = logEnd(topic);
                consumer.seek(MessageId.earliest);
                awaitTrim(topic, logEnd);
            }

            assertThat(broker.client().deliveredBeforeNext(consumer)).hasSize(COMPACTED + RECENT);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"plain", "terminated", "truncated", "replicated"})
    void theCursorStaysAsTheSeekHasLeftIt(String state) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "repair-" + state, COMPACTED + RECENT, 1);
        ManagedCursor cursor = orders.subscription().getCursor();
        orders.commit(orders.acknowledgeEach(COMPACTED, COMPACTED + RECENT));
        // A change of the cursor's metadata would race with the creation of its ledger.
        Pause.until(() -> cursor.getStats().getPersistLedgerSucceed() > 1
                && ((ManagedCursorImpl) cursor).getState().equals("Open"));
        switch (state) {
            case "terminated" -> await(broker.loaded(orders.topic()).terminate());
            case "truncated" -> await(broker.loaded(orders.topic()).truncate());
            case "replicated" ->
                broker.broker()
                        .getAdminClient()
                        .topics()
                        .setReplicatedSubscriptionStatus(orders.topic(), TransactionClient.SUBSCRIPTION, true);
            default -> await(cursor.putCursorProperty("owner", "billing"));
        }
        CursorLedgers.awaitPersisted(cursor);
        Position logEnd = logEnd(orders.topic());

        await(orders.subscription().resetCursor(PositionFactory.EARLIEST));
        List<Object> afterSeek = stateOf(cursor);
        awaitTrim(orders.topic(), logEnd);

        assertThat(stateOf(cursor)).isEqualTo(afterSeek);
        orders.reload();
        assertThat(orders.subscription().getCursor().isMessageDeleted(orders.entry(COMPACTED)))
                .isFalse();
    }

    /** Pulsar's own store leaves the seek without a repair, as a crash does. */
    @Test
    void anUnloadWritesNothingThatUndoesALaterSeek() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "repair-missed", 10, 1);
        TxnID transaction = orders.begin();
        await(orders.request(transaction, 0, 10));
        await(orders.subscription().skipMessages(1));
        broker.withStockStores(() -> {
            orders.reload();
            orders.commit(transaction);
            CursorLedgers.awaitPersisted(orders.subscription().getCursor());
            await(orders.subscription().resetCursor(orders.entry(5)));
            return null;
        });

        orders.reload();

        assertThat(orders.delivered()).containsExactly(5, 6, 7, 8, 9);
    }

    private static void compactFirstLedger(String topic) throws Exception {
        try (Producer<Integer> producer = broker.client().producer(topic)) {
            await(CompletableFuture.allOf(IntStream.range(0, COMPACTED)
                    .mapToObj(key ->
                            producer.newMessage().key("key-" + key).value(key).sendAsync())
                    .toArray(CompletableFuture<?>[]::new)));
        }
        Topics topics = broker.broker().getAdminClient().topics();
        topics.triggerCompaction(topic);
        Pause.until(() -> topics.compactionStatus(topic).status == Status.SUCCESS);
        broker.client().produce(topic, COMPACTED, RECENT);
        ManagedLedger ledgers = broker.loaded(topic).getManagedLedger();
        Pause.until(() -> {
            ledgers.getConfig().setRetentionTime(0, TimeUnit.SECONDS).setRetentionSizeInMB(0);
            ledgers.trimConsumedLedgersInBackground(new CompletableFuture<>());
            return ledgers.getNumberOfEntries() == RECENT;
        });
    }

    private static List<Object> stateOf(ManagedCursor cursor) {
        return List.of(
                cursor.getReadPosition(),
                cursor.getMarkDeletedPosition(),
                Map.copyOf(cursor.getProperties()),
                String.valueOf(cursor.getCursorProperties()),
                cursor.getStats().getPersistLedgerSucceed());
    }

    private static Position logEnd(String topic) throws Exception {
        return broker.cursorOfLog(topic).getManagedLedger().getLastConfirmedEntry();
    }

    private static void awaitTrim(String topic, Position upTo) throws Exception {
        ManagedCursor log = broker.cursorOfLog(topic);
        Pause.until(() -> log.getMarkDeletedPosition().compareTo(upTo) >= 0);
        CursorLedgers.awaitPersisted(log);
    }
}
