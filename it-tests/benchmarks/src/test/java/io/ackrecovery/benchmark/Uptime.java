package io.ackrecovery.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.collect.Streams;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.transaction.Transaction;

/** What a broker meets again and again over months. A cycle leaves nothing that the broker has to keep. Blocking. */
final class Uptime implements AutoCloseable {
    static final List<String> SETTINGS = List.of(
            "ackRecoveryClusterEnabled=true",
            "ackRecoveryClusterPort=0",
            "bookkeeper_readEntryTimeoutSec=2",
            "bookkeeper_timeoutMonitorIntervalSec=1");

    /** Longer than the client waits for a read, so that answers arrive late. */
    private static final Duration HANG = Duration.ofSeconds(4);

    private static final int TRANSACTIONS = 10;

    /** Another topic, because a stock broker can deadlock if an aborted transaction has sent to its own input. */
    private static final String RESULTS = "-results";

    private final HttpClient http = HttpClient.newHttpClient();
    private final ProductionCluster cluster;
    private final String api;
    private final boolean hasApi;
    private final String withLongLog;
    private final String lasting = newTopic();
    private final TransactionClient client;
    private final PulsarAdmin admin;

    /** @param withLongLog a topic whose subscription has enough entries for batch reads */
    Uptime(ProductionCluster cluster, MeasuredBroker.Addresses broker, boolean hasApi, String withLongLog)
            throws PulsarClientException {
        this.cluster = cluster;
        this.hasApi = hasApi;
        this.withLongLog = withLongLog;
        api = broker.web() + "/admin/v3/ack-recovery";
        client = new TransactionClient(broker.service(), Pause.TIMEOUT);
        admin = PulsarAdmin.builder().serviceHttpUrl(broker.web()).build();
    }

    private static String newTopic() {
        return "persistent://public/default/" + UUID.randomUUID();
    }

    void cycle() throws Exception {
        String passing = newTopic();
        transact(lasting);
        transact(passing);
        admin.topics().unload(passing);
        client.subscribe(passing).close();
        reloadWhileBookiesHang();
        if (hasApi) {
            readAllRoutes(passing);
        }
        admin.topics().delete(passing);
        admin.topics().unload(passing + RESULTS);
        client.producer(passing + RESULTS).close();
        admin.topics().delete(passing + RESULTS);
    }

    private void transact(String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic);
                Producer<Integer> producer = client.producer(topic);
                Producer<Integer> results = client.producer(topic + RESULTS)) {
            for (int i = 0; i < TRANSACTIONS; i++) {
                producer.send(i);
                Transaction transaction = client.begin();
                TransactionClient.ack(consumer, transaction, 1);
                results.newMessage(transaction).value(i).send();
                if (i % 2 == 0) {
                    TransactionClient.abort(transaction);
                    consumer.acknowledge(TransactionClient.receive(consumer, 1).get(0));
                } else {
                    TransactionClient.commit(transaction);
                }
            }
        }
    }

    private void reloadWhileBookiesHang() throws Exception {
        client.subscribe(withLongLog).close();
        admin.topics().unload(withLongLog);
        cluster.inject(
                ProductionCluster.Fault.HANG,
                IntStream.range(0, cluster.loads().size()).boxed().toList());
        CompletableFuture<Consumer<Integer>> consumer = client.subscribeAsync(withLongLog);
        Pause.of(HANG);
        cluster.heal();
        consumer.get(5, TimeUnit.MINUTES).close();
    }

    /** Some routes refuse, such as the preview of a healthy log. A refusal must not leak either. */
    private void readAllRoutes(String topic) throws Exception {
        JsonNode paths =
                new ObjectMapper().readTree(get("/api/v1/openapi.json")).required("paths");
        String log = URLEncoder.encode(SubscriptionLogs.name(topic), StandardCharsets.UTF_8);
        for (Map.Entry<String, JsonNode> route : paths.properties()) {
            if (route.getValue().has("get")) {
                String path = route.getKey().replace("{id}", log);
                get(path).close();
                for (JsonNode parameter : route.getValue().at("/get/parameters")) {
                    for (String value : valuesOf(parameter, topic)) {
                        get(path + "?" + parameter.path("name").asText() + "=" + value)
                                .close();
                    }
                }
            }
        }
    }

    private static List<String> valuesOf(JsonNode parameter, String topic) {
        return switch (parameter.path("name").asText()) {
            case "topic" -> List.of(topic);
            case "transactions" -> List.of("(0,1)");
            case "scope" ->
                Streams.stream(parameter.at("/schema/enum"))
                        .map(JsonNode::asText)
                        .toList();
            default -> List.of();
        };
    }

    private InputStream get(String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(api + path))
                .timeout(Pause.TIMEOUT)
                .build();
        HttpResponse<InputStream> response = http.send(request, HttpResponse.BodyHandlers.ofInputStream());
        if (response.statusCode() >= 500) {
            System.err.println("  status " + response.statusCode() + " for " + path);
        }
        return response.body();
    }

    @Override
    public void close() throws PulsarClientException {
        admin.close();
        client.close();
    }
}
