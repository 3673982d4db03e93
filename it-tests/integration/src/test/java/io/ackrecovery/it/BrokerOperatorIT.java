package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.opentelemetry.sdk.metrics.data.LongPointData;
import io.opentelemetry.sdk.metrics.data.MetricData;
import io.opentelemetry.sdk.testing.exporter.InMemoryMetricReader;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** An operator inspects, retries and skips recoveries of a broker through the admin API, and reads its metrics. */
@Tag("long")
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class BrokerOperatorIT {

    private static final String TOKEN = "a-token-of-the-test";
    private static final int PENDING_AFTER_SKIPS = 35 - 2 * BrokerCluster.ENTRIES_PER_LEDGER;

    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void aStoppedSubscriptionLoadsAfterItsLostLedgersAreSkipped(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/operator-skips";
        InMemoryMetricReader metrics = InMemoryMetricReader.create();
        List<Long> lost = loseLedgers(cluster, topic, 2);
        try (LogLines lines = new LogLines();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi, metrics)) {
            assertThatThrownBy(() -> broker.client().subscribe(topic)).hasMessageContaining("ledger " + lost.get(0));
            String store = store(broker.api(), topic);
            JsonNode first = get(store);
            assertStoppedBy(lost.get(0), first);
            assertThat(first.get("topic").asText()).isEqualTo(topic);
            assertThat(first.get("subscription").asText()).isEqualTo(TransactionClient.SUBSCRIPTION);
            assertThat(post(store + "/skip", "{\"preview\": \"something else\"}", TOKEN)
                            .statusCode())
                    .isEqualTo(409);
            assertStoppedBy(lost.get(0), get(store));
            assertThat(get(store + "/preview").get("notes").toString())
                    .contains("closed and loaded again")
                    .containsPattern("Looked at " + BrokerCluster.ENTRIES_PER_LEDGER + " entries before the gap");

            assertThat(post(store + "/skip", preview(store), TOKEN).statusCode())
                    .isEqualTo(202);
            Pause.until(() -> stops(lines, topic) == 2);
            assertThat(lines.at(Level.INFO))
                    .anyMatch(line -> line.contains("202, skipping ledger " + lost.get(0) + " from entry 0"));
            JsonNode second = get(store);
            assertStoppedBy(lost.get(1), second);
            assertThat(post(store + "/skip", preview(store), TOKEN).statusCode())
                    .isEqualTo(202);

            try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
                assertThat(TransactionClient.delivered(consumer)).hasSize(40 - PENDING_AFTER_SKIPS);
            }
            JsonNode recovered = get(store);
            assertThat(recovered.get("phase").asText()).isEqualTo("recovered");
            assertThat(recovered.get("gaps").findValuesAsText("where"))
                    .containsExactly(
                            "ledger " + lost.get(0) + " from entry 0", "ledger " + lost.get(1) + " from entry 0");
            assertThat(sum(metrics, "ack_recovery.gaps")).isGreaterThanOrEqualTo(2);
            assertThat(sum(metrics, "ack_recovery.entries.applied")).isGreaterThanOrEqualTo(PENDING_AFTER_SKIPS);
            assertThat(sum(metrics, "ack_recovery.failures")).isGreaterThanOrEqualTo(2);
        }
    }

    private static void assertStoppedBy(long lost, JsonNode store) {
        assertThat(store.get("phase").asText()).isEqualTo("stopped");
        assertThat(store.get("lastCause").asText()).contains("ledger " + lost);
        assertThat(store.get("skippable").asBoolean()).isTrue();
    }

    @Test
    void aRetriedSubscriptionStopsAgainWhileItsLedgerIsLost(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/operator-retries";
        long lost = loseLedgers(cluster, topic, 1).get(0);
        try (LogLines lines = new LogLines();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            assertThatThrownBy(() -> broker.client().subscribe(topic)).hasMessageContaining("ledger " + lost);
            String store = store(broker.api(), topic);

            assertThat(post(store + "/retry", "", TOKEN).statusCode()).isEqualTo(202);

            Pause.until(() -> stops(lines, topic) == 2);
            assertThatThrownBy(() -> broker.client().subscribe(topic)).hasMessageContaining("ledger " + lost);
            assertThat(get(store).get("phase").asText()).isEqualTo("stopped");
        }
    }

    /** The log cannot be trimmed, because all acknowledgements belong to an open transaction. */
    @Test
    void aSkipSurvivesAnUnloadAndARestart(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/operator-skips-once";
        long lost = loseLedgers(cluster, topic, 1).get(0);
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            assertThatThrownBy(() -> broker.client().subscribe(topic)).hasMessageContaining("ledger " + lost);
            String store = store(broker.api(), topic);
            assertThat(post(store + "/skip", preview(store), TOKEN).statusCode())
                    .isEqualTo(202);
            assertLoadsWithout(lost, broker, topic, store);

            broker.unload(topic);

            assertLoadsWithout(lost, broker, topic, store);
        }
        try (RunningBroker another = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            another.client().subscribe(topic).close();
            assertLoadsWithout(lost, another, topic, store(another.api(), topic));
        }
    }

    /** Simulates a ledger whose only bookie is gone for good. BookKeeper never reports it as lost. */
    @Test
    void onlyAnOperatorCanSkipAnUnavailableLedger(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/operator-gives-up";
        long gone = writeLedgers(cluster, topic).get(1);
        try (LogLines lines = new LogLines();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.serveApi(conf);
                    conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
                    conf.getProperties().setProperty("ackRecoverySkipLostData", "true");
                })) {
            broker.tap().failReads(gone, Integer.MAX_VALUE);
            CompletableFuture<Consumer<Integer>> waiting = broker.client().subscribeAsync(topic);
            Pause.until(() -> lines.at(Level.WARN).stream()
                    .anyMatch(line -> line.contains("ledger " + gone + " stays unavailable")));
            String store = store(broker.api(), topic);
            assertThat(get(store + "/preview").get("notes").toString()).contains("not known to be lost");

            // A skip is refused during an attempt.
            Pause.until(() -> post(store + "/skip", preview(store), TOKEN).statusCode() == 202);

            waiting.get(15, TimeUnit.SECONDS).close();
            assertLoadsWithout(gone, broker, topic, store);
            assertThat(lines.at(Level.INFO))
                    .anyMatch(line -> line.contains("202, skipping ledger " + gone + " from entry 0"));

            broker.unload(topic);

            assertLoadsWithout(gone, broker, topic, store);
        }
    }

    private void assertLoadsWithout(long ledger, RunningBroker broker, String topic, String store) throws Exception {
        broker.client().subscribe(topic).close();
        assertThat(get(store).get("phase").asText()).isEqualTo("recovered");
        assertThat(get(store).get("gaps").findValuesAsText("where"))
                .containsExactly("ledger " + ledger + " from entry 0");
    }

    /** The node reads the log while no broker has it open, and finds the lost ledger before a broker does. */
    @Test
    void aNodeFindsADamagedLogAndItsSkipDoesNotAffectBrokers(BrokerCluster cluster, @TempDir Path folder)
            throws Exception {
        String topic = "persistent://public/default/operator-watched";
        long lost = loseLedgers(cluster, topic, 1).get(0);
        Path token = Files.writeString(folder.resolve("token"), TOKEN + "\n");
        try (JavaProcess node = JavaProcess.ackRecovery(
                Files.createDirectory(folder.resolve("node")),
                "node",
                "--metadata-url",
                cluster.metadataUrl(),
                "--topic",
                "operator-watched",
                "--token-file",
                token.toString(),
                "--set",
                "ack-recovery.http.port=0")) {
            String store = store(node.awaitDashboard(), topic);
            Pause.until(() -> http(store).body().contains("\"phase\":\"stopped\""));
            assertStoppedBy(lost, get(store));
            assertThat(get(store).get("topic").asText()).isEqualTo(topic);
            assertThat(get(store + "/preview").get("notes").toString())
                    .contains(
                            "This node is read-only",
                            "Looked at " + BrokerCluster.ENTRIES_PER_LEDGER + " entries before the gap");

            assertThat(post(store + "/skip", preview(store), TOKEN).statusCode())
                    .isEqualTo(202);
            Pause.until(() -> http(store).body().contains("\"phase\":\"recovered\""));
            assertThat(get(store).get("gaps").findValuesAsText("where"))
                    .containsExactly("ledger " + lost + " from entry 0");
        }
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            assertThatThrownBy(() -> broker.client().subscribe(topic)).hasMessageContaining("ledger " + lost);
        }
    }

    /** The recovery is no longer needed, and would keep the handle of the unloaded subscription in memory. */
    @Test
    void aStoppedRecoveryIsRemovedWhenItsTopicIsUnloaded(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/operator-forgets";
        loseLedgers(cluster, topic, 1);
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            assertThatThrownBy(() -> broker.client().subscribe(topic)).hasMessageContaining("ledger");
            String store = store(broker.api(), topic);
            assertThat(get(store).get("phase").asText()).isEqualTo("stopped");

            broker.unload(topic);

            Pause.until(() -> send(HttpRequest.newBuilder(URI.create(store))).statusCode() == 404);
        }
    }

    private static long stops(LogLines lines, String topic) {
        return lines.at(Level.ERROR).stream()
                .filter(line -> line.startsWith("Recovery stopped") && line.contains(SubscriptionLogs.name(topic)))
                .count();
    }

    /** Deletes {@code count} ledgers of the log, starting with the second one. */
    private static List<Long> loseLedgers(BrokerCluster cluster, String topic, int count) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            List<Long> lost = writeLedgers(broker, topic).subList(1, 1 + count);
            for (long ledger : lost) {
                broker.broker().getBookKeeperClient().deleteLedger(ledger);
            }
            return lost;
        }
    }

    private static List<Long> writeLedgers(BrokerCluster cluster, String topic) throws Exception {
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            return writeLedgers(broker, topic);
        }
    }

    private static List<Long> writeLedgers(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 40);
            TransactionClient.ack(consumer, broker.client().begin(), 35);
        }
        return broker.ledgersOfLog(topic);
    }

    private static String store(String api, String topic) {
        return api + "/api/v1/recoveries/" + URLEncoder.encode(SubscriptionLogs.name(topic), StandardCharsets.UTF_8);
    }

    private String preview(String store) throws Exception {
        JsonNode preview = get(store + "/preview");
        assertThat(preview.get("gap").get("where").asText()).startsWith("ledger ");
        return "{\"preview\": " + preview.get("preview") + "}";
    }

    private HttpResponse<String> http(String url) {
        return send(HttpRequest.newBuilder(URI.create(url)).header("Authorization", "Bearer " + TOKEN));
    }

    private JsonNode get(String url) throws Exception {
        HttpResponse<String> response = http(url);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return json.readTree(response.body());
    }

    private HttpResponse<String> post(String url, String body, String token) throws Exception {
        return send(HttpRequest.newBuilder(URI.create(url))
                .header("Authorization", "Bearer " + token)
                .POST(BodyPublishers.ofString(body)));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException | InterruptedException failed) {
            throw new AssertionError("HTTP request failed", failed);
        }
    }

    private static long sum(InMemoryMetricReader metrics, String name) {
        return metrics.collectAllMetrics().stream()
                .filter(metric -> metric.getName().equals(name))
                .map(MetricData::getLongSumData)
                .flatMap(data -> data.getPoints().stream())
                .mapToLong(LongPointData::getValue)
                .sum();
    }
}
