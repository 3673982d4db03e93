package io.ackrecovery.supervisor.cluster;

import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Ticker;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Counts the recoveries that have failed recently and have applied nothing since. They ask for no permit during their
 * backoff, so only this count tells the governor that the node will retry. Pass it to the supervisor as an observer.
 * Thread-safe.
 */
public final class OutcomeGauge implements RecoveryObserver {
    private final FailurePolicy policy;
    private final long window;
    private final Ticker ticker;

    /** The oldest first. */
    private final Map<String, Long> failedAt = new LinkedHashMap<>();

    /**
     * Creates a gauge for one supervisor.
     *
     * @param policy the supervisor's policy; only failures that it retries count
     * @param window for how long a failure counts, usually {@code ack-recovery.supervisor.outage.window}
     */
    public OutcomeGauge(FailurePolicy policy, Duration window, Ticker ticker) {
        this.policy = policy;
        this.window = window.toNanos();
        this.ticker = ticker;
    }

    @Override
    public synchronized void progressed(String id, Progress before, Progress now) {
        if (now.applied() > before.applied()) {
            failedAt.remove(id);
        }
    }

    @Override
    public synchronized void attemptFailed(
            String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        if (policy.ruleFor(cause).kind() == Rule.Kind.RESTART) {
            failedAt.remove(id);
            failedAt.put(id, ticker.nanos());
            evict();
        }
    }

    @Override
    public synchronized void ended(String id, Outcome outcome, int attempts, Duration took) {
        failedAt.remove(id);
    }

    synchronized NodeReport.Outcomes read() {
        evict();
        return new NodeReport.Outcomes(failedAt.size());
    }

    private void evict() {
        long now = ticker.nanos();
        Iterator<Long> oldestFirst = failedAt.values().iterator();
        while (oldestFirst.hasNext() && now - oldestFirst.next() > window) {
            oldestFirst.remove();
        }
    }
}
