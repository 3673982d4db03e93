package io.ackrecovery.admin.history;

import io.ackrecovery.admin.history.Account.Origin;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/** One {@code end-transaction} sends requests to several brokers, each of which stores its own part. */
public final class EndRecords {

    /** Longer than the requests of one command take. */
    public static final Duration ONE_COMMAND = Duration.ofMinutes(5);

    private record Command(String transaction, String event, String client) {}

    private EndRecords() {}

    /** Returns the records in the order of time, with one for each command. */
    public static List<HistoryRecord> joined(List<HistoryRecord> records) {
        List<HistoryRecord> joined = new ArrayList<>();
        Map<Command, Integer> latest = new HashMap<>();
        for (HistoryRecord record : records.stream()
                .sorted(Comparator.comparing(HistoryRecord::time))
                .toList()) {
            if (record.transaction() != null && record.by() != null && record.id() == null) {
                // Each request can have another port, and pass another broker.
                Command command = new Command(
                        record.transaction(), record.event(), record.by().replaceFirst(":\\d+(\\s.*)?$", ""));
                Integer first = latest.get(command);
                if (first != null
                        && record.time().isBefore(joined.get(first).time().plus(ONE_COMMAND))) {
                    joined.set(
                            first, joined.get(first).with(sum(joined.get(first).account(), record.account())));
                    continue;
                }
                latest.put(command, joined.size());
            }
            joined.add(record);
        }
        return joined;
    }

    private static Account sum(Account one, Account other) {
        return new Account(
                one.gaps(),
                one.transactions(),
                Stream.concat(one.parts().stream(), other.parts().stream())
                        .distinct()
                        .toList(),
                Stream.of(one.origin(), other.origin())
                        .filter(Objects::nonNull)
                        .min(Comparator.comparing((Origin origin) -> Instant.parse(origin.sentAt())))
                        .orElse(null),
                other.note() == null ? one.note() : other.note(),
                Math.max(one.omitted(), other.omitted()));
    }
}
