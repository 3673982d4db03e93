package io.ackrecovery.supervisor.status;

import java.util.List;
import java.util.Map;

/**
 * One page of recoveries, and totals for the supervisor.
 *
 * @param recoveries sorted by id
 * @param total number of recoveries
 * @param byPhase number of recoveries in each phase; contains every phase
 * @param permitLimit permits for recoveries that have not failed
 * @param permitsInUse how many of them are held
 * @param retryPermitLimit permits for recoveries that have failed; lower under a lease or {@code pace-retries}
 * @param retryPermitsInUse how many of them are held; can exceed the limit after it was lowered, or while attempts hang
 * @param more whether another page follows
 */
public record SupervisorStatus(
        List<RecoveryStatus> recoveries,
        int total,
        Map<RecoveryPhase, Integer> byPhase,
        OutageState outage,
        int permitLimit,
        int permitsInUse,
        int retryPermitLimit,
        int retryPermitsInUse,
        boolean more) {
    public SupervisorStatus {
        recoveries = List.copyOf(recoveries);
        byPhase = Map.copyOf(byPhase);
    }
}
