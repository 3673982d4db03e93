package io.ackrecovery.supervisor.internal;

/** Marks an exception whose cause, if any, comes from the target. The policy's row for that cause applies first. */
public interface TargetFailure {

    /** Whether the next attempt would resume exactly after the last entry that the target has applied. */
    boolean isPositionKnown();

    /** Whether the target has not answered yet. Its batch may still take effect, and the next attempt waits for that answer. */
    default boolean isBatchRunning() {
        return false;
    }

    /** Returns an exception of the same class and with the same cause, but with this message. */
    Throwable withMessage(String message);
}
