package io.ackrecovery.log.internal;

import java.util.Collection;
import java.util.Comparator;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Lets only the first few logs with large entries read at the same time. A bookie reads ahead in each ledger, and such a
 * log fetches little of that in one read. If a hundred of them alternated, the bookie would evict the rest from its
 * cache, and read it from disk again and again.
 *
 * <p>A log holds others back only while it is being served: not after a failure, and not while its bookie or its target
 * hangs. The first log at each bookie never waits, so a slow bookie cannot keep another one idle. Guarded by
 * {@link ReadWindows}.
 */
final class Interleaving {

    /** From this size on, a batch of the default size has fewer entries than a read of a stock broker. */
    private static final int LARGE_ENTRY_BYTES = 2_600;

    private static final long MAX_PAUSE = TimeUnit.MILLISECONDS.toNanos(500);

    /** Pulsar assigns logs to threads by hash, so one log for each thread would leave a third of them idle. */
    private static final int LOGS_PER_THREAD = 2;

    /** Where and when a log has last sent a read or received an answer. */
    private record Service(String bookie, long time) {}

    /** In the order of the windows. */
    private final NavigableMap<Priority, Service> served =
            new TreeMap<>(Comparator.comparingLong(Priority::entries).thenComparingLong(Priority::number));

    boolean allows(Turn turn, int stockThreads) {
        int logs = LOGS_PER_THREAD * stockThreads;
        if (served.size() < logs || !applies(turn)) {
            return true;
        }
        Collection<Service> earlier = served.headMap(turn.ticket.priority).values();
        return earlier.size() < logs
                || earlier.stream().noneMatch(service -> service.bookie().equals(turn.window.bookie));
    }

    private static boolean applies(Turn turn) {
        Priority log = turn.ticket.priority;
        return !log.urgent()
                && !turn.isHedge
                && turn.entries() < Math.min(log.entries(), ReadWindows.STOCK_ENTRIES_PER_THREAD)
                && turn.request.bytes() > turn.entries() * LARGE_ENTRY_BYTES;
    }

    void onServed(Turn turn, long now) {
        if (applies(turn) && turn.ticket.needed) {
            served.put(turn.ticket.priority, new Service(turn.window.bookie, now));
        }
    }

    /** Returns whether that can let another log read. */
    boolean forget(Priority log) {
        return served.remove(log) != null;
    }

    void forgetPaused(long now) {
        served.values().removeIf(service -> now - service.time() > MAX_PAUSE);
    }
}
