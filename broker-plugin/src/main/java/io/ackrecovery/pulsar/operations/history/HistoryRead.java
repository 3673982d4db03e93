package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.history.EndRecords;
import io.ackrecovery.admin.history.HistoryQuery;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.admin.history.StoredHistory.Found;
import io.ackrecovery.log.bookkeeper.Stages;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Answers one query. Reads the latest records first, and none whose name rules it out. Used once. */
final class HistoryRead {

    private static final int AT_ONCE = 64;

    private final HistoryNodes nodes;
    private final HistoryQuery query;
    private final Executor parser;
    private final List<HistoryRecord> records = new ArrayList<>();
    private final List<String> unreadable = new ArrayList<>();

    HistoryRead(HistoryNodes nodes, HistoryQuery query, Executor parser) {
        this.nodes = nodes;
        this.query = query;
        this.parser = parser;
    }

    /** Fails only if the records cannot be listed. */
    CompletableFuture<Found> run() {
        return nodes.names()
                .thenComposeAsync(
                        all -> {
                            List<String> wanted = all.stream()
                                    .filter(name -> HistoryNames.mayMatch(name, query))
                                    .sorted(Comparator.reverseOrder())
                                    .toList();
                            // One more kind leaves room for what is not deleted yet.
                            int max = Math.min(wanted.size(), (HistoryNames.KIND_COUNT + 1) * nodes.maxOfKind());
                            return readFrom(wanted.subList(0, max), 0)
                                    .thenApply(done -> result(all, wanted.size() - max));
                        },
                        parser);
    }

    /** The rounds double while records do not match, so that their number stays small. */
    private CompletableFuture<Void> readFrom(List<String> names, int next) {
        List<HistoryRecord> selected = query.select(records);
        if (next == names.size() || selected.size() == query.limit()) {
            return read(otherParts(selected, names.subList(next, names.size())));
        }
        int count = Math.min(names.size() - next, Math.max(query.limit() - selected.size(), next - selected.size()));
        return read(names.subList(next, next + count)).thenCompose(done -> readFrom(names, next + count));
    }

    /** Each broker stores its own part of an end, so an earlier record can belong to a selected one. */
    private static List<String> otherParts(List<HistoryRecord> selected, List<String> unread) {
        Instant earliest = selected.stream()
                .filter(record -> record.transaction() != null)
                .map(record -> record.time().minus(EndRecords.ONE_COMMAND))
                .min(Comparator.naturalOrder())
                .orElse(Instant.MAX);
        return unread.stream()
                .filter(name -> HistoryNames.kindOf(name).equals(Optional.of(HistoryNames.END))
                        && HistoryNames.timeOf(name).isAfter(earliest))
                .toList();
    }

    private CompletableFuture<Void> read(List<String> names) {
        return Stages.forEach(names, AT_ONCE, nodes::content)
                .thenAcceptAsync(
                        contents -> {
                            for (int i = 0; i < names.size(); i++) {
                                String name = names.get(i);
                                contents.get(i)
                                        .map(HistoryFormat::read)
                                        .ifPresent(
                                                read -> read.ifPresentOrElse(records::add, () -> unreadable.add(name)));
                            }
                        },
                        parser);
    }

    private Found result(List<String> all, int beyondLimit) {
        List<HistoryRecord> selected = query.select(records);
        List<String> problems = new ArrayList<>();
        if (!unreadable.isEmpty()) {
            problems.add("Records that are unreadable, or from a later release: " + unreadable.size() + ", such as "
                    + HistoryNodes.ROOT + "/" + unreadable.get(0) + ".");
        }
        if (beyondLimit > 0 && selected.size() < query.limit()) {
            problems.add(
                    "Records that were not read, because " + HistoryNodes.ROOT + " has too many: " + beyondLimit + ".");
        }
        return new Found(selected, problems, nodes.dropped(all));
    }
}
