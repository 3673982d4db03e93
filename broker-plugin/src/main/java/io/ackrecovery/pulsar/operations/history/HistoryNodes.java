package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.history.StoredHistory.Found;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreException.NotFoundException;
import org.apache.pulsar.metadata.api.Stat;

/**
 * The records in the metadata store, one node for each. Every write may be repeated.
 *
 * @param maxOfKind how many records of each {@link HistoryFormat#kindOf kind} are kept
 */
record HistoryNodes(MetadataStore store, int maxOfKind) {

    static final String ROOT = OwnNodes.ROOT + "/history";

    /** Four kinds, and room for what is not deleted yet. */
    private static final int KINDS_READ = 5;

    private static final int READS_AT_ONCE = 64;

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

    /** The oldest of each kind beyond its limit. */
    CompletableFuture<List<String>> surplus() {
        return store.getChildrenFromStore(ROOT)
                .thenApply(names -> names.stream()
                        .filter(name -> HistoryFormat.kindOf(name).isPresent())
                        .sorted(Comparator.reverseOrder())
                        .collect(Collectors.groupingBy(HistoryFormat::kindOf))
                        .values()
                        .stream()
                        .flatMap(latestFirst -> latestFirst.stream().skip(maxOfKind))
                        .toList());
    }

    CompletableFuture<Void> delete(String name) {
        return store.delete(ROOT + "/" + name, Optional.empty())
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof NotFoundException
                        ? CompletableFuture.completedFuture(null)
                        : CompletableFuture.failedFuture(failure));
    }

    /** Fails only if the records cannot be listed. */
    CompletableFuture<Found> read(Executor parser) {
        return store.getChildrenFromStore(ROOT).thenCompose(all -> {
            List<String> names = all.stream()
                    .sorted(Comparator.reverseOrder())
                    .limit((long) KINDS_READ * maxOfKind)
                    .toList();
            return Stages.forEach(names, READS_AT_ONCE, this::content)
                    .thenApplyAsync(contents -> parse(names, contents, all.size() - names.size()), parser);
        });
    }

    /** Empty if the node was deleted meanwhile. A failed read counts as a damaged record. */
    private CompletableFuture<Optional<byte[]>> content(String name) {
        return Stages.call(() -> store.get(ROOT + "/" + name))
                .thenApply(found -> found.map(GetResult::getValue))
                .exceptionally(unreadable -> Optional.of(new byte[0]));
    }

    private static Found parse(List<String> names, List<Optional<byte[]>> contents, int unread) {
        List<HistoryRecord> records = new ArrayList<>();
        List<String> unreadable = new ArrayList<>();
        for (int i = 0; i < names.size(); i++) {
            String name = names.get(i);
            contents.get(i)
                    .map(HistoryFormat::read)
                    .ifPresent(read -> read.ifPresentOrElse(records::add, () -> unreadable.add(name)));
        }
        List<String> problems = new ArrayList<>();
        if (!unreadable.isEmpty()) {
            problems.add("Records that are unreadable, or from a later release: " + unreadable.size() + ", such as "
                    + ROOT + "/" + unreadable.get(0) + ".");
        }
        if (unread > 0) {
            problems.add("Records that were not read, because " + ROOT + " has too many: " + unread + ".");
        }
        return new Found(records, problems);
    }
}
