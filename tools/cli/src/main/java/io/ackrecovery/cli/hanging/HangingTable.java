package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.cli.TerminalText;
import io.ackrecovery.store.hanging.Ruling;
import io.ackrecovery.store.internal.Advice;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Prints hanging transactions as text, the oldest first.
 *
 * @param all whether to print long lists in full
 */
public record HangingTable(PrintWriter out, Colors paint, boolean all) {

    private static final int SHORT_LIST = 20;

    /** Prints nothing if nothing hangs and everything is known. */
    public void print(HangingReport report) {
        list(
                report.transactions().stream()
                        .sorted(Comparator.comparingLong(HangingTransaction::atLeastSeconds)
                                .reversed())
                        .toList(),
                this::print);
        if (!report.transactions().isEmpty()) {
            out.println("These commands need the plug-in.");
        }
        list(report.notKnown(), what -> out.println("Not known: " + TerminalText.of(what)));
        if (!report.equals(HangingReport.NONE)) {
            out.println();
        }
    }

    public void printConclusion(HangingReport report) {
        int count = report.transactions().size();
        if (count > 0) {
            out.println(paint.bad(count == 1 ? "1 transaction is hanging." : count + " transactions are hanging."));
        } else if (!report.notKnown().isEmpty()) {
            out.println(paint.waiting("Whether transactions are hanging is not known."));
        } else {
            out.println("No hanging transaction was found in the examined logs.");
        }
    }

    private void print(HangingTransaction found) {
        out.println(paint.bad("HANGING %s: %s, open for %s"
                .formatted(found.transaction(), found.kind().toString().replace('_', ' '), age(found))));
        detail("why", found.why());
        list(
                found.participants().stream()
                        .sorted(Comparator.comparing(one -> !one.state().fails()))
                        .toList(),
                one -> detail(one.state().name(), one.participant() + ": " + one.detail()));
        if (found.coordinatorEntry() != null) {
            detail("trimming", "the coordinator keeps its log from entry " + found.coordinatorEntry() + " on");
        }
        Ruling ruling = found.ruling();
        detail(
                "decision",
                ruling.outcome()
                        + (found.commands().size() > 1
                                ? "; it may have been committed, so choose one of these commands"
                                : ""));
        ruling.evidence().forEach(fact -> detail("evidence", fact));
        ruling.unexamined().ifPresent(text -> detail("search", text));
        for (Advice.Step step : Advice.toEnd(ruling, found.commands()).steps()) {
            detail("remedy", step.text());
            Optional.ofNullable(step.command()).ifPresent(command -> detail("end", command));
        }
    }

    private static String age(HangingTransaction found) {
        Long atMost = found.atMostSeconds();
        if (atMost == null) {
            return "at least " + found.atLeastSeconds() + " s";
        }
        return (atMost == found.atLeastSeconds() ? "" : found.atLeastSeconds() + " to ") + atMost + " s";
    }

    private void detail(String what, String text) {
        out.printf("    %-11s %s%n", what + ":", TerminalText.of(text));
    }

    private <T> void list(List<T> items, Consumer<T> print) {
        items.stream().limit(all ? items.size() : SHORT_LIST).forEach(print);
        if (!all && items.size() > SHORT_LIST) {
            out.printf("... and %d more (use --all to list them)%n", items.size() - SHORT_LIST);
        }
    }
}
