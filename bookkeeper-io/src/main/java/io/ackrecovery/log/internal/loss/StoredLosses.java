package io.ackrecovery.log.internal.loss;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.internal.writes.ConditionalWrites;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Keeps the {@link Losses} of each managed ledger. They are not among its properties, because a repair must write them
 * while the managed ledger cannot be opened, and a tenant must not change them. Stages fail with a {@link
 * io.ackrecovery.log.LogUnavailable}.
 *
 * @param store the local metadata store of the Pulsar cluster
 */
public record StoredLosses(MetadataStore store) {

    private static final String ROOT = "/ack-recovery/losses";
    private static final long ABSENT = -1;

    /**
     * Makes no request in a Pulsar cluster that has lost nothing, because the store caches whether a path exists. A
     * managed ledger without losses needs no right, because ZooKeeper refuses only the nodes that exist.
     */
    public CompletableFuture<Losses> of(String managedLedger) {
        return asUnavailable(
                managedLedger,
                () -> store.exists(ROOT)
                        .exceptionally(unknown -> true)
                        .thenCompose(any -> any
                                ? store.get(path(managedLedger)).thenApply(StoredLosses::parse)
                                : completedFuture(Losses.NONE)));
    }

    /** The managed ledgers that have losses. The store caches this list. Fails with the store's own exceptions. */
    public CompletableFuture<Set<String>> managedLedgers() {
        return store.getChildren(ROOT)
                .thenApply(names -> names.stream()
                        .map(name -> URLDecoder.decode(name, StandardCharsets.UTF_8))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /** Like {@link #of}, without a cache. */
    public CompletableFuture<Losses> latest(String managedLedger) {
        return asUnavailable(managedLedger, () -> store.get(path(managedLedger)).thenApply(StoredLosses::parse));
    }

    /** Fails if another broker changes the losses at the same time. Can be repeated. */
    public CompletableFuture<Losses> update(String managedLedger, UnaryOperator<Losses> change) {
        return asUnavailable(
                managedLedger,
                () -> store.get(path(managedLedger)).thenCompose(found -> {
                    Losses changed = change.apply(parse(found));
                    byte[] bytes = LossesFormat.write(changed);
                    long version =
                            found.map(stored -> stored.getStat().getVersion()).orElse(ABSENT);
                    // Not every store creates the parent of a path.
                    return store.put(ROOT, new byte[0], Optional.empty())
                            .thenCompose(root -> ConditionalWrites.put(store, path(managedLedger), bytes, version))
                            .thenApply(written -> changed);
                }));
    }

    public CompletableFuture<Void> delete(String managedLedger) {
        return asUnavailable(managedLedger, () -> store.delete(path(managedLedger), Optional.empty()));
    }

    private static Losses parse(Optional<GetResult> found) {
        return found.map(stored -> LossesFormat.read(stored.getValue())).orElse(Losses.NONE);
    }

    private static String path(String managedLedger) {
        return ROOT + "/" + URLEncoder.encode(managedLedger, StandardCharsets.UTF_8);
    }

    /** The usual classification would take a concurrent change for a new owner of the log. */
    private static <T> CompletableFuture<T> asUnavailable(String managedLedger, Supplier<CompletableFuture<T>> call) {
        return completedFuture(call).thenCompose(Supplier::get).exceptionallyCompose(failure -> {
            Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
            return failedFuture(new LogUnavailable(
                    "log " + managedLedger + ": cannot use " + path(managedLedger) + " in the metadata store: " + cause,
                    cause));
        });
    }
}
