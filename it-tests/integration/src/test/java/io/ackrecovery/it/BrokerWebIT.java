package io.ackrecovery.it;

import static io.ackrecovery.it.support.Roles.ADMIN;
import static io.ackrecovery.it.support.Roles.PROXY;
import static io.ackrecovery.it.support.Roles.READER;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.common.util.FieldParser;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The API and the dashboard on the web port of a broker that authenticates its clients with tokens. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class BrokerWebIT {

    private static final String PATH = "/admin/v3/ack-recovery";

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void everyRoleReadsAndOnlyASuperuserRetries(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/web-roles";
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            broker.writeDamagedLog(topic);
        }
        try (LogLines lines = new LogLines();
                PulsarService broker = cluster.start(BrokerCluster.OURS, BrokerWebIT::authenticate)) {
            String api = broker.getWebServiceAddress() + PATH;
            String recovery = api + "/api/v1/recoveries/"
                    + URLEncoder.encode(SubscriptionLogs.name(topic), StandardCharsets.UTF_8);
            assertThat(get(api + "/api/v1/recoveries", READER).body()).contains("\"total\":0");
            load(broker, topic);
            Pause.until(() -> get(recovery, READER).body().contains("\"phase\":\"stopped\""));

            assertThat(get(api + "/", null).body()).contains("<title>Ack Recovery</title>");
            assertThat(get(recovery, null).statusCode()).isEqualTo(401);
            assertThat(retry(recovery, null).statusCode()).isEqualTo(401);
            HttpResponse<String> refused = retry(recovery, READER);
            assertThat(refused.statusCode()).isEqualTo(403);
            assertThat(refused.body()).contains("superuser");
            assertThat(retry(recovery, ADMIN).statusCode()).isEqualTo(202);
            Pause.until(() -> stops(lines, topic) == 2);

            // Pulsar's proxy authenticates itself, and names its client in a header.
            assertThat(retry(recovery, PROXY).statusCode()).isEqualTo(401);
            assertThat(retry(recovery, PROXY, "X-Original-Principal", READER).statusCode())
                    .isEqualTo(403);
            assertThat(retry(recovery, PROXY, "X-Original-Principal", ADMIN).statusCode())
                    .isEqualTo(202);
            Pause.until(() -> stops(lines, topic) == 3);

            String all = api + "/api/v1/recoveries";
            assertThat(retry(all, READER).statusCode()).isEqualTo(403);
            Pause.until(() -> retry(all, ADMIN).body().startsWith("{\"retried\":1,\"refused\":[],"));
            Pause.until(() -> stops(lines, topic) == 4);
            assertThat(get(api + "/api/v1/history", READER).body())
                    .containsPattern(
                            "web-roles\",\"subscription\":\"[^\"]+\",\"event\":\"retry\",\"by\":\"admin at 127.0.0.1");
            assertThat(lines.at(Level.INFO))
                    .anyMatch(line -> line.matches("retry .*web-roles.* by reader at 127.0.0.1:\\d+: 403 .*"))
                    .anyMatch(line -> line.matches("retry .*web-roles.* by admin at 127.0.0.1:\\d+: 202"))
                    .anyMatch(line -> line.matches("retry .*web-roles.* by admin via proxy at 127.0.0.1:\\d+: 202"));
        }
    }

    /** Also if the client accepts compressed responses, which would delay events. */
    @Test
    void eventsArriveImmediatelyAndStreamsDoNotOccupyTheBrokersThreads(BrokerCluster cluster) throws Exception {
        int threads = 8;
        List<BufferedReader> streams = new ArrayList<>();
        try (PulsarService broker = cluster.start(BrokerCluster.OURS, conf -> {
            authenticate(conf);
            conf.setNumHttpServerThreads(threads);
        })) {
            for (int i = 0; i < 2 * threads; i++) {
                HttpRequest request = request(broker.getWebServiceAddress() + PATH + "/api/v1/events", READER)
                        .header("Accept-Encoding", "gzip")
                        .build();
                BufferedReader events = new BufferedReader(new InputStreamReader(
                        http.send(request, BodyHandlers.ofInputStream()).body(), StandardCharsets.UTF_8));
                streams.add(events);
                assertThat(events.readLine()).isEqualTo("event: hello");
            }

            assertThat(get(broker.getWebServiceAddress() + "/admin/v2/clusters", ADMIN)
                            .statusCode())
                    .isEqualTo(200);
        } finally {
            for (BufferedReader stream : streams) {
                stream.close();
            }
        }
    }

    @Test
    void aBrokerWithoutThePluginsProviderAnswers503(BrokerCluster cluster) throws Exception {
        try (PulsarService broker = cluster.start(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setTransactionCoordinatorEnabled(false);
        })) {
            HttpResponse<String> response = get(broker.getWebServiceAddress() + PATH + "/api/v1/recoveries", null);
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(response.headers().firstValue("Retry-After")).hasValue("5");
            assertThat(response.body()).contains("transactionCoordinatorEnabled");
        }
    }

    private static void authenticate(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.getProperties().putAll(Roles.settings());
        FieldParser.update(Roles.settings(), conf);
        conf.getProperties().setProperty("ackRecoveryAccessMonitoringRoles", READER);
    }

    /** Also loads the topic's subscriptions. */
    private static void load(PulsarService broker, String topic) throws Exception {
        broker.getAdminClient().topics().getStatsAsync(topic).get(30, TimeUnit.SECONDS);
    }

    private static long stops(LogLines lines, String topic) {
        return lines.at(Level.ERROR).stream()
                .filter(line -> line.startsWith("Recovery stopped") && line.contains(SubscriptionLogs.name(topic)))
                .count();
    }

    /** @param role null to send no token */
    private HttpRequest.Builder request(String url, String role) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url));
        return role == null ? request : request.header("Authorization", "Bearer " + Roles.token(role));
    }

    private HttpResponse<String> get(String url, String role) {
        return send(request(url, role));
    }

    private HttpResponse<String> retry(String recovery, String role, String... headers) {
        HttpRequest.Builder request = request(recovery + "/retry", role).POST(BodyPublishers.noBody());
        return send(headers.length == 0 ? request : request.headers(headers));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (Exception failed) {
            throw new AssertionError("HTTP request failed", failed);
        }
    }
}
