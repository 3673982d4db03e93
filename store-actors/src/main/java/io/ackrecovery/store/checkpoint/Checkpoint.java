package io.ackrecovery.store.checkpoint;

import io.ackrecovery.store.record.PendingAckState;
import io.ackrecovery.store.record.TxnId;

/** What the readers of a log need to know about a checkpoint, with which a broker replaces the log's earlier entries. */
public final class Checkpoint {

    /**
     * Acknowledges and commits the positions of committed transactions. No coordinator has this number. Stored logs
     * contain it, so it must never change.
     */
    public static final TxnId TRANSACTION = new TxnId(16_383, 0);

    /** About 100 KB. */
    private static final int RECORDS_IN_ENTRY = 5_000;

    private Checkpoint() {}

    /** The approximate number of entries that a checkpoint would leave of a log. */
    public static long entriesLeft(PendingAckState log) {
        return Math.max(1, (log.positions() + RECORDS_IN_ENTRY - 1) / RECORDS_IN_ENTRY);
    }
}
