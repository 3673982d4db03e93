package io.ackrecovery.pulsar.coordinator;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;

/**
 * Limits how long a replay waits for deleted records while the others can be read: no client with transactions can
 * start meanwhile, and Pulsar would not wait at all. Shared by all attempts of a replay. Thread-safe.
 */
final class DeletedRecordsOutage {

    private final Duration limit;
    private final Duration readTimeout;
    private final InstantSource clock;
    private Optional<Instant> since = Optional.empty();
    private boolean givenUp;

    /** @param replayReadTimeout must suffice for a read with and one without the deleted records */
    DeletedRecordsOutage(Duration limit, Duration replayReadTimeout, InstantSource clock) {
        this.limit = limit;
        this.clock = clock;
        readTimeout = replayReadTimeout.dividedBy(2);
    }

    Duration readTimeout() {
        return readTimeout;
    }

    /** Returns whether to give up. Never at the first call: the outage may have ended between the two reads. */
    synchronized boolean onOnlyDeletedUnavailable() {
        Instant now = clock.instant();
        givenUp |= since.filter(first -> !now.isBefore(first.plus(limit))).isPresent();
        since = Optional.of(since.orElse(now));
        return givenUp;
    }

    /** The deleted records are back, or Pulsar would have to wait as well. */
    synchronized void reset() {
        since = Optional.empty();
    }

    synchronized boolean isGivenUp() {
        return givenUp;
    }
}
