package io.ackrecovery.pulsar.repair;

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
        /** BookKeeper would fail to close it, or would cut off entries that have a copy. */
        UNRECOVERABLE,
        /** Like {@link #UNRECOVERABLE}, and more entries may have followed the last one. */
        LOST
    }

    boolean isAny() {
        return !gone.isEmpty() || end != End.SAFE;
    }

    long lastReadable() {
        return gone.previousClearBit(Math.toIntExact(lastEntry));
    }

    /** A cursor needs only its last entry. */
    boolean breaksCursor() {
        return end != End.SAFE || lastReadable() < lastEntry;
    }

    LedgerLoss withLostEnd() {
        return new LedgerLoss(ledger, gone, lastEntry, End.LOST);
    }
}
