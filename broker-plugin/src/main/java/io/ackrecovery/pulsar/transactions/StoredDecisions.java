package io.ackrecovery.pulsar.transactions;

import com.google.common.primitives.Longs;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.TxnId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * What operators have decided, in the metadata store. It keeps a command that was interrupted, or one on another
 * broker, from ending the rest of a transaction the other way.
 */
public final class StoredDecisions {

    private static final String ROOT = Decision.ROOT;
    private static final Optional<Long> ONLY_IF_ABSENT = Optional.of(-1L);

    /** Their names must fit into one answer of ZooKeeper, by default 1 MiB. */
    private static final int MAX_DECISIONS = 40_000;

    private static final int REQUESTS_AT_ONCE = 16;

    /** The store of a loaded coordinator, which has read the earlier decisions during its replay. */
    public interface Listener {
        void onStored(TxnID transaction, Decision decision);
    }

    private final MetadataStore store;
    private final int max;

    /** Concurrent writes share it, because it reads the names of all decisions. */
    private CompletableFuture<?> preparing = CompletableFuture.completedFuture(null);

    /** @param max further decisions are refused. None is deleted, because a topic that has not loaded since may need it */
    public StoredDecisions(MetadataStore store, int max) {
        this.store = store;
        this.max = max;
    }

    public static StoredDecisions of(PulsarService broker) {
        return new StoredDecisions(OwnNodes.of(broker), MAX_DECISIONS);
    }

    public CompletableFuture<Optional<Decision>> get(TxnID transaction) {
        return store.get(path(transaction)).thenApply(found -> found.map(stored -> Decision.valueOf(text(stored))));
    }

    /** Returns those of the transactions that have a decision. Takes one request. */
    CompletableFuture<List<TxnId>> decided(List<TxnId> transactions) {
        return store.getChildrenFromStore(ROOT).thenApply(names -> {
            Set<String> paths = names.stream().map(name -> ROOT + "/" + name).collect(Collectors.toSet());
            return transactions.stream()
                    .filter(id -> paths.contains(Decision.pathOf(id)))
                    .toList();
        });
    }

    /** Returns those of the transactions whose commit is stored. Takes one request unless some have a decision. */
    public CompletableFuture<List<TxnId>> committed(List<TxnId> transactions) {
        if (transactions.isEmpty()) {
            return CompletableFuture.completedFuture(transactions);
        }
        return decided(transactions)
                .thenCompose(decided -> Stages.forEach(
                        decided,
                        REQUESTS_AT_ONCE,
                        id -> store.get(Decision.pathOf(id))
                                .thenApply(found -> found.filter(
                                                stored -> text(stored).equals(Decision.COMMIT.name()))
                                        .map(commit -> id))))
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /**
     * The highest number of this coordinator that has a decision and that its counter can reach, or -1. Makes no request
     * in a Pulsar cluster without decisions, because the store caches whether a path exists.
     */
    public CompletableFuture<Long> highestOf(long coordinator) {
        String prefix = coordinator + "-";
        return store.exists(ROOT)
                .thenCompose(any ->
                        any ? store.getChildrenFromStore(ROOT) : CompletableFuture.completedFuture(List.<String>of()))
                .thenApply(names -> names.stream()
                        .filter(name -> name.startsWith(prefix))
                        .map(name -> Longs.tryParse(name.substring(prefix.length())))
                        .filter(number -> number != null && !TransactionCounter.isOutOfReach(number))
                        .reduce(-1L, Math::max));
    }

    private static String text(GetResult stored) {
        return new String(stored.getValue(), StandardCharsets.UTF_8);
    }

    /** Returns the decision that was stored first. */
    public CompletableFuture<Decision> putIfAbsent(TxnID transaction, Decision decision) {
        return prepare()
                .thenCompose(root ->
                        store.put(path(transaction), decision.name().getBytes(StandardCharsets.UTF_8), ONLY_IF_ABSENT))
                .thenApply(stored -> decision)
                .exceptionallyCompose(failure ->
                        get(transaction).thenApply(first -> first.orElseThrow(() -> new CompletionException(failure))));
    }

    /** For a decision that a marker or the coordinator has proved wrong. */
    public CompletableFuture<Void> replace(TxnID transaction, Decision decision) {
        return store.put(path(transaction), decision.name().getBytes(StandardCharsets.UTF_8), Optional.empty())
                .thenApply(stored -> null);
    }

    private synchronized CompletableFuture<?> prepare() {
        if (preparing.isDone()) {
            // Not every store creates the parent of a path.
            preparing = requireRoom()
                    .thenCompose(room -> store.put(ROOT, new byte[0], Optional.empty()))
                    .orTimeout(1, TimeUnit.MINUTES);
        }
        return preparing;
    }

    private CompletableFuture<Void> requireRoom() {
        return store.getChildrenFromStore(ROOT).thenAccept(names -> {
            if (names.size() >= max) {
                throw new IllegalStateException("the metadata store has " + names.size() + " decisions in " + ROOT
                        + "; delete some as docs/stored-data.md#delete-stored-decisions says");
            }
        });
    }

    private static String path(TxnID transaction) {
        return Decision.pathOf(TxnIds.fromPulsar(transaction));
    }
}
