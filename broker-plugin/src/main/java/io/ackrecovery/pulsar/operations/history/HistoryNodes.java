package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreException.NotFoundException;
import org.apache.pulsar.metadata.api.Stat;

/**
 * The records in the metadata store, one node for each. Every write may be repeated.
 *
 * @param maxOfKind how many records of each {@link HistoryNames#kindOf kind} are kept
 */
record HistoryNodes(MetadataStore store, int maxOfKind) {

    static final String ROOT = OwnNodes.ROOT + "/history";

    /** Not every store creates the parent of a path. */
    CompletableFuture<Stat> createRoot() {
        return put(ROOT, new byte[0]);
    }

    CompletableFuture<Stat> write(String name, HistoryRecord record) {
        return put(ROOT + "/" + name, HistoryFormat.write(record));
    }

    private CompletableFuture<Stat> put(String path, byte[] content) {
        return store.put(path, content, Optional.empty());
    }

    CompletableFuture<List<String>> names() {
        return store.getChildrenFromStore(ROOT);
    }

    /** The oldest of each kind beyond its limit. */
    CompletableFuture<List<String>> surplus() {
        return names().thenApply(names -> byKind(names).values().stream()
                .flatMap(latestFirst -> latestFirst.stream().skip(maxOfKind))
                .toList());
    }

    /** A sentence for each kind that has reached its limit. */
    List<String> dropped(List<String> names) {
        return byKind(names).entrySet().stream()
                .filter(kind -> kind.getValue().size() >= maxOfKind)
                .map(kind -> "Only the latest " + maxOfKind + " records of " + HistoryNames.describe(kind.getKey())
                        + " are kept. Any before "
                        + HistoryNames.timeOf(
                                kind.getValue().get(kind.getValue().size() - 1)) + " were dropped.")
                .toList();
    }

    private static Map<String, List<String>> byKind(List<String> names) {
        return names.stream()
                .filter(name -> HistoryNames.kindOf(name).isPresent())
                .sorted(Comparator.reverseOrder())
                .collect(Collectors.groupingBy(
                        name -> HistoryNames.kindOf(name).orElseThrow(), TreeMap::new, Collectors.toList()));
    }

    CompletableFuture<Void> delete(String name) {
        return store.delete(ROOT + "/" + name, Optional.empty())
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof NotFoundException
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    /** The stored record that differs from this name only in its time. */
    CompletableFuture<Optional<HistoryRecord>> findSame(String name) {
        return names().thenCompose(all -> all.stream()
                .filter(each -> HistoryNames.differOnlyInTime(each, name))
                .findFirst()
                .map(same -> content(same).thenApply(bytes -> bytes.flatMap(HistoryFormat::read)))
                .orElseGet(() -> CompletableFuture.completedFuture(Optional.empty())));
    }

    /** Empty if the node was deleted meanwhile. A failed read counts as a damaged record. */
    CompletableFuture<Optional<byte[]>> content(String name) {
        return Stages.call(() -> store.get(ROOT + "/" + name))
                .thenApply(found -> found.map(GetResult::getValue))
                .exceptionally(unreadable -> Optional.of(new byte[0]));
    }
}
