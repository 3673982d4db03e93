package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.BackoffPassed;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;

/** The phase of one recovery, and its transitions before an attempt: backoff, then permit. */
final class AttemptGate {
    private final String id;
    private final SupervisorSetup<?> setup;
    private final AttemptDeadline deadline;
    private RecoveryPhase phase;
    private long failedAt;
    private long retryAt;

    AttemptGate(String id, SupervisorSetup<?> setup, AttemptDeadline deadline) {
        this.id = id;
        this.setup = setup;
        this.deadline = deadline;
    }

    RecoveryPhase phase() {
        return phase;
    }

    boolean isIn(RecoveryPhase asked) {
        return phase == asked;
    }

    boolean isAttempting() {
        return phase == RecoveryPhase.OPENING || phase == RecoveryPhase.RECOVERING;
    }

    boolean isOver() {
        return phase == RecoveryPhase.RECOVERED || phase == RecoveryPhase.STOPPED;
    }

    /** The rest of the backoff; null outside one. */
    Duration nextRetryIn() {
        return timeUntil(retryAt);
    }

    /** The rest of the backoff if it is extended to this total; null outside one. */
    Duration nextRetryIn(Duration total) {
        return timeUntil(failedAt + total.toNanos());
    }

    private Duration timeUntil(long at) {
        return isIn(RecoveryPhase.BACKING_OFF)
                ? Duration.ofNanos(Math.max(0, at - setup.ticker().nanos()))
                : null;
    }

    void enter(RecoveryPhase next) {
        if (phase != next) {
            RecoveryPhase last = phase;
            phase = next;
            if (!isAttempting()) {
                deadline.cancel();
            }
            setup.observer().phaseChanged(id, last, next);
        }
    }

    /** @param retry whether this recovery has failed or stalled */
    void awaitPermit(boolean urgent, boolean retry, int failures) {
        enter(RecoveryPhase.AWAITING_PERMIT);
        setup.permits().request(id, urgent, retry, failures);
    }

    void backOff(Duration delay, int failedAttempt) {
        failedAt = setup.ticker().nanos();
        startBackoff(delay, failedAttempt);
    }

    /** Lets the current backoff last at most this long in total. Also ends the wait for a probe in an outage. */
    void shortenBackoff(Duration total, int failedAttempt) {
        long now = setup.ticker().nanos();
        long left = Math.min(retryAt - now, failedAt + total.toNanos() - now);
        release();
        startBackoff(Duration.ofNanos(Math.max(0, left)), failedAttempt);
    }

    /** Whether the current backoff ends before this total. */
    boolean isBackoffBelow(Duration total) {
        return retryAt - failedAt < total.toNanos();
    }

    /** Lets the backoff that has just passed go on until this total. */
    void extendBackoff(Duration total, int failedAttempt) {
        startBackoff(nextRetryIn(total), failedAttempt);
    }

    private void startBackoff(Duration delay, int failedAttempt) {
        retryAt = setup.ticker().nanos() + delay.toNanos();
        enter(RecoveryPhase.BACKING_OFF);
        setup.timers().startSingleTimer(id, new BackoffPassed(id, failedAttempt), delay);
    }

    /** Releases the permit or leaves its queue, and cancels a backoff. */
    void release() {
        setup.permits().release(id);
        if (isIn(RecoveryPhase.BACKING_OFF)) {
            setup.timers().cancel(id);
            setup.outage().leaveProbes(id);
        }
    }
}
