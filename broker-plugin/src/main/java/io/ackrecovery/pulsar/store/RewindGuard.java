package io.ackrecovery.pulsar.store;

import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedCursorImpl;

/**
 * Tracks whether a subscription's mark-delete position is persisted only in the current cursor ledger. If that ledger cannot be recovered after a crash, Pulsar
 * rewinds the subscription to the position in the metadata store, which it updates on each cursor ledger rollover. Thread-safe.
 */
final class RewindGuard {

    private final ManagedCursor cursor;
    private Position position;
    /** The cursor ledger at the time when {@link #position} was first seen. */
    private long ledger;

    private boolean moved;

    /** The position at this time is from before the log was opened, and counts as safe. */
    RewindGuard(ManagedCursor cursor) {
        this.cursor = cursor;
        position = cursor.getPersistentMarkDeletedPosition();
    }

    /** Call this periodically with the persistent mark-delete position. A position is safe after the next cursor ledger rollover. */
    synchronized boolean isSafe(Position current) {
        if (!(cursor instanceof ManagedCursorImpl stored)) {
            return true;
        }
        if (!current.equals(position)) {
            position = current;
            ledger = stored.getCursorLedger();
            moved = true;
        }
        return !moved || stored.getCursorLedger() != ledger;
    }
}
