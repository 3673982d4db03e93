package io.ackrecovery.it.support;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;
import org.apache.pulsar.broker.PulsarServerException;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.PulsarClientException;

/** Brokers in this JVM that share a metadata store and form a cluster. Each broker owns one namespace until it stops. Blocking. */
public final class ClusterBrokers implements AutoCloseable {

    private static final Map<String, String> SHORT_INTERVALS = Map.ofEntries(
            Map.entry("supervisor.backoff.min", "100ms"),
            Map.entry("supervisor.backoff.max", "1s"),
            Map.entry("supervisor.outage.probeInterval", "1s"),
            Map.entry("cluster.enabled", "true"),
            Map.entry("cluster.port", "0"),
            Map.entry("cluster.leaseTerm", "3s"),
            Map.entry("cluster.attemptLimit", "10s"),
            Map.entry("cluster.reportInterval", "100ms"),
            Map.entry("broker.discovery.interval", "200ms"),
            Map.entry("broker.discovery.retryMax", "500ms"),
            Map.entry("broker.discovery.timeout", "1s"),
            Map.entry("broker.discovery.foundAfter", "2s"));

    private final BrokerCluster cluster;
    private final LogLines lines = LogLines.withBroker();
    private final List<RunningBroker> brokers = new ArrayList<>();
    private final ObjectMapper json = new ObjectMapper();
    private final HttpClient http = HttpClient.newHttpClient();

    public ClusterBrokers() throws Exception {
        this(new BrokerCluster());
    }

    /** Closes that cluster at the end. */
    public ClusterBrokers(BrokerCluster cluster) {
        this.cluster = cluster;
    }

    /** Starts a broker with its own namespace and a subscription in it, so that the plug-in is active. */
    public RunningBroker start(Map<String, String> settings) throws Exception {
        RunningBroker broker = cluster.runOwnerOf("public/own-" + brokers.size(), conf -> apply(conf, settings));
        brokers.add(broker);
        broker.client().subscribe(topic(brokers.size() - 1, "first")).close();
        return broker;
    }

    private static void apply(ServiceConfiguration conf, Map<String, String> settings) {
        BrokerCluster.serveApi(conf);
        Properties properties = conf.getProperties();
        SHORT_INTERVALS.forEach((key, value) -> properties.setProperty(name(key), value));
        settings.forEach((key, value) -> properties.setProperty(name(key), value));
    }

    /** Tests of a Pulsar line cannot reach the plug-in's own conversion. */
    private static String name(String key) {
        return "ackRecovery"
                + Stream.of(key.split("[.-]")).map(StringUtils::capitalize).collect(Collectors.joining());
    }

    /** How many brokers were started, including those that have stopped. */
    public int started() {
        return brokers.size();
    }

    public RunningBroker broker(int number) {
        return brokers.get(number);
    }

    /** A topic in the namespace of this broker. */
    public static String topic(int broker, String name) {
        return "persistent://public/own-" + broker + "/" + name;
    }

    public LogLines lines() {
        return lines;
    }

    public BrokerCluster cluster() {
        return cluster;
    }

    public JsonNode get(int broker, String path) {
        HttpResponse<String> response = send(request(broker, path));
        if (response.statusCode() != 200) {
            throw new IllegalStateException(path + ": " + response.body());
        }
        try {
            return json.readTree(response.body());
        } catch (IOException malformed) {
            throw new IllegalStateException("malformed JSON: " + response.body(), malformed);
        }
    }

    /** Adds up one field of all nodes, as the first broker reports them. */
    public int sumOfNodes(String field) {
        int sum = 0;
        for (JsonNode node : get(0, "/api/v1/cluster").get("nodes")) {
            sum += node.at(field).asInt();
        }
        return sum;
    }

    public HttpResponse<String> post(int broker, String path, String body) {
        return send(request(broker, path).POST(BodyPublishers.ofString(body)));
    }

    /** Number of cluster members that this broker sees, or 0 while a member does not answer. */
    public int members(int broker) {
        JsonNode cluster = get(broker, "/api/v1/cluster");
        return cluster.get("unresponsive").isEmpty()
                        && cluster.get("state").asText().equals("joined")
                ? cluster.get("nodes").size()
                : 0;
    }

    private HttpRequest.Builder request(int broker, String path) {
        return HttpRequest.newBuilder(URI.create(brokers.get(broker).api() + path));
    }

    private HttpResponse<String> send(HttpRequest.Builder request) {
        try {
            return http.send(request.build(), BodyHandlers.ofString());
        } catch (IOException | InterruptedException failed) {
            throw new IllegalStateException("HTTP request failed", failed);
        }
    }

    public void stop(int number) throws Exception {
        brokers.get(number).close();
    }

    @Override
    public void close() throws PulsarClientException, PulsarServerException {
        try {
            for (RunningBroker broker : brokers) {
                broker.close();
            }
        } finally {
            cluster.close();
            lines.close();
        }
    }
}
