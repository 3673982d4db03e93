package io.ackrecovery.cli.simulate;

import io.ackrecovery.cli.Colors;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.function.Function;

/** Prints the result as a table with one column for each policy. */
final class ComparisonTable {

    private static final String LABEL = "%-42s";
    private static final String CELL = "%19s";

    private final PrintWriter out;
    private final Colors paint;

    ComparisonTable(PrintWriter out, Colors paint) {
        this.out = out;
        this.paint = paint;
    }

    void print(Comparison result) {
        out.printf(
                "%d logs on %d brokers, half of the bookies down for %d s, seed %d%n%n",
                result.logs(), result.brokers(), result.outageSeconds(), result.seed());
        row(result, "", PolicyResult::policy);
        row(result, "reads", PolicyResult::reads);
        row(result, "failed reads", PolicyResult::failedReads);
        row(result, "failed reads per broker", PolicyResult::failedReadsPerBroker);
        row(result, "most failed reads and opens of one log", PolicyResult::mostFailedOfOneLog);
        row(result, "log lines", PolicyResult::logLines);
        row(result, "peak reads per second", PolicyResult::peakReadsPerSecond);
        row(result, "peak concurrent reads (permits: " + result.permitLimit() + ")", PolicyResult::peakReadsAtATime);
        row(result, "logs recovered", PolicyResult::recoveredLogs);
        row(result, "seconds to recover after the outage", ComparisonTable::secondsToRecover);
        row(result, "re-applied entries", PolicyResult::reappliedEntries);
        row(result, "blocked bystanders", PolicyResult::blockedBystanders);
        row(result, "broken invariants", ComparisonTable::brokenInvariants);
        out.println();
        out.println(
                result.asWanted()
                        ? paint.good("Every log was recovered.")
                        : paint.bad("Not every log was recovered, or 'supervised' broke an invariant."));
    }

    private void row(Comparison result, String label, Function<PolicyResult, Object> figure) {
        StringBuilder line = new StringBuilder(LABEL.formatted(label));
        result.policies().forEach(policy -> line.append(CELL.formatted(figure.apply(policy))));
        out.println(line.toString().stripTrailing());
    }

    private static Object secondsToRecover(PolicyResult policy) {
        return policy.secondsToRecover() == null
                ? "never"
                : String.format(Locale.ROOT, "%.1f", policy.secondsToRecover());
    }

    private static Object brokenInvariants(PolicyResult policy) {
        return policy.brokenInvariants().isEmpty() ? "none" : String.join(" ", policy.brokenInvariants());
    }
}
