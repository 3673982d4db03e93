package io.ackrecovery.pulsar.operations.hanging.evidence;

import io.ackrecovery.operations.hanging.ScalableRecords;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;

/** Reads with a partition key where Pulsar offers that. The API is public, but the plug-in is compiled without it. */
record ShardedMetadata(MetadataStore store) implements ScalableRecords.Metadata {

    private static final String PARTITION_KEY = "org.apache.pulsar.metadata.api.Option$PartitionKey";

    @Override
    public CompletableFuture<Optional<String>> text(String path, Optional<String> partitionKey) {
        return partitionKey
                .map(key -> get(path, key))
                .orElseGet(() -> store.get(path))
                .thenApply(found -> found.map(stored -> new String(stored.getValue(), StandardCharsets.UTF_8)));
    }

    @SuppressWarnings("unchecked") // Both overloads of get have this result.
    private CompletableFuture<Optional<GetResult>> get(String path, String partitionKey) {
        try {
            Object option = Class.forName(PARTITION_KEY, true, MetadataStore.class.getClassLoader())
                    .getConstructor(String.class)
                    .newInstance(partitionKey);
            return (CompletableFuture<Optional<GetResult>>) MetadataStore.class
                    .getMethod("get", String.class, Set.class)
                    .invoke(store, path, Set.of(option));
        } catch (ClassNotFoundException | NoSuchMethodException notOffered) {
            return store.get(path);
        } catch (ReflectiveOperationException failure) {
            return CompletableFuture.failedFuture(failure);
        }
    }
}
