package io.ackrecovery.log.internal;

import java.util.Comparator;

/**
 * Which log goes first wherever reads queue: urgent logs, then the shortest log, then the log that was opened first.
 * Finishing one log after the other lets most of them serve early. Short means few bytes, because one entry of a topic
 * can be larger than a whole log of acknowledgements.
 *
 * @param bytes an estimate of what storage must deliver for the whole log
 * @param number rises with each log
 */
public record Priority(boolean urgent, long bytes, long number) {

    public static final Comparator<Priority> ORDER = Comparator.<Priority, Boolean>comparing(log -> !log.urgent())
            .thenComparingLong(Priority::bytes)
            .thenComparingLong(Priority::number);
}
