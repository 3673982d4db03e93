package io.ackrecovery.log.internal;

import java.util.Comparator;

/**
 * Which log's reads get room in a window first: urgent logs, then the shortest log, then the log that was opened first.
 * Finishing one log after the other lets most of them serve early.
 *
 * @param entries the size of the log
 * @param number rises with each log
 */
public record Priority(boolean urgent, long entries, long number) {

    public static final Comparator<Priority> ORDER = Comparator.<Priority, Boolean>comparing(log -> !log.urgent())
            .thenComparingLong(Priority::entries)
            .thenComparingLong(Priority::number);
}
