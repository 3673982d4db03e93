package io.ackrecovery.cli.hanging;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.cli.internal.ReportText;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.text.CheckResult;
import io.ackrecovery.store.internal.Plural;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Prints hanging transactions as text, the oldest first.
 *
 * @param all whether to print long lists in full
 */
public record HangingTable(PrintWriter out, Colors paint, boolean all) {

    private static final int SHORT_LIST = 20;

    /** With more, a transaction and its explanation would not fit on one screen. */
    private static final int FEW_PARTICIPANTS = 4;

    /** Prints nothing if nothing hangs and everything is known. */
    public void print(HangingComparison report) {
        print(report, ReportText.of(out).width());
    }

    /** Wraps sentences at this width. */
    public void print(HangingComparison report, int width) {
        ReportText text = new ReportText(out, width);
        List<HangingTransaction> oldest = report.transactions().stream()
                .sorted(Comparator.comparingLong(HangingTransaction::atLeastSeconds)
                        .reversed())
                .toList();
        shown(oldest, SHORT_LIST).stream()
                .collect(Collectors.groupingBy(HangingTable::explanation, LinkedHashMap::new, Collectors.toList()))
                .values()
                .forEach(same -> printCause(text, same));
        printOmitted(oldest, SHORT_LIST);
        if (!report.transactions().isEmpty()) {
            out.println("These commands need the plug-in.");
        }
        list(report.notKnown(), SHORT_LIST, what -> text.sentences("", "Not known: " + what));
        if (!report.equals(HangingComparison.NONE)) {
            out.println();
        }
    }

    /**
     * Operators start their clients on the sentence "No hanging transaction", so only a clear look at all logs has it.
     *
     * @param scope whether the report covers all logs; its reasons say what to do about the others
     */
    public void printConclusion(HangingComparison report, CheckResult scope, int width) {
        CheckResult result = report.result().and(scope);
        if (result instanceof CheckResult.Finding found) {
            out.println(paint.bad(Plural.count(found.count(), "transaction is", "transactions are") + " hanging."));
        } else if (result instanceof CheckResult.Clear) {
            out.println("No hanging transaction was found in the examined logs.");
        } else if (report.result() instanceof CheckResult.Clear) {
            out.println(paint.waiting("Nothing hangs in the examined logs. For the others, that is not known."));
        } else {
            out.println(paint.waiting("Whether transactions are hanging is not known."));
        }
        scope.notExamined().forEach(what -> new ReportText(out, width).sentences("", what));
    }

    /** For the report about one log, which is no all-clear. */
    public void printConclusionOfOneLog(HangingComparison report) {
        if (report.result() instanceof CheckResult.Clear) {
            out.println("Nothing hangs in this log.");
        } else {
            printConclusion(report, CheckResult.clear(), ReportText.of(out).width());
        }
    }

    /** Equal for transactions that share their explanation. */
    private static List<Object> explanation(HangingTransaction found) {
        Ruling ruling = found.ruling();
        return List.of(
                found.kind(),
                ruling.reason(),
                EndAdvice.of(ruling).explanation(),
                EndAdvice.of(ruling).section());
    }

    /** Each transaction has its own paragraph after the explanation, so that no block of commands ends several. */
    private void printCause(ReportText text, List<HangingTransaction> same) {
        text.sentences("", effect(same), paint::bad);
        HangingTransaction first = same.get(0);
        boolean sharesWhy = same.stream().allMatch(found -> found.why().equals(first.why()));
        if (sharesWhy) {
            text.sentences(label("why"), first.why());
        }
        Ruling ruling = first.ruling();
        text.sentences(label("decision"), ruling.outcome().toString());
        text.sentences(label("evidence"), ruling.reason());
        EndAdvice.of(ruling).explanation().forEach(paragraph -> text.sentences(label("note"), paragraph));
        for (HangingTransaction found : same) {
            out.println();
            printTransaction(text, found);
            if (!sharesWhy) {
                text.sentences(label("why"), found.why());
            }
            for (Advice.Step step : EndAdvice.of(found.ruling()).steps(found.transaction(), found.commands())) {
                text.sentences(label("remedy"), step.text());
                text.command(label("end"), Objects.requireNonNull(step.command()));
            }
        }
        text.sentences(label("more"), EndAdvice.of(ruling).section());
        out.println();
    }

    private static String effect(List<HangingTransaction> same) {
        String transactions = same.size() + (same.size() == 1 ? " hanging transaction." : " hanging transactions.");
        List<ParticipantReport> held = same.stream()
                .flatMap(found -> found.participants().stream())
                .filter(one -> one.state() == ParticipantReport.State.held)
                .toList();
        List<ParticipantReport> topics =
                held.stream().filter(one -> one.subscription() == null).toList();
        if (!topics.isEmpty()) {
            return "Consumers of " + names(topics) + " are blocked by " + transactions;
        }
        return held.isEmpty()
                ? "Clients can be waiting for the end of " + transactions
                : "Acknowledgements of " + names(held) + " stay pending in " + transactions;
    }

    private static String names(List<ParticipantReport> participants) {
        List<String> names = participants.stream()
                .map(one -> Advice.nameOf(one.topic(), one.subscription()))
                .distinct()
                .toList();
        return names.get(0) + (names.size() > 1 ? " and " + (names.size() - 1) + " more" : "");
    }

    private void printTransaction(ReportText text, HangingTransaction found) {
        text.sentences(
                "  ",
                "Transaction %s: %s, open for %s"
                        .formatted(found.transaction(), found.kind().toString().replace('_', ' '), age(found)));
        list(
                found.participants().stream()
                        .sorted(Comparator.comparing(one -> !one.state().fails()))
                        .toList(),
                FEW_PARTICIPANTS,
                one -> text.sentences(label(one.state().name()), one.participant() + ": " + one.detail()));
        list(
                found.participants().stream()
                        .flatMap(one -> Stream.ofNullable(one.firstMessage()))
                        .toList(),
                FEW_PARTICIPANTS,
                first -> text.sentences(label("sent"), first));
        if (found.coordinatorEntry() != null) {
            text.sentences(
                    label("trimming"), "the coordinator keeps its log from entry " + found.coordinatorEntry() + " on");
        }
    }

    private static String age(HangingTransaction found) {
        Long atMost = found.atMostSeconds();
        if (atMost == null) {
            return "at least " + found.atLeastSeconds() + " s";
        }
        return (atMost == found.atLeastSeconds() ? "" : found.atLeastSeconds() + " to ") + atMost + " s";
    }

    private static String label(String what) {
        return "    %-11s ".formatted(what + ":");
    }

    private <T> void list(List<T> items, int max, Consumer<T> print) {
        shown(items, max).forEach(print);
        printOmitted(items, max);
    }

    private <T> List<T> shown(List<T> items, int max) {
        return all ? items : items.subList(0, Math.min(items.size(), max));
    }

    private void printOmitted(List<?> items, int max) {
        if (!all && items.size() > max) {
            out.printf("... and %d more (use --all to list them)%n", items.size() - max);
        }
    }
}
