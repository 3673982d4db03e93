package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Counts the log lines of a broker and its libraries during the replay of one log. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class BrokerLogLinesIT {

    @Test
    void aLongReplayLogsFewLines(BrokerCluster cluster) throws Exception {
        assertThat(linesOfReplay(cluster, BrokerCluster.OURS, 100_000))
                .hasSizeLessThan(10)
                .anyMatch(line -> line.startsWith("Recovery complete") && line.contains("entries=100000"));
    }

    /** Control: the broker's own replay logs a warning for each entry. */
    @Test
    void aStockBrokerLogsOneLinePerEntry() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            assertThat(linesOfReplay(cluster, BrokerCluster.STOCK, 200)).hasSizeGreaterThanOrEqualTo(200);
        }
    }

    private static List<String> linesOfReplay(BrokerCluster cluster, String provider, int entries) throws Exception {
        String topic = "persistent://public/default/log-lines";
        try (RunningBroker broker = cluster.run(provider)) {
            broker.client().subscribe(topic).close();
            SubscriptionLogs.write(
                    broker.broker(), topic, TransactionClient.SUBSCRIPTION, 25_000, Acks.distinct(entries));
            broker.unload(topic);
            try (LogLines lines = LogLines.withBroker()) {
                broker.client().subscribe(topic).close();
                return lines.all();
            }
        }
    }
}
