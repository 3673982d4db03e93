package io.ackrecovery.faults;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.Event.What;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Attributes violations to defects of Pulsar. The documentation explains them. */
final class KnownDefects {

    /** The plug-in avoids all but the last two, so they explain only what a stock broker has done. */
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
        FORMER_OWNER
    }

    private static final Pattern ABORTED_BY_TOPIC =
            Pattern.compile("(?i)(?:Success\\w*(?: to)? abort\\w*|handle) low water mark(?! fail).*?(\\(\\d+,\\d+\\))");
    private static final Pattern NOT_ENDED = Pattern.compile("End transaction fail.*?(\\(\\d+,\\d+\\))");
    /** Finds the topic and the cursor in any order, because that depends on the Pulsar line. */
    private static final Pattern CURSOR =
            Pattern.compile("^(?=.*public/default/persistent/([\\w-]+))(?=.*cursor[ =]([\\w-]+))");

    private final Map<String, Defect> byTransaction = new HashMap<>();
    private final Set<String> rewoundSubscriptions = new HashSet<>();
    private final Ownership ownership = new Ownership();
    /** Transactions whose cumulative acknowledgement a stock broker can have replayed. */
    private final Set<String> replayedByStock;

    /** @param stockUntil when the last stock broker ended, in milliseconds since 1970; 0 if there was none */
    KnownDefects(List<Event> history, long stockUntil) {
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
            stock = line.contains("Starting Pulsar Broker service")
                    || stock && !line.contains("Ack Recovery is active");
            if (stock && line.contains("low water mark")) {
                add(ABORTED_BY_TOPIC.matcher(line), Defect.COMMIT_NOT_SENT);
            } else if (stock && line.contains("cumulativeAckOfTransaction\" is null")) {
                add(NOT_ENDED.matcher(previous), Defect.ABORT_NOT_REPEATED);
            } else if (line.contains("ERROR ManagedCursorImpl") && line.contains("Error opening metadata ledger")) {
                CURSOR.matcher(line)
                        .results()
                        .forEach(cursor -> rewoundSubscriptions.add(
                                Event.subscription("persistent://public/default/" + cursor.group(1), cursor.group(2))));
            }
            ownership.read(broker, line);
            previous = line;
        }
    }

    private void add(Matcher transaction, Defect defect) {
        if (transaction.find()) {
            byTransaction.put(transaction.group(1), defect);
        }
    }

    Optional<Defect> causeOf(Violation violation) {
        Rule rule = violation.rule();
        if ((rule == Rule.DELIVERED_AGAIN || rule == Rule.ACKNOWLEDGED_TWICE)
                && rewoundSubscriptions.contains(violation.where())) {
            return Optional.of(Defect.CURSOR_REWOUND);
        }
        if (violation.receivedAt() != null
                && ownership.isServedByFormerOwner(
                        violation.where(),
                        LocalTime.ofInstant(Instant.ofEpochMilli(violation.receivedAt()), ZoneId.systemDefault()))) {
            return Optional.of(Defect.FORMER_OWNER);
        }
        if (rule == Rule.LOST && replayedByStock.contains(violation.transaction())) {
            return Optional.of(Defect.REST_OF_BATCH);
        }
        return Optional.ofNullable(byTransaction.get(violation.transaction()));
    }
}
