package io.ackrecovery.benchmark;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SimulatedBrokers;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;

/** Measures how long a real broker takes to list and diagnose simulated ones, over HTTP on the loopback address. */
final class GatherBenchmark {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private static final int STOPPED = 10;

    private final RunningBroker broker;
    private final int stores;
    private final ObjectNode emptyPage;
    private final ObjectNode healthyFacts;
    private final AtomicInteger requests = new AtomicInteger();

    private GatherBenchmark(RunningBroker broker, int stores) throws Exception {
        this.broker = broker;
        this.stores = stores;
        emptyPage = (ObjectNode) get("recoveries?namespace=t/n");
        healthyFacts = (ObjectNode) get("diagnosis/broker");
    }

    static void run(Options options) throws Exception {
        // Otherwise each answer of the JDK's web server waits for a delayed TCP acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        Findings findings = new Findings(options);
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, GatherBenchmark::serveApi)) {
            GatherBenchmark benchmark = new GatherBenchmark(broker, options.number("--stores", 1000));
            Rounds rounds = new Rounds(3, options.number("--rounds", 5));
            // The largest case runs first, so that a warmer JVM cannot hide growth.
            for (String count : options.list("--brokers", "100,30,10")) {
                findings.add(count + " brokers", benchmark.measure(Integer.parseInt(count), rounds));
            }
        }
        findings.write();
    }

    /** Benchmarks run in the root of the checkout. */
    private static void serveApi(ServiceConfiguration conf) {
        BrokerCluster.serveApi(conf);
        conf.getProperties().setProperty("additionalServletDirectory", "broker-plugin/target");
    }

    private Map<String, Double> measure(int count, Rounds rounds) throws Exception {
        try (SimulatedBrokers others = new SimulatedBrokers(broker.broker(), Optional.empty())) {
            for (int i = 0; i < count; i++) {
                others.add(this::answer);
            }
            Map<String, Rounds.Side> sides = new LinkedHashMap<>();
            sides.put("stopped ms", () -> list("&phase=stopped", count * STOPPED, 0));
            sides.put("all ms", () -> list("", count * stores, 0));
            sides.put("diagnose ms", () -> diagnose(count * STOPPED));
            Map<String, Double> figures = rounds.medians(sides);
            figures.put("diagnosis bytes", (double)
                    get("diagnosis/cluster").toString().length());
            others.add(SimulatedBrokers.HANGS);
            requests.set(0);
            figures.put("all, one hangs ms", list("", count * stores, 1));
            figures.put("requests for all", (double) requests.get());
            return figures;
        }
    }

    /** Reads all pages, as the dashboard does. */
    private double list(String filter, int expected, int missing) throws Exception {
        long start = System.nanoTime();
        String route = "recoveries?namespace=t/n&limit=1000" + filter;
        JsonNode first = get(route + "&scope=brokers");
        int found = first.path("recoveries").size();
        for (Map.Entry<String, JsonNode> rest : first.path("next").properties()) {
            for (JsonNode next = rest.getValue(); next.isTextual(); ) {
                JsonNode page = get("brokers/" + rest.getKey() + "/" + route + "&after=" + next.asText());
                found += page.path("recoveries").size();
                next = page.path("next");
            }
        }
        if (found != expected || first.path("missing").size() != missing) {
            throw new IllegalStateException(
                    found + " of " + expected + " recoveries; missing: " + first.path("missing"));
        }
        return (System.nanoTime() - start) / 1e6;
    }

    private double diagnose(int stopped) throws Exception {
        long start = System.nanoTime();
        JsonNode diagnosis = get("diagnosis/cluster");
        if (diagnosis.at("/findings/0/count").asInt() != stopped
                || !diagnosis.path("incomplete").isEmpty()) {
            throw new IllegalStateException("expected " + stopped + " stopped recoveries: " + diagnosis);
        }
        return (System.nanoTime() - start) / 1e6;
    }

    private JsonNode get(String path) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(broker.api() + "/api/v1/" + path))
                .build();
        return JSON.readTree(
                HTTP.send(request, HttpResponse.BodyHandlers.ofByteArray()).body());
    }

    /** What a broker says of its stopped recoveries: their number and three examples. */
    private ObjectNode facts(int port) {
        ObjectNode facts = healthyFacts.deepCopy().put("recoveries", stores);
        ObjectNode group = facts.putArray("groups")
                .addObject()
                .put("stopped", true)
                .put("problem", "LOST")
                .put("count", STOPPED)
                .put("since", 0);
        group.putArray("bookies");
        for (int number = 0; number < 3; number++) {
            String topic = "orders-" + number + "-" + port;
            group.withArrayProperty("examples")
                    .addObject()
                    .put("log", "t/n/persistent/" + topic + "-billing__transaction_pending_ack")
                    .put("topic", "persistent://t/n/" + topic)
                    .put("subscription", "billing")
                    .put("phase", "STOPPED")
                    .putObject("failure")
                    .put("problem", "LOST")
                    .put("text", "LedgerLost: cannot open ledger 49: No such ledger exists on Metadata Server")
                    .put("ledger", 49)
                    .put("skippable", true)
                    .putArray("bookies");
        }
        return facts;
    }

    private void answer(HttpExchange exchange) throws IOException {
        requests.incrementAndGet();
        if (exchange.getRequestURI().getQuery().contains("x-path=diagnosis")) {
            SimulatedBrokers.answer(
                    exchange, 200, facts(exchange.getLocalAddress().getPort()).toString());
            return;
        }
        Map<String, String> parameters = Stream.of(
                        exchange.getRequestURI().getQuery().split("&"))
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        int total = parameters.containsKey("phase") ? STOPPED : stores;
        int from = Integer.parseInt(parameters.getOrDefault("after", "0"));
        int to = Math.min(total, from + Integer.parseInt(parameters.get("limit")));
        ObjectNode page = emptyPage.deepCopy().put("next", to < total ? Integer.toString(to) : null);
        ArrayNode recoveries = page.putArray("recoveries");
        for (int number = from; number < to; number++) {
            String topic = "orders-" + number + "-" + exchange.getLocalAddress().getPort();
            recoveries
                    .addObject()
                    .put("id", "t/n/persistent/" + topic + "-billing__transaction_pending_ack")
                    .put("topic", "persistent://t/n/" + topic)
                    .put("subscription", "billing")
                    .put("phase", number < STOPPED ? "stopped" : "recovered")
                    .putObject("progress")
                    .put("applied", number)
                    .put("expected", number);
        }
        SimulatedBrokers.answer(exchange, 200, page.toString());
    }
}
