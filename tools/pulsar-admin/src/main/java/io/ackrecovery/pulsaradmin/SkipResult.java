package io.ackrecovery.pulsaradmin;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** What a replay has made of an accepted skip. It reads the gap again first, and the data may have returned. */
enum SkipResult {
    SKIPPED,
    NOT_NEEDED,
    /** The replay has not reached the gap yet, or has met another one. */
    NOT_KNOWN;

    private static final Duration INTERVAL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 50;

    /** Blocks for some seconds at most. */
    static SkipResult await(Recoveries recoveries, JsonNode before, JsonNode preview) throws Exception {
        for (int poll = 0; poll < MAX_POLLS; poll++) {
            try {
                JsonNode now = recoveries.details(before);
                if (Output.elements(now.path("gaps")).contains(preview.path("gap"))) {
                    return SKIPPED;
                }
                if (now.path("phase").asText().equals("recovered")) {
                    return now.path("gapCount").asInt()
                                    > before.path("gapCount").asInt()
                            ? NOT_KNOWN
                            : NOT_NEEDED;
                }
            } catch (PulsarAdminException failed) {
                // A topic is loaded again, but a coordinator can wait for a client.
                if (failed.getStatusCode() != 404
                        || before.path("kind").asText().equals("transaction_coordinator")) {
                    return NOT_KNOWN;
                }
            }
            Thread.sleep(INTERVAL.toMillis());
        }
        return NOT_KNOWN;
    }
}
