package io.ackrecovery.pulsar.operations.history;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import io.ackrecovery.admin.history.HistoryQuery;
import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.log.LogKind;
import java.time.Instant;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The names of the records' nodes: {@code MILLIS-KIND-HASH}, which sort by time. A record has the same name in each attempt,
 * and with a later account. In a record about one log, the hash begins with four digits for its namespace and four for its topic.
 */
final class HistoryNames {

    static final String END = "end";

    private static final Pattern NAME = Pattern.compile("(\\d{13})-([a-z]+)-([0-9a-f]{16})");
    private static final int TIME_DIGITS = 13;

    /** Each kind has its own limit, so that the many records of an incident do not displace the few that explain it. */
    private static final Map<String, String> KINDS = Map.of(
            "topic",
            "skips in topics and coordinators",
            "topicauto",
            "automatic skips in topics and coordinators",
            "sub",
            "skips in subscriptions",
            "subauto",
            "automatic skips in subscriptions",
            "loss",
            "missing ledgers",
            "repair",
            "repairs",
            END,
            "ended transactions",
            "skip",
            "skips of release 3.0",
            "auto",
            "automatic skips of release 3.0");

    private static final Set<String> OF_ONE_LOG = Set.of("topic", "topicauto", "sub", "subauto", "loss");

    static final int KIND_COUNT = KINDS.size();

    private HistoryNames() {}

    static String of(HistoryRecord record) {
        String kind = kind(record);
        // Each broker that finds a missing ledger gives it the same hash.
        String identity = hash(
                record.event().equals(HistoryRecord.LOSS)
                        ? Arrays.asList(record.id(), record.detail()).toString()
                        : Arrays.asList(record.node(), record.event(), record.id(), record.transaction())
                                .toString());
        String place = OF_ONE_LOG.contains(kind) ? place(String.valueOf(record.topic())) : "";
        return String.format(
                Locale.ROOT,
                "%013d-%s-%s",
                record.time().toEpochMilli(),
                kind,
                place + identity.substring(place.length()));
    }

    private static String kind(HistoryRecord record) {
        if (record.transaction() != null) {
            return END;
        }
        if (!record.event().equals(HistoryRecord.SKIP)) {
            return record.event();
        }
        return (LogKind.of(String.valueOf(record.id())) == LogKind.PENDING_ACKS ? "sub" : "topic")
                + (record.by() == null ? "auto" : "");
    }

    private static String place(String topic) {
        String[] parts = topic.split("/", 5);
        return shortHash(parts.length < 5 ? "" : parts[2] + "/" + parts[3])
                + shortHash(topic.replaceAll("(-partition-\\d+)+$", ""));
    }

    private static String shortHash(String text) {
        return hash(text).substring(0, 4);
    }

    private static String hash(String text) {
        return String.format(
                Locale.ROOT, "%016x", Hashing.sha256().hashString(text, UTF_8).asLong());
    }

    /** False only if the name shows that the query does not select its record. */
    static boolean mayMatch(String name, HistoryQuery query) {
        return parse(name)
                .filter(parts -> OF_ONE_LOG.contains(parts.group(2)))
                .map(parts -> (query.topic().isEmpty() || parts.group(3).startsWith(place(query.topic())))
                        && (query.namespace().isEmpty() || parts.group(3).startsWith(shortHash(query.namespace()))))
                .orElse(true);
    }

    static boolean differOnlyInTime(String name, String other) {
        return name.length() == other.length() && name.endsWith(other.substring(TIME_DIGITS));
    }

    /** Empty for a name that no release writes. */
    static Optional<String> kindOf(String name) {
        return parse(name).map(parts -> parts.group(2));
    }

    /** For a name that has a kind. */
    static Instant timeOf(String name) {
        return Instant.ofEpochMilli(Long.parseLong(name.substring(0, TIME_DIGITS)));
    }

    static String describe(String kind) {
        return KINDS.getOrDefault(kind, "the kind " + kind);
    }

    private static Optional<Matcher> parse(String name) {
        return Optional.of(NAME.matcher(name)).filter(Matcher::matches);
    }
}
