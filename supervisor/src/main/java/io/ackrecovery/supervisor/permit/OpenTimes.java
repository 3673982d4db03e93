package io.ackrecovery.supervisor.permit;

/**
 * Decides when an attempt that is opening its log counts as stalled: after a multiple of the time that an open is
 * expected to take while all permits are in use. Opens share the metadata store and the processors, so that time grows
 * with their number, and revoking permits would only open even more logs. An attempt whose log hangs while others open
 * quickly loses its permit soon.
 */
final class OpenTimes {
    private static final int FACTOR = 4;
    private static final int MIN_FRACTION = 10;

    /** So many opens at once get {@code stalled-after}, and more get longer in proportion. */
    private static final int OPENS_PER_STALLED_AFTER = 32;

    private final int permits;
    private final long min;
    private final long max;

    /** The slowest of the recent opens, times the factor. */
    private long expected;

    /** @param stalledAfter in nanoseconds; the lower limit is a tenth of it */
    OpenTimes(long stalledAfter, int permits) {
        this.permits = permits;
        expected = stalledAfter / OPENS_PER_STALLED_AFTER * permits;
        min = stalledAfter / MIN_FRACTION;
        max = Math.max(stalledAfter, expected);
    }

    /** Records how long a log took to open while so many attempts ran. The influence of a slow log decays. */
    void add(long nanos, int attempts) {
        double crowding = Math.max(1, (double) permits / Math.max(1, attempts));
        decay();
        expected = Math.max(expected, (long) Math.min(max, FACTOR * crowding * nanos));
    }

    /** Logs that hang give no times, and the next ones should not hold their permits as long. */
    void onRevoked() {
        decay();
    }

    private void decay() {
        expected -= expected / OPENS_PER_STALLED_AFTER;
    }

    long stalledAfter() {
        return Math.max(min, expected);
    }
}
