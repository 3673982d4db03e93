package io.ackrecovery.cli.demo;

import io.ackrecovery.cli.Colors;
import io.ackrecovery.store.internal.Plural;
import io.ackrecovery.supervisor.status.Gap;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.IntSummaryStatistics;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Prints the result as a table: logs with faults first, then the totals. */
final class SummaryTable {

    /** With its label and the mark of a step, a detail fits 120 columns. A longer word stays whole. */
    private static final Pattern DETAIL_LINE = Pattern.compile("\\S.{0,99}(?=\\s|$)|\\S+");

    private static final String ROW = "%-9s %-19s %-9s %15s %9s  %s%n";
    private static final String DETAIL = "          %-7s %s%n";
    private static final int BYTES_SHOWN = 32;

    private final PrintWriter out;
    private final Colors paint;

    SummaryTable(PrintWriter out, Colors paint) {
        this.out = out;
        this.paint = paint;
    }

    void print(DemoResult result) {
        List<LogResult> uneventful =
                result.logs().stream().filter(SummaryTable::isUneventful).toList();
        out.printf(ROW, "LOG", "FAULT", "OUTCOME", "APPLIED", "ATTEMPTS", "AS EXPECTED");
        result.logs().stream().filter(log -> !isUneventful(log)).forEach(this::print);
        if (!uneventful.isEmpty()) {
            printTogether(uneventful);
        }
        out.println();
        out.printf(
                "%d logs: %d complete, %d partial, %d stopped%n",
                result.logCount(), result.complete(), result.partial(), result.stopped());
        out.printf(
                "%s; %s without a fault needed a retry%n",
                Plural.count(result.failedAttempts(), "failed attempt", "failed attempts"),
                Plural.count(result.restartedLogs(), "log", "logs"));
        result.complaints().forEach(complaint -> out.println(paint.bad("ERROR: " + complaint)));
        out.println(
                result.asWanted()
                        ? paint.good("Every log has the expected outcome and state.")
                        : paint.bad("Not every log has the expected outcome and state."));
    }

    private void print(LogResult log) {
        out.printf(
                ROW,
                log.id(),
                log.fault(),
                log.outcome(),
                log.applied() + "/" + log.written(),
                log.attempts(),
                log.asWanted() ? "yes" : paint.bad("NO"));
        for (Gap gap : log.gaps()) {
            detail("gap:", inWords(gap));
        }
        if (log.cause() != null) {
            detail("cause:", LogNames.strip(log.cause()));
        }
        if (log.entryBytes() != null) {
            detail("bytes:", readable(HexFormat.of().parseHex(log.entryBytes())));
        }
        printSteps(log.steps());
        if (!log.asWanted()) {
            detail("ERROR:", log.complaint(), paint::bad);
        }
    }

    private void printSteps(List<String> steps) {
        String label = "remedy:";
        for (String step : steps) {
            Matcher line = DETAIL_LINE.matcher(step);
            for (String mark = steps.size() > 1 ? "- " : ""; line.find(); mark = " ".repeat(mark.length())) {
                out.printf(DETAIL, label, mark + line.group().strip());
                label = "";
            }
        }
    }

    private void printTogether(List<LogResult> logs) {
        IntSummaryStatistics attempts =
                logs.stream().mapToInt(LogResult::attempts).summaryStatistics();
        out.printf(
                ROW,
                logs.size() == 1 ? logs.get(0).id() : logs.size() + " logs",
                InjectedFault.NONE.label(),
                OutcomeSummary.COMPLETE,
                logs.stream().mapToLong(LogResult::applied).sum() + "/"
                        + logs.stream().mapToLong(LogResult::written).sum(),
                attempts.getMin() + (attempts.getMin() == attempts.getMax() ? "" : "-" + attempts.getMax()),
                "yes");
    }

    private void detail(String label, String text) {
        detail(label, text, UnaryOperator.identity());
    }

    private void detail(String label, String text, UnaryOperator<String> color) {
        Matcher line = DETAIL_LINE.matcher(text);
        for (String lead = label; line.find(); lead = "") {
            out.printf(DETAIL, lead, color.apply(line.group().strip()));
        }
    }

    /** Describes a gap and its size. */
    static String inWords(Gap gap) {
        if (gap.entries() == Gap.UNKNOWN) {
            return gap.where() + ", unknown number of entries";
        }
        return gap.where() + ", " + Plural.count(gap.entries(), "entry", "entries");
    }

    /** The first bytes as hex and as text, which often shows which program wrote them. */
    private static String readable(byte[] bytes) {
        int shown = Math.min(bytes.length, BYTES_SHOWN);
        String text = new String(bytes, 0, shown, StandardCharsets.ISO_8859_1).replaceAll("[^ -~]", ".");
        return HexFormat.of().formatHex(bytes, 0, shown) + (shown < bytes.length ? "..." : "") + "  '" + text + "'";
    }

    private static boolean isUneventful(LogResult log) {
        return log.fault().equals(InjectedFault.NONE.label()) && log.asWanted();
    }
}
