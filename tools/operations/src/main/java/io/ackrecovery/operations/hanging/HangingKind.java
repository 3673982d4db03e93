package io.ackrecovery.operations.hanging;

import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.Locale;
import java.util.Optional;

/** Why a transaction does not end. */
public enum HangingKind {
    /** Open in a topic or subscription, although its coordinator does not have it. */
    UNKNOWN_TO_COORDINATOR,
    /** Open in its coordinator after its timeout. */
    OVERDUE,
    STUCK_COMMITTING,
    STUCK_ABORTING,
    /** In doubt before its timeout, which will not end it. Reports use this; {@link #of} calls it {@link #OVERDUE}. */
    IN_DOUBT;

    /**
     * Classifies a transaction that is open somewhere. Needs the answer of the coordinator, or its whole log. A healthy
     * transaction passes through each kind, so the result counts only if a second look confirms it.
     *
     * @param status in the coordinator; empty if that does not have the transaction
     * @param isLate whether it should have left this status by now
     */
    public static Optional<HangingKind> of(Optional<Status> status, boolean isLate) {
        if (status.isEmpty()) {
            return Optional.of(UNKNOWN_TO_COORDINATOR);
        }
        return switch (status.get()) {
            case COMMITTED, ABORTED -> Optional.of(UNKNOWN_TO_COORDINATOR);
            case OPEN -> isLate ? Optional.of(OVERDUE) : Optional.empty();
            case COMMITTING -> isLate ? Optional.of(STUCK_COMMITTING) : Optional.empty();
            case ABORTING -> isLate ? Optional.of(STUCK_ABORTING) : Optional.empty();
        };
    }

    /** The name in JSON and metrics. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
