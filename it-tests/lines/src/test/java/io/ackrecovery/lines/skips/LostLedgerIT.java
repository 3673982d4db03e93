package io.ackrecovery.lines.skips;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClientException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;

/** Deletes the middle ledger of a log, and loads this subscription and another one, in a stock broker and with the plug-in. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("short")
class LostLedgerIT {

    private static final String DAMAGED = "persistent://public/default/damaged";
    private static final String HEALTHY = "persistent://public/default/healthy";

    /**
     * Control for the next test, on one line because it takes long. Needs its own cluster, because a stock broker hangs when it loads the
     * damaged topic.
     */
    @Test
    @EnabledIfSystemProperty(named = "ackrecovery.pulsar", matches = "4\\.2\\..*")
    @Tag("control")
    void aStockBrokerRetriesTheLostLedgerAndBlocksOtherTopics() throws Exception {
        assumeFalse(Release.failsAPendingAckReplayAtALoss());
        try (BrokerCluster cluster = new BrokerCluster()) {
            long lost = writeLogsAndLoseALedger(cluster, BrokerCluster.STOCK);
            try (RunningBroker stock = cluster.run(BrokerCluster.STOCK)) {
                CompletableFuture<Consumer<Integer>> damaged = stock.client().subscribeAsync(DAMAGED);
                Pause.until(() -> stock.tap().lookups(lost) > 300);
                CompletableFuture<Consumer<Integer>> healthy = stock.client().subscribeAsync(HEALTHY);
                Pause.of(Duration.ofSeconds(3));

                assertThat(damaged).isNotDone();
                assertThat(healthy).isNotDone();
            }
        }
    }

    @Test
    void thePluginReportsTheLostLedgerAtOnceAndLoadsOtherTopics(BrokerCluster cluster) throws Exception {
        long lost = writeLogsAndLoseALedger(cluster, BrokerCluster.OURS);
        try (LogLines lines = new LogLines();
                RunningBroker ours = cluster.run(BrokerCluster.OURS)) {
            assertThatThrownBy(() -> ours.client().subscribe(DAMAGED))
                    .hasMessageContaining("ledger " + lost)
                    .matches(refusal -> !PulsarClientException.isRetriableError(refusal), "ends the client's retries");

            try (Consumer<Integer> consumer = ours.client().subscribe(HEALTHY)) {
                assertThat(TransactionClient.delivered(consumer)).containsExactly(35, 36, 37, 38, 39);
            }
            assertThat(lines.at(Level.WARN)).noneMatch(line -> line.contains(SubscriptionLogs.name(HEALTHY)));
            assertThat(ours.tap().lookups(lost)).isBetween(1, 4);
            assertThat(lines.at(Level.ERROR))
                    .filteredOn(line -> line.contains(SubscriptionLogs.name(DAMAGED)))
                    .singleElement()
                    .asString()
                    .startsWith("Recovery stopped")
                    .contains("ledger " + lost);
        }
    }

    /** Creates two topics. In each, an open transaction acknowledges 35 of 40 messages, with one log entry per message. */
    private static long writeLogsAndLoseALedger(BrokerCluster cluster, String provider) throws Exception {
        try (RunningBroker broker = cluster.run(provider)) {
            for (String topic : List.of(DAMAGED, HEALTHY)) {
                try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                    broker.client().produce(topic, 40);
                    TransactionClient.ack(consumer, broker.client().begin(), 35);
                }
            }
            return broker.loseMiddleLedgerOfLog(DAMAGED);
        }
    }
}
