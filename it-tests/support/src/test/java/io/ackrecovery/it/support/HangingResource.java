package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.awaitility.Awaitility;

/**
 * The hanging transactions in the admin API of a broker. Blocking.
 *
 * @param role one of {@link Roles}; only a broker that authenticates its clients reads it
 */
public record HangingResource(PulsarService broker, String role) {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Within which the default settings must name a transaction. */
    public static final Duration PROMISED = Duration.ofMinutes(2);

    public HangingResource(RunningBroker broker) {
        this(broker.broker(), Roles.ADMIN);
    }

    /** Serves the API. Also speeds up the check, except with {@code -Dackrecovery.it.hanging.defaults=true}. */
    public static void configure(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        if (!Boolean.getBoolean("ackrecovery.it.hanging.defaults")) {
            conf.getProperties().setProperty("ackRecoveryHangingInterval", "300ms");
            conf.getProperties().setProperty("ackRecoveryHangingMinAge", "1s");
        }
    }

    public JsonNode report() throws Exception {
        return get("hanging");
    }

    public JsonNode look() throws Exception {
        return get("hanging/now");
    }

    private JsonNode get(String path) throws Exception {
        HttpResponse<String> response = HTTP.send(request(path).build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    public JsonNode awaitReport(Predicate<JsonNode> condition) {
        return Awaitility.await()
                .atMost(PROMISED)
                .pollInterval(Duration.ofMillis(200))
                .until(this::report, condition);
    }

    public JsonNode awaitHanging(TxnID transaction) {
        return find(awaitReport(report -> find(report, transaction).isPresent()), transaction)
                .orElseThrow();
    }

    public void awaitEnded(TxnID transaction) {
        awaitReport(report -> find(report, transaction).isEmpty());
    }

    private static Optional<JsonNode> find(JsonNode report, TxnID transaction) {
        return report.findParents("transaction").stream()
                .filter(each -> each.get("transaction").asText().equals(transaction.toString()))
                .findFirst();
    }

    /** Sends {@code preview}, {@code commit} or {@code abort}. Returns the status and the body. */
    public String send(Object transaction, String command, String... topics) throws Exception {
        return send(transaction, command, Map.of("topics", topics));
    }

    /** For a broker in which other tests have lost ledgers, so that no search is complete. */
    public String sendAcceptingLoss(Object transaction, String command, String topic) throws Exception {
        return send(transaction, command, Map.of("topics", List.of(topic), "facts", List.of("loss_accepted")));
    }

    public String send(Object transaction, String command, Map<String, ?> body) throws Exception {
        HttpResponse<String> response = HTTP.send(
                request("transactions/" + transaction + "/" + command)
                        .POST(BodyPublishers.ofString(JSON.writeValueAsString(body)))
                        .build(),
                BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create(broker.getWebServiceAddress() + "/admin/v3/ack-recovery/api/v1/" + path))
                .header("Authorization", "Bearer " + Roles.token(role));
    }
}
