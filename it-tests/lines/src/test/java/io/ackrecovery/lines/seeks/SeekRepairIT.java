package io.ackrecovery.lines.seeks;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static io.ackrecovery.lines.fixtures.CompactedKeys.COMPACTED;
import static io.ackrecovery.lines.fixtures.CompactedKeys.RECENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CursorLedgers;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.CompactedKeys;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a seek, the plug-in changes nothing but the log. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class SeekRepairIT {
    @AutoClose
    private static RunningBroker broker;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            CompactedKeys.postponeFlush(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(COMPACTED);
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aConsumerGetsTheKeysThatOnlyTheCompactedLedgerHas(boolean isCumulative) throws Exception {
        String topic = "persistent://public/default/repair-compacted-" + isCumulative;
        CompactedKeys.write(broker, topic);
        try (Consumer<Integer> consumer = CompactedKeys.subscribe(broker, topic)) {
            PersistentSubscription subscription = broker.subscription(topic);
            Position last = broker.loaded(topic).getManagedLedger().getLastConfirmedEntry();
            // The first repair can be faster than the consumer. The second comes a whole interval later.
            for (int round = 0; round < 2; round++) {
                TxnID transaction = new TxnID(0, 1_000_000L + round);
                await(
                        isCumulative
                                ? subscription.transactionCumulativeAcknowledge(transaction, List.of(last))
                                : subscription.transactionIndividualAcknowledge(
                                        transaction, List.of(MutablePair.of(last, 0))));
                await(SubscriptionRequests.end(subscription, transaction, TxnAction.COMMIT));
                Pause.until(() -> subscription.getCursor().isMessageDeleted(last));
                if (isCumulative) {
                    CursorLedgers.awaitPersisted(subscription.getCursor());
                }
                Position logEnd = logEnd(topic);
                CompactedKeys.seekToEarliest(consumer);
                awaitTrim(topic, logEnd);
            }
            CompactedKeys.flush(subscription.getCursor());

            assertThat(broker.client().deliveredBeforeNext(consumer)).hasSize(COMPACTED + RECENT);
        }
    }

    /** The last seek puts the mark-delete position after all compacted keys, and so after the acknowledged one. */
    @Test
    void aCommitBehindTheCursorSkipsNoCompactedKeys() throws Exception {
        String topic = "persistent://public/default/commit-compacted";
        CompactedKeys.write(broker, topic);
        try (Consumer<Integer> consumer = CompactedKeys.subscribe(broker, topic)) {
            CompactedKeys.seekToEarliest(consumer);
            MessageId key = TransactionClient.receive(consumer, COMPACTED + RECENT)
                    .get(50)
                    .getMessageId();
            consumer.seek(key);
            Transaction transaction = broker.client().begin();
            await(consumer.acknowledgeCumulativeAsync(
                    TransactionClient.receive(consumer, 1).get(0).getMessageId(), transaction));
            CompactedKeys.seekToEarliest(consumer);

            // A stock 5.0 fails this commit, and also each repetition.
            await(transaction.commit());

            assertThat(broker.client().deliveredBeforeNext(consumer)).hasSize(COMPACTED + RECENT);
            Transaction next = broker.client().begin();
            Position last = broker.loaded(topic).getManagedLedger().getLastConfirmedEntry();
            await(broker.subscription(topic).transactionCumulativeAcknowledge(next.getTxnID(), List.of(last)));
            await(next.abort());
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
