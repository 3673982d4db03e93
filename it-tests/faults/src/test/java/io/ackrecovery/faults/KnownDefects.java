package io.ackrecovery.faults;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.Event.What;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Attributes violations to defects of Pulsar. */
final class KnownDefects {

    /** The plug-in avoids the first three, so they explain only what a stock broker has done. */
    enum Defect {
        /** A topic never learns that a transaction was committed, because its bundle was being unloaded. Later, it aborts the transaction. */
        COMMIT_NOT_SENT,
        /** Two attempts to abort a cumulative acknowledgement meet. The second fails, and the transaction stays in the coordinator. */
        ABORT_NOT_REPEATED,
        /** A replay takes a cumulative acknowledgement inside a batch for one of the whole batch. Nothing is logged. */
        REST_OF_BATCH,
        /** A topic is loaded while the bookies of a subscription's cursor are down. The subscription returns to an old position. */
        CURSOR_REWOUND,
        /** A broker has not noticed yet that another one has taken over a topic, and delivers what has been acknowledged there. */
        FORMER_OWNER,
        /** The last message of a batch is acknowledged while the batch is being read. All its messages are delivered. Nothing is logged. */
        WHOLE_BATCH,
        /** A ledger has one entry more than its topic has counted. The mark-delete position then skips the first entry of the next ledger. */
        UNCOUNTED_ENTRY,
        /** The client repeats a commit, or a coordinator that was loaded meanwhile does. The slower attempt finds no transaction, and fails. */
        REPEATED_COMMIT
    }

    private static final Pattern ABORTED_BY_TOPIC =
            Pattern.compile("(?i)(?:Success\\w*(?: to)? abort\\w*|handle) low water mark(?! fail).*?(\\(\\d+,\\d+\\))");
    private static final Pattern NOT_ENDED = Pattern.compile("End transaction fail.*?(\\(\\d+,\\d+\\))");
    /** Finds the topic and the cursor in any order, because that depends on the Pulsar line. */
    private static final Pattern CURSOR =
            Pattern.compile("^(?=.*public/default/persistent/([\\w-]+))(?=.*cursor[ =]([\\w-]+))");

    private static final Pattern CLOSED_LEDGER = Pattern.compile("Closing ledger (?:.*ledgerId=)?(\\d+)");

    private static final Pattern COORDINATOR = Pattern.compile("TransactionCoordinatorID\\(id=(\\d+)\\)");

    /** @param at milliseconds since 1970 */
    private record Rewind(String subscription, long at) {}

    /** @param at milliseconds since 1970 */
    private record Load(String coordinator, long at) {}

    private final List<Event> history;
    private final Map<String, Defect> byTransaction = new HashMap<>();
    private final List<Rewind> rewinds = new ArrayList<>();
    private final List<Load> loads = new ArrayList<>();
    /** Ledgers whose writer has given up because it could not reach ZooKeeper. */
    private final Set<Long> abandoned = new HashSet<>();
    /** By transaction: when the application requested the commit. */
    private final Map<String, Long> commits;

    private final Ownership ownership = new Ownership();
    /** Transactions whose cumulative acknowledgement a stock broker can have replayed. */
    private final Set<String> replayedByStock;

    /** @param stockUntil when the last stock broker ended, in milliseconds since 1970; 0 if there was none */
    KnownDefects(List<Event> history, long stockUntil) {
        this.history = history;
        commits = history.stream()
                .filter(event -> event.what() == What.COMMITTING)
                .collect(Collectors.toMap(Event::transaction, Event::at, Math::min));
        replayedByStock = history.stream()
                .filter(event -> event.what() == What.ACKNOWLEDGED_UP_TO && event.at() < stockUntil)
                .map(Event::transaction)
                .collect(Collectors.toSet());
    }

    /** Takes the log of a broker, with all its starts. It can be large, so a pattern is tried only on lines with a fixed text. */
    void read(String broker, Stream<String> log) {
        boolean stock = true;
        String previous = "";
        for (Iterator<String> lines = log.iterator(); lines.hasNext(); ) {
            String line = lines.next();
            stock = isStock(line, stock);
            if (stock && line.contains("low water mark")) {
                add(ABORTED_BY_TOPIC.matcher(line), Defect.COMMIT_NOT_SENT);
            } else if (stock && line.contains("cumulativeAckOfTransaction\" is null")) {
                add(NOT_ENDED.matcher(previous), Defect.ABORT_NOT_REPEATED);
            } else if (line.contains("ERROR ManagedCursorImpl") && line.contains("Error opening metadata ledger")) {
                CURSOR.matcher(line)
                        .results()
                        .forEach(cursor -> rewinds.add(new Rewind(
                                Event.subscription("persistent://public/default/" + cursor.group(1), cursor.group(2)),
                                timeOf(line))));
            } else if (line.contains("ERROR LedgerHandle") && line.contains("ZKException")) {
                CLOSED_LEDGER.matcher(line).results().forEach(ledger -> abandoned.add(Long.valueOf(ledger.group(1))));
            } else if (line.contains("Added new transaction meta store")) {
                COORDINATOR.matcher(line).results().forEach(id -> loads.add(new Load(id.group(1), timeOf(line))));
            }
            ownership.read(broker, line);
            previous = line;
        }
    }

    /** Whether a broker without the plug-in has logged this line, given the same for the previous line. */
    static boolean isStock(String line, boolean wasStock) {
        return line.contains("Starting Pulsar Broker service") || wasStock && !line.contains("Ack Recovery is active");
    }

    /** The time at the beginning of a log line, in milliseconds since 1970. */
    static long timeOf(String line) {
        return OffsetDateTime.parse(line.substring(0, line.indexOf(' ')))
                .toInstant()
                .toEpochMilli();
    }

    private void add(Matcher transaction, Defect defect) {
        if (transaction.find()) {
            byTransaction.put(transaction.group(1), defect);
        }
    }

    Optional<Defect> causeOf(Violation violation) {
        Rule rule = violation.rule();
        if (rule == Rule.RESULT_OF_FAILED_COMMIT) {
            return wasRepeated(violation.transaction()) ? Optional.of(Defect.REPEATED_COMMIT) : Optional.empty();
        }
        if ((rule == Rule.DELIVERED_AGAIN || rule == Rule.ACKNOWLEDGED_TWICE) && wasRewound(violation)) {
            return Optional.of(Defect.CURSOR_REWOUND);
        }
        Event received = violation.received();
        if (received != null && ownership.isServedByFormerOwner(received.where(), received.at())) {
            return Optional.of(Defect.FORMER_OWNER);
        }
        if (received != null && followsLastCommitOfBatch(received)) {
            return Optional.of(Defect.WHOLE_BATCH);
        }
        if (rule == Rule.LOST && replayedByStock.contains(violation.transaction())) {
            return Optional.of(Defect.REST_OF_BATCH);
        }
        if (rule == Rule.LOST && followsUncountedEntry(violation.where(), violation.missing())) {
            return Optional.of(Defect.UNCOUNTED_ENTRY);
        }
        return Optional.ofNullable(byTransaction.get(violation.transaction()));
    }

    /** Whether the client has reconnected to the coordinator, or a broker has loaded it, between the commit and its failure. */
    private boolean wasRepeated(String transaction) {
        Map<What, Long> times = history.stream()
                .filter(event -> transaction.equals(event.transaction()))
                .collect(Collectors.toMap(Event::what, Event::at, Math::min));
        return times.containsKey(What.RECONNECTED)
                || loads.stream()
                        .anyMatch(load -> transaction.startsWith("(" + load.coordinator() + ",")
                                && times.get(What.COMMITTING) <= load.at()
                                && load.at() <= times.get(What.COMMIT_FAILED));
    }

    /** A rewind undoes only earlier commits, and causes only later deliveries. */
    private boolean wasRewound(Violation violation) {
        long commit = commits.getOrDefault(violation.transaction(), Long.MAX_VALUE);
        long delivery = violation.received() == null
                ? Long.MAX_VALUE
                : violation.received().at();
        return rewinds.stream()
                .anyMatch(rewind -> rewind.subscription().equals(violation.where())
                        && commit <= rewind.at()
                        && rewind.at() <= delivery);
    }

    /**
     * Whether the batch of this message was delivered from its beginning after all its messages were committed, the last of them on the same
     * connection. A broker that has lost acknowledgements delivers them together with those that are still open.
     */
    private boolean followsLastCommitOfBatch(Event received) {
        MessageKey first = received.message().firstOfBatch();
        long connected = lastBefore(received, event -> event.what() == What.CONNECTED);
        long delivered = lastBefore(
                received,
                event -> event.what() == What.RECEIVED && event.message().equals(first));
        Set<MessageKey> batch = new HashSet<>();
        Map<MessageKey, Long> committed = new HashMap<>();
        for (Event event : history) {
            if (event.message() == null || !event.message().firstOfBatch().equals(first)) {
                continue;
            }
            long commit = commits.getOrDefault(event.transaction(), Long.MAX_VALUE);
            if (event.what() == What.SENT) {
                batch.add(event.message());
            } else if (event.what() == What.ACKNOWLEDGED
                    && event.where().equals(received.where())
                    && commit <= delivered) {
                committed.merge(event.message(), commit, Math::max);
            }
        }
        return committed.keySet().containsAll(batch)
                && committed.values().stream().anyMatch(commit -> commit >= connected);
    }

    /** Whether this is in the first entry of its ledger, and the entry before it was delivered although its write had failed. */
    private boolean followsUncountedEntry(String where, MessageKey missing) {
        if (missing == null || missing.entry() > 0) {
            return false;
        }
        return history.stream()
                .filter(event -> event.what() == What.RECEIVED && event.where().equals(where))
                .map(Event::message)
                .filter(message -> message.ledger() < missing.ledger())
                .max(Comparator.naturalOrder())
                .filter(previous -> abandoned.contains(previous.ledger()))
                .filter(previous -> history.stream()
                        .noneMatch(event -> event.what() == What.SENT && previous.equals(event.message())))
                .isPresent();
    }

    /** The time of the last such event of the same subscription, up to the given one; 0 if there is none. */
    private long lastBefore(Event end, Predicate<Event> wanted) {
        return history.stream()
                .filter(event -> end.where().equals(event.where()) && event.at() <= end.at())
                .filter(wanted)
                .mapToLong(Event::at)
                .max()
                .orElse(0);
    }
}
