package io.ackrecovery.pulsar.transactions;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.TxnId;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.Stat;

/**
 * The transactions of one coordinator that were open in a topic or subscription when a repair gave up records of its
 * log. The coordinator takes those that it has forgotten back as in doubt. So no low-water mark passes them, and they
 * are listed until an operator ends them. Each is an empty node, {@code /ack-recovery/forgotten/COORDINATOR-NUMBER}.
 * Thread-safe.
 */
public final class ForgottenTransactions {

    private static final String ROOT = "/ack-recovery/forgotten";
    private static final int AT_ONCE = 16;

    private final MetadataStore store;
    private final long coordinator;
    private volatile Set<TxnId> lastRead = Set.of();

    /** @param store the local metadata store of the Pulsar cluster */
    public ForgottenTransactions(MetadataStore store, long coordinator) {
        this.store = store;
        this.coordinator = coordinator;
    }

    /** Makes no request in a Pulsar cluster that has lost nothing, because the store caches whether a path exists. */
    public CompletableFuture<Set<TxnId>> read() {
        String prefix = coordinator + "-";
        return store.exists(ROOT)
                .thenCompose(any -> any ? store.getChildrenFromStore(ROOT) : completedFuture(List.<String>of()))
                .thenApply(names -> lastRead = names.stream()
                        .filter(name -> name.matches(prefix + "\\d{1,18}"))
                        .map(name -> new TxnId(coordinator, Long.parseLong(name.substring(prefix.length()))))
                        .collect(Collectors.toUnmodifiableSet()));
    }

    /** The result of the latest {@link #read}. */
    public Set<TxnId> lastRead() {
        return lastRead;
    }

    /** Removes a transaction that was read, in the background. After a failure, the next load lists it again. */
    public void onEnded(TxnId transaction) {
        if (lastRead.contains(transaction)) {
            Future<?> unused = remove(List.of(transaction));
        }
    }

    /**
     * Whether a stored number, of which the log has no record, cannot be one that this coordinator has forgotten. It has
     * not assigned the number, or has lost nothing since. A counter that has made no skip shows that only together with
     * {@code hasOnlyStaleLosses}, because a stock broker passes lost records without moving it.
     *
     * @param counter after the replay and its skips
     * @param hasOnlyStaleLosses whether the log has stored losses, and all of them are of a deleted Pulsar cluster
     */
    public static boolean isStale(long number, TransactionCounter counter, boolean hasOnlyStaleLosses) {
        return !counter.hasAssigned(number) || (hasOnlyStaleLosses && !counter.hasSkippedSince(number));
    }

    /** Stores those that belong to this coordinator. They take effect at its next load. */
    public CompletableFuture<?> add(Collection<TxnId> open) {
        List<String> paths = pathsOf(open);
        // Not every store creates the parent of a path.
        return paths.isEmpty()
                ? completedFuture(paths)
                : create(ROOT).thenCompose(root -> Stages.forEach(paths, AT_ONCE, this::create));
    }

    public CompletableFuture<?> remove(Collection<TxnId> ended) {
        return Stages.forEach(pathsOf(ended), AT_ONCE, path -> store.deleteIfExists(path, Optional.empty()));
    }

    private CompletableFuture<Stat> create(String path) {
        return store.put(path, new byte[0], Optional.empty());
    }

    private List<String> pathsOf(Collection<TxnId> transactions) {
        return transactions.stream()
                .filter(id -> id.mostBits() == coordinator)
                .map(id -> ROOT + "/" + coordinator + "-" + id.leastBits())
                .toList();
    }
}
