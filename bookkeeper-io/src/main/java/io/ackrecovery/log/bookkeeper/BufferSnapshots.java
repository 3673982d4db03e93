package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;

/**
 * The snapshots of transaction buffers. A broker writes them to a system topic of each namespace, and replays a topic from its last
 * snapshot. Reads each of these system topics once. Thread-safe.
 */
public final class BufferSnapshots {

    /**
     * The property with which the plug-in marks the managed ledger of a topic that has transactions. Without it, nothing would distinguish a
     * topic that has lost its snapshot from one that never had a transaction, whose messages can all be read.
     */
    public static final String HAD_TRANSACTIONS = "ackRecoveryTransactions";

    private static final String SNAPSHOTS = "/__transaction_buffer_snapshot";

    /** Used instead with {@code transactionBufferSegmentedSnapshotEnabled}. */
    private static final String INDEXES = "/__transaction_buffer_snapshot_indexes";

    private static final String COMPACTION_CURSOR = "__compaction";
    private static final String COMPACTED_LEDGER = "CompactedTopicLedger";

    private static final int READ_ENTRIES = 1_000;
    private static final int READ_BYTES = 1 << 20;

    private final StoredMetadata stored;
    private final Map<String, CompletableFuture<Map<String, LogPosition>>> namespaces = new ConcurrentHashMap<>();

    public BufferSnapshots(StoredMetadata stored) {
        this.stored = stored;
    }

    /**
     * The position after which a broker replays the topic; {@link LogPosition#EARLIEST} if there is no readable snapshot.
     *
     * @param topic the name of its managed ledger
     */
    CompletableFuture<LogPosition> replayedAfter(String topic) {
        return ofNamespace(topic).thenApply(snapshots -> snapshots.getOrDefault(topic, LogPosition.EARLIEST));
    }

    /** Whether the topic has, or had, transactions. */
    public CompletableFuture<Boolean> hasTransactions(String topic) {
        return ofNamespace(topic)
                .exceptionally(unavailable -> Map.of())
                .thenCombine(
                        stored.listing(topic),
                        (snapshots, listing) -> snapshots.containsKey(topic)
                                || listing.properties().containsKey(HAD_TRANSACTIONS));
    }

    /** Like {@link #hasTransactions}, but fails if the answer depends on snapshots that are unavailable. */
    public CompletableFuture<Boolean> checkForTransactions(String topic) {
        return stored.properties(topic)
                .thenCompose(properties -> properties.containsKey(HAD_TRANSACTIONS)
                        ? CompletableFuture.completedFuture(true)
                        : ofNamespace(topic).thenApply(snapshots -> snapshots.containsKey(topic)));
    }

    /**
     * Reads the entries of a system topic that a broker's reader needs. Fails with a {@link LogLoss} only if one of
     * them is lost.
     *
     * @param systemTopic the name of its managed ledger
     * @param compactor the client with which the broker writes compacted ledgers, whatever the topic's storage class
     * @param onEntry runs for each entry; an exception from it ends the check
     */
    public CompletableFuture<Void> checkReadable(String systemTopic, BookKeeper compactor, Runnable onEntry) {
        return stored.cursor(systemTopic, COMPACTION_CURSOR).thenCompose(compaction -> {
            Optional<Long> before = compaction.property(COMPACTED_LEDGER);
            LogPosition horizon = before.isPresent() ? compaction.markDelete() : LogPosition.EARLIEST;
            CompletableFuture<Void> read = before.map(ledger -> checkCompacted(ledger, compactor, onEntry))
                    .orElse(CompletableFuture.completedFuture(null))
                    .thenCompose(none -> logs(stored).open(systemTopic, Set.of()))
                    .thenCompose(log -> readFrom(log, horizon.next(), entry -> onEntry.run())
                            .whenComplete((none, failure) -> log.close()));
            // A compaction deletes the ledgers that it has replaced.
            return read.exceptionallyCompose(failure -> compactedLedger(systemTopic)
                    .thenCompose(after -> after.equals(before) ? read : CompletableFuture.completedFuture(null)));
        });
    }

    private CompletableFuture<Void> checkCompacted(long ledger, BookKeeper compactor, Runnable onEntry) {
        StoredMetadata compacted = new StoredMetadata(stored.metaStore(), compactor, new ManagedLedgerConfig());
        return compacted
                .entries(ledger)
                .thenCompose(found -> found.isPresent()
                        ? readAll(logs(compacted).openLedger(ledger), entry -> onEntry.run())
                        : CompletableFuture.failedFuture(
                                new LedgerLost("compacted ledger " + ledger + " does not exist", null, null)));
    }

    private CompletableFuture<Map<String, LogPosition>> ofNamespace(String topic) {
        String namespace = topic.substring(0, topic.lastIndexOf('/'));
        CompletableFuture<Map<String, LogPosition>> snapshots = namespaces.computeIfAbsent(namespace, this::read);
        snapshots.exceptionally(unavailable -> {
            namespaces.remove(namespace, snapshots);
            return null;
        });
        return snapshots;
    }

    private CompletableFuture<Map<String, LogPosition>> read(String namespace) {
        Map<String, LogPosition> found = new ConcurrentHashMap<>();
        return read(namespace + SNAPSHOTS, new SnapshotDecoder(false, found))
                .thenCompose(none -> read(namespace + INDEXES, new SnapshotDecoder(true, found)))
                .thenApply(none -> found);
    }

    /** Reads once more if the topic was compacted in the meantime, because its owner then deletes the ledgers that we were reading. */
    private CompletableFuture<Void> read(String systemTopic, SnapshotDecoder decoder) {
        CompletableFuture<Void> read = compactedLedger(systemTopic)
                .thenCompose(before -> read(systemTopic, before, decoder)
                        .thenCompose(none -> compactedLedger(systemTopic))
                        .thenCompose(after -> after.equals(before)
                                ? CompletableFuture.completedFuture(null)
                                : read(systemTopic, after, decoder)));
        return ignoringLoss(systemTopic, read);
    }

    private CompletableFuture<Optional<Long>> compactedLedger(String systemTopic) {
        return stored.cursor(systemTopic, COMPACTION_CURSOR)
                .thenApply(compaction -> compaction.property(COMPACTED_LEDGER));
    }

    private CompletableFuture<Void> read(String systemTopic, Optional<Long> compacted, SnapshotDecoder decoder) {
        CompletableFuture<Void> read = compacted
                .map(ledger -> readAll(compactedLedgers().openLedger(ledger), decoder::addCompacted))
                .orElse(CompletableFuture.completedFuture(null))
                .thenCompose(none -> readAll(logs(stored).open(systemTopic, Set.of()), decoder::add));
        return ignoringLoss(systemTopic, read);
    }

    /** Like the plug-in, ignores snapshots that are lost: their topics are read from the first message. */
    private static CompletableFuture<Void> ignoringLoss(String systemTopic, CompletableFuture<Void> read) {
        return Stages.orElse(
                Stages.classified(read, FailureContext.of(systemTopic, "read the snapshots of transactions")),
                failure -> !(failure instanceof LogUnavailable),
                null);
    }

    /** Their password is always empty. */
    private ReadOnlyLogs compactedLedgers() {
        return logs(new StoredMetadata(stored.metaStore(), stored.client(), new ManagedLedgerConfig()));
    }

    private static ReadOnlyLogs logs(StoredMetadata metadata) {
        return new ReadOnlyLogs(
                metadata, new BatchReads(ReadSettings.DEFAULT.withoutBatches(), CompletableFuture::new));
    }

    private static CompletableFuture<Void> readAll(CompletionStage<PendingAckLog> opened, Consumer<ByteBuf> entries) {
        return opened.toCompletableFuture()
                .thenCompose(log -> readFrom(log, log.first(), entries).whenComplete((none, failure) -> log.close()));
    }

    private static CompletableFuture<Void> readFrom(PendingAckLog log, LogPosition from, Consumer<ByteBuf> entries) {
        return log.read(from, READ_ENTRIES, READ_BYTES).toCompletableFuture().thenCompose(batch -> {
            batch.entries().forEach(entry -> entries.accept(Unpooled.wrappedBuffer(entry.payload())));
            return batch.entries().isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : readFrom(log, batch.next(), entries);
        });
    }
}
