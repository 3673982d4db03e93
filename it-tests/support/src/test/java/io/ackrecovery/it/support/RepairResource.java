package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;

/**
 * The repair in the admin API of a broker. Each method waits for the last report.
 *
 * @param bookies their ids, separated by commas
 * @param namespace empty for all
 * @param options further parameters, each after an ampersand
 */
public record RepairResource(String api, String bookies, String namespace, String options) {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    public RepairResource(RunningBroker broker, String bookies, String namespace) {
        this(broker.api(), bookies, namespace);
    }

    public RepairResource(String api, String bookies, String namespace) {
        this(api, bookies, namespace, "");
    }

    /** Chooses the id of a compacted ledger, or "none". */
    public RepairResource choosing(String topic, Object ledger) {
        return new RepairResource(
                api,
                bookies,
                namespace,
                "&compacted=" + URLEncoder.encode(topic + "=" + ledger, StandardCharsets.UTF_8));
    }

    public JsonNode preview() throws Exception {
        return run(false, "previewed");
    }

    public JsonNode repair() throws Exception {
        return run(true, "repaired");
    }

    /** Returns why the repair is refused. */
    public String refusal() throws Exception {
        return run(true, "refused").get("problems").toString();
    }

    public JsonNode run(boolean isConfirmed, String expectedState) throws Exception {
        JsonNode report =
                send("POST", "?bookies=" + bookies + "&namespace=" + namespace + options + "&confirmed=" + isConfirmed);
        while (report.path("state").asText().equals("running")) {
            report = send("GET", "/" + report.get("id").asText());
        }
        assertThat(report.path("state").asText()).as("%s", report).isEqualTo(expectedState);
        return report;
    }

    private JsonNode send(String method, String rest) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(api + "/api/v1/repairs" + rest))
                .method(method, BodyPublishers.noBody())
                .build();
        return new ObjectMapper()
                .readTree(HTTP.send(request, BodyHandlers.ofString()).body());
    }
}
