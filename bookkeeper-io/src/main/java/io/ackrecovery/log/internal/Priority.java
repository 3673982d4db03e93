package io.ackrecovery.log.internal;

import java.util.Comparator;
import java.util.Optional;

/**
 * Which log goes first wherever reads queue: urgent logs, then the shortest log, then the log that was opened first.
 * Finishing one log after the other lets most of them serve early. Short means few bytes, because one entry of a topic
 * can be larger than a whole log of acknowledgements. A window compares only the {@linkplain #sizeClass classes of size} of the logs.
 *
 * @param bytes an estimate of what storage must deliver for the whole log
 * @param number rises with each log
 * @param namespace of a topic's messages; empty for any other log. It has no effect on the order: see {@link StockReplays}
 */
public record Priority(boolean urgent, long bytes, long number, Optional<String> namespace) {

    public static final Comparator<Priority> ORDER = Comparator.<Priority, Boolean>comparing(log -> !log.urgent())
            .thenComparingLong(Priority::bytes)
            .thenComparingLong(Priority::number);

    /** A large factor, because each group can add a quarter to a window. */
    private static final int GROUP_FACTOR = 8;

    /** For a log other than a topic. */
    public Priority(boolean urgent, long bytes, long number) {
        this(urgent, bytes, number, Optional.empty());
    }

    /** Each read looks its log up in several tables. */
    @Override
    public int hashCode() {
        return Long.hashCode(number);
    }

    /**
     * The same number for logs of similar size, which can share a group in a {@link Window}. It is the logarithm
     * of the bytes to the base {@link #GROUP_FACTOR}. Urgent logs have classes of their own, with negative numbers.
     */
    int sizeClass() {
        int magnitude = 0;
        for (long rest = bytes; rest >= GROUP_FACTOR; rest /= GROUP_FACTOR) {
            magnitude++;
        }
        return urgent ? Integer.MIN_VALUE + magnitude : magnitude;
    }
}
