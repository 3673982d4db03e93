package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.internal.loss.EmptiedBookies;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;

/**
 * What this broker's last search for emptied bookies has found. It expires, because the search that finds the copies
 * restored may run on another broker, and this one would go on saying to stop a healthy bookie. Thread-safe.
 */
final class RecentSearch {

    private static final Duration VALID_FOR = Duration.ofMinutes(10);

    private final InstantSource clock;
    private EmptiedBookies found = EmptiedBookies.NONE;
    private Instant expiry = Instant.MIN;

    RecentSearch(InstantSource clock) {
        this.clock = clock;
    }

    /** Returns its argument. */
    synchronized EmptiedBookies keep(EmptiedBookies result) {
        found = result.findings();
        expiry = clock.instant().plus(VALID_FOR);
        return result;
    }

    synchronized EmptiedBookies findings() {
        return clock.instant().isBefore(expiry) ? found : EmptiedBookies.NONE;
    }
}
