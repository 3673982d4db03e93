package io.ackrecovery.log.internal;

import java.util.Comparator;
import java.util.Optional;

/**
 * Which log goes first wherever reads queue: urgent logs, then the shortest log, then the log that was opened first.
 * Finishing one log after the other lets most of them serve early. Short means few bytes, because one entry of a topic
 * can be larger than a whole log of acknowledgements.
 *
 * @param bytes an estimate of what storage must deliver for the whole log
 * @param number rises with each log
 * @param namespace of a topic's messages; empty for any other log. It has no effect on the order: see {@link StockReplays}
 */
public record Priority(boolean urgent, long bytes, long number, Optional<String> namespace) {

    public static final Comparator<Priority> ORDER = Comparator.<Priority, Boolean>comparing(log -> !log.urgent())
            .thenComparingLong(Priority::bytes)
            .thenComparingLong(Priority::number);

    /** A large factor, so that only a few logs in a row can each be much shorter than the one before. */
    private static final int MUCH_SHORTER = 8;

    /** For a log other than a topic. */
    public Priority(boolean urgent, long bytes, long number) {
        this(urgent, bytes, number, Optional.empty());
    }

    /** Whether this log must not wait for the reads of the other, which may be slow. See {@link Window}. */
    boolean passes(Priority other) {
        return bytes < other.bytes / MUCH_SHORTER || (urgent && !other.urgent);
    }
}
