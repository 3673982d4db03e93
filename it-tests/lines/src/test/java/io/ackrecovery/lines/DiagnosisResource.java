package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/** The diagnoses in the admin API of a broker. Blocking. */
record DiagnosisResource(RunningBroker broker) {
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** Waits for a finding of the Pulsar cluster with this cause and these texts. */
    JsonNode ofCluster(String cause, String... texts) {
        return await("/cluster", cause, texts);
    }

    JsonNode ofTopic(String topic, String cause, String... texts) {
        return await("?topic=" + topic, cause, texts);
    }

    /** Does not wait: a finding must end with its cause. */
    void assertHealthy() throws Exception {
        JsonNode answer = get("/cluster");
        assertThat(answer.get("findings")).isEmpty();
        assertThat(answer.get("incomplete")).isEmpty();
    }

    static List<String> commands(JsonNode finding) {
        return finding.findValues("command").stream()
                .filter(JsonNode::isTextual)
                .map(JsonNode::asText)
                .toList();
    }

    private JsonNode await(String path, String cause, String... texts) {
        Function<JsonNode, Optional<JsonNode>> find = answer -> answer.findParents("cause").stream()
                .filter(each -> each.get("cause").asText().equals(cause)
                        && Stream.of(texts).allMatch(each.toString()::contains))
                .findFirst();
        JsonNode answer = Awaitility.await(cause)
                .atMost(Pause.TIMEOUT)
                .until(() -> get(path), each -> find.apply(each).isPresent());
        System.out.println("Diagnosis: " + answer);
        return find.apply(answer).orElseThrow();
    }

    JsonNode get(String path) throws Exception {
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create(broker.api() + "/api/v1/diagnosis" + path))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return new ObjectMapper().readTree(response.body());
    }
}
