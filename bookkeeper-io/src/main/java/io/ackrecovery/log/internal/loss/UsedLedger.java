package io.ackrecovery.log.internal.loss;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import com.google.common.primitives.Longs;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.internal.writes.ConditionalWrites;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * The newest ledger of a coordinator that has had an append. Nothing else distinguishes a lost last ledger from one
 * whose creation has failed, once the bookies have collected it. It is no property of the log, because a lost answer
 * to such a write fences the log. Thread-safe.
 */
public final class UsedLedger {

    private static final long ABSENT = -1;

    private final MetadataStore store;
    private final String log;

    private volatile Optional<GetResult> lastRead = Optional.empty();

    /** @param store the local metadata store of the Pulsar cluster */
    public UsedLedger(MetadataStore store, String log) {
        this.store = store;
        this.log = log;
    }

    /** Empty for the other kinds of log, and for a coordinator that has had no append since the installation. */
    public CompletableFuture<Set<Long>> read() {
        return LogKind.of(log) == LogKind.COORDINATOR
                ? store.get(path()).thenApply(found -> {
                    lastRead = found;
                    return lastRead();
                })
                : completedFuture(Set.of());
    }

    /** The result of the latest {@link #read}. */
    public Set<Long> lastRead() {
        return parse(lastRead).map(Set::of).orElse(Set.of());
    }

    /** Empties the node, unless it was written after the latest {@link #read}. */
    public CompletableFuture<?> clear() {
        long version = versionOf(lastRead);
        return ConditionalWrites.checked(
                store.put(path(), new byte[0], Optional.of(version)),
                () -> store.get(path()),
                now -> versionOf(now) != version);
    }

    /**
     * Keeps a newer ledger that the next owner of the log has stored since the last {@link #read}. One that was there
     * before can be higher only if it is left from a deleted Pulsar cluster. Can be repeated after a failure.
     */
    public CompletableFuture<?> replaceBy(long ledger) {
        return store.get(path())
                .thenCompose(found -> parse(found)
                                .filter(stored ->
                                        stored >= ledger && !lastRead().contains(stored))
                                .isPresent()
                        ? completedFuture(null)
                        : ConditionalWrites.put(
                                store, path(), String.valueOf(ledger).getBytes(UTF_8), versionOf(found)));
    }

    private static long versionOf(Optional<GetResult> found) {
        return found.map(stored -> stored.getStat().getVersion()).orElse(ABSENT);
    }

    /** An empty or malformed node counts as none, and the next append replaces it. */
    private static Optional<Long> parse(Optional<GetResult> found) {
        return found.map(stored -> Longs.tryParse(new String(stored.getValue(), UTF_8)));
    }

    private String path() {
        return "/ack-recovery/used-ledgers/" + log.substring(log.lastIndexOf('_') + 1);
    }
}
