package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;

/**
 * The entries that a cursor had deleted individually when its log was opened. A copy, because the cursor answers under
 * a lock, for which no actor or callback may wait. Immutable.
 */
final class DeletedEntries {

    private static final DeletedEntries NONE = new DeletedEntries();

    /** From the first entry of each range to the position after it. */
    private final NavigableMap<LogPosition, LogPosition> ranges = new TreeMap<>();

    private DeletedEntries() {}

    /** Takes the lock of the cursor. Asks entry by entry, because the type of its ranges differs between the lines. */
    static DeletedEntries of(ManagedCursor cursor, LedgerChain chain, LogPosition first) {
        if (cursor.getTotalNonContiguousDeletedMessagesRange() == 0) {
            return NONE;
        }
        DeletedEntries deleted = new DeletedEntries();
        deleted.ranges.put(LogPosition.EARLIEST, first);
        LogPosition entry = first;
        while (!entry.isAfter(chain.end())) {
            LogPosition next = ask(cursor, entry);
            if (next.equals(entry)) {
                next = entry.next();
            } else {
                deleted.ranges.put(entry, next);
            }
            entry = chain.nextValid(next);
        }
        return deleted;
    }

    private static LogPosition ask(ManagedCursor cursor, LogPosition entry) {
        Position position = Positions.toManagedLedger(entry);
        if (!cursor.isMessageDeleted(position)) {
            return entry;
        }
        return cursor instanceof ManagedCursorImpl stored
                ? Positions.fromManagedLedger(stored.getNextAvailablePosition(position))
                : entry.next();
    }

    /** The position after the range that has this entry, or the entry itself. */
    LogPosition skip(LogPosition entry) {
        Map.Entry<LogPosition, LogPosition> range = ranges.floorEntry(entry);
        return range != null && range.getValue().isAfter(entry) ? range.getValue() : entry;
    }
}
