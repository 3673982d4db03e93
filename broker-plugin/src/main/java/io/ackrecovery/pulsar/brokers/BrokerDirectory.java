package io.ackrecovery.pulsar.brokers;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.admin.recoveries.Refusal;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;

/** The running brokers, as each of Pulsar's load managers registers them in the metadata store. */
public record BrokerDirectory(MetadataStore store) {

    private static final String ROOT = "/loadbalance/brokers";
    private static final ObjectMapper JSON = new ObjectMapper();

    public CompletableFuture<List<String>> ids() {
        return store.getChildren(ROOT);
    }

    /** Never leads a client from TLS to a port without it, because the client sends its credentials there. */
    public CompletableFuture<String> webUrl(String id, boolean secure) {
        return ids().thenCompose(ids -> ids.contains(id)
                        ? store.get(ROOT + "/" + id)
                        : CompletableFuture.completedFuture(Optional.<GetResult>empty()))
                .thenApply(found -> {
                    JsonNode urls = parse(found.orElseThrow(() -> new Refusal(404, "no running broker has this id")));
                    JsonNode url = urls.path(
                            secure || !urls.hasNonNull("webServiceUrl") ? "webServiceUrlTls" : "webServiceUrl");
                    if (!url.isTextual()) {
                        throw new Refusal(404, "broker " + id + " has no web port with TLS");
                    }
                    return url.textValue();
                });
    }

    private static JsonNode parse(GetResult registration) {
        try {
            return JSON.readTree(registration.getValue());
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }
}
