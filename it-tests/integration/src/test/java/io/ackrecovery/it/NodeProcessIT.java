package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the node as a process: normal operation, shutdown, and errors at start. */
@Tag("slow")
class NodeProcessIT {

    private static final Pattern TOKEN = Pattern.compile("The token is ([0-9a-f]{32})");

    private final HttpClient http = HttpClient.newHttpClient();

    @TempDir
    private Path folder;

    @Test
    void servesUntilItIsStopped() throws Exception {
        try (JavaProcess node = JavaProcess.ackRecovery(
                folder,
                "node",
                "--embedded",
                "--outage",
                "0",
                "--entries",
                "20",
                "--set",
                "ack-recovery.http.port=0")) {
            String url = node.awaitDashboard();
            assertThat(url).startsWith("http://127.0.0.1:");
            String token = node.awaitOut(TOKEN);
            Pause.until(
                    () -> get(url + "/api/v1/recoveries?phase=stopped", token).contains("\"stopped\":3"));
            assertThat(get(url + "/ready", "none")).isEqualTo("{\"status\":\"ready\"}");
            assertThat(get(url + "/api/v1/recoveries", "none")).contains("invalid token");
            assertThat(get(url + "/metrics", token))
                    .contains(
                            "ack_recovery_recoveries{ack_recovery_kind=\"subscription\",ack_recovery_phase=\"stopped\"} 3.0");
            String store = url
                    + "/api/v1/recoveries/demo%2Forders%2Fpersistent%2Fevents-0000-billing__transaction_pending_ack";
            assertThat(post(store + "/close", token)).isEqualTo(202);
            assertThat(post(store + "/close", token)).isEqualTo(404);
            assertThat(String.join("\n", node.err()))
                    .contains("close demo/orders/persistent/events-0000-billing__transaction_pending_ack by 127.0.0.1:")
                    .doesNotContain(token);

            node.signal("TERM");
            assertThat(node.awaitExit()).isEqualTo(143);
            assertThat(node.temporary()).isEmptyDirectory();
        }
    }

    @Test
    void reportsAPortInUseInOneLine() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                JavaProcess node = JavaProcess.ackRecovery(
                        folder,
                        "node",
                        "--embedded",
                        "--logs",
                        "5",
                        "--entries",
                        "20",
                        "--set",
                        "ack-recovery.http.port=" + taken.getLocalPort())) {
            assertThat(node.awaitExit()).isEqualTo(1);
            assertThat(node.err())
                    .filteredOn(line -> line.startsWith("ack-recovery: "))
                    .singleElement()
                    .asString()
                    .contains("ack-recovery.http.port = " + taken.getLocalPort());
        }
    }

    @Test
    void reportsUnreachableMetadataInOneLine() throws Exception {
        try (JavaProcess node = JavaProcess.ackRecovery(
                folder, "node", "--metadata-url", "zk:127.0.0.1:1/x", "--connect-timeout", "2s")) {
            assertThat(node.awaitExit()).isEqualTo(3);
            assertThat(node.out()).isEmpty();
            assertThat(node.err()).singleElement().asString().contains("zk:127.0.0.1:1/x");
        }
    }

    private String get(String url, String token) throws Exception {
        return http.send(
                        HttpRequest.newBuilder(URI.create(url))
                                .header("Authorization", "Bearer " + token)
                                .build(),
                        BodyHandlers.ofString())
                .body();
    }

    private int post(String url, String token) throws Exception {
        HttpResponse<String> answer = http.send(
                HttpRequest.newBuilder(URI.create(url))
                        .header("Authorization", "Bearer " + token)
                        .POST(HttpRequest.BodyPublishers.noBody())
                        .build(),
                BodyHandlers.ofString());
        return answer.statusCode();
    }
}
