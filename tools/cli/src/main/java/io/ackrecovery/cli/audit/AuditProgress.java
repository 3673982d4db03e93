package io.ackrecovery.cli.audit;

import io.ackrecovery.cli.ProgressLine;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.Collection;

/** Progress line of the audit: logs done, problems found, estimated time left. */
final class AuditProgress {

    private static final int BAR = 24;

    private final ProgressLine line;
    private final Ticker ticker;
    private final long startedAt;

    AuditProgress(ProgressLine line, Ticker ticker) {
        this.line = line;
        this.ticker = ticker;
        startedAt = ticker.nanos();
    }

    /** @param total number of logs */
    void show(Collection<LogReport> done, int total) {
        int count = done.size();
        long problems =
                done.stream().filter(report -> report.verdict().needsAction()).count();
        int filled = (int) ((long) BAR * count / Math.max(1, total));
        line.show("[" + "#".repeat(filled) + ".".repeat(BAR - filled) + "] " + count + " of " + total + " logs, "
                + problems + " would not load" + eta(count, total));
    }

    /** Assumes that the remaining logs take as long as the finished ones. */
    private String eta(int done, int total) {
        if (done == 0) {
            return "";
        }
        Duration passed = Duration.ofNanos(ticker.nanos() - startedAt);
        return ", about " + (passed.toMillis() * (total - done) / done + 999) / 1_000 + " s left";
    }

    void comparing() {
        line.show("looking for hanging transactions");
    }

    void done() {
        line.show("");
    }
}
