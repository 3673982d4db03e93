package io.ackrecovery.store.replay;

import io.ackrecovery.supervisor.internal.TargetFailure;

/**
 * The target failed to apply entries, or did not complete in time. The policy's row for the cause applies first.
 *
 * <p>{@code Rule.restart()} for this class is the choice to get a batch again: unless the target has failed with {@link
 * PartlyApplied}, the next attempt repeats the whole batch, including the entries that were applied. No other row does that.
 *
 * <p>After a timeout, this exception has no cause, and the batch may still take effect. Under any row, a restart or retry
 * first waits for that batch, and goes on if it succeeds or fails with {@link PartlyApplied}.
 */
public final class ReplayTargetFailed extends Exception implements TargetFailure {
    private static final long serialVersionUID = 1L;

    private final boolean positionKnown;
    private final boolean batchRunning;

    /** @param cause the target's exception, or null if it did not complete in time */
    public ReplayTargetFailed(String message, Throwable cause) {
        this(message, cause, false);
    }

    ReplayTargetFailed(String message, Throwable cause, boolean positionKnown) {
        this(message, cause, positionKnown, false);
    }

    private ReplayTargetFailed(String message, Throwable cause, boolean positionKnown, boolean batchRunning) {
        super(message, cause, false, false);
        this.positionKnown = positionKnown;
        this.batchRunning = batchRunning;
    }

    static ReplayTargetFailed stillRunning(String message) {
        return new ReplayTargetFailed(message, null, false, true);
    }

    @Override
    public boolean isPositionKnown() {
        return positionKnown;
    }

    @Override
    public boolean isBatchRunning() {
        return batchRunning;
    }

    @Override
    public ReplayTargetFailed withMessage(String message) {
        return new ReplayTargetFailed(message, getCause(), positionKnown, batchRunning);
    }
}
