package io.ackrecovery.pulsar.operations.diagnose;

import static io.ackrecovery.pulsar.operations.diagnose.Draft.count;

import io.ackrecovery.admin.diagnose.Diagnosis;
import io.ackrecovery.admin.internal.ClusterDiagnosis;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.BookieAdvice;
import io.ackrecovery.operations.bookies.EmptiedBookies;
import io.ackrecovery.pulsar.operations.advice.OneAnswer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Turns the facts of the Pulsar cluster into its diagnosis: a pure function.
 *
 * @param now milliseconds since 1970
 */
record ClusterExplainer(ClusterFacts seen, long now) {

    ClusterDiagnosis explain() {
        Set<Diagnosis.Step> printed = new HashSet<>();
        List<Diagnosis.Finding> findings = new ArrayList<>();
        BookieEvidence bookies = BookieEvidence.of(seen);
        Advice.Step repair = BookieAdvice.toRepair(seen.suspects());
        List<Draft> drafts = new ClusterFindings(seen).all(now);
        WayOut.addTo(drafts);
        drafts.forEach(draft -> findings.add(draft.checkedAgainst(bookies).finish("", now, printed, repair)));
        List<String> omitted = new ArrayList<>(seen.omitted());
        if (!seen.missing().isEmpty()) {
            omitted.add("the recoveries and transactions of the brokers that are missing");
        }
        return new ClusterDiagnosis(
                Draft.time(now),
                OneAnswer.in(findings),
                checked(),
                omitted.stream().map(clause -> "Not examined: " + clause + ".").toList());
    }

    private List<String> checked() {
        List<String> lines = new ArrayList<>();
        lines.add("Examined " + count(seen.brokers().size(), "broker", "brokers") + " with "
                + count(sum(BrokerFacts::recoveries), "recovery.", "recoveries."));
        seen.bookies()
                .ifPresent(bookies -> lines.add("Bookies: " + bookies.writable() + " writable, "
                        + bookies.readOnly().size() + " read-only. A new ledger needs " + bookies.needed() + "."));
        seen.coordinators()
                .ifPresent(all -> lines.add("Transaction coordinators: "
                        + sum(broker -> broker.transactions().readyCoordinators()) + " of " + all
                        + " are loaded. A client with transactions loads all."));
        int unchecked = sum(broker -> broker.transactions().isChecked() ? 0 : 1);
        if (unchecked > 0) {
            lines.add("Not checked: hanging transactions on " + count(unchecked, "broker", "brokers")
                    + " whose periodic check is off or has not run yet. Run find-hanging.");
        }
        if (!seen.hasSearched()) {
            lines.add("Not checked: whether bookies have come back empty. Run pulsar-admin ack-recovery diagnose.");
        } else if (seen.emptied().equals(EmptiedBookies.PROTECTION_OFF)) {
            lines.add("Not checked: whether bookies have come back empty: "
                    + seen.emptied().notExamined() + ".");
        }
        int untried = seen.storage().mapToInt(StorageFacts::untriedCursors).sum();
        if (untried > 0) {
            lines.add("Not checked: " + count(untried, "cursor that stands", "cursors that stand")
                    + " still, beyond the sample of each broker.");
        }
        lines.add("Not checked: slow consumers, scalable topics, topic policies, and ledgers beyond a sample."
                + " audit reads the logs.");
        return lines;
    }

    private int sum(ToIntFunction<BrokerFacts> number) {
        return seen.brokers().stream().mapToInt(number).sum();
    }
}
