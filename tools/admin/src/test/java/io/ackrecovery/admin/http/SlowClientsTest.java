package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.RawClient;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that send or read slowly, or not at all, must not affect other clients. */
class SlowClientsTest {
    private static final String INCOMPLETE_REQUEST =
            "POST /base/api/v1/recoveries/a/retry HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: 1000\r\n\r\n";

    private static final String READY = "GET /base/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
    private static final String EVERYTHING =
            "GET /base/api/v1/recoveries?limit=10000 HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";

    private static final Pattern CONTENT_LENGTH = Pattern.compile("(?i)content-length: (\\d+)");

    private final ScriptedRecoveries recoveries = new ScriptedRecoveries();
    private final List<RawClient> slow = new ArrayList<>();

    @AfterEach
    void close() throws IOException {
        for (RawClient client : slow) {
            client.close();
        }
    }

    @Test
    void answers408ForIncompleteRequest() throws Exception {
        try (TestServer served = TestServer.start("request-timeout = 200ms", recoveries)) {
            assertThat(open(served).send(INCOMPLETE_REQUEST).readAll())
                    .startsWith("HTTP/1.1 408 ")
                    .contains("ack-recovery.api.request-timeout");
        }
    }

    @Test
    void slowClientDoesNotExtendTimeout() throws Exception {
        try (TestServer served = TestServer.start("request-timeout = 500ms", recoveries)) {
            RawClient dripping = open(served).send(INCOMPLETE_REQUEST);
            Awaitility.await().pollInterval(Duration.ofMillis(20)).until(() -> {
                dripping.send("a");
                return dripping.in().available() > 0;
            });
            assertThat(dripping.readAll()).startsWith("HTTP/1.1 408 ");
        }
    }

    @Test
    void incompleteRequestsDoNotBlockCompleteOnes() throws Exception {
        try (TestServer served = TestServer.start("max-requests = 50, request-timeout = 5m", recoveries)) {
            for (int i = 0; i < 500; i++) {
                open(served).send(INCOMPLETE_REQUEST);
                if (i % 100 == 99) {
                    assertThat(served.get("/api/v1/recoveries")).startsWith("HTTP/1.1 200 ");
                }
            }
            assertThat(slow.get(0).readAll()).startsWith("HTTP/1.1 503 ").contains("ack-recovery.api.max-requests");
        }
    }

    @Test
    void answeredRequestsDoNotCount() throws Exception {
        try (TestServer served = TestServer.start("max-requests = 20, request-timeout = 5m", recoveries)) {
            RawClient patient = open(served).send(INCOMPLETE_REQUEST);
            for (int i = 0; i < 100; i++) {
                assertThat(served.get("/health")).startsWith("HTTP/1.1 200 ");
            }
            assertThat(patient.send("a".repeat(1000)).readAll()).startsWith("HTTP/1.1 401 ");
        }
    }

    @Test
    void doesNotEvictRequestThatAwaitsAnswer() throws Exception {
        try (TestServer served = TestServer.start("max-requests = 1, answer-timeout = 1m", recoveries)) {
            recoveries.silent = true;
            RawClient waiting = open(served).send(READY);
            Awaitility.await().until(() -> !recoveries.pages.isEmpty());
            assertThat(served.get("/health")).startsWith("HTTP/1.1 503 ").contains("max-requests");
            recoveries.speaks.complete(null);
            assertThat(waiting.readAll()).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void disconnectsClientThatReadsTooSlowly() throws Exception {
        addManyRecoveries();
        try (TestServer served = TestServer.start("response-timeout = 1500ms, max-page-size = 10000", recoveries)) {
            RawClient reader = openWithSmallBuffer(served).send(EVERYTHING);
            ByteArrayOutputStream read = new ByteArrayOutputStream();
            Awaitility.await().pollInterval(Duration.ofMillis(5)).until(() -> {
                byte[] some = reader.in().readNBytes(4096);
                read.writeBytes(some);
                return some.length == 0;
            });
            Matcher length = CONTENT_LENGTH.matcher(read.toString());
            assertThat(length.find()).isTrue();
            assertThat(read.size()).isLessThan(Integer.parseInt(length.group(1)));
        }
    }

    @Test
    void evictsClientThatDoesNotRead() throws Exception {
        addManyRecoveries();
        String settings = "max-requests = 1, response-timeout = 5m, max-page-size = 10000";
        try (TestServer served = TestServer.start(settings, recoveries)) {
            RawClient reader = openWithSmallBuffer(served).send(EVERYTHING);
            assertThat(reader.in().read()).isEqualTo('H');
            assertThat(served.get("/health")).startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void abortedRequestsAreReleased() throws Exception {
        try (TestServer served = TestServer.start("max-requests = 1, answer-timeout = 200ms", recoveries)) {
            recoveries.silent = true;
            for (int i = 0; i < 20; i++) {
                new RawClient(served.address()).send(READY).reset();
                new RawClient(served.address()).send(INCOMPLETE_REQUEST).reset();
            }
            recoveries.silent = false;
            Awaitility.await()
                    .untilAsserted(() -> assertThat(served.get("/ready")).startsWith("HTTP/1.1 200 "));
        }
    }

    /** About 6 MB of JSON, which is more than all buffers hold. */
    private void addManyRecoveries() {
        String name = "a".repeat(300);
        for (int i = 0; i < 10_000; i++) {
            recoveries.add(name + i, RecoveryPhase.RECOVERED);
        }
        recoveries.pageSize = 10_000;
    }

    private RawClient open(TestServer served) throws IOException {
        RawClient client = new RawClient(served.address());
        slow.add(client);
        return client;
    }

    private RawClient openWithSmallBuffer(TestServer served) throws IOException {
        RawClient client = new RawClient(served.address(), 4096);
        slow.add(client);
        return client;
    }
}
