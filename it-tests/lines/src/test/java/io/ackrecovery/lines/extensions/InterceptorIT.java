package io.ackrecovery.lines.extensions;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.lines.fixtures.Release;
import java.io.BufferedReader;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublisher;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Properties;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** With any broker interceptor, Pulsar puts filters in front of the admin API that can take the body of a request. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("short")
class InterceptorIT {

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final String UNKNOWN_SKIP = "recoveries/unknown/skip";
    private static final int MAX_BODY_BYTES = 64 * 1024;

    private static BrokerCluster cluster;
    private static RunningBroker owner;
    private static RunningBroker other;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        Path archives = Archive.INTERCEPTOR.install(folder);
        cluster = new BrokerCluster();
        owner = cluster.runOwnerOf("public/default", conf -> configure(conf, archives));
        other = cluster.runWithoutClient(BrokerCluster.OURS, conf -> configure(conf, archives));
    }

    private static void configure(ServiceConfiguration conf, Path archives) {
        BrokerCluster.serveApi(conf);
        conf.setBrokerInterceptors(Set.of(Archive.INTERCEPTOR.extension));
        conf.setBrokerInterceptorsDirectory(archives.toString());
        conf.setNarExtractionDirectory(archives.resolveSibling("unpacked").toString());
        conf.getProperties().setProperty("ackRecoveryApiRequestTimeout", "2s");
    }

    @AfterAll
    static void stop() throws Exception {
        other.close();
        owner.close();
        cluster.close();
    }

    @ParameterizedTest
    @CsvSource({"ignore,false", "ignore,true", "read,false", "read,true"})
    void aSkipFreesItsSubscriptionUnlessItIsRejected(String policy, boolean isForwarded) throws Exception {
        String topic = "persistent://public/default/damaged-" + policy + isForwarded;
        owner.writeDamagedLog(topic);
        owner.unload(topic);
        owner.broker().getAdminClient().topics().getSubscriptions(topic);
        RecoveryResource recovery = new RecoveryResource(owner, SubscriptionLogs.name(topic));
        recovery.await("stopped");
        String path = "recoveries/" + URLEncoder.encode(SubscriptionLogs.name(topic), UTF_8) + "/skip";
        String body = "{\"preview\": " + recovery.awaitPreview().get("preview") + "}";

        setPolicies("reject", policy);
        assertThat(post(isForwarded, path, BodyPublishers.ofString(body)))
                .contains("403", "changes are frozen")
                .doesNotContain("superUserRoles");
        assertThat(recovery.get().path("phase").asText()).isEqualTo("stopped");

        setPolicies(policy, policy);
        assertThat(post(isForwarded, path, BodyPublishers.ofString(body))).startsWith("202 ");
        assertThat(settings(owner).get("lastCommandBody")).isEqualTo(policy.equals("read") ? body : null);
        recovery.awaitRecovered();
        try (Consumer<Integer> consumer = owner.client().subscribe(topic)) {
            assertThat(owner.client().deliveredBeforeNext(consumer))
                    .contains(35, 39)
                    .doesNotContain(0, 34);
        }
    }

    @ParameterizedTest
    @CsvSource({"ignore,false", "ignore,true", "read,false", "read,true"})
    void aCommitFreesItsTopic(String policy, boolean isForwarded) throws Exception {
        setPolicies(policy, policy);
        String topic = "persistent://public/default/hanging-" + policy + isForwarded;
        TxnID transaction = new HangingCases(owner).sendAfterCommit(topic);
        // Now only the body leads to the topic.
        owner.unload(topic);
        BodyPublisher body = BodyPublishers.ofString("{\"topics\": [\"" + topic + "\"]}");

        assertThat(post(isForwarded, "transactions/" + transaction + "/commit", body))
                .startsWith("200 ");

        try (Consumer<Integer> consumer = owner.client().subscribe(topic)) {
            assertThat(owner.client().deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignore", "read"})
    void theLimitOfABodysSizeHolds(String policy) throws Exception {
        setPolicies(policy, policy);
        String largest = StringUtils.leftPad("{\"preview\": \"a\"}", MAX_BODY_BYTES);

        assertThat(post(false, UNKNOWN_SKIP, chunked(""))).startsWith("400 ");
        assertThat(post(false, UNKNOWN_SKIP, chunked(largest))).contains("no recovery with this id");
        assertThat(postRaw(
                        "Transfer-Encoding: chunked", "%x\r\n %s\r\n0\r\n\r\n".formatted(MAX_BODY_BYTES + 1, largest)))
                .contains(" 413 ");
        assertThat(postRaw("Content-Length: " + (MAX_BODY_BYTES + 1), " " + largest))
                .contains(" 413 ");
    }

    @Test
    void aCommandThatIsTooLargeIsNotCarriedOut() throws Exception {
        setPolicies("read", "read");
        String small = "{\"preview\": \"a\"}";
        String body = StringUtils.leftPad(small, MAX_BODY_BYTES + 1);

        try (LogLines lines = new LogLines()) {
            assertThat(post(false, "recoveries/too-large/skip", chunked(body))).startsWith("413 ");
            assertThat(post(false, "recoveries/small/skip", chunked(small))).startsWith("404 ");

            Pause.until(() -> lines.all().stream().anyMatch(line -> line.contains("skip small")));
            assertThat(lines.all()).noneMatch(line -> line.contains("skip too-large"));
        }
    }

    /** A filter that reads each body in advance gives each reader a new stream. */
    @Test
    void noCommandRunsWithoutABodyThatAnInterceptorHasConsumed() throws Exception {
        setPolicies("drain", "drain");

        assertThat(post(false, UNKNOWN_SKIP, BodyPublishers.ofString("{\"preview\": \"a\"}")))
                .contains(Release.readsEachBodyOnDemand() ? "has consumed the body" : "no recovery with this id");
    }

    @Test
    void theLimitOfABodysTimeHoldsOncePulsarHasPassedTheRequestOn() throws Exception {
        setPolicies("ignore", "ignore");
        // A filter that reads in advance waits for the body of each other type.
        String type = Release.readsEachBodyOnDemand() ? "application/json" : "application/octet-stream";

        assertThat(postRaw("Content-Length: 9\r\nContent-Type: " + type, "{")).contains(" 408 ");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ignore", "read"})
    void aCommandWithoutABodyReachesAllBrokers(String policy) throws Exception {
        setPolicies(policy, policy);

        assertThat(post(false, "recoveries/retry?scope=brokers", BodyPublishers.noBody()))
                .contains("\"complete\":true");
    }

    @Test
    void eventsAreNotHeldBack() throws Exception {
        setPolicies("read", "read");
        HttpRequest events = HttpRequest.newBuilder(URI.create(owner.api() + "/api/v1/events"))
                .build();

        try (Stream<String> lines = HTTP.send(events, BodyHandlers.ofLines()).body()) {
            assertThat(lines.findFirst()).contains("event: hello");
        }
    }

    private static void setPolicies(String ofOwner, String ofOther) {
        settings(owner).setProperty("requestPolicy", ofOwner);
        settings(other).setProperty("requestPolicy", ofOther);
        settings(owner).remove("lastCommandBody");
    }

    private static Properties settings(RunningBroker broker) {
        return broker.broker().getConfiguration().getProperties();
    }

    private static BodyPublisher chunked(String body) {
        return BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body.getBytes(UTF_8)));
    }

    private static String post(boolean isForwarded, String path, BodyPublisher body) throws Exception {
        String base =
                isForwarded ? other.api() + "/api/v1/brokers/" + owner.broker().getBrokerId() : owner.api() + "/api/v1";
        HttpRequest request = HttpRequest.newBuilder(URI.create(base + "/" + path))
                .header("Content-Type", "application/json")
                .POST(body)
                .build();
        HttpResponse<String> response = HTTP.send(request, BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    /** Returns the status line, which Java's client can miss if it comes before the end of the request. */
    private static String postRaw(String headers, String body) throws IOException {
        URI url = URI.create(owner.api() + "/api/v1/" + UNKNOWN_SKIP);
        try (Socket socket = new Socket(url.getHost(), url.getPort())) {
            socket.setSoTimeout((int) Pause.TIMEOUT.toMillis());
            String request =
                    "POST %s HTTP/1.1\r\nHost: localhost\r\n%s\r\n\r\n%s".formatted(url.getPath(), headers, body);
            socket.getOutputStream().write(request.getBytes(UTF_8));
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
        }
    }
}
