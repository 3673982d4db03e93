package io.ackrecovery.lines.subscriptions;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.admin.Transactions;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Loads a subscription that has committed all messages of its topic. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class IdleLogIT {
    private static final String TOPICS = "persistent://public/default/idle-log-";
    private static final int MESSAGES = 3;

    private record Statistics(String state, String position, Set<String> cursors, List<String> metrics) {}

    @Test
    void itsStatisticsAreThoseOfAStockBroker(@ForStock BrokerCluster cluster) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            Statistics expected = broker.withStockStores(() -> statisticsAfterLoad(broker, TOPICS + "stock"));

            assertThat(expected.metrics()).isNotEmpty();
            assertThat(statisticsAfterLoad(broker, TOPICS + "ours")).isEqualTo(expected);
        }
    }

    private static Statistics statisticsAfterLoad(RunningBroker broker, String topic) throws Exception {
        Position last = commitAll(broker, topic);
        broker.unload(topic);
        broker.client().subscribe(topic).close();
        Transactions admin = broker.broker().getAdminClient().transactions();
        return new Statistics(
                admin.getPendingAckStats(topic, SUBSCRIPTION).state,
                admin.getPositionStatsInPendingAck(topic, SUBSCRIPTION, last.getLedgerId(), last.getEntryId(), null)
                        .state
                        .name(),
                admin.getPendingAckInternalStats(topic, SUBSCRIPTION, false)
                        .pendingAckLogStats
                        .managedLedgerInternalStats
                        .cursors
                        .keySet(),
                Metrics.scrape(broker.broker(), topic).keySet().stream()
                        .filter(sample -> sample.startsWith("pulsar_storage"))
                        .toList());
    }

    /** An unloaded subscription keeps its cursor, whose position is only in the cursor ledger. */
    @Test
    void itsLogStaysClosedOnRequestOnceThePositionIsInTheMetadataStore(BrokerCluster cluster) throws Exception {
        String topic = TOPICS + "closed";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::keepIdleLogsClosed)) {
            commitAll(broker, topic);

            broker.loaded(topic).unloadSubscription(SUBSCRIPTION).get(15, TimeUnit.SECONDS);
            broker.client().subscribe(topic).close();
            assertThat(broker.cursorOfLog(topic).getNumberOfEntriesInBacklog(true))
                    .isEqualTo(MESSAGES + 1);

            broker.unload(topic);
            broker.client().subscribe(topic).close();
            assertThat(broker.subscription(topic).checkIfPendingAckStoreInit()).isFalse();
        }
    }

    private static Position commitAll(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, MESSAGES);
            Transaction transaction = broker.client().begin();
            TransactionClient.ack(consumer, transaction, MESSAGES);
            TransactionClient.commit(transaction);
        }
        ManagedCursor cursor = broker.subscription(topic).getCursor();
        Position last = cursor.getManagedLedger().getLastConfirmedEntry();
        Pause.until(() -> last.equals(cursor.getPersistentMarkDeletedPosition()));
        return last;
    }
}
