package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Cursor;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.CursorState;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Listing;
import io.ackrecovery.log.metadata.ProtobufMetadata;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerException.MetadataNotFoundException;
import org.apache.bookkeeper.mledger.impl.MetaStore;

/**
 * Reads the metadata of managed ledgers and cursors that may have another owner. Writes nothing. Fails with the
 * exceptions of the libraries.
 *
 * @param metaStore metadata store of the managed ledgers
 * @param client reads the ledgers
 * @param config provides the password, digest type and offloader of the ledgers
 */
public record StoredMetadata(MetaStore metaStore, BookKeeper client, ManagedLedgerConfig config) {

    /** For the version of Pulsar that this program or broker has. */
    static final ManagedLedgerMetadata FORMAT = hasProtobuf() ? new ProtobufMetadata() : new LightProtoMetadata();

    private static boolean hasProtobuf() {
        try {
            Class.forName("org.apache.bookkeeper.mledger.proto.MLDataFormats", false, MetaStore.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException later) {
            return false;
        }
    }

    /** Fails with {@link MetadataNotFoundException} if the managed ledger does not exist. */
    static CompletableFuture<Listing> listed(MetaStore metaStore, String log) {
        return Stages.call(() -> FORMAT.listing(metaStore, log));
    }

    /**
     * The ledgers as listed. The number of entries in an open ledger is unknown. Fails with {@link
     * MetadataNotFoundException} if the log does not exist.
     */
    public CompletableFuture<List<Ledger>> ledgers(String log) {
        return listed(metaStore, log).thenApply(Listing::ledgers);
    }

    /** The properties of a managed ledger; empty if it does not exist. */
    public CompletableFuture<Map<String, String>> properties(String log) {
        return listing(log).thenApply(Listing::properties);
    }

    /** The skips that are stored in the log of a subscription or coordinator. */
    public CompletableFuture<ApprovedGaps> approved(String log) {
        return properties(log).thenApply(all -> StoredApprovals.read(log, all, LogPosition.EARLIEST));
    }

    /** Empty if the log does not exist. */
    CompletableFuture<Listing> listing(String log) {
        return orIfAbsent(listed(metaStore, log), new Listing(List.of(), Map.of()));
    }

    private static <T> CompletableFuture<T> orIfAbsent(CompletableFuture<T> answer, T otherwise) {
        return Stages.orElse(answer, MetadataNotFoundException.class::isInstance, otherwise);
    }

    /** The metadata of a ledger in BookKeeper; empty if the ledger does not exist. */
    public CompletableFuture<Optional<LedgerMetadata>> ledgerMetadata(long ledger) {
        return Stages.orElse(
                Stages.call(() -> client.getLedgerMetadata(ledger)).thenApply(Optional::of),
                StoredMetadata::isLedgerLost,
                Optional.empty());
    }

    /**
     * The mark-delete position that an owner of the cursor would find; {@link LogPosition#EARLIEST} if the cursor does
     * not exist.
     */
    public CompletableFuture<LogPosition> markDelete(String log, String cursor) {
        return cursor(log, cursor).thenApply(StoredCursor::markDelete);
    }

    /** The cursor as an owner would find it; {@link StoredCursor#NONE} if it does not exist. */
    public CompletableFuture<StoredCursor> cursor(String log, String cursor) {
        // The owner deletes the ledger of a cursor when it starts another one or closes the cursor, which can happen
        // between our two reads.
        CompletableFuture<StoredCursor> found = metadata(log, cursor)
                .thenCompose(this::current)
                .exceptionallyCompose(failure -> FailureClassifier.isLoss(failure)
                        ? metadata(log, cursor).thenCompose(this::currentOrStored)
                        : CompletableFuture.failedFuture(failure));
        return orIfAbsent(found, StoredCursor.NONE);
    }

    /**
     * Like {@link #markDelete}, but without reading the ledger of the cursor. The metadata store has the position only
     * after a clean close: {@link LogPosition#EARLIEST} while the cursor is open.
     */
    CompletableFuture<LogPosition> storedMarkDelete(String log, String cursor) {
        return orIfAbsent(
                metadata(log, cursor)
                        .thenApply(found -> isClosed(found)
                                ? Positions.fromManagedLedger(found.state().markDelete())
                                : LogPosition.EARLIEST),
                LogPosition.EARLIEST);
    }

    /**
     * The position in the metadata store, to which an owner returns if the ledger of the cursor is lost; {@link
     * LogPosition#EARLIEST} if the cursor does not exist.
     */
    public CompletableFuture<LogPosition> rewindPosition(String log, String cursor) {
        return orIfAbsent(
                metadata(log, cursor)
                        .thenApply(found ->
                                Positions.fromManagedLedger(found.state().markDelete())),
                LogPosition.EARLIEST);
    }

    /** The format of this version of Pulsar, for a caller that must write. */
    public ManagedLedgerMetadata format() {
        return FORMAT;
    }

    /** The ledger with the latest states of a cursor; empty if the metadata store has the latest. */
    public CompletableFuture<Optional<Long>> cursorLedger(String log, String cursor) {
        return orIfAbsent(
                metadata(log, cursor)
                        .thenApply(found -> isClosed(found) ? Optional.empty() : Optional.of(found.ledgerId())),
                Optional.empty());
    }

    /** The result of the topic's last compaction; empty if there is none. */
    public CompletableFuture<Optional<Long>> compactedLedger(String topic) {
        return cursor(topic, SnapshotTopics.COMPACTION_CURSOR)
                .thenApply(cursor -> cursor.property(SnapshotTopics.COMPACTED_LEDGER));
    }

    private CompletableFuture<Cursor> metadata(String log, String cursor) {
        return Stages.call(() -> FORMAT.cursor(metaStore, log, cursor));
    }

    private static boolean isClosed(Cursor cursor) {
        return cursor.ledgerId() == -1;
    }

    /** If the ledger of the cursor is lost, the state in the metadata store applies. */
    private CompletableFuture<StoredCursor> currentOrStored(Cursor cursor) {
        return Stages.orElse(current(cursor), FailureClassifier::isLoss, StoredCursor.of(cursor.state()));
    }

    private CompletableFuture<StoredCursor> current(Cursor cursor) {
        if (isClosed(cursor)) {
            return CompletableFuture.completedFuture(StoredCursor.of(cursor.state()));
        }
        return withHandle(
                        new LogPosition(cursor.ledgerId(), -1),
                        handle -> LastEntry.of(client, handle).thenCompose(entry -> stateAt(handle, entry)))
                .thenApply(state -> StoredCursor.of(state.orElse(cursor.state())));
    }

    private static CompletableFuture<Optional<CursorState>> stateAt(ReadHandle handle, long entry) {
        return entry < 0
                ? CompletableFuture.completedFuture(Optional.empty())
                : payload(handle, entry).thenApply(payload -> Optional.of(FORMAT.cursorState(payload)));
    }

    /** The current number of entries in a ledger, open or closed; empty if the ledger does not exist. */
    CompletableFuture<Optional<Long>> entries(long ledger) {
        return counted(ledger).thenApply(found -> found.map(Ledger::entries));
    }

    /** Like {@link #entries}, with the size. That of an open ledger can lack its latest entries. */
    CompletableFuture<Optional<Ledger>> counted(long ledger) {
        return Stages.orElse(
                withHandle(
                        new LogPosition(ledger, -1),
                        handle -> LastEntry.of(client, handle)
                                .thenApply(last -> Optional.of(
                                        new Ledger(ledger, last + 1, handle.getLength(), 0, Optional.empty())))),
                StoredMetadata::isLedgerLost,
                Optional.empty());
    }

    private static boolean isLedgerLost(Throwable failure) {
        return FailureClassifier.kindOf(failure) == FailureKind.LEDGER_LOST;
    }

    /** Reads one entry of any ledger. */
    public CompletableFuture<LogEntry> entry(LogPosition position) {
        return withHandle(
                position,
                handle -> payload(handle, position.entryId()).thenApply(payload -> new LogEntry(position, payload)));
    }

    /**
     * Decodes the entries of a ledger that directly precede a position, or those from it on, in the order of the log.
     *
     * @param maxBytes by the average size in the ledger; the first entry is read even if it is larger
     */
    public <T> CompletableFuture<List<T>> nextTo(
            LogPosition edge, boolean isBefore, int maxEntries, int maxBytes, Function<LogEntry, T> decode) {
        return withHandle(
                edge,
                handle -> LastEntry.of(client, handle).thenCompose(end -> {
                    long count =
                            Math.max(1, Math.min(maxEntries, maxBytes * (end + 1) / Math.max(1, handle.getLength())));
                    long first = Math.max(0, isBefore ? edge.entryId() - count : edge.entryId());
                    long last = Math.min(end, isBefore ? edge.entryId() - 1 : first + count - 1);
                    return first > last
                            ? CompletableFuture.completedFuture(List.of())
                            : handle.readUnconfirmedAsync(first, last).thenApply(entries -> decodeAll(entries, decode));
                }));
    }

    private static <T> List<T> decodeAll(LedgerEntries entries, Function<LogEntry, T> decode) {
        try (entries) {
            List<T> decoded = new ArrayList<>();
            entries.forEach(entry -> decoded.add(decode.apply(
                    new LogEntry(new LogPosition(entry.getLedgerId(), entry.getEntryId()), entry.getEntryBytes()))));
            return decoded;
        }
    }

    private static CompletableFuture<byte[]> payload(ReadHandle handle, long entry) {
        return Stages.call(() -> handle.readUnconfirmedAsync(entry, entry)).thenApply(entries -> copy(entries, entry));
    }

    private static byte[] copy(LedgerEntries entries, long entry) {
        try (entries) {
            return entries.getEntry(entry).getEntryBytes();
        }
    }

    private <T> CompletableFuture<T> withHandle(LogPosition needed, Function<ReadHandle, CompletableFuture<T>> use) {
        return Stages.call(() -> LedgerOpener.handle(client, config, needed.ledgerId()))
                .thenCompose(handle -> Stages.call(() -> use.apply(handle))
                        .whenComplete((value, failure) -> Stages.call(handle::closeAsync)))
                .exceptionallyCompose(failure -> LedgerUnavailable.named(failure, this, needed));
    }

    /** Omits the configuration, which contains the ledger password. */
    @Override
    public String toString() {
        return "StoredMetadata";
    }

    /** Whether the managed ledger accepts no more entries. */
    public static CompletableFuture<Boolean> isTerminated(MetaStore metaStore, String log) {
        return listed(metaStore, log).thenApply(Listing::isTerminated);
    }
}
