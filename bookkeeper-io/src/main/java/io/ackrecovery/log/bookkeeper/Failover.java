package io.ackrecovery.log.bookkeeper;

import java.time.Duration;

/**
 * How the reads of a replicated ledger get past a bookie that hangs.
 *
 * @param slowAfter after which an unanswered read is repeated on another copy, if that copy answers promptly
 * @param clientTimeout after which the client fails a request, and the next copy is asked
 */
public record Failover(Duration slowAfter, Duration clientTimeout) {
    /** The client looks for timeouts only once a second, and may have to connect first. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    Duration timeToAsk(int copies) {
        return Duration.ofMillis((clientTimeout.toMillis() + MARGIN.toMillis()) * copies);
    }
}
