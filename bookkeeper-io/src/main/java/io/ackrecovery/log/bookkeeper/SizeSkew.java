package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.internal.bookie.EntrySource;
import java.util.List;

/** Compares the entries that were read of a ledger with its average. If they are much smaller, large ones must follow. Thread-safe. */
final class SizeSkew {

    /** Below this average, a bookie reads less than about a megabyte ahead, which even a small cache keeps for many ledgers. */
    private static final int MIN_AVERAGE_BYTES = 1 << 10;

    /** Fewer entries can be small by chance, such as the markers of a topic. */
    private static final int MIN_ENTRIES = 32;

    private static final int MUCH_SMALLER = 8;

    private final long ledgerAverageBytes;
    private long entries;
    private long bytes;

    /** Otherwise, the large entries may precede those that were read. */
    private boolean hasReadStart;

    /** @param ledgerAverageBytes 0 if unknown */
    SizeSkew(long ledgerAverageBytes) {
        this.ledgerAverageBytes = ledgerAverageBytes;
    }

    /** @param averageBytes of the stored entries, without those that were omitted */
    synchronized void onRead(long first, List<LogEntry> read, long averageBytes) {
        if (ledgerAverageBytes < MIN_AVERAGE_BYTES) {
            return;
        }
        hasReadStart |= first == 0;
        long count = read.stream()
                .filter(entry -> !EntrySource.OMITTED.equals(entry))
                .count();
        entries += count;
        bytes += count * averageBytes;
    }

    synchronized boolean expectsLargeEntries() {
        return hasReadStart && entries >= MIN_ENTRIES && bytes / entries < ledgerAverageBytes / MUCH_SMALLER;
    }
}
