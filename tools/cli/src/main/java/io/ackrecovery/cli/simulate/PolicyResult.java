package io.ackrecovery.cli.simulate;

import io.ackrecovery.simulation.Figures;
import io.ackrecovery.simulation.Policy;
import io.ackrecovery.simulation.Scenario;
import io.ackrecovery.simulation.SimulationResult;
import java.time.Duration;
import java.util.List;

/**
 * Result of one policy; the components are fields of the JSON document.
 *
 * @param mostFailedOfOneLog highest number of failed reads and opens of one log
 * @param recoveredLogs number of completely or partially recovered logs
 * @param secondsToRecover time from the end of the outage until the last log was recovered; null if not all were
 * @param blockedBystanders logs that the outage did not affect but that were not recovered when it ended
 * @param brokenInvariants ids such as I1
 */
record PolicyResult(
        String policy,
        boolean asWanted,
        long reads,
        long failedReads,
        long failedReadsPerBroker,
        long mostFailedOfOneLog,
        long logLines,
        long peakReadsPerSecond,
        int peakReadsAtATime,
        int recoveredLogs,
        Double secondsToRecover,
        long reappliedEntries,
        int blockedBystanders,
        List<String> brokenInvariants) {

    private static final double MILLIS = 1_000.0;

    static PolicyResult of(SimulateOptions options, SimulationResult result) {
        Figures figures = result.figures();
        boolean allRecovered = figures.recovered() == options.logs();
        Duration outageEnds = Scenario.OUTAGE_BEGINS.plus(options.outage());
        Duration after = figures.lastRecoveredAt().minus(outageEnds);
        Policy policy = result.scenario().policy();
        return new PolicyResult(
                policy.label(),
                allRecovered && (policy != Policy.SUPERVISED || result.isIntact()),
                figures.reads(),
                figures.failedReads(),
                figures.failedReads() / options.brokers(),
                figures.mostFailedOfOneStore(),
                figures.logLines(),
                figures.peakReadsPerSecond(),
                figures.peakReadsAtATime(),
                figures.recovered(),
                allRecovered ? Math.max(0, after.toMillis()) / MILLIS : null,
                figures.reappliedEntries(),
                figures.blockedBystanders(),
                result.broken().stream().sorted().toList());
    }
}
