package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.LogPosition;
import java.util.BitSet;

/**
 * What one ledger has lost with the named bookies.
 *
 * @param gone the entries without a copy, apart from those that an earlier repair has given up
 * @param lastEntry the highest id that is known to exist; -1 for none
 */
record LedgerLoss(long ledger, BitSet gone, long lastEntry, End end) {

    enum End {
        /** The ledger is closed, or its writer or BookKeeper can close it. */
        SAFE,
        /** The ledger is closed, but perhaps too early, because an emptied bookie reported no entries. */
        MAY_BE_CUT,
        /** BookKeeper would fail to close it, or would cut off entries that have a copy. */
        UNRECOVERABLE,
        /** Like {@link #UNRECOVERABLE}, and more entries may have followed the last one. */
        LOST
    }

    static LedgerLoss none(long ledger) {
        return new LedgerLoss(ledger, new BitSet(), -1, End.SAFE);
    }

    boolean isAny() {
        return !gone.isEmpty() || needsClosing();
    }

    boolean losesEntries() {
        return !gone.isEmpty() || end == End.LOST;
    }

    boolean needsClosing() {
        return end == End.UNRECOVERABLE || end == End.LOST;
    }

    /** Without the entries up to and including this position. */
    LedgerLoss after(LogPosition position) {
        BitSet rest = (BitSet) gone.clone();
        if (ledger <= position.ledgerId()) {
            rest.clear(0, ledger < position.ledgerId() ? Integer.MAX_VALUE : Math.toIntExact(position.entryId() + 1));
        }
        return new LedgerLoss(ledger, rest, lastEntry, end);
    }

    long lastReadable() {
        return gone.previousClearBit(Math.toIntExact(lastEntry));
    }

    /** A cursor needs only its last entry. */
    boolean breaksCursor() {
        return needsClosing() || hasLostLastEntry();
    }

    boolean hasLostLastEntry() {
        return end == End.LOST || lastReadable() < lastEntry;
    }

    LedgerLoss withEnd(End other) {
        return new LedgerLoss(ledger, gone, lastEntry, other);
    }
}
