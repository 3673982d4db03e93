package io.ackrecovery.log.internal;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** How long one bookie takes to answer one log, and when to measure that again. Guarded by {@link ReadWindows}. */
final class Pace {
    private static final long MIN_PROBE_AFTER = MILLISECONDS.toNanos(500);
    private static final long MAX_PROBE_AFTER = SECONDS.toNanos(8);

    /** Few and wide, because each speed can add a quarter to a {@link Window}. */
    enum Speed {
        UNKNOWN,
        PROMPT,
        LATE,
        SLOW,
        VERY_SLOW;

        static Speed of(long nanos) {
            if (nanos < MILLISECONDS.toNanos(160)) {
                return nanos < MILLISECONDS.toNanos(40) ? PROMPT : LATE;
            }
            return nanos < MILLISECONDS.toNanos(640) ? SLOW : VERY_SLOW;
        }

        boolean isSlowerThan(Speed other) {
            return compareTo(other) > 0;
        }
    }

    private Speed speed = Speed.UNKNOWN;

    /** Of the latest read, unless a probe was answered since. */
    private Speed latest = Speed.UNKNOWN;

    private long measuredAt;
    private long probeAfter = MIN_PROBE_AFTER;

    Pace(long now) {
        measuredAt = now;
    }

    Speed speed() {
        return speed;
    }

    /** The faster of the last two answers counts, because one can be late for a miss in the bookie's cache. */
    void onAnswered(long nanos, long now) {
        Speed answer = Speed.of(nanos);
        if (latest == Speed.UNKNOWN && speed != Speed.UNKNOWN && answer.isSlowerThan(speed)) {
            // A busy bookie can answer a probe sooner than a read. Each further probe would let the log overtake again.
            probeAfter = MAX_PROBE_AFTER;
        }
        speed = latest != Speed.UNKNOWN && answer.isSlowerThan(latest) ? latest : answer;
        latest = answer;
        measuredAt = now;
    }

    boolean isProbeDue(long waitingSince, long now) {
        return Math.min(now - waitingSince, now - measuredAt) >= probeAfter;
    }

    void onProbed(long nanos, long now) {
        speed = Speed.of(nanos);
        latest = Speed.UNKNOWN;
        measuredAt = now;
        probeAfter = Math.min(MAX_PROBE_AFTER, 2 * probeAfter);
    }
}
