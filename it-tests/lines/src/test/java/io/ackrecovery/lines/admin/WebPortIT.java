package io.ackrecovery.lines.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedBroker;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Each line has another version of Jetty or of the servlet API. */
@ExtendWith(SharedBroker.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("short")
class WebPortIT {

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void theWebPortServesTheDashboardTheApiAndEvents(RunningBroker broker) throws Exception {
        assertThat(send(request(broker, "/"))).startsWith("200 ").contains("<title>Ack Recovery</title>");
        assertThat(send(request(broker, "/api/v1/recoveries"))).startsWith("200 {\"recoveries\":[");
        assertThat(send(request(broker, "/api/v1/recoveries/a%2Fb")))
                .isEqualTo("404 {\"error\":\"no recovery with this id\"}");
        assertThat(send(request(broker, "/api/v1/recoveries/a%2Fb/skip")
                        .POST(BodyPublishers.ofString("{\"preview\": \"a\"}"))))
                .isEqualTo("404 {\"error\":\"no recovery with this id\"}");
        try (BufferedReader events = new BufferedReader(new InputStreamReader(
                http.send(
                                request(broker, "/api/v1/events")
                                        .header("Accept-Encoding", "gzip")
                                        .build(),
                                BodyHandlers.ofInputStream())
                        .body(),
                StandardCharsets.UTF_8))) {
            assertThat(events.readLine()).isEqualTo("event: hello");
        }
    }

    private static HttpRequest.Builder request(RunningBroker broker, String path) {
        return HttpRequest.newBuilder(URI.create(broker.api() + path));
    }

    private String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> response = http.send(request.build(), BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }
}
