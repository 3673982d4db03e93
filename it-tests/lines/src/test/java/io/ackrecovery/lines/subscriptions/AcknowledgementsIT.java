package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CursorLedgers;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.SubscriptionRequests;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.common.exception.TransactionConflictException;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a checkpoint or a replay, a subscription delivers exactly what its application has not acknowledged. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("short")
class AcknowledgementsIT {
    private static final int MIN_IDLE_ENTRIES = 5;

    @AutoClose
    private static RunningBroker broker;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(new ServiceConfiguration().getManagedLedgerMaxEntriesPerLedger());
            conf.setManagedLedgerCursorPositionFlushSeconds(1);
            conf.getProperties().setProperty("ackRecoveryCheckpointForSize", "true");
            conf.getProperties().setProperty("ackRecoveryCheckpointMinEntries", "" + 20 * MIN_IDLE_ENTRIES);
            conf.getProperties().setProperty("ackRecoveryCheckpointInterval", "200ms");
            conf.getProperties().setProperty("ackRecoveryCheckpointMaxHold", "1s");
            conf.getProperties().setProperty("ackRecoveryCheckpointMaxRate", "1000000");
        });
    }

    @Test
    void ordinaryAcknowledgementsAfterAnAbortDoNotSurviveASeek() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "aborted-then-ordinary", 620, 1);
        orders.commit(orders.acknowledgeEach(1, 600));
        orders.abort(orders.acknowledgeEach(600, 620));
        orders.acknowledgeWithoutTransaction(600, 620);
        checkpoint(orders);

        await(orders.subscription().resetCursor(orders.entry(600)));
        orders.reload();

        assertThat(orders.delivered()).isEqualTo(numbers(600, 620));
    }

    /** The second transaction does not fit into an entry of a checkpoint. */
    @Test
    void aLogWithHugeAckSetsStaysUsable() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "huge-batch", 8_000, 8_000);
        ManagedCursor log = openLog(orders);
        Position start = log.getMarkDeletedPosition();
        orders.commit(orders.acknowledgeEach(2, 600));
        Pause.until(() -> !log.getMarkDeletedPosition().equals(start));
        orders.commit(orders.acknowledgeEach(600, 8_000));
        // The longer log has its turn first.
        checkpoint(new DirectSubscription(broker, "after-huge-batch", 1, 1));

        orders.commit(orders.acknowledgeEach(1, 2));
        orders.reload();

        assertThat(orders.delivered()).containsExactly(0);
    }

    @Test
    void partsOfBatchesStayCommittedIfTheCursorKeepsNone() throws Exception {
        ServiceConfiguration conf = broker.broker().getConfiguration();
        conf.setAcknowledgmentAtBatchIndexLevelEnabled(false);
        try {
            DirectSubscription orders = new DirectSubscription(broker, "no-batch-indexes", 700, 10);
            for (int first = 0; first < 700; first += 7) {
                orders.commit(orders.acknowledgeEach(first, first + 7));
            }
            checkpoint(orders);

            orders.reload();

            assertThat(orders.delivered()).isEmpty();
        } finally {
            conf.setAcknowledgmentAtBatchIndexLevelEnabled(true);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCheckpointRestoresASubscriptionWhoseCursorLedgerIsLost(boolean cumulative) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "lost-cursor-" + cumulative, 400, 1);
        for (int first = 0; first < 400; first += 2) {
            TxnID transaction = orders.begin();
            await(
                    cumulative
                            ? orders.requestUpTo(transaction, first + 1)
                            : orders.request(transaction, first, first + 2));
            orders.commit(transaction);
        }
        CursorLedgers.awaitPersisted(orders.subscription().getCursor());
        checkpoint(orders);

        assertThat(CursorLedgers.deliveredAfterRewind(broker, orders.topic())).isEmpty();
    }

    @Test
    void aCumulativeAcknowledgementOfSkippedMessagesKeepsOutNoOther() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "skipped-cumulative", 20, 1);
        await(orders.subscription().skipMessages(5));
        TxnID refused = orders.begin();
        assertThatThrownBy(() -> await(orders.requestUpTo(refused, 2)))
                .hasCauseInstanceOf(TransactionConflictException.class);
        TxnID accepted = orders.begin();
        await(orders.requestUpTo(accepted, 14));

        orders.reload();
        orders.commit(accepted);

        assertThat(orders.delivered()).isEqualTo(numbers(15, 20));
    }

    @Test
    void aRefusedCumulativeAcknowledgementKeepsOutNoOtherAfterARewind() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "rewound-cumulative", 20, 1);
        await(orders.subscription().skipMessages(5));
        assertThatThrownBy(() -> await(orders.requestUpTo(orders.begin(), 2)))
                .hasCauseInstanceOf(TransactionConflictException.class);
        TxnID holder = orders.begin();
        await(orders.requestUpTo(holder, 14));

        CursorLedgers.deliveredAfterRewind(broker, orders.topic());
        orders.commit(holder);

        assertThat(orders.subscription().getCursor().getMarkDeletedPosition()).isEqualTo(orders.entry(14));
    }

    @Test
    void aSkipPastTheHolderLetsInNoRefusedAcknowledgement() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "skipped-holder", 20, 1);
        await(orders.requestUpTo(orders.begin(), 2));
        TxnID refused = orders.begin();
        assertThatThrownBy(() -> await(orders.requestUpTo(refused, 14)))
                .hasCauseInstanceOf(TransactionConflictException.class);
        await(orders.subscription().skipMessages(5));

        orders.reload();
        orders.commit(refused);

        assertThat(orders.delivered()).isEqualTo(numbers(5, 20));
    }

    @Test
    void ackSetsNeedNoBatchSize() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "no-batch-size", 10, 10);
        TxnID committed = orders.begin();
        TxnID open = orders.begin();
        await(orders.subscription()
                .transactionIndividualAcknowledge(committed, List.of(MutablePair.of(orders.part(0, 5), 0))));
        orders.commit(committed);
        await(orders.subscription()
                .transactionIndividualAcknowledge(open, List.of(MutablePair.of(orders.part(5, 10), 0))));
        checkpoint(orders);

        orders.reload();
        orders.commit(open);

        assertThat(orders.delivered()).isEmpty();
    }

    @Test
    void aFewNewTransactionsDoNotRewriteALongHistory() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "long-history", 13_000, 500);
        DirectSubscription other = new DirectSubscription(broker, "short-history", 1, 1);
        ManagedLedger log = openLog(orders).getManagedLedger();
        orders.commit(orders.acknowledgeEach(1, 5_000));
        orders.commit(orders.acknowledgeEach(5_000, 10_000));
        for (int first = 10_000; first < 13_000; first += 500) {
            // The longer log would have had its turn first.
            checkpoint(other);
            orders.commit(orders.acknowledgeEach(first, first + 500));
        }
        checkpoint(other);

        long recordBytes = 110;
        assertThat(log.getTotalSize()).isBetween(13_000 * recordBytes, 3 * 13_000 * recordBytes);
    }

    /** The log is as the checkpoint {@code open-acks} of release 1.7.0 left it: a list, then its rest one by one. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListStaysHeldIfAnEarlierReleaseHasWrittenItsRestAgain(boolean skips) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "overtaken-" + skips, 10, 1);
        TxnID transaction = orders.begin();
        await(orders.request(transaction, 0, 10));
        if (skips) {
            await(orders.subscription().skipMessages(1));
        } else {
            orders.acknowledgeWithoutTransaction(4, 10);
        }
        for (int message : skips ? numbers(1, 10) : numbers(0, 4)) {
            // Pulsar writes the record before it refuses the request.
            assertThatThrownBy(() -> await(orders.request(transaction, message, message + 1)))
                    .hasCauseInstanceOf(TransactionConflictException.class);
        }

        orders.reload();
        orders.commit(transaction);

        assertThat(orders.delivered()).isEmpty();
    }

    @Test
    void aListThatWasRefusedHoldsNothing() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "refused-list", 10, 1);
        await(orders.subscription().skipMessages(1));
        TxnID transaction = orders.begin();
        assertThatThrownBy(() -> await(orders.request(transaction, 0, 10)))
                .hasCauseInstanceOf(TransactionConflictException.class);
        checkpoint(orders);

        orders.reload();
        orders.commit(transaction);

        assertThat(orders.delivered()).isEqualTo(numbers(1, 10));
    }

    @Test
    void aListThatWasRefusedBeforeASeekHoldsNothing() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "refused-before-seek", 4, 1);
        orders.commit(orders.acknowledgeEach(1, 2));
        assertThatThrownBy(() -> await(orders.request(orders.begin(), 1, 4)))
                .hasCauseInstanceOf(TransactionConflictException.class);

        await(orders.subscription().resetCursor(orders.entry(0)));
        orders.reload();

        assertThat(orders.delivered()).isEqualTo(numbers(0, 4));
    }

    @Test
    void aListThatWasRefusedAndAbortedBeforeASeekKeepsOutNoOther() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "aborted-before-seek", 4, 1);
        orders.commit(orders.acknowledgeEach(1, 2));
        TxnID refused = orders.begin();
        assertThatThrownBy(() -> await(orders.request(refused, 1, 3)))
                .hasCauseInstanceOf(TransactionConflictException.class);
        TxnID holder = orders.acknowledgeEach(2, 3);
        orders.abort(refused);

        await(orders.subscription().resetCursor(orders.entry(0)));
        orders.reload();
        orders.commit(holder);

        assertThat(orders.delivered()).containsExactly(0, 1, 3);
    }

    @Test
    void aListThatWasRefusedBeforeASeekIsNotCommittedAfterIt() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "committed-after-seek", 4, 1);
        orders.commit(orders.acknowledgeEach(1, 2));
        TxnID transaction = orders.acknowledgeEach(3, 4);
        assertThatThrownBy(() -> await(orders.request(transaction, 1, 3)))
                .hasCauseInstanceOf(TransactionConflictException.class);

        await(orders.subscription().resetCursor(orders.entry(0)));
        orders.commit(transaction);
        orders.reload();

        assertThat(orders.delivered()).isEqualTo(numbers(0, 3));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aListThatIsRefusedForAPartFromBeforeASeekIsNotCommitted(boolean wholeBatch) throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "leftover-part-" + wholeBatch, 9, 3);
        orders.commit(orders.acknowledgeEach(0, 4));
        await(orders.subscription().resetCursor(orders.entry(0)));
        checkpoint(orders);
        TxnID transaction = orders.begin();
        List<MutablePair<Position, Integer>> list =
                List.of(MutablePair.of(orders.part(3, wholeBatch ? 6 : 5), 3), MutablePair.of(orders.part(6, 9), 3));
        TxnID aborting = orders.acknowledgeEach(4, 5);
        CompletableFuture<Void> aborted = SubscriptionRequests.end(orders.subscription(), aborting, TxnAction.ABORT);
        assertThatThrownBy(() -> await(orders.subscription().transactionIndividualAcknowledge(transaction, list)))
                .hasCauseInstanceOf(TransactionConflictException.class);
        await(aborted);
        await(orders.request(transaction, 5, 6));

        orders.reload();
        orders.commit(transaction);

        assertThat(orders.delivered()).containsExactly(0, 1, 2, 3, 4, 6, 7, 8);
    }

    @Test
    void aLogWithPartsOfABatchAndARefusedWholeBatchLoads() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "part-and-whole", 10, 5);
        TxnID transaction = orders.begin();
        await(orders.request(transaction, 4, 6));
        assertThatThrownBy(() -> await(orders.subscription()
                        .transactionIndividualAcknowledge(transaction, List.of(MutablePair.of(orders.part(5, 10), 5)))))
                .hasCauseInstanceOf(TransactionConflictException.class);
        await(orders.request(transaction, 6, 7));
        await(orders.subscription().skipMessages(1));

        orders.reload();
        orders.abort(transaction);

        assertThat(orders.delivered()).isEqualTo(numbers(5, 10));
    }

    @Test
    void aCheckpointOfTheLastReleaseOpensWholeAndCanBeReplaced() throws Exception {
        DirectSubscription orders = new DirectSubscription(broker, "released-checkpoint", 24, 4);
        SubscriptionLogs.write(
                broker.broker(),
                orders.topic(),
                TransactionClient.SUBSCRIPTION,
                10,
                ReleasedCheckpoint.entries(orders.entry(0).getLedgerId()));

        orders.reload();
        orders.commit(ReleasedCheckpoint.OPEN);
        checkpoint(orders);
        orders.reload();

        assertThat(orders.delivered()).containsExactly(0, 10, 11, 18, 19, 20, 21, 22, 23);
    }

    private static ManagedCursor openLog(DirectSubscription subscription) throws Exception {
        subscription.commit(subscription.begin());
        return broker.cursorOfLog(subscription.topic());
    }

    /** Adds empty transactions, and waits until a checkpoint has replaced everything before them. */
    private static void checkpoint(DirectSubscription subscription) throws Exception {
        ManagedCursor log = openLog(subscription);
        Position last = log.getManagedLedger().getLastConfirmedEntry();
        for (int i = 0; i < MIN_IDLE_ENTRIES; i++) {
            subscription.commit(subscription.begin());
        }
        Pause.until(() -> log.getMarkDeletedPosition().compareTo(last) >= 0);
        CursorLedgers.awaitPersisted(log);
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
