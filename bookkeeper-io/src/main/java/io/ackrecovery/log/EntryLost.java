package io.ackrecovery.log;

import java.util.Set;

/**
 * An entry is missing from all of its bookies. If the gap is a range without {@link #scattered} entries, read its entries
 * one by one to find the lost one.
 */
public final class EntryLost extends LogLoss {
    private static final long serialVersionUID = 1L;

    public EntryLost(String message, LogGap gap, Throwable cause) {
        super(message, gap, cause);
    }

    private EntryLost(String message, EntrySet scattered, Throwable cause) {
        super(message, scattered, cause);
    }

    /** The same failure for these {@link #scattered} entries of its ledger; at least one. */
    public EntryLost extendedTo(Set<LogPosition> entries) {
        String extent = "ledger " + gap().first().ledgerId() + " has lost " + entries.size() + " entries: ";
        return new EntryLost(extent + getMessage(), EntrySet.copyOf(entries), getCause());
    }
}
