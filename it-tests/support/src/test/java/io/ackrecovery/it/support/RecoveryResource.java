package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.awaitility.Awaitility;

/** One recovery in the admin API of a broker. Blocking. */
public final class RecoveryResource {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final ObjectMapper JSON = new ObjectMapper();

    private final String api;
    private final String url;

    /** @param broker must serve the API, see {@link BrokerCluster#serveApi} */
    public RecoveryResource(RunningBroker broker, String log) {
        this(broker.api(), log);
    }

    /** @param api the URL of the dashboard, without a slash at the end */
    public RecoveryResource(String api, String log) {
        this.api = api;
        url = api + "/api/v1/recoveries/" + URLEncoder.encode(log, StandardCharsets.UTF_8);
    }

    public JsonNode get() throws Exception {
        return json(HttpRequest.newBuilder(URI.create(url)).GET(), 200);
    }

    /** Waits until the recovery has ended without a stop. */
    public JsonNode awaitRecovered() {
        return await("recovered");
    }

    public JsonNode await(String phase) {
        return await(status -> status.path("phase").asText().equals(phase));
    }

    /**
     * Waits for a status. The recovery may be absent for a moment while it starts, and the answer then has none of its fields.
     *
     * @return the first such answer; asks without a pause, so that it is one from right after the change
     */
    public JsonNode await(Predicate<JsonNode> isExpected) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(url)).build();
        return Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .pollInterval(Duration.ofMillis(1))
                .until(
                        () -> JSON.readTree(
                                HTTP.send(request, BodyHandlers.ofString()).body()),
                        isExpected);
    }

    /** The diagnosis of this recovery's topic. */
    public JsonNode diagnosis() throws Exception {
        String topic = URLEncoder.encode(get().path("topic").asText(), StandardCharsets.UTF_8);
        return json(
                HttpRequest.newBuilder(URI.create(api + "/api/v1/diagnosis?topic=" + topic))
                        .GET(),
                200);
    }

    public JsonNode preview() throws Exception {
        return json(HttpRequest.newBuilder(URI.create(url + "/preview")).GET(), 200);
    }

    public JsonNode awaitPreview() {
        return Awaitility.await().atMost(Pause.TIMEOUT).ignoreExceptions().until(this::preview, preview -> true);
    }

    public void retry() throws Exception {
        json(HttpRequest.newBuilder(URI.create(url + "/retry")).POST(BodyPublishers.noBody()), 202);
    }

    /** Skips what the preview shows. */
    public void skip() throws Exception {
        skip(preview());
    }

    private void skip(JsonNode preview) throws Exception {
        String seen = "{\"preview\": " + preview.get("preview") + "}";
        json(HttpRequest.newBuilder(URI.create(url + "/skip")).POST(BodyPublishers.ofString(seen)), 202);
    }

    /** Skips each loss that the recovery offers, until it has recovered. Returns the entries of each preview. */
    public List<Integer> skipAll() {
        List<Integer> previewed = new ArrayList<>();
        // A skip is accepted only between two attempts.
        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .pollInterval(Duration.ofMillis(20))
                .untilAsserted(() -> {
                    JsonNode status = get();
                    String phase = status.path("phase").asText();
                    if (status.path("skippable").asBoolean()
                            && (phase.equals("stopped")
                                    || status.path("lastCause").asText().contains("stays unavailable"))) {
                        JsonNode preview = preview();
                        skip(preview);
                        previewed.add(preview.at("/gap/entries").asInt());
                    }
                    assertThat(phase).as("%s", status).isEqualTo("recovered");
                });
        return previewed;
    }

    /** @param command {@code commit} or {@code abort} */
    public void end(String transaction, String command) throws Exception {
        String body = "{\"transaction\": \"" + transaction + "\"}";
        json(HttpRequest.newBuilder(URI.create(url + "/" + command)).POST(BodyPublishers.ofString(body)), 202);
    }

    private static JsonNode json(HttpRequest.Builder request, int expected) throws IOException, InterruptedException {
        HttpResponse<String> response = HTTP.send(request.build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(expected);
        return JSON.readTree(response.body());
    }
}
