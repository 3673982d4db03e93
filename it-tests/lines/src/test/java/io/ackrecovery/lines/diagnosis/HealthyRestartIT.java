package io.ackrecovery.lines.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Ordinary traffic with unloads and a rolling restart leaves no finding. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("weekly")
class HealthyRestartIT {

    private static final String TOPIC = "persistent://public/default/orders";

    private final List<Integer> ports = List.of(FreePort.take(), FreePort.take());
    private final List<PulsarService> brokers = new ArrayList<>();
    private final AtomicInteger committed = new AtomicInteger();
    private final AtomicBoolean running = new AtomicBoolean(true);

    @Test
    void unloadsAndRestartsLeaveNoFinding() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            try {
                for (int port : ports) {
                    brokers.add(start(cluster, port));
                }
                brokers.get(0).getAdminClient().topics().createPartitionedTopic(TOPIC, 4);
                disturbTraffic(cluster);
            } finally {
                for (PulsarService broker : brokers) {
                    broker.close();
                }
            }
        }
    }

    private void disturbTraffic(BrokerCluster cluster) throws Exception {
        String url = "pulsar://127.0.0.1:" + ports.get(0) + ",127.0.0.1:" + ports.get(1);
        try (TransactionClient client = new TransactionClient(url, Duration.ofSeconds(15));
                Consumer<Integer> consumer = client.subscribe(TOPIC);
                Producer<Integer> producer = client.producer(TOPIC)) {
            CompletableFuture<Void> traffic = CompletableFuture.runAsync(
                    () -> work(client, producer, consumer), task -> new Thread(task).start());
            try {
                awaitHealthyTraffic();
                for (int index = 0; index < brokers.size(); index++) {
                    brokers.get(index).getAdminClient().namespaces().unload("public/default");
                    awaitHealthyTraffic();
                    brokers.get(index).close();
                    brokers.set(index, start(cluster, ports.get(index)));
                    awaitHealthyTraffic();
                }
            } finally {
                running.set(false);
                traffic.get(2, TimeUnit.MINUTES);
            }
        }
    }

    private void work(TransactionClient client, Producer<Integer> producer, Consumer<Integer> consumer) {
        while (running.get()) {
            try {
                Transaction transaction = client.begin(Duration.ofSeconds(5));
                producer.newMessage(transaction).value(1).sendAsync().get(5, TimeUnit.SECONDS);
                Message<Integer> input = consumer.receive(20, TimeUnit.MILLISECONDS);
                if (input != null) {
                    consumer.acknowledgeAsync(input.getMessageId(), transaction).get(5, TimeUnit.SECONDS);
                }
                TransactionClient.commit(transaction);
                committed.incrementAndGet();
            } catch (Exception failed) {
                System.out.println("A transaction is left to its timeout: " + failed);
            }
        }
    }

    private void awaitHealthyTraffic() {
        int before = committed.get();
        Pause.until(() -> committed.get() > before + 20);
        for (PulsarService broker : brokers) {
            URI uri = URI.create(broker.getWebServiceAddress() + "/admin/v3/ack-recovery/api/v1/diagnosis/cluster");
            // Longer than the check needs to report a transaction.
            Awaitility.await()
                    .during(Duration.ofSeconds(3))
                    .atMost(Pause.TIMEOUT)
                    .untilAsserted(() -> {
                        JsonNode diagnosis =
                                new ObjectMapper().readTree(uri.toURL().openStream());
                        assertThat(diagnosis.get("findings")).isEmpty();
                        assertThat(diagnosis.get("checked").toString()).contains("Examined 2 brokers");
                    });
        }
    }

    private static PulsarService start(BrokerCluster cluster, int port) throws Exception {
        return cluster.start(BrokerCluster.OURS, conf -> {
            BrokerCluster.useDefaults(conf);
            HangingResource.configure(conf);
            conf.setBrokerServicePort(Optional.of(port));
            conf.setDefaultNumberOfNamespaceBundles(4);
            conf.setBrokerShutdownTimeoutMs(30_000);
        });
    }
}
