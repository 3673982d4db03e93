package io.ackrecovery.cli.demo;

import io.ackrecovery.supervisor.policy.Causes;
import java.util.ArrayList;
import java.util.List;

/**
 * The result of a demo; its components are the fields of the JSON document.
 *
 * @param version version of the document; increases when a field is removed or changes its meaning
 * @param asWanted whether every outcome is the expected one; the exit code is then 0
 * @param restartedLogs logs without a fault that needed more than one attempt
 * @param complaints problems that are not specific to one log
 */
record DemoResult(
        int version,
        boolean asWanted,
        int logCount,
        int entriesPerLog,
        long outageSeconds,
        boolean skipLostData,
        int complete,
        int partial,
        int stopped,
        int failedAttempts,
        int restartedLogs,
        List<String> complaints,
        List<LogResult> logs) {

    private static final int VERSION = 1;

    /** @param faultFailure why a fault could not be injected; null if all were */
    static DemoResult of(DemoOptions options, List<LogResult> logs, int failedAttempts, Throwable faultFailure) {
        int restarted =
                (int) logs.stream().filter(DemoResult::isRestartedWithoutFault).count();
        List<String> complaints = new ArrayList<>();
        if (faultFailure != null) {
            complaints.add("a fault could not be injected: " + Causes.text(faultFailure));
        }
        if (!options.outage().isZero() && restarted == 0) {
            complaints.add(
                    "the outage caused no retry; increase --entries or reduce ack-recovery.store.max-batch-entries");
        }
        boolean asWanted = complaints.isEmpty() && logs.stream().allMatch(LogResult::asWanted);
        return new DemoResult(
                VERSION,
                asWanted,
                options.logs(),
                options.entries(),
                options.outage().toSeconds(),
                options.skipLostData(),
                count(logs, OutcomeSummary.COMPLETE),
                count(logs, OutcomeSummary.PARTIAL),
                count(logs, OutcomeSummary.STOPPED),
                failedAttempts,
                restarted,
                List.copyOf(complaints),
                List.copyOf(logs));
    }

    private static boolean isRestartedWithoutFault(LogResult log) {
        return log.fault().equals(InjectedFault.NONE.label()) && log.attempts() > 1;
    }

    private static int count(List<LogResult> logs, String outcome) {
        return (int) logs.stream().filter(log -> log.outcome().equals(outcome)).count();
    }
}
