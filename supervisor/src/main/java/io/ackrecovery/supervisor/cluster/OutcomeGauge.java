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
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * Counts the results of a supervisor's attempts for the recovery governor. Pass it to the supervisor as an observer. Only the latest
 * result of each recovery within the window counts. Thread-safe.
 */
public final class OutcomeGauge implements RecoveryObserver {
    private final FailurePolicy policy;
    private final long window;
    private final Ticker ticker;
    private final Map<String, Event> events = new LinkedHashMap<>();
    private final Set<String> withProgress = new HashSet<>();
    private final Set<String> retrying = new HashSet<>();
    private int failing;
    private long failures;
    private long successes;
    private long returns;

    private record Event(boolean failed, long at) {}

    /**
     * Creates a gauge for one supervisor.
     *
     * @param policy the supervisor's policy; only failures that it retries count
     * @param window {@code ack-recovery.cluster.outage.window}
     */
    public OutcomeGauge(FailurePolicy policy, Duration window, Ticker ticker) {
        this.policy = policy;
        this.window = window.toNanos();
        this.ticker = ticker;
    }

    @Override
    public synchronized void attemptBegan(String id, int attempt) {
        withProgress.remove(id);
        if (attempt > 1) {
            retrying.add(id);
        }
    }

    @Override
    public synchronized void progressed(String id, Progress before, Progress now) {
        boolean further = now.applied() > before.applied() || now.handedOver() > before.handedOver();
        if (further) {
            succeeded(id);
        }
    }

    @Override
    public synchronized void attemptFailed(
            String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
        if (policy.ruleFor(cause).kind() == Rule.Kind.RESTART) {
            failures += attempt > 1 ? 1 : 0;
            note(id, true);
        }
    }

    @Override
    public synchronized void ended(String id, Outcome outcome, int attempts, Duration took) {
        if (outcome instanceof Outcome.Complete) {
            succeeded(id);
        }
        withProgress.remove(id);
        retrying.remove(id);
    }

    @Override
    public synchronized void storageReturned() {
        returns++;
    }

    synchronized NodeReport.Outcomes read() {
        evict();
        return new NodeReport.Outcomes(failing, events.size(), failures, successes, returns);
    }

    /** Counts once per attempt. */
    private void succeeded(String id) {
        if (withProgress.add(id)) {
            successes += retrying.contains(id) ? 1 : 0;
            note(id, false);
        }
    }

    private void note(String id, boolean failed) {
        count(events.remove(id), -1);
        Event event = new Event(failed, ticker.nanos());
        events.put(id, event);
        count(event, 1);
        evict();
    }

    private void evict() {
        long now = ticker.nanos();
        Iterator<Event> eldestFirst = events.values().iterator();
        while (eldestFirst.hasNext()) {
            Event eldest = eldestFirst.next();
            if (now - eldest.at() <= window) {
                return;
            }
            eldestFirst.remove();
            count(eldest, -1);
        }
    }

    private void count(Event event, int change) {
        if (event != null && event.failed()) {
            failing += change;
        }
    }
}
