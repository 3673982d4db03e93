package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.supervisor.policy.Ticker;
import java.time.InstantSource;
import java.util.concurrent.TimeUnit;

/**
 * The two clocks of a broker, in milliseconds. Remember a moment by the monotonic one. The wall clock can step, so it
 * serves only for output, for other brokers, and for the timestamps of Pulsar.
 */
public record Clocks(InstantSource wallClock, Ticker ticker) {

    private static final long LEAST_STEP_MILLIS = 5_000;

    public record Moment(long wall, long monotonic) {}

    public static Clocks of(InstantSource wallClock) {
        return new Clocks(wallClock, Ticker.system());
    }

    /** From an arbitrary origin, so it can be negative. */
    public long monotonic() {
        return TimeUnit.NANOSECONDS.toMillis(ticker.nanos());
    }

    /** Since 1970. */
    public long wall() {
        return wallClock.millis();
    }

    public Moment now() {
        return new Moment(wall(), monotonic());
    }

    /** The moment of a time since 1970, if the wall clock has not stepped since it was read. */
    public Moment at(long wall) {
        return new Moment(wall, monotonic() - (wall() - wall));
    }

    public long since(Moment earlier) {
        return monotonic() - earlier.monotonic();
    }

    /** The time since 1970 that is as long ago as the moment. It changes only if the wall clock steps. */
    public long wallOf(Moment earlier) {
        long corrected = wall() - since(earlier);
        return Math.abs(corrected - earlier.wall()) < LEAST_STEP_MILLIS ? earlier.wall() : corrected;
    }
}
