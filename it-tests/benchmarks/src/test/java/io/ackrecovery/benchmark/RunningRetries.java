package io.ackrecovery.benchmark;

import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.HashSet;
import java.util.Set;

/** Counts the retries that open or replay their logs at once, on all nodes that it observes. */
final class RunningRetries implements RecoveryObserver {
    private final Set<String> failed = new HashSet<>();
    private final Set<String> running = new HashSet<>();
    private int most;

    @Override
    public synchronized void attemptFailed(
            String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        failed.add(id);
    }

    @Override
    public synchronized void phaseChanged(String id, RecoveryPhase from, RecoveryPhase to) {
        if (failed.contains(id) && (to == RecoveryPhase.OPENING || to == RecoveryPhase.RECOVERING)) {
            running.add(id);
            most = Math.max(most, running.size());
        } else {
            running.remove(id);
        }
    }

    synchronized int most() {
        return most;
    }

    synchronized void reset() {
        failed.clear();
        most = 0;
    }
}
