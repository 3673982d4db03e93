package io.ackrecovery.lines.parity;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.commons.lang3.StringUtils;

/** Compares what a stock broker and one with the plug-in have shown for one case. */
final class Differences {

    /** @param difference a pattern for a line of {@link #between} */
    private record Allowed(String difference, String reason) {}

    private static final List<Allowed> ALLOWED = List.of(
            new Allowed(".* topic\\.(lastActive|\\S*Nanos): .*", "Readings of System.nanoTime."),
            new Allowed(".*ursor\\.rollover\\w+Jitter: .*", "Random numbers."),
            new Allowed(
                    ".* topic\\.subscriptions: .*transaction-buffer-sub.*",
                    "By a race in Pulsar, a topic can take the cursor of its buffer's replay for a subscription."),
            new Allowed(
                    ".* coordinator\\.timeoutTracker\\.priorityQueue\\.array\\.segments: .*",
                    "The layout of a heap, which Pulsar fills in the order of a hash table."),
            new Allowed(
                    ".* (log)?[cC]ursor\\.(managedCursorInfo|reusable|lastMarkDeleteEntry\\.(callback|ctx)).*",
                    "What is left of a cursor's last write. It depends on how Pulsar's threads have grouped the writes."),
            new Allowed(
                    ".* (logCursor\\.(entriesRead(Count|Size)|readPosition)|store\\.currentLoadPosition): .*",
                    "The plug-in reads the ledgers itself. After a replay, Pulsar does not read the log again."),
            new Allowed(
                    ".* logCursor\\.(alwaysInactive|isActive): .*",
                    "An active cursor would keep entries in the cache that are never read."),
            new Allowed(
                    ".* logCursor\\.markDeleteLimiter: stock present, ours null",
                    "A trim by the plug-in must be durable when it completes."),
            new Allowed(
                    ".* handle\\.individualAck\\w+: stock null, ours \\[]",
                    "Without these maps, the handle would hide aborts from the guard late-ack."));

    private Differences() {}

    /** One line for each difference that is not allowed. */
    static List<String> between(String name, Map<String, String> stock, Map<String, String> ours) {
        return Stream.concat(stock.keySet().stream(), ours.keySet().stream())
                .distinct()
                .filter(path -> !Objects.equals(stock.get(path), ours.get(path)))
                .map(path ->
                        "%s %s: stock %s, ours %s".formatted(name, path, brief(stock.get(path)), brief(ours.get(path))))
                .filter(line -> ALLOWED.stream().noneMatch(allowed -> line.matches(allowed.difference)))
                .toList();
    }

    private static String brief(String value) {
        return StringUtils.abbreviate(value, 200);
    }
}
