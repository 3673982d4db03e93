package io.ackrecovery.admin.http;

import io.ackrecovery.admin.history.Account.Origin;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The first messages that previews have just shown. A coordinator in another broker can end a transaction here before the
 * command arrives, and the topic then no longer knows that message. Thread-safe.
 */
final class PreviewedOrigins {

    private static final int MAX = 1_000;
    private static final Duration COUNTS_FOR = Duration.ofMinutes(5);

    private record Seen(Origin origin, Instant at) {}

    private final Map<String, Seen> byTransaction = new LinkedHashMap<>();

    synchronized void add(String transaction, Origin origin, Instant now) {
        byTransaction.remove(transaction);
        byTransaction.put(transaction, new Seen(origin, now));
        if (byTransaction.size() > MAX) {
            byTransaction.remove(byTransaction.keySet().iterator().next());
        }
    }

    synchronized Optional<Origin> take(String transaction, Instant now) {
        return Optional.ofNullable(byTransaction.remove(transaction))
                .filter(seen -> now.isBefore(seen.at().plus(COUNTS_FOR)))
                .map(Seen::origin);
    }
}
