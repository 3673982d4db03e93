package io.ackrecovery.lines.reads;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BatchClient;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the load of a short pending-ack log asks of the bookies. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ShortLogIT {
    private static final int RECORDS = 42;
    private static final int ENTRIES_PER_LEDGER = 1_000;

    @AutoClose
    private static BrokerCluster cluster;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
    }

    @Test
    void theFirstLoadOfABrokerTakesAtMostThreeRequests() throws Exception {
        String topic = "persistent://public/default/short";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            BatchClient.awaitProbes(broker.broker(), cluster.bookies().size());
            long ledger = write(broker, topic);

            broker.client().subscribe(topic).close();

            assertRecovered(broker, topic);
            assertThat(broker.tap().readRequests(ledger)).isBetween(1, 3);
        }
    }

    private static long write(RunningBroker broker, String topic) throws Exception {
        broker.client().subscribe(topic).close();
        long ledger = SubscriptionLogs.write(
                        broker.broker(),
                        topic,
                        TransactionClient.SUBSCRIPTION,
                        ENTRIES_PER_LEDGER,
                        Acks.distinct(RECORDS))
                .get(0)
                .getLedgerId();
        broker.unload(topic);
        return ledger;
    }

    private static void assertRecovered(RunningBroker broker, String topic) {
        PendingAckHandleImpl handle =
                (PendingAckHandleImpl) broker.subscription(topic).getPendingAckHandle();
        assertThat(handle.getIndividualAckPositions()).hasSize(RECORDS);
    }
}
