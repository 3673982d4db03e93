package io.ackrecovery.store.replay;

import io.ackrecovery.supervisor.policy.Causes;
import java.util.Objects;

/**
 * The failure with which a {@link RecordHandler} or a target says how far it got in a batch. The rule for the class of
 * the cause then applies, and a restart resumes at the record that has failed.
 */
public final class PartlyApplied extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int applied;

    /**
     * The first {@code applied} records of the batch are applied, and the others have had no effect. With a number
     * that is negative or not below the size of the batch, the state of the target is unknown.
     */
    public PartlyApplied(int applied, Throwable cause) {
        super(
                "after " + applied + " records of the batch: " + Causes.text(cause),
                Objects.requireNonNull(cause, "cause"),
                false,
                false);
        this.applied = applied;
    }

    public int applied() {
        return applied;
    }
}
