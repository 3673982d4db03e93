package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;

/**
 * What this broker's last search for emptied bookies has found. It expires, because the search that finds the copies
 * restored may run on another broker, and this one would go on saying to stop a healthy bookie. Thread-safe.
 */
final class RecentSearch {

    private static final Duration VALID_FOR = Duration.ofMinutes(10);

    private final Ticker ticker;
    private EmptiedBookies found = EmptiedBookies.NONE;
    private long foundNanos;

    RecentSearch(Ticker ticker) {
        this.ticker = ticker;
    }

    /** Returns its argument. */
    synchronized EmptiedBookies keep(EmptiedBookies result) {
        found = result.findings();
        foundNanos = ticker.nanos();
        return result;
    }

    synchronized EmptiedBookies findings() {
        return ticker.nanos() - foundNanos < VALID_FOR.toNanos() ? found : EmptiedBookies.NONE;
    }
}
