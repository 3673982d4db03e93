package io.ackrecovery.lines.reads;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Stands before an S3 server on loopback, and counts, delays and fails its GET requests. */
final class S3Gateway implements AutoCloseable {
    /** Its requests are only forwarded. */
    static final String HEALTHY_BUCKET = "healthy";

    private static final Set<String> OF_CONNECTION =
            Set.of("connection", "content-length", "expect", "host", "transfer-encoding");

    enum Fault {
        NONE,
        NOT_FOUND,
        FORBIDDEN,
        UNAVAILABLE,
        /** Closes the connection in the middle of each answer. */
        CUT,
        /** The same only for entries, not for the index. The offloader then asks for the rest. */
        CUT_ENTRIES,
        /** Answers when the fault ends. */
        HANG
    }

    record Traffic(long gets, long bytes) {
        Traffic since(Traffic earlier) {
            return new Traffic(gets - earlier.gets, bytes - earlier.bytes);
        }
    }

    private record Period(Fault fault, CompletableFuture<Void> ended) {}

    private final HttpClient client = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final AtomicLong gets = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private final HttpServer server;
    private final String target;
    private volatile Period period = new Period(Fault.NONE, new CompletableFuture<>());
    private volatile Duration delay = Duration.ZERO;

    S3Gateway(String target) throws IOException {
        this.target = target;
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setExecutor(threads);
        server.createContext("/", exchange -> {
            try (exchange) {
                serve(exchange);
            } catch (InterruptedException closing) {
                Thread.currentThread().interrupt();
            }
        });
        server.start();
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    Traffic traffic() {
        return new Traffic(gets.get(), bytes.get());
    }

    void delay(Duration ofEachGet) {
        delay = ofEachGet;
    }

    void set(Fault fault) {
        Period previous = period;
        period = new Period(fault, new CompletableFuture<>());
        previous.ended().complete(null);
    }

    private void serve(HttpExchange exchange) throws IOException, InterruptedException {
        if (!exchange.getRequestMethod().equals("GET")
                || exchange.getRequestURI().getPath().startsWith("/" + HEALTHY_BUCKET)) {
            forward(exchange, false);
            return;
        }
        Period now = period;
        gets.incrementAndGet();
        new CompletableFuture<Void>()
                .completeOnTimeout(null, delay.toMillis(), TimeUnit.MILLISECONDS)
                .join();
        switch (now.fault()) {
            case NONE -> forward(exchange, false);
            case NOT_FOUND -> refuse(exchange, 404, "NoSuchKey");
            case FORBIDDEN -> refuse(exchange, 403, "AccessDenied");
            case UNAVAILABLE -> refuse(exchange, 503, "SlowDown");
            case CUT -> forward(exchange, true);
            case CUT_ENTRIES -> forward(exchange, exchange.getRequestHeaders().containsKey("Range"));
            case HANG -> {
                now.ended().join();
                forward(exchange, false);
            }
        }
    }

    private static void refuse(HttpExchange exchange, int status, String code) throws IOException {
        byte[] body = "<Error><Code>%s</Code><Message>%s</Message></Error>"
                .formatted(code, code)
                .getBytes(UTF_8);
        exchange.getResponseHeaders().set("Content-Type", "application/xml");
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    private void forward(HttpExchange exchange, boolean cuts) throws IOException, InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(target + exchange.getRequestURI()))
                .method(
                        exchange.getRequestMethod(),
                        HttpRequest.BodyPublishers.ofByteArray(
                                exchange.getRequestBody().readAllBytes()));
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (isForwarded(name)) {
                values.forEach(value -> request.header(name, value));
            }
        });
        HttpResponse<byte[]> response = client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        response.headers().map().forEach((name, values) -> {
            if (isForwarded(name)) {
                exchange.getResponseHeaders().put(name, values);
            }
        });
        byte[] body = response.body();
        bytes.addAndGet(body.length);
        exchange.sendResponseHeaders(response.statusCode(), body.length == 0 ? -1 : body.length);
        if (body.length > 0) {
            exchange.getResponseBody().write(body, 0, cuts ? body.length / 2 : body.length);
            exchange.getResponseBody().flush();
        }
    }

    private static boolean isForwarded(String header) {
        return !OF_CONNECTION.contains(header.toLowerCase(Locale.ROOT));
    }

    @Override
    public void close() {
        set(Fault.NONE);
        server.stop(0);
        threads.shutdownNow();
    }
}
