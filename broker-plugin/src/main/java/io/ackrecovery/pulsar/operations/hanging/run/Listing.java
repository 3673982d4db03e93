package io.ackrecovery.pulsar.operations.hanging.run;

import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.pulsar.operations.hanging.access.Requests;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The hanging transactions in the reports of all brokers, by broker. */
record Listing(SortedMap<String, HangingReport> reports) {

    static final Listing NONE = new Listing(new TreeMap<>());

    Map<TxnId, Set<Fact>> facts() {
        return listed().collect(Collectors.toMap(
                Listing::idOf, each -> Requests.facts(each.facts(), each.hints()), Fact::union));
    }

    /** The transactions with their topics, in the order of their ids. */
    SortedMap<TxnId, List<String>> topics() {
        SortedMap<TxnId, List<String>> topics = new TreeMap<>();
        listed().forEach(each -> topics.computeIfAbsent(idOf(each), first -> new ArrayList<>())
                .addAll(Previews.topicsOf(each.participants())));
        return topics;
    }

    /** Those that have given no answer about an open transaction, perhaps because they are not loaded. */
    Set<Long> silentCoordinators() {
        return reports.values().stream()
                .flatMap(report -> report.notKnown().stream())
                .map(HangingReport.NotKnown::coordinator)
                .collect(Collectors.toSet());
    }

    /** Whether a broker has more hanging transactions than it lists. */
    boolean isCut() {
        return reports.values().stream()
                .anyMatch(report -> report.incomplete()
                        || report.count() > report.transactions().size());
    }

    /** A sentence for each reason why a hanging transaction may be missing. */
    List<String> gaps() {
        List<String> gaps = new ArrayList<>();
        reports.forEach((broker, report) -> {
            report.notKnown()
                    .forEach(each -> gaps.add("Not known on broker %s: %d open transactions of coordinator %d: %s"
                            .formatted(broker, each.transactions(), each.coordinator(), each.reason())));
            report.notExamined().forEach(what -> gaps.add("Not examined on broker " + broker + ": " + what));
            if (report.pending()
                    > report.transactions().stream()
                            .filter(HangingReport.Hanging::pending)
                            .count()) {
                gaps.add("Not examined yet on broker " + broker
                        + ": transactions that are still ending, or were not reached; repeat the command in a minute");
            }
        });
        if (isCut()) {
            gaps.add("The brokers have more hanging transactions than they list. Those follow when these have ended.");
        }
        return gaps;
    }

    private Stream<HangingReport.Hanging> listed() {
        return reports.values().stream().flatMap(report -> report.transactions().stream());
    }

    private static TxnId idOf(HangingReport.Hanging hanging) {
        return TransactionLookup.parse(hanging.transaction());
    }
}
