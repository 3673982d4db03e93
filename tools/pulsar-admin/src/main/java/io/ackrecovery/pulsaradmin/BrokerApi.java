package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.reflect.Field;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.client.admin.internal.PulsarAdminImpl;
import org.apache.pulsar.client.admin.internal.http.AsyncHttpConnector;
import org.apache.pulsar.client.api.Authentication;
import org.apache.pulsar.client.api.AuthenticationDataProvider;
import org.apache.pulsar.client.impl.PulsarServiceNameResolver;
import org.asynchttpclient.RequestBuilder;
import org.asynchttpclient.Response;

/** Sends requests to a broker's admin API through the HTTP client of {@code pulsar-admin}. Blocking. */
final class BrokerApi {

    /** The connections that Pulsar's client opens to one host. */
    private static final int AT_ONCE = 16;

    private static final int ATTEMPTS_DURING_UPGRADE = 8;

    /** The broker that was asked cannot ask the other one. */
    private static final int NOT_FORWARDED = 502;

    private static final String PATH = "/admin/v3/ack-recovery/api/v1/";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final AsyncHttpConnector http;
    private final Authentication authentication;
    private final URI broker;
    private final BrokerReleases releases = new BrokerReleases(path -> sendPastStock(new RequestBuilder("GET"), path));

    /** Uses the address, TLS settings, timeouts and credentials of this client. */
    BrokerApi(PulsarAdmin admin) throws Exception {
        PulsarAdminImpl client = (PulsarAdminImpl) admin;
        // Pulsar offers no method for requests of extensions.
        Field connector = PulsarAdminImpl.class.getDeclaredField("asyncHttpConnector");
        connector.setAccessible(true);
        http = (AsyncHttpConnector) connector.get(client);
        authentication = client.getClientConfigData().getAuthentication();
        PulsarServiceNameResolver hosts = new PulsarServiceNameResolver();
        hosts.updateServiceUrl(client.getServiceUrl());
        broker = hosts.resolveHostUri();
    }

    /** The ids of the running brokers. */
    List<String> brokers() throws Exception {
        List<String> ids = new ArrayList<>();
        get("brokers").path("brokers").forEach(id -> ids.add(id.asText()));
        if (ids.isEmpty()) {
            throw AckRecoveryCommands.refusal("No broker is registered in the metadata store; try again later");
        }
        return ids;
    }

    /** The path at which any broker passes a request to this one. */
    static String at(String id, String path) {
        return "brokers/" + Recoveries.encode(id) + "/" + path;
    }

    interface Requests<T, R> {
        R about(T element) throws Exception;
    }

    /**
     * Sends the requests about several elements at once, and returns the results in order. After a failure, it begins
     * no more, waits for the others, and throws that of the earliest element.
     */
    <T, R> List<R> forEach(Collection<T> all, Requests<T, R> requests) throws Exception {
        AtomicBoolean hasFailed = new AtomicBoolean();
        Function<T, Callable<Optional<R>>> task = element -> () -> {
            try {
                return hasFailed.get() ? Optional.empty() : Optional.of(requests.about(element));
            } catch (Exception failed) {
                hasFailed.set(true);
                throw failed;
            }
        };
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try {
            List<R> results = new ArrayList<>();
            for (Future<Optional<R>> result :
                    threads.invokeAll(all.stream().map(task).toList())) {
                result.get().ifPresent(results::add);
            }
            return results;
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception failed ? failed : e;
        } finally {
            threads.shutdownNow();
        }
    }

    interface Call {
        JsonNode send(String path) throws Exception;
    }

    /**
     * Sends a repeatable request about hanging transactions to one of {@link #brokers}. A redirect also works
     * without the rights of a broker, but only if this client can reach that broker.
     */
    JsonNode onBroker(String id, String path, Call call) throws Exception {
        try {
            return call.send(at(id, path));
        } catch (PulsarAdminException failed) {
            if (failed.getStatusCode() != NOT_FORWARDED) {
                throw failed;
            }
            try {
                return call.send(path + "?broker=" + Recoveries.encode(id));
            } catch (PulsarAdminException again) {
                // The first failure names the broker and the reason.
                throw again instanceof PulsarAdminException.ConnectException || again instanceof NoApi ? failed : again;
            }
        }
    }

    /** What follows from the facts of all brokers. This tool has no rule of its own. */
    JsonNode ruling(Collection<String> facts) throws Exception {
        JsonNode ruling = get("ruling?facts=" + Recoveries.encode(String.join(",", new TreeSet<>(facts))));
        // A proxy can pass this request to a broker whose version was not read.
        if (!ruling.has("advice")) {
            throw BrokerReleases.tooOld();
        }
        return ruling;
    }

    JsonNode get(String path) throws Exception {
        return send(new RequestBuilder("GET"), path);
    }

    /** @param body a JSON document, or empty */
    JsonNode post(String path, String body) throws Exception {
        return send(
                new RequestBuilder("POST")
                        .setHeader("Content-Type", "application/json")
                        .setBody(body),
                path);
    }

    private JsonNode send(RequestBuilder request, String path) throws Exception {
        releases.require(path);
        return sendPastStock(request, path);
    }

    /** During an installation, a proxy passes some requests to stock brokers. */
    private JsonNode sendPastStock(RequestBuilder request, String path) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                return sendOnce(request, path);
            } catch (NoApi failed) {
                if (attempt == ATTEMPTS_DURING_UPGRADE) {
                    throw failed;
                }
            }
        }
    }

    private JsonNode sendOnce(RequestBuilder request, String path) throws Exception {
        String url = broker.resolve(PATH + path).toString();
        AuthenticationDataProvider credentials = authentication.getAuthData(broker.getHost());
        if (credentials.hasDataForHttp()) {
            CompletableFuture<Map<String, String>> stage = new CompletableFuture<>();
            authentication.authenticationStage(url, credentials, null, stage);
            authentication
                    .newRequestHeader(url, credentials, stage.get())
                    .forEach(header -> request.setHeader(header.getKey(), header.getValue()));
        }
        try {
            return read(http.executeRequest(request.setUrl(url).build()).get());
        } catch (ExecutionException e) {
            throw new PulsarAdminException.ConnectException(e.getCause());
        }
    }

    /** The request has reached a stock broker. */
    private static final class NoApi extends PulsarAdminException {
        private static final long serialVersionUID = 1L;

        NoApi(String reason) {
            super(reason, null, reason, 404);
        }
    }

    private JsonNode read(Response response) throws PulsarAdminException {
        JsonNode body;
        try {
            body = JSON.readTree(response.getResponseBody(StandardCharsets.UTF_8));
        } catch (JsonProcessingException notFromAckRecovery) {
            body = JSON.createObjectNode();
        }
        if (response.getStatusCode() / 100 == 2) {
            return body;
        }
        if (response.getStatusCode() == 404 && !body.has("error")) {
            throw new NoApi(broker
                    + " does not serve the API of Ack Recovery: install the plug-in and its servlet in the brokers");
        }
        // As when a broker interceptor rejects the request.
        String ofPulsar = body.path("reason").asText(response.getStatusText());
        String reason = Output.escaped(body.path("error").asText(ofPulsar));
        throw new PulsarAdminException(reason, null, reason, response.getStatusCode());
    }
}
