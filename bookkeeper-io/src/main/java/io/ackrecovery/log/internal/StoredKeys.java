package io.ackrecovery.log.internal;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.apache.pulsar.metadata.api.MetadataStore;

/** Looks up keys of a metadata store that contain the names of topics or subscriptions. */
public final class StoredKeys {

    /** Oxia, etcd and RocksDB store the names {@code .} and {@code ..}. ZooKeeper fails each request with one. */
    private static final Pattern DOTS = Pattern.compile("/\\.\\.?(/|\\z)");

    private StoredKeys() {}

    /** Like {@link MetadataStore#exists}, and false for a key that ZooKeeper cannot have. */
    public static CompletableFuture<Boolean> exists(MetadataStore store, String path) {
        if (!DOTS.matcher(path).find()) {
            // Unlike exists, a get shares its request with other reads.
            return store.get(path).thenApply(Optional::isPresent);
        }
        int slash = path.lastIndexOf('/');
        String parent = path.substring(0, slash);
        return (DOTS.matcher(parent).find() ? exists(store, parent) : completedFuture(true))
                .thenCompose(canBeListed -> canBeListed
                        ? store.getChildren(parent).thenApply(names -> names.contains(path.substring(slash + 1)))
                        : completedFuture(false));
    }
}
