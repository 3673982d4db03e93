package io.ackrecovery.log.bookkeeper;

import java.util.HashSet;
import java.util.Set;

/** What serving {@link SizedLogs} costs their bookies: the bytes that they read ahead into a cache, and the time. */
final class BookieModel {

    /** Pulsar's setting. */
    private static final int READ_AHEAD_ENTRIES = 1_000;

    /** Reading ahead ends with the entries of the ledger that are neighbours on the disk. */
    private static final int RUN_BYTES = 4 << 20;

    /** Of four bookies with a cache of 16 MiB each. A cache has two segments, and clears the older when the newer is full. */
    private static final int SEGMENT_BYTES = 32 << 20;

    private record Entry(long ledger, int id) {}

    private Set<Entry> newer = new HashSet<>();
    private Set<Entry> older = Set.of();
    private final Set<Long> servedLedgers = new HashSet<>();
    private long newerBytes;
    private long readBytes;
    private long servedBytes;
    private long nanosPerEntry;
    private long busyUntil;

    /** From now on, all reads wait in one queue. */
    void limitEntriesPerSecond(int rate) {
        nanosPerEntry = 1_000_000_000 / rate;
    }

    /** Returns the nanoseconds until the bookies have served these entries. */
    long serve(long ledger, int[] sizes, int first, int last, long now) {
        for (int id = first; id <= last; id++) {
            Entry entry = new Entry(ledger, id);
            if (!newer.contains(entry) && !older.contains(entry)) {
                readAhead(ledger, sizes, id);
            }
            servedBytes += sizes[id];
        }
        servedLedgers.add(ledger);
        busyUntil = Math.max(now, busyUntil) + (last - first + 1) * nanosPerEntry;
        return busyUntil - now;
    }

    private void readAhead(long ledger, int[] sizes, int first) {
        long before = readBytes;
        int end = Math.min(sizes.length, first + READ_AHEAD_ENTRIES);
        for (int id = first; id < end && readBytes - before < RUN_BYTES; id++) {
            if (newerBytes + sizes[id] > SEGMENT_BYTES) {
                older = newer;
                newer = new HashSet<>();
                newerBytes = 0;
            }
            newer.add(new Entry(ledger, id));
            newerBytes += sizes[id];
            readBytes += sizes[id];
        }
    }

    boolean hasServed(long ledger) {
        return servedLedgers.contains(ledger);
    }

    double readPerServed() {
        return (double) readBytes / servedBytes;
    }
}
