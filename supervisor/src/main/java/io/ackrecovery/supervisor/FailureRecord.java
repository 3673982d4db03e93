package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.FailureHistory;

/** The failure history of one recovery. Keeps only the text of the last failure, since a throwable holds its stack trace. */
final class FailureRecord {
    private FailureHistory history = FailureHistory.NONE;
    private String lastCause;
    private boolean skippable;
    private boolean targetUnknown;

    void add(Throwable cause, boolean progressed, boolean canBeSkipped) {
        history = history.after(cause, progressed);
        addUncounted(cause, canBeSkipped);
    }

    /** Neither lengthens the backoff nor uses up the restart budget. */
    void addUncounted(Throwable cause, boolean canBeSkipped) {
        lastCause = Causes.text(cause);
        skippable = canBeSkipped;
    }

    FailureHistory history() {
        return history;
    }

    String lastCause() {
        return lastCause;
    }

    boolean isSkippable() {
        return skippable;
    }

    boolean isTargetUnknown() {
        return targetUnknown;
    }

    void stoppedBy(Throwable cause, boolean leavesTargetUnknown) {
        lastCause = Causes.text(cause);
        targetUnknown = leavesTargetUnknown;
    }

    /** Resets the counters for a Retry or Skip after a stop. The last failure stays visible. */
    void forgetHistory() {
        history = FailureHistory.NONE;
    }

    /** Resets the counters after the recovery. The last failure stays visible only if data is missing. */
    void settle(boolean complete) {
        history = FailureHistory.NONE;
        skippable = false;
        if (complete) {
            lastCause = null;
        }
    }
}
