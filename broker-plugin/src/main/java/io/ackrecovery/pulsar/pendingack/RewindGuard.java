package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.store.record.TopicPosition;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;

/**
 * Tracks whether a subscription's mark-delete position is persisted only in the current cursor ledger. If that ledger cannot be recovered after a crash, Pulsar
 * rewinds the subscription to the position in the metadata store, which it updates on each cursor ledger rollover. Thread-safe.
 */
final class RewindGuard {

    private static final long NO_LEDGER = -1;

    private final ManagedCursor cursor;
    private TopicPosition position;
    /** The cursor ledger at the time when {@link #position} was first seen. */
    private long ledger;

    RewindGuard(ManagedCursor cursor) {
        this.cursor = cursor;
    }

    /** Whether a cursor that was just loaded still depends on the ledger from which it was recovered, as after a crash. It never writes to that ledger. */
    static boolean hasRecoveredLedger(ManagedCursor cursor) {
        return cursor instanceof ManagedCursorImpl stored
                && stored.getCursorLedger() != NO_LEDGER
                && !stored.getState().equals("Open");
    }

    /**
     * Call this periodically with a position up to the persistent mark-delete position. It is safe after the next cursor ledger rollover, or at once if the
     * cursor has no ledger.
     */
    synchronized boolean isSafe(TopicPosition persisted) {
        long current = cursor instanceof ManagedCursorImpl stored ? stored.getCursorLedger() : NO_LEDGER;
        if (!persisted.equals(position)) {
            position = persisted;
            ledger = current;
        }
        return current == NO_LEDGER || current != ledger;
    }
}
