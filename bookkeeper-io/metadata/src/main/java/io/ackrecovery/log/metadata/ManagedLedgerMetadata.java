package io.ackrecovery.log.metadata;

import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.MetaStore;

/**
 * The metadata of managed ledgers. Pulsar's classes for it have other names in 4.0 than in later versions, so only the
 * implementations of this interface may refer to them.
 */
public interface ManagedLedgerMetadata {

    /** The ledgers, in the order of the log, and the properties of a managed ledger. */
    record Listing(List<Ledger> ledgers, Map<String, String> properties, boolean isTerminated) {

        public Listing(List<Ledger> ledgers, Map<String, String> properties) {
            this(ledgers, properties, false);
        }
    }

    /**
     * A ledger in the metadata of a managed ledger.
     *
     * @param entries 0 if unknown, as for an open ledger
     * @param bytes total size; 0 if unknown
     * @param closedAt milliseconds since 1970; 0 if unknown
     */
    record Ledger(long id, long entries, long bytes, long closedAt, Optional<Offloaded> offloaded) {}

    /**
     * A complete copy of a ledger in tiered storage.
     *
     * @param only whether the bookies have deleted the ledger
     */
    record Offloaded(UUID id, Map<String, String> driverMetadata, boolean only) {}

    /**
     * A cursor as stored.
     *
     * @param ledgerId the ledger with its later states; -1 after a clean close, when {@code state} is current
     */
    record Cursor(long ledgerId, CursorState state) {

        /** @throws IllegalStateException if the cursor has another ledger */
        public void checkLedger(String log, long ledger) {
            if (ledgerId != ledger) {
                throw new IllegalStateException("a cursor of " + log + " no longer uses ledger " + ledger);
            }
        }

        /** @throws IllegalStateException unless the cursor is closed and before {@code markDelete} */
        public void checkMove(String log, Position markDelete) {
            if (ledgerId != -1) {
                throw new IllegalStateException("the cursor of " + log + " is open");
            }
            if (state.markDelete().compareTo(markDelete) >= 0) {
                throw new IllegalStateException("the cursor of " + log + " is already at " + state.markDelete());
            }
        }
    }

    /**
     * The entries that a cursor no longer needs.
     *
     * @param markDelete all entries up to this position are deleted
     * @param deleted entries after it that were deleted individually
     * @param remaining by entry, if only some of its records were deleted: the indexes of the others
     * @param properties what the owner has stored with the mark-delete position
     */
    record CursorState(
            Position markDelete, List<Range> deleted, Map<Position, BitSet> remaining, Map<String, Long> properties) {}

    /** The entries after {@code after}, up to and including {@code upTo}. Can span several ledgers. */
    record Range(Position after, Position upTo) {

        /** The ranges of a ledger in which each bit stands for an entry. */
        public static Stream<Range> of(long ledger, long[] bits) {
            BitSet entries = BitSet.valueOf(bits);
            return entries.stream()
                    .filter(entry -> entry == 0 || !entries.get(entry - 1))
                    .mapToObj(first -> new Range(
                            PositionFactory.create(ledger, first - 1L),
                            PositionFactory.create(ledger, entries.nextClearBit(first) - 1L)));
        }
    }

    /** Fails with {@code MetadataNotFoundException} if the managed ledger does not exist. */
    CompletableFuture<Listing> listing(MetaStore store, String log);

    /** Fails with {@code MetadataNotFoundException} if the cursor does not exist. */
    CompletableFuture<Cursor> cursor(MetaStore store, String log, String cursor);

    /** Moves a closed cursor forward, as its owner would. Fails if an owner has opened it, has moved it that far, or changes it meanwhile. */
    CompletableFuture<Void> move(MetaStore store, String log, String cursor, Position markDelete);

    /**
     * Closes a cursor with the state in the metadata store, and forgets its ledger. An owner that cannot
     * read the ledger returns to the same position, but drops the properties. Fails if the cursor has another ledger.
     */
    default CompletableFuture<Void> forgetLedger(MetaStore store, String log, String cursor, long ledger) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /**
     * Replaces or creates a cursor, as closed at this position with one property. Its owner, if it has one, must load it
     * again, and may undo this before that.
     */
    default CompletableFuture<Void> replaceCursor(
            MetaStore store, String log, String cursor, Position markDelete, String property, long value) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /**
     * Lists the size of the last ledger, and an empty ledger after it, as an owner does when it opens the log. Fails if
     * the log has another last ledger, or changes meanwhile.
     *
     * @param properties replace all that the log has
     */
    default CompletableFuture<Void> rollOver(
            MetaStore store, String log, Ledger last, long next, Map<String, String> properties) {
        return CompletableFuture.failedFuture(new UnsupportedOperationException());
    }

    /** The ledgers of an open managed ledger. Makes no remote call. */
    List<Ledger> ledgers(ManagedLedger open);

    /**
     * Parses an entry of a cursor's ledger.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    CursorState cursorState(byte[] entry);
}
