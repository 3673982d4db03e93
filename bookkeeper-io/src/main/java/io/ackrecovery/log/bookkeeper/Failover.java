package io.ackrecovery.log.bookkeeper;

import java.time.Duration;
import java.util.Map;

/**
 * How the reads of a replicated ledger get past a bookie that hangs.
 *
 * @param slowAfter after which an unanswered read is repeated with a client that reads speculatively
 * @param clientTimeout after which a client without speculative reads gives up one copy and asks the next
 */
public record Failover(Duration slowAfter, Duration clientTimeout) {
    /** The client looks for timeouts only once a second, and may have to connect first. */
    private static final Duration MARGIN = Duration.ofSeconds(2);

    /** The properties of a BookKeeper client that asks the next copy early, and then avoids the slow bookie. */
    Map<String, Object> speculativeClient() {
        int millis = (int) slowAfter.toMillis();
        return Map.of(
                "firstSpeculativeReadTimeout",
                millis,
                "maxSpeculativeReadTimeout",
                millis,
                "reorderReadSequenceEnabled",
                true);
    }

    Duration timeToAsk(int copies) {
        return clientTimeout.plus(MARGIN).multipliedBy(copies);
    }
}
