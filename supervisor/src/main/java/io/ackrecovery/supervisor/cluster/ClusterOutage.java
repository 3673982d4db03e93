package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.status.OutageState;

/**
 * Detects an outage that affects the whole cluster, and limits retries while it lasts. Closed: all retry permits are leased. Open: one
 * retry at a time probes whether the outage is over. Half open: the number of permits doubles after each step in which retries succeeded;
 * after too many failures in a step, the state is open again. When storage returns, the state is half open with half of
 * the permits.
 */
final class ClusterOutage {
    private final ClusterOutageSettings settings;
    private final int maxAttempts;
    private final long drainLimit;
    private OutageState state = OutageState.CLOSED;
    private int permits;
    private long since;
    private boolean draining;
    private boolean returned;
    private long failures;
    private long successes;

    /**
     * The current state of all nodes.
     *
     * @param failing recoveries with a failure as their latest result within the window
     * @param active recoveries with any result within the window
     * @param inUse retries that are running
     * @param wanted retries that are running or wait for a permit
     */
    record Snapshot(int failing, int active, int inUse, int wanted) {}

    ClusterOutage(GovernorSettings settings) {
        this.settings = settings.outage();
        this.maxAttempts = settings.maxAttempts();
        this.drainLimit = settings.attemptLimit().toNanos();
        this.permits = maxAttempts;
    }

    OutageState state() {
        return state;
    }

    /** Concurrent retries in the cluster. 0 while open: {@link ProbeRotation} then selects individual retries. */
    int permits() {
        return permits;
    }

    /** Adds results of retries. */
    void addResults(long moreFailures, long moreSuccesses) {
        failures += moreFailures;
        successes += moreSuccesses;
    }

    /** Takes over an outage that an earlier governor had detected. */
    void inherit(long now) {
        if (state == OutageState.CLOSED) {
            open(now);
        }
    }

    /** A node has seen storage return that its recoveries wait for. */
    void storageReturned() {
        returned = true;
    }

    void update(Snapshot snapshot, long now) {
        int half = (maxAttempts + 1) / 2;
        returned &= permits < half;
        // The wait for one step limits what the reports of many nodes about a flapping bookie can cause.
        if (returned && now - since >= settings.step().toNanos()) {
            returned = false;
            widen(OutageState.HALF_OPEN, half, now);
            return;
        }
        switch (state) {
            case CLOSED -> {
                boolean outage = snapshot.failing() >= settings.minRecoveries()
                        && snapshot.failing() >= settings.share() * snapshot.active();
                if (outage) {
                    open(now);
                }
            }
            case OPEN -> {
                if (snapshot.wanted() == 0 && snapshot.failing() == 0 && snapshot.active() > 0) {
                    // Nothing is left to retry, and recoveries that have not failed succeed.
                    widen(OutageState.CLOSED, maxAttempts, now);
                } else if (draining && (snapshot.inUse() <= 1 || now - since >= drainLimit)) {
                    // Only retries that start after the outage was detected show whether it is over.
                    draining = false;
                    resetCounts();
                } else if (!draining && successes > 0) {
                    widen(OutageState.HALF_OPEN, 2, now);
                }
            }
            case HALF_OPEN -> onHalfOpen(snapshot, now);
        }
    }

    private void onHalfOpen(Snapshot snapshot, long now) {
        if (failures > 0 && failures >= settings.share() * (failures + successes)) {
            open(now);
        } else if (now - since >= settings.step().toNanos() && (successes > 0 || snapshot.wanted() == 0)) {
            boolean all = permits * 2L >= maxAttempts;
            widen(all ? OutageState.CLOSED : OutageState.HALF_OPEN, permits * 2L, now);
        }
    }

    private void open(long now) {
        state = OutageState.OPEN;
        permits = 0;
        since = now;
        draining = true;
        resetCounts();
    }

    private void widen(OutageState next, long toPermits, long now) {
        state = next;
        permits = (int) Math.min(maxAttempts, toPermits);
        since = now;
        resetCounts();
    }

    private void resetCounts() {
        failures = 0;
        successes = 0;
    }
}
