package io.ackrecovery.store.replay;

import io.ackrecovery.supervisor.internal.TargetFailure;

/**
 * The target failed to apply entries, or did not complete in time. The policy's row for the cause applies first.
 *
 * <p>A rule to restart for this class is the choice to get a batch again: unless the target has failed with {@link
 * PartlyApplied}, the next attempt repeats the whole batch, including the entries that were applied.
 */
public final class ReplayTargetFailed extends Exception implements TargetFailure {
    private static final long serialVersionUID = 1L;

    private final boolean positionKnown;

    /** @param cause the target's exception, or null if it did not complete in time */
    public ReplayTargetFailed(String message, Throwable cause) {
        this(message, cause, false);
    }

    ReplayTargetFailed(String message, Throwable cause, boolean positionKnown) {
        super(message, cause, false, false);
        this.positionKnown = positionKnown;
    }

    @Override
    public boolean isPositionKnown() {
        return positionKnown;
    }

    @Override
    public ReplayTargetFailed withMessage(String message) {
        return new ReplayTargetFailed(message, getCause(), positionKnown);
    }
}
