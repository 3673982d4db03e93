package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CursorLedgers;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * After a checkpoint, Pulsar's own trim leaves the same acknowledgements in a log as without it. More would undo a seek
 * that gets no repair, and fewer would not restore a cursor whose ledger is lost.
 */
@ExtendWith(SharedCluster.class)
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class CheckpointTrimIT {
    private static final int INDEX_LAG = 50;
    private static final int HISTORY = 260;
    private static final int UNDONE = 20;
    private static final int PER_TRANSACTION = 20;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aLogRestoresWhatThatOfStockRestores(boolean seeks, BrokerCluster cluster) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(new ServiceConfiguration().getManagedLedgerMaxEntriesPerLedger());
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
            conf.setTransactionPendingAckLogIndexMinLag(INDEX_LAG);
            if (!seeks) {
                conf.getProperties().setProperty("ackRecoveryCheckpointForSize", "true");
                conf.getProperties().setProperty("ackRecoveryCheckpointMinEntries", "" + 20 * HISTORY);
            }
        })) {
            SoftAssertions softly = new SoftAssertions();
            for (int more : new int[] {0, 200}) {
                List<Integer> stock = broker.withStockStores(() -> notRestored(broker, false, seeks, more));
                assertThat(stock).hasSizeBetween(INDEX_LAG, HISTORY + more - 1);
                softly.assertThat(notRestored(broker, true, seeks, more))
                        .as("%d more messages", more)
                        .hasSameSizeAs(stock)
                        .isEqualTo(stock);
            }
            softly.assertAll();
        }
    }

    /** One message is slow until the end, so that the moment of Pulsar's trim does not depend on timing. */
    private static List<Integer> notRestored(RunningBroker broker, boolean isOurs, boolean seeks, int more)
            throws Exception {
        String name = "trim-%s-%s-%d".formatted(isOurs, seeks, more);
        DirectSubscription orders = new DirectSubscription(broker, name, HISTORY + more, 1);
        ManagedCursor cursor = orders.subscription().getCursor();
        for (int first = 1; first < HISTORY; first += PER_TRANSACTION) {
            orders.commit(orders.acknowledgeEach(first, Math.min(HISTORY, first + PER_TRANSACTION)));
        }
        CursorLedgers.awaitPersisted(cursor);
        ManagedCursor log = broker.cursorOfLog(orders.topic());
        int slow = seeks ? HISTORY - UNDONE : 0;
        if (seeks) {
            await(orders.subscription().resetCursor(orders.entry(slow)));
        }
        Pause.until(() -> !isOurs || log.getMarkDeletedPosition().getEntryId() >= 0);

        TxnID rest = orders.acknowledgeEach(seeks ? slow + 1 : HISTORY, HISTORY + more);
        await(orders.request(rest, slow, slow + 1));
        orders.commit(rest);
        CursorLedgers.awaitPersisted(cursor);
        // Pulsar trims after it has answered an append.
        orders.commit(orders.begin());
        orders.commit(orders.begin());
        CursorLedgers.awaitPersisted(log);
        return CursorLedgers.deliveredAfterRewind(broker, orders.topic());
    }
}
