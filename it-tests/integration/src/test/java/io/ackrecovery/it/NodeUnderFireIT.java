package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.admin.SubscriptionNames;
import io.ackrecovery.cli.node.LogWatchNode;
import io.ackrecovery.cli.node.WatchedLogs;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A node keeps recovering while it receives 10,000 malformed requests, 1,000 clients watch events, and others neither send nor read. {@code
 * -Dfire.seed=N} selects the seed.
 */
@Tag("long")
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("weekly")
class NodeUnderFireIT {

    private static final int LOGS = 100;
    private static final int ENTRIES = 50;
    private static final int MALFORMED = 10_000;
    private static final int WATCHERS = 1_000;
    private static final int SLOW = 200;
    private static final long SEED = Long.getLong("fire.seed", 1);
    private static final int CLIENT_THREADS = 4;
    private static final long MAX_HEAP_GROWTH = 128L * 1024 * 1024;
    private static final int TIMEOUT_MILLIS = 20_000;

    private static final Config CONFIG = ConfigFactory.parseString("""
                    ack-recovery.http { port = 0, max-connections = 2000 }
                    ack-recovery.api.events { max-streams = 1000, interval = 1s }
                    ack-recovery.node { scan-interval = 1s, recheck-interval = 1s }
                    """).withFallback(ConfigFactory.load());

    private static final Pattern ATTEMPTS = Pattern.compile("(?m)^ack_recovery_attempts_total (\\S+)");
    /** Jetty (12.1.11 to 12.1.16) sends about one in 200,000 refusals without its status line and headers. */
    private static final String BODY_ONLY = "{\"error\":";

    private static final String WATCH = "GET /api/v1/events HTTP/1.1\r\nHost: localhost\r\n\r\n";
    private static final String GET = "GET %s HTTP/1.1\r\nHost: localhost\r\n\r\n";

    private final List<Socket> open = new ArrayList<>();
    private final ScheduledExecutorService reader = Executors.newSingleThreadScheduledExecutor();

    @Test
    void aNodeKeepsRecoveringWithBoundedMemory() throws Exception {
        InMemoryLogs logs = new InMemoryLogs(ForkJoinPool.commonPool());
        List<String> names = IntStream.range(0, LOGS).mapToObj(i -> "log-" + i).toList();
        names.forEach(name -> IntStream.range(0, ENTRIES)
                .forEach(i -> logs.append(name, PendingAckRecordFormat.encode(WrittenEntries.record(i)))));
        WatchedLogs watched =
                new WatchedLogs("test", logs, () -> CompletableFuture.completedFuture(names), SubscriptionNames.NONE);
        try (LogWatchNode node = LogWatchNode.start(CONFIG, watched)) {
            InetSocketAddress address = node.address();
            Pause.until(() -> attempts(address) >= LOGS);
            long before = usedHeap();

            for (int i = 0; i < WATCHERS; i++) {
                keep(address, WATCH);
            }
            List<Socket> watchers = List.copyOf(open);
            reader.scheduleWithFixedDelay(() -> watchers.forEach(NodeUnderFireIT::read), 0, 1, TimeUnit.SECONDS);
            for (int i = 0; i < SLOW; i++) {
                keep(address, GET.formatted("/api/v1/recoveries").substring(0, i % 40));
            }
            double attemptsBefore = attempts(address);
            sendMalformedRequests(address);
            Pause.until(() -> attempts(address) > attemptsBefore + LOGS);

            assertThat(exchange(address, GET.formatted("/ready"))).startsWith("HTTP/1.1 200 ");
            assertThat(exchange(address, GET.formatted("/api/v1/recoveries?phase=stopped")))
                    .contains("\"total\":" + LOGS, "\"recoveries\":[]");
            assertThat(usedHeap() - before).isLessThan(MAX_HEAP_GROWTH);
            assertThat(status(address, WATCH)).isEqualTo("HTTP/1.1 503");
        } finally {
            reader.shutdownNow();
            for (Socket socket : open) {
                socket.close();
            }
        }
    }

    /** Discards the events that have arrived. The server disconnects clients that do not read. */
    private static void read(Socket watcher) {
        try {
            watcher.getInputStream().skipNBytes(watcher.getInputStream().available());
        } catch (IOException closed) {
            throw new UncheckedIOException(closed);
        }
    }

    private void keep(InetSocketAddress address, String request) throws IOException {
        Socket socket = new Socket();
        open.add(socket);
        socket.connect(address, TIMEOUT_MILLIS);
        socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Sends malformed requests from several clients. Each request depends only on the seed and its number. */
    private static void sendMalformedRequests(InetSocketAddress address) throws Exception {
        ForkJoinPool clients = new ForkJoinPool(CLIENT_THREADS);
        try {
            clients.submit(() -> IntStream.range(0, MALFORMED).parallel().forEach(i -> {
                        byte[] request = malformed(new Random(SEED * MALFORMED + i));
                        String answer = exchange(address, request);
                        assertThat(answer)
                                .as("request %d of seed %d", i, SEED)
                                .matches(text ->
                                        text.isEmpty() || text.startsWith("HTTP/1.1 ") || text.startsWith(BODY_ONLY));
                    }))
                    .get(2, TimeUnit.MINUTES);
        } finally {
            clients.shutdownNow();
        }
    }

    private static byte[] malformed(Random random) {
        byte[] request = GET.formatted(
                        random.nextBoolean() ? "/api/v1/recoveries?limit=3" : "/api/v1/recoveries/log-1/skip")
                .getBytes(StandardCharsets.ISO_8859_1);
        for (int i = 1 + random.nextInt(8); i > 0; i--) {
            request[random.nextInt(request.length)] = (byte) random.nextInt(256);
        }
        return request;
    }

    /** Does not wait for the end of the response, because an event stream has none. */
    private static String status(InetSocketAddress address, String request) throws IOException {
        try (Socket socket = new Socket()) {
            socket.connect(address, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            return new String(socket.getInputStream().readNBytes("HTTP/1.1 503".length()), StandardCharsets.ISO_8859_1);
        }
    }

    private static double attempts(InetSocketAddress address) {
        Matcher found = ATTEMPTS.matcher(exchange(address, GET.formatted("/metrics")));
        return found.find() ? Double.parseDouble(found.group(1)) : 0;
    }

    private static String exchange(InetSocketAddress address, String request) {
        return exchange(address, request.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Returns an empty string if the server closes the connection before the whole request is sent. */
    private static String exchange(InetSocketAddress address, byte[] request) {
        try (Socket socket = new Socket()) {
            socket.connect(address, TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(request);
            socket.shutdownOutput();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        } catch (SocketException hungUp) {
            return "";
        } catch (IOException failed) {
            throw new AssertionError(failed);
        }
    }

    private static long usedHeap() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }
}
