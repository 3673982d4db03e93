package io.ackrecovery.it.support;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.apache.pulsar.broker.PulsarService;

/** Web servers on the loopback address that are in Pulsar's list of brokers. No topic must need an owner meanwhile. */
public final class SimulatedBrokers implements AutoCloseable {

    private static final String ROOT = "/loadbalance/brokers/";

    /** Accepts requests, and never answers. */
    public static final HttpHandler HANGS = exchange -> {};

    private final PulsarService broker;
    private final Optional<SSLContext> tls;
    private final Map<String, HttpServer> servers = new LinkedHashMap<>();

    public SimulatedBrokers(PulsarService broker, Optional<SSLContext> tls) {
        this.broker = broker;
        this.tls = tls;
    }

    /** Returns the id, as soon as the real broker lists it. */
    public String add(HttpHandler handler) throws Exception {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        HttpServer server = tls.isPresent() ? HttpsServer.create(address, 0) : HttpServer.create(address, 0);
        tls.ifPresent(context -> ((HttpsServer) server).setHttpsConfigurator(new HttpsConfigurator(context)));
        server.createContext("/", handler);
        server.start();
        String id = "127.0.0.1:" + server.getAddress().getPort();
        servers.put(id, server);
        Map<String, String> urls =
                tls.isPresent() ? Map.of("webServiceUrlTls", "https://" + id) : Map.of("webServiceUrl", "http://" + id);
        broker.getLocalMetadataStore()
                .put(ROOT + id, new ObjectMapper().writeValueAsBytes(urls), Optional.empty())
                .get(30, TimeUnit.SECONDS);
        Pause.until(() -> listed().contains(id));
        return id;
    }

    /** It stays in the list, like a broker whose metadata session has not expired yet. */
    public void crash(String id) {
        servers.get(id).stop(0);
    }

    public static void answer(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
            exchange.sendResponseHeaders(status, bytes.length);
            exchange.getResponseBody().write(bytes);
        }
    }

    private List<String> listed() throws Exception {
        return broker.getLocalMetadataStore()
                .getChildren("/loadbalance/brokers")
                .get(30, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        servers.forEach((id, server) -> {
            broker.getLocalMetadataStore()
                    .delete(ROOT + id, Optional.empty())
                    .orTimeout(30, TimeUnit.SECONDS)
                    .join();
            server.stop(0);
        });
        Pause.until(() -> Collections.disjoint(listed(), servers.keySet()));
    }
}
