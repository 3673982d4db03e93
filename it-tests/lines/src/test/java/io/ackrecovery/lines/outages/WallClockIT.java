package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Steps the wall clock of a broker's process with libfaketime. Its monotonic clock runs on. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class WallClockIT {

    /** Longer than the guard {@code given-up-end} waits, which no setting shortens. */
    private static final Duration AHEAD_FOR = Duration.ofSeconds(35);

    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final int WEB_PORT = FreePort.take();

    @TempDir
    private static Path home;

    @AutoClose
    private static BrokerCluster cluster;

    @AutoClose
    private static JavaProcess broker;

    @AutoClose
    private static TransactionClient client;

    @BeforeAll
    static void start() throws Exception {
        Optional<Path> library = faketime();
        assumeTrue(library.isPresent(), "libfaketime is not installed: Debian has it as libfaketime");
        cluster = new BrokerCluster();
        cluster.run(BrokerCluster.STOCK).close();
        int port = FreePort.take();
        BrokerHome.install(
                home,
                cluster.metadataUrl(),
                port,
                WEB_PORT,
                List.of(
                        "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS,
                        "transactionMetadataStoreProviderClassName=io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider",
                        "transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider",
                        "additionalServlets=ack-recovery",
                        "additionalServletDirectory=./brokerAdditionalServlet",
                        "narExtractionDirectory=" + home.resolve("tmp"),
                        "ackRecoverySupervisorHousekeepingInterval=500ms",
                        "ackRecoveryHangingInterval=500ms"));
        Path offset = Files.writeString(home.resolve("offset"), "+0\n");
        broker = JavaProcess.broker(
                home,
                List.of(
                        "env",
                        "LD_PRELOAD=" + library.get(),
                        "FAKETIME_TIMESTAMP_FILE=" + offset,
                        "FAKETIME_CACHE_DURATION=1",
                        "FAKETIME_DONT_FAKE_MONOTONIC=1",
                        // This workaround for glibc would end each timed wait of the JVM at once.
                        "FAKETIME_FORCE_MONOTONIC_FIX=0"),
                "conf/broker.conf");
        broker.awaitReady();
        client = new TransactionClient("pulsar://127.0.0.1:" + port, Pause.TIMEOUT);
    }

    @AfterEach
    void correctTheClock() throws Exception {
        setOffset(Duration.ZERO);
    }

    @Test
    void aClockThatIsAheadEndsNoRunningTransaction() throws Exception {
        String topic = "persistent://public/default/ahead";
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            Transaction transaction = client.begin(Duration.ofMinutes(30));
            client.produce(topic, transaction, 0, 1);
            String id = transaction.getTxnID().toString();

            setOffset(Duration.ofHours(1));
            String diagnosis = get("diagnosis?topic=" + topic).toString();
            String found = get("hanging/now").toString();
            Pause.of(AHEAD_FOR);
            String reported = get("hanging").toString();
            HttpResponse<String> abort = HTTP.send(
                    request("transactions/" + id + "/abort")
                            .POST(BodyPublishers.ofString("{\"topics\": [\"" + topic + "\"]}"))
                            .build(),
                    BodyHandlers.ofString());
            setOffset(Duration.ZERO);

            SoftAssertions.assertSoftly(softly -> {
                softly.assertThat(diagnosis).contains("transaction_running").doesNotContain("transaction_hanging");
                softly.assertThat(found + reported).doesNotContain(id);
                softly.assertThat(abort.statusCode()).as(abort.body()).isEqualTo(409);
                softly.assertThatCode(() -> TransactionClient.commit(transaction))
                        .doesNotThrowAnyException();
            });
            assertThat(TransactionClient.receive(consumer, 1))
                    .map(Message::getValue)
                    .containsExactly(0);
        }
    }

    @Test
    void aClockThatGoesBackHidesNoHangingTransaction() throws Exception {
        String topic = "persistent://public/default/back";
        client.load(topic);
        Transaction transaction = client.begin();
        client.produce(topic, transaction, 0, 1);
        client.end(transaction.getTxnID(), true);
        client.produce(topic, transaction, 1, 1);
        String id = transaction.getTxnID().toString();
        Instant sent = Instant.now();
        Pause.until(() -> lastCheck().isAfter(sent));

        setOffset(Duration.ofHours(-1));

        assertThat(get("hanging/now").findValuesAsText("transaction")).contains(id);
    }

    /** Debian puts it into the folder of the machine's architecture. */
    private static Optional<Path> faketime() throws Exception {
        try (Stream<Path> folders = Files.list(Path.of("/usr/lib"))) {
            return folders.map(folder -> folder.resolve("faketime/libfaketimeMT.so.1"))
                    .filter(Files::exists)
                    .findFirst();
        }
    }

    /** Waits until a periodic check has run with that clock. */
    private static void setOffset(Duration offset) throws Exception {
        Path next = Files.writeString(home.resolve("next-offset"), "%+d%n".formatted(offset.toSeconds()));
        Files.move(next, home.resolve("offset"), StandardCopyOption.ATOMIC_MOVE);
        Pause.until(
                () -> Duration.between(Instant.now().plus(offset), lastCheck()).toMinutes() == 0);
    }

    private static Instant lastCheck() throws Exception {
        return Instant.parse(get("hanging").path("checkedAt").asText(Instant.EPOCH.toString()));
    }

    private static JsonNode get(String path) throws Exception {
        HttpResponse<String> answer = HTTP.send(request(path).build(), BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return new ObjectMapper().readTree(answer.body());
    }

    private static HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                URI.create("http://127.0.0.1:" + WEB_PORT + "/admin/v3/ack-recovery/api/v1/" + path));
    }
}
