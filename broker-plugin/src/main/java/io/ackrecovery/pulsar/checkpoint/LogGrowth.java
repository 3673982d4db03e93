package io.ackrecovery.pulsar.checkpoint;

/** Decides when a log has grown enough for the next checkpoint. Thread-safe. */
final class LogGrowth {
    /** An idle log needs this many times fewer new entries for a checkpoint, because no appends are held meanwhile. */
    private static final int IDLE_FACTOR = 20;

    private final int minEntries;
    private long entriesAfterLast;
    private long entriesSeen = -1;
    /** The new entries at the last attempt that has read the log without a result; 0 if there was none. */
    private long declinedAt;

    LogGrowth(int minEntries) {
        this.minEntries = minEntries;
    }

    /** Call this periodically: a log is idle if it has not grown since the last call. */
    synchronized boolean isDue(long entries) {
        boolean idle = entries == entriesSeen;
        if (entries < entriesSeen) {
            shortened(0);
        }
        entriesSeen = entries;
        return entries - entriesAfterLast >= Math.max(idle ? minEntries / IDLE_FACTOR : minEntries, 2 * declinedAt);
    }

    /** @param entries the number of entries in the checkpoint */
    synchronized void shortened(long entries) {
        entriesAfterLast = entries;
        entriesSeen = -1;
        declinedAt = 0;
    }

    /** The next attempt waits for twice the growth, so that a log is not read again and again. */
    synchronized void declined() {
        declinedAt = entriesSeen - entriesAfterLast;
    }
}
