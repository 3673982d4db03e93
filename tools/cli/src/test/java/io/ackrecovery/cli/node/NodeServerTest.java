package io.ackrecovery.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.admin.RawClient;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.admin.Settings;
import io.ackrecovery.admin.TestNode;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeServerTest {
    private static final String INCOMPLETE_REQUEST = "GET /health HTTP/1.1\r\nHost: localhost\r\nX-Slow: ";

    private final ScriptedRecoveries recoveries = new ScriptedRecoveries().add("a/b", RecoveryPhase.STOPPED);
    private final List<RawClient> slow = new ArrayList<>();
    private NodeServer server;

    @AfterEach
    void close() throws IOException {
        for (RawClient client : slow) {
            client.close();
        }
        server.close();
    }

    private void start(String http, String api) {
        server = NodeServer.start(
                ServerSettingsTest.read("port = 0, " + http), Settings.read(api), TestNode.of(recoveries));
    }

    private String get(String path) throws IOException {
        return RawClient.exchange(server.address(), "GET " + path + " HTTP/1.1\r\nHost: localhost\r\n\r\n");
    }

    @Test
    void servesDashboardAndApi() throws IOException {
        start("", "");
        assertThat(get("/")).startsWith("HTTP/1.1 200 OK\r\n").contains("<title>Ack Recovery</title>");
        assertThat(get("/assets/feed.js")).contains("text/javascript", "export class Feed");
        assertThat(get("/api/v1/recoveries/a%2Fb")).contains("\"id\":\"a/b\"");
    }

    @ParameterizedTest
    @CsvSource({
        "400, 'hello\r\n\r\n'",
        "400, 'GET health HTTP/1.1\r\nHost: localhost\r\n\r\n'",
        "400, 'GET /health HTTP/1.1\r\nHost: localhost\r\nContent-Length: many\r\n\r\n'",
        "400, 'GET /health HTTP/1.1\r\nHost: localhost\r\nContent-Length: -1\r\n\r\n'",
        "403, 'GET /api/v1/recoveries HTTP/1.1\r\nHost: evil.example\r\n\r\n'",
        "505, 'GET /health HTTP/3.0\r\nHost: localhost\r\n\r\n'"
    })
    void refusesInvalidRequest(int status, String request) throws IOException {
        start("", "");
        assertThat(RawClient.exchange(server.address(), request))
                .startsWith("HTTP/1.1 " + status + " ")
                .contains("\r\n\r\n{\"error\":\"");
    }

    @Test
    void refusesTooLongRequest() throws IOException {
        start("max-header-bytes = 4KiB", "");
        assertThat(get("/" + "a".repeat(8192))).startsWith("HTTP/1.1 414 ").contains("max-header-bytes");
        String headers = "GET /health HTTP/1.1\r\nHost: localhost\r\n" + "X: aaaaaaaaaaaaaaaa\r\n".repeat(500) + "\r\n";
        assertThat(RawClient.exchange(server.address(), headers))
                .startsWith("HTTP/1.1 431 ")
                .contains("max-header-bytes");
    }

    @Test
    void slowClientDoesNotExtendTimeout() throws IOException {
        start("", "request-timeout = 500ms");
        RawClient dripping = open().send(INCOMPLETE_REQUEST);
        Awaitility.await().pollInterval(Duration.ofMillis(20)).until(() -> {
            try {
                dripping.send("a");
                return false;
            } catch (SocketException closed) {
                return true;
            }
        });
    }

    @Test
    void incompleteRequestsDoNotBlockCompleteOnes() throws IOException {
        start("max-connections = 50", "request-timeout = 5m");
        for (int i = 0; i < 500; i++) {
            open().send(INCOMPLETE_REQUEST);
            if (i % 100 == 99) {
                assertThat(get("/api/v1/recoveries")).startsWith("HTTP/1.1 200 ");
            }
        }
        // The oldest connection is closed. Jetty sends an error first if it has begun to parse the request.
        assertThat(slow.get(0).readAll()).doesNotStartWith("HTTP/1.1 200 ");
    }

    @Test
    void closedConnectionsDoNotCount() throws IOException {
        start("max-connections = 20", "request-timeout = 5m");
        RawClient patient = open().send(INCOMPLETE_REQUEST);
        for (int i = 0; i < 100; i++) {
            assertThat(get("/health")).startsWith("HTTP/1.1 200 ");
        }
        assertThat(patient.send("a\r\n\r\n").readAll()).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void namesSettingsWhenPortIsInUse() throws IOException {
        start("", "");
        try (ServerSocket taken = new ServerSocket(0, 1, server.address().getAddress())) {
            assertThatThrownBy(() -> NodeServer.start(
                            ServerSettingsTest.read("port = " + taken.getLocalPort()),
                            Settings.read(""),
                            TestNode.of(recoveries)))
                    .isInstanceOf(IllegalStateException.class)
                    .hasMessage("cannot listen at ack-recovery.http.bind-address = 127.0.0.1, ack-recovery.http.port = "
                            + taken.getLocalPort() + ": Address already in use");
        }
    }

    @Test
    void releasesPortAndThreadsOnClose() throws IOException {
        start("", "");
        int port = server.address().getPort();
        recoveries.silent = true;
        RawClient waiting = open().send("GET /ready HTTP/1.1\r\nHost: localhost\r\n\r\n");
        Awaitility.await().until(() -> !recoveries.pages.isEmpty());
        server.close();
        waiting.readAll();
        start("port = " + port, "");
        assertThat(get("/health")).startsWith("HTTP/1.1 200 ");
        server.close();
        Awaitility.await()
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().startsWith("ack-recovery-")));
    }

    private RawClient open() throws IOException {
        RawClient client = new RawClient(server.address());
        slow.add(client);
        return client;
    }
}
