package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code audit --for-stock} fails until its remedies are followed. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class RemovalIT {

    private static final String ORDERS = "persistent://public/default/orders";
    private static final int WORSE_ON_STOCK = 4;

    @TempDir
    Path folder;

    private BrokerCluster cluster;
    private RunningBroker broker;

    @BeforeEach
    void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, BrokerCluster::keepMessages);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @Test
    void namesALogThatTwoSubscriptionsWouldOpen() throws Exception {
        TransactionClient client = broker.client();
        try (Consumer<Integer> consumer = client.subscribe(ORDERS, "eu-billing")) {
            client.produce(ORDERS, 1);
            Transaction transaction = client.begin();
            TransactionClient.ack(consumer, transaction, 1);
            TransactionClient.commit(transaction);
        }
        audit("--for-stock", 0);

        client.subscribe(ORDERS + "-eu", "billing").close();

        assertThat(audit("--fail-on-hanging", 0))
                .contains("subscription eu-billing of " + ORDERS, "subscription billing of " + ORDERS + "-eu");
        audit("--for-stock", WORSE_ON_STOCK);
    }

    @Test
    void namesACumulativeAcknowledgementThatAStockBrokerWidens() throws Exception {
        String widened = ORDERS + "-widened";
        commitHalf(ORDERS, true);
        assertThat(audit("--for-stock", WORSE_ON_STOCK)).contains("widens a cumulative acknowledgement");

        commitHalf(ORDERS, false);
        audit("--for-stock", 0);

        commitHalf(widened, true);
        assertThat(broker.withStockStores(() -> {
                    try (Consumer<Integer> consumer =
                            broker.client().subscribeToBatches(widened, SubscriptionType.Exclusive)) {
                        return broker.client().deliveredBeforeNext(consumer);
                    }
                }))
                .as("a stock replay loses the messages 2 and 3")
                .isEmpty();
    }

    /** Acknowledges the next two messages of a batch of four, and unloads the topic. */
    private void commitHalf(String topic, boolean isFirst) throws Exception {
        TransactionClient client = broker.client();
        try (Consumer<Integer> consumer = client.subscribeToBatches(topic, SubscriptionType.Exclusive)) {
            if (isFirst) {
                client.produceBatches(topic, 4, 4);
            }
            Message<Integer> last;
            do {
                last = TransactionClient.receive(consumer, 1).get(0);
            } while (last.getValue() < (isFirst ? 1 : 3));
            Transaction transaction = client.begin();
            consumer.acknowledgeCumulativeAsync(last.getMessageId(), transaction)
                    .get(15, TimeUnit.SECONDS);
            TransactionClient.commit(transaction);
        }
        broker.unload(topic);
    }

    private String audit(String option, int exitCode) throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(folder, "run"),
                "audit",
                option,
                "--metadata-url=" + cluster.metadataUrl(),
                "--connect-timeout=1m")) {
            assertThat(process.awaitExit())
                    .as("%s%s", process.out(), process.err())
                    .isEqualTo(exitCode);
            return String.join("\n", process.out());
        }
    }
}
