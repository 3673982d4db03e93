package io.ackrecovery.pulsaradmin;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.util.concurrent.Uninterruptibles;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.admin.cli.extensions.CommandExecutionContext;
import org.apache.pulsar.client.admin.PulsarAdmin;

/** Answers requests for the admin API as scripted, and records them. */
final class ScriptedBroker implements AutoCloseable {

    private static final String BASE = "/admin/v3/ack-recovery/api/v1/";

    private record Answer(int status, String body) {}

    private final HttpServer server;
    private final Map<String, Answer> answers = new ConcurrentHashMap<>();
    private final Map<String, Queue<Answer>> firstAnswers = new ConcurrentHashMap<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final Map<String, CountDownLatch> meetings = new ConcurrentHashMap<>();

    ScriptedBroker() throws IOException {
        // Otherwise each answer waits for a delayed TCP acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** @param request the method and the path after {@code /api/v1/}, as sent */
    ScriptedBroker on(String request, int status, String body) {
        answers.put(request, new Answer(status, body));
        return this;
    }

    /** Gives this answer once, before that of {@link #on}. */
    ScriptedBroker once(String request, int status, String body) {
        firstAnswers
                .computeIfAbsent(request, first -> new ConcurrentLinkedQueue<>())
                .add(new Answer(status, body));
        return this;
    }

    /** Answers no request that matches until so many have arrived. If they do not, they fail. */
    ScriptedBroker together(int count, String regex) {
        meetings.put(regex, new CountDownLatch(count));
        return this;
    }

    private boolean meetsOthers(String request) {
        for (Map.Entry<String, CountDownLatch> meeting : meetings.entrySet()) {
            if (request.matches(meeting.getKey())) {
                meeting.getValue().countDown();
                return Uninterruptibles.awaitUninterruptibly(meeting.getValue(), 30, TimeUnit.SECONDS);
            }
        }
        return true;
    }

    /** Answers as a broker of release 3.0.0 in a cluster of all brokers. */
    ScriptedBroker joined() {
        return on("GET version", 200, version("3.0.0"))
                .on("GET cluster", 200, "{\"state\":\"joined\",\"broker\":\"a\",\"unresponsive\":[]}");
    }

    private record Context(PulsarAdmin getPulsarAdmin, Properties getConfiguration)
            implements CommandExecutionContext {}

    /** Runs a command, and returns all that {@code out} has received. */
    static String run(PulsarAdmin admin, String name, Map<String, Object> options, ByteArrayOutputStream out, int width)
            throws Exception {
        Context context = new Context(admin, new Properties());
        new AckRecoveryCommands(new Output(new PrintStream(out, true), false, width))
                .commands(context).stream()
                        .filter(command -> command.name().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .execute(options, context);
        return out.toString();
    }

    static String version(String version) {
        return "{\"version\":\"" + version + "\"}";
    }

    /** Forgets all answers and requests. */
    ScriptedBroker reset() {
        answers.clear();
        firstAnswers.clear();
        requests.clear();
        meetings.clear();
        return this;
    }

    String url() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    /** Each with its body and its Authorization header. */
    List<String> commands() {
        return requests.stream().filter(request -> request.startsWith("POST")).toList();
    }

    static String recovery(String topic, String subscription, String phase) {
        return """
                {"id": "t/n/persistent/%1$s-%2$s__transaction_pending_ack", "topic": "persistent://t/n/%1$s",
                 "subscription": "%2$s", "phase": "%3$s", "attempts": 2, "progress": {"applied": 20, "expected": 100},
                 "lastCause": "LedgerLost: ledger 5 is gone"}
                """.formatted(topic, subscription, phase);
    }

    static String page(String next, String... recoveries) {
        return "{\"recoveries\": [" + String.join(",", recoveries) + "], \"next\": " + next + "}";
    }

    private void handle(HttpExchange exchange) throws IOException {
        String uri = exchange.getRequestURI().toString();
        String request =
                exchange.getRequestMethod() + " " + (uri.startsWith(BASE) ? uri.substring(BASE.length()) : uri);
        String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
        requests.add(request + " " + body + " " + exchange.getRequestHeaders().getFirst("Authorization"));
        Queue<Answer> first = firstAnswers.get(request);
        Answer answer = first != null && !first.isEmpty()
                ? first.remove()
                : answers.getOrDefault(request, new Answer(404, "<html>not found</html>"));
        if (!meetsOthers(request)) {
            answer = new Answer(500, "{\"error\": \"the other requests have not arrived\"}");
        }
        byte[] bytes = answer.body().getBytes(UTF_8);
        exchange.sendResponseHeaders(answer.status(), bytes.length);
        exchange.getResponseBody().write(bytes);
        exchange.close();
    }

    @Override
    public void close() {
        server.stop(0);
        threads.shutdownNow();
    }
}
