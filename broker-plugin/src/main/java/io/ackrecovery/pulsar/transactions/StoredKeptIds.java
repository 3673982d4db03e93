package io.ackrecovery.pulsar.transactions;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ackrecovery.log.internal.writes.ConditionalWrites;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.store.internal.KeptIds;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;

/** The {@link KeptIds} of a coordinator in the metadata store. Only the broker that has the coordinator writes them. */
public record StoredKeptIds(MetadataStore store, long coordinator) {

    private static final long ABSENT = -1;

    public static StoredKeptIds of(PulsarService broker, long coordinator) {
        return new StoredKeptIds(OwnNodes.of(broker), coordinator);
    }

    /** Sees every write that has completed, also one of another broker through another server of the store. */
    public CompletableFuture<KeptIds> read() {
        return sync().thenCompose(current -> readAfterSync());
    }

    /** The first half of {@link #read}. Later reads of other nodes are as current. */
    public CompletableFuture<Void> sync() {
        return StockInternals.sync(store, path());
    }

    /** The second half of {@link #read}. */
    public CompletableFuture<KeptIds> readAfterSync() {
        return store.get(path()).thenApply(this::parse);
    }

    /** Fails if another broker changes them at the same time. Can be repeated. */
    public CompletableFuture<Void> update(UnaryOperator<KeptIds> change) {
        return store.get(path())
                .thenCompose(found -> ConditionalWrites.put(
                        store,
                        path(),
                        change.apply(parse(found)).text().getBytes(UTF_8),
                        found.map(stored -> stored.getStat().getVersion()).orElse(ABSENT)))
                .thenRun(() -> {});
    }

    private KeptIds parse(Optional<GetResult> found) {
        try {
            return found.map(stored -> KeptIds.parse(new String(stored.getValue(), UTF_8)))
                    .orElse(KeptIds.NONE);
        } catch (IllegalArgumentException malformed) {
            throw new IllegalStateException("cannot use " + path() + ": " + malformed.getMessage(), malformed);
        }
    }

    private String path() {
        return KeptIds.pathOf(coordinator);
    }
}
