package io.ackrecovery.operations.survey;

import io.oxia.client.api.AsyncOxiaClient;
import io.oxia.client.api.options.GetOption;
import java.lang.reflect.Field;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.impl.oxia.OxiaMetadataStore;

/**
 * Reads a key that Pulsar 5 has written with a partition key. Without that, Oxia looks in the shard of the key itself.
 * The tools have the adapter of Pulsar 4, which cannot pass one, so this uses the adapter's client.
 */
final class OxiaShards {

    private OxiaShards() {}

    /** @param store of Oxia, not wrapped */
    static CompletableFuture<Optional<String>> text(MetadataStore store, String path, String partitionKey) {
        try {
            Field field = OxiaMetadataStore.class.getDeclaredField("client");
            field.setAccessible(true);
            return ((AsyncOxiaClient) field.get(store))
                    .get(path, Set.of(GetOption.PartitionKey(partitionKey)))
                    .thenApply(found -> Optional.ofNullable(found)
                            .map(stored -> new String(stored.value(), StandardCharsets.UTF_8)))
                    .exceptionallyCompose(
                            failure -> CompletableFuture.failedFuture(new MetadataStoreException(failure)));
        } catch (ReflectiveOperationException otherVersion) {
            return CompletableFuture.failedFuture(otherVersion);
        }
    }
}
