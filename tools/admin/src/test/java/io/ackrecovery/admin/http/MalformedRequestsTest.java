package io.ackrecovery.admin.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.admin.RawClient;
import io.ackrecovery.admin.ScriptedRecoveries;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.ByteArrayOutputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Sends randomly corrupted requests. The server must refuse them or close the connection, execute no command and stay available. */
@Tag("slow")
class MalformedRequestsTest {
    private static final int REQUESTS = Integer.getInteger("ack-recovery.malformed-requests", 3_000);
    private static final long SEED = Long.getLong("ack-recovery.seed", 7);
    private static final String REFUSAL = "HTTP/1.1 4";
    /** Jetty (12.1.11 to 12.1.16) sends about one in 200,000 refusals without its status line and headers. */
    private static final String BODY_ONLY = "<html>";

    private static final List<byte[]> VALID = List.of(
            bytes("GET /base/health HTTP/1.1\r\nHost: localhost\r\n\r\n"),
            bytes(
                    "GET /base/api/v1/recoveries?after=a&limit=7&phase=stopped&query=s HTTP/1.1\r\nHost: 127.0.0.1:1\r\n\r\n"),
            bytes("GET /base/api/v1/recoveries/stopped HTTP/1.0\r\n\r\n"),
            bytes("GET /base/api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n"),
            bytes("GET /base/api/v1/recoveries/stopped/preview HTTP/1.1\r\nHost: localhost\r\n\r\n"),
            bytes(
                    "POST /base/api/v1/recoveries/stopped/close HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer nearly-the-token\r\n\r\n"),
            bytes(
                    "POST /base/api/v1/recoveries/stopped/retry HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer nearly-the-token\r\n\r\n"),
            bytes(
                    "POST /base/api/v1/recoveries/stopped/skip HTTP/1.1\r\nHost: a\r\nAuthorization: Bearer nearly-the-token\r\n"
                            + "Content-Length: 16\r\n\r\n{\"preview\": \"a\"}"),
            bytes(
                    "POST /base/api/v1/recoveries/stopped/skip HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nExpect: 100-continue\r\n\r\n"
                            + "10\r\n{\"preview\": \"a\"}\r\n0\r\n\r\n"));

    private final ScriptedRecoveries recoveries = new ScriptedRecoveries().add("stopped", RecoveryPhase.STOPPED);
    private final Random random = new Random(SEED);

    @Test
    void areRefusedWithoutEffect() throws Exception {
        Map<String, Integer> seen = new TreeMap<>();
        try (TestServer served = TestServer.start("events.max-streams = 0", recoveries)) {
            for (int i = 0; i < REQUESTS; i++) {
                byte[] request = corrupt(VALID.get(random.nextInt(VALID.size())));
                String response = exchange(served, request);
                seen.merge(response.substring(0, Math.min(12, response.length())), 1, Integer::sum);
                assertThat(response)
                        .as("seed %d, request %d: %s", SEED, i, new String(request, StandardCharsets.ISO_8859_1))
                        .satisfiesAnyOf(
                                one -> assertThat(one).isEmpty(),
                                one -> assertThat(one).startsWith("HTTP/1.1 200 "),
                                one -> assertThat(one).startsWith("HTTP/1.1 100 "),
                                one -> assertThat(one).startsWith("HTTP/1.1 301 "),
                                one -> assertThat(one).startsWith("HTTP/1.1 503 "),
                                one -> assertThat(one).startsWith("HTTP/1.1 505 "),
                                one -> assertThat(one).startsWith(REFUSAL),
                                one -> assertThat(one).startsWith(BODY_ONLY));
            }
            assertThat(served.get("/health")).startsWith("HTTP/1.1 200 ");
        }
        assertThat(recoveries.commands)
                .noneMatch(order -> order.startsWith("retry") || order.startsWith("skip") || order.startsWith("close"));
        assertThat(seen).containsKeys("HTTP/1.1 200", "HTTP/1.1 400", "HTTP/1.1 401", "HTTP/1.1 404", "HTTP/1.1 405");
    }

    /** Returns an empty string if the server closes the connection while the client is still sending. */
    private static String exchange(TestServer served, byte[] request) throws Exception {
        try {
            return RawClient.exchange(served.address(), request);
        } catch (SocketException reset) {
            return "";
        }
    }

    private byte[] corrupt(byte[] request) {
        byte[] corrupted = request;
        for (int i = random.nextInt(4); i >= 0; i--) {
            int at = random.nextInt(corrupted.length + 1);
            int until = at + random.nextInt(corrupted.length - at + 1);
            byte[] head = Arrays.copyOf(corrupted, at);
            byte[] range = Arrays.copyOfRange(corrupted, at, until);
            byte[] rest = Arrays.copyOfRange(corrupted, at, corrupted.length);
            byte[] tail = Arrays.copyOfRange(corrupted, until, corrupted.length);
            corrupted = switch (random.nextInt(5)) {
                case 0 -> join(head, tail);
                case 1 -> join(head, range, rest);
                case 2 -> join(head, noise(1 + random.nextInt(20)), tail);
                case 3 -> join(head, noise(1), rest);
                default ->
                    join(
                            head,
                            "A".repeat(random.nextInt(100) == 0 ? 20_000 : 20).getBytes(),
                            rest);
            };
        }
        return corrupted;
    }

    private byte[] noise(int length) {
        byte[] noise = new byte[length];
        random.nextBytes(noise);
        return noise;
    }

    private static byte[] join(byte[]... parts) {
        ByteArrayOutputStream joined = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            joined.writeBytes(part);
        }
        return joined.toByteArray();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }
}
