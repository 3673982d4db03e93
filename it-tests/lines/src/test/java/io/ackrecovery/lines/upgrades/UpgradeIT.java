package io.ackrecovery.lines.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Upgrades a Pulsar cluster from line to line. The test of each line starts with the data that the test of the line before has left, and
 * with new data if there is none.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("across-lines")
class UpgradeIT {

    private static final String TOPIC = "persistent://public/default/upgraded";
    private static final String VERSION = System.getProperty("ackrecovery.pulsar");

    /** Normalized, because a bookie deletes data that it finds under another path. */
    private static final Path DATA =
            Path.of(System.getProperty("ackrecovery.upgrade.data")).normalize();

    /** One line for each broker that used the data, with its version. */
    private static final Path HISTORY = DATA.resolve("history");

    /** Each broker adds so many messages. It acknowledges a third, another third in a transaction that stays open, and no others. */
    private static final int MESSAGES = 30;

    @Test
    void everyBrokerReadsTheLogOfTheBrokersBefore() throws Exception {
        List<String> history = history();
        for (String provider : List.of(BrokerCluster.OURS, BrokerCluster.STOCK)) {
            try (BrokerCluster cluster = new BrokerCluster(1, DATA.resolve("cluster"));
                    RunningBroker broker = cluster.run(provider)) {
                readAndAppend(broker, history.size());
            }
            history.add(VERSION + " " + provider);
        }
        Files.write(HISTORY, history);
    }

    /** Deletes the data, unless the line before has left it. */
    private static List<String> history() throws IOException {
        List<String> history = Files.exists(HISTORY) ? Files.readAllLines(HISTORY) : List.of();
        String from = System.getProperty("ackrecovery.upgrade.from");
        if (!history.isEmpty() && history.get(history.size() - 1).startsWith(from + " ")) {
            Files.delete(HISTORY);
            return new ArrayList<>(history);
        }
        FileUtils.deleteDirectory(DATA.toFile());
        Files.createDirectories(DATA);
        return new ArrayList<>();
    }

    private static void readAndAppend(RunningBroker broker, int brokersBefore) throws Exception {
        int first = brokersBefore * MESSAGES;
        List<Integer> left = IntStream.range(0, first)
                .filter(message -> message % MESSAGES >= MESSAGES * 2 / 3)
                .boxed()
                .toList();
        try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
            assertThat(TransactionClient.delivered(consumer))
                    .as("delivered by broker %d", brokersBefore)
                    .isEqualTo(left);
            broker.client().produce(TOPIC, first, MESSAGES);
            Transaction committed = broker.client().begin();
            TransactionClient.ack(consumer, committed, MESSAGES / 3);
            committed.commit().get(15, TimeUnit.SECONDS);
            // The tests of the later lines, which can run much later, expect it to be open.
            TransactionClient.ack(consumer, broker.client().begin(Duration.ofDays(365)), MESSAGES / 3);
        }
    }
}
