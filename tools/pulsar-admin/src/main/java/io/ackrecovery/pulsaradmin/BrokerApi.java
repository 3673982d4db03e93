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
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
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

    private static final String PATH = "/admin/v3/ack-recovery/api/v1/";
    private static final ObjectMapper JSON = new ObjectMapper();

    private final AsyncHttpConnector http;
    private final Authentication authentication;
    private final URI broker;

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

    /** The ids of the running brokers, to which the parameter {@code broker} redirects a request. */
    List<String> brokers() throws Exception {
        List<String> ids = new ArrayList<>();
        get("brokers").path("brokers").forEach(id -> ids.add(id.asText()));
        if (ids.isEmpty()) {
            throw AckRecoveryCommands.refusal("No broker is registered in the metadata store; try again later");
        }
        return ids;
    }

    /** What follows from the facts of all brokers. This tool has no rule of its own. */
    JsonNode ruling(Collection<String> facts) throws Exception {
        return get("ruling?facts=" + Recoveries.encode(String.join(",", new TreeSet<>(facts))));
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
        String reason = response.getStatusCode() == 404 && !body.has("error")
                ? broker + " does not serve the API of Ack Recovery: install the plug-in and its servlet in the brokers"
                : Output.escaped(body.path("error").asText(response.getStatusText()));
        throw new PulsarAdminException(reason, null, reason, response.getStatusCode());
    }
}
