package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.RawClient;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminServletTest {
    private static final String ID = "tenant/ns/persistent/orders-sub__transaction_pending_ack";
    private static final String ENCODED = "tenant%2Fns%2Fpersistent%2Forders-sub__transaction_pending_ack";

    private final ScriptedRecoveries recoveries = new ScriptedRecoveries().add(ID, RecoveryPhase.STOPPED);
    private TestServer served;

    @BeforeEach
    void start() throws Exception {
        served = TestServer.start("", recoveries);
    }

    @AfterEach
    void close() throws Exception {
        served.close();
    }

    @Test
    void answersWithUncachedJson() throws IOException {
        assertThat(served.get("/health"))
                .startsWith("HTTP/1.1 200 OK\r\n")
                .containsIgnoringCase("Content-Type: application/json\r\n")
                .containsIgnoringCase("Cache-Control: no-store\r\n")
                .containsIgnoringCase("Content-Security-Policy: default-src 'none'")
                .endsWith("\r\n\r\n{\"status\":\"up\"}");
    }

    /** That script adds the slash. */
    @Test
    void servesTheDashboardWithoutASlashAndAllowsItsInlineScript() throws Exception {
        String response = served.get("");
        String script =
                response.substring(response.indexOf("<script>") + "<script>".length(), response.indexOf("</script>"));
        byte[] hash = MessageDigest.getInstance("SHA-256").digest(script.getBytes(StandardCharsets.UTF_8));

        assertThat(response.lines().filter(line -> line.contains("script-src")))
                .as("the header and the page's own policy")
                .hasSize(2)
                .allMatch(policy ->
                        policy.contains("'sha256-" + Base64.getEncoder().encodeToString(hash) + "'"));
    }

    @Test
    void answersHeadWithoutABody() throws IOException {
        String response = RawClient.exchange(served.address(), "HEAD /base/health HTTP/1.0\r\n\r\n");
        assertThat(response)
                .startsWith("HTTP/1.1 200 OK\r\n")
                .containsIgnoringCase("Content-Length: 15\r\n")
                .endsWith("\r\n\r\n");
    }

    /** A container reuses its request and response objects for the next request of the connection. */
    @Test
    void answersSeveralRequestsOfAConnection() throws IOException {
        String request = "GET /base/health HTTP/1.1\r\nHost: localhost\r\n\r\n";
        String last = "GET /base/ready HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n";
        assertThat(RawClient.exchange(served.address(), request.repeat(100) + last))
                .satisfies(all -> assertThat(all.split("HTTP/1.1 200 ", -1)).hasSize(102))
                .endsWith("\r\n\r\n{\"status\":\"ready\"}");
    }

    @Test
    void decodesSlashesInIds() throws IOException {
        assertThat(served.get("/api/v1/recoveries/" + ENCODED)).contains(" 200 ", "\"id\":\"" + ID + "\"");
        assertThat(served.get("/api/v1/recoveries?after=tenant%2F&query=orders-sub"))
                .contains("\"id\":\"" + ID + "\"");
        assertThat(served.get("/api/v1/recoveries/" + ID)).contains(" 404 ");
        assertThat(served.post("/api/v1/recoveries/" + ENCODED + "/retry", TestServer.TOKEN, ""))
                .contains(" 202 ");
        assertThat(recoveries.commands).contains("retry " + ID);
    }

    @Test
    void acceptsChunkedBody() throws IOException {
        try (RawClient client = new RawClient(served.address())) {
            client.send("POST /base/api/v1/recoveries/" + ENCODED
                            + "/skip HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nExpect: 100-continue\r\n")
                    .send("Transfer-Encoding: chunked\r\nAuthorization: Bearer " + TestServer.TOKEN + "\r\n\r\n");
            byte[] interim = client.in().readNBytes("HTTP/1.1 100 Continue\r\n\r\n".length());
            assertThat(new String(interim)).isEqualTo("HTTP/1.1 100 Continue\r\n\r\n");
            client.send("c\r\n{\"preview\": \r\n").send("2\r\n\"a\r\n2\r\n\"}\r\n0\r\n\r\n");
            assertThat(client.readAll()).startsWith("HTTP/1.1 409 Conflict\r\n").contains("the preview is outdated");
        }
    }

    /** A browser sends the first two requests for any web page, and the third only with the consent of the server. */
    @ParameterizedTest
    @CsvSource({"403, ''", "403, 'Content-Type: text/plain\r\n'", "202, 'Content-Type: application/json\r\n'"})
    void refusesCommandsOfOtherSites(int status, String type) throws IOException {
        String request =
                "POST /base/api/v1/recoveries/%s/retry HTTP/1.1\r\nHost: localhost\r\nOrigin: http://evil.example\r\n%s"
                                .formatted(ENCODED, type)
                        + "Connection: close\r\nAuthorization: Bearer " + TestServer.TOKEN + "\r\n\r\n";
        assertThat(RawClient.exchange(served.address(), request)).startsWith("HTTP/1.1 " + status + " ");
    }

    @ParameterizedTest
    @CsvSource({
        "400, GET, /api/v1/recoveries/%zz, 0",
        "400, GET, /api/v1/recoveries?after=%zz, 0",
        "401, POST, /api/v1/recoveries/a/retry, 0",
        "404, GET, /nothing, 0",
        "405, PUT, /health, 0",
        "413, POST, /health, 65537",
        "413, POST, /health, 99999999999"
    })
    void refusesInvalidRequest(int status, String method, String path, long length) throws IOException {
        String request = "%s /base%s HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: %d\r\n\r\n"
                .formatted(method, path, length);
        try (RawClient client = new RawClient(served.address()).send(request)) {
            assertThat(client.readAll()).startsWith("HTTP/1.1 " + status + " ");
        }
    }

    @Test
    void refusesTooLongBodyOfUnknownLength() throws IOException {
        String chunks = "POST /base/health HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n"
                + "400\r\n%s\r\n".formatted("b".repeat(1024)).repeat(65);
        assertThat(RawClient.exchange(served.address(), chunks))
                .startsWith("HTTP/1.1 413 ")
                .contains("max-body-bytes");
    }

    @Test
    void answersWithErrorWhenSupervisorTimesOut() throws Exception {
        served.close();
        served = TestServer.start("answer-timeout = 300ms", recoveries);
        recoveries.silent = true;
        assertThat(served.get("/ready")).startsWith("HTTP/1.1 503 ").contains("ack-recovery.api.answer-timeout");
        assertThat(served.get("/health")).startsWith("HTTP/1.1 200 ");
    }

    @Test
    void endsRequestsStreamsAndItsThreadWhenItIsDestroyed() throws Exception {
        recoveries.silent = true;
        try (RawClient request = new RawClient(served.address()).send("GET /base/ready HTTP/1.1\r\nHost: a\r\n\r\n");
                RawClient stream =
                        new RawClient(served.address()).send("GET /base/api/v1/events HTTP/1.1\r\nHost: a\r\n\r\n")) {
            Awaitility.await().until(() -> !recoveries.pages.isEmpty());
            assertThat(stream.in().read()).isEqualTo('H');
            served.close();
            request.readAll();
            stream.readAll();
        }
        Awaitility.await()
                .until(() -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().equals("ack-recovery-http")));
    }
}
