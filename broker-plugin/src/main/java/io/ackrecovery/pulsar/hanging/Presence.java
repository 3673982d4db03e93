package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.store.hanging.Fact;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.Set;
import org.apache.pulsar.transaction.coordinator.TxnMeta;

/** What a coordinator says about a transaction. */
sealed interface Presence {

    /** Empty unless this broker knows the answer in full. */
    default Set<Fact> facts(boolean inDoubt, long now) {
        if (this instanceof Here here) {
            return Set.of(Fact.ofCoordinator(here.status(), inDoubt, !here.isRunning(now)));
        }
        return this instanceof Forgotten forgotten ? Set.of(forgotten.how()) : Set.of();
    }

    /** A coordinator in this broker has it. */
    record Here(TxnMeta transaction, Status status) implements Presence {

        static Here of(TxnMeta transaction) {
            return new Here(transaction, Status.valueOf(transaction.status().name()));
        }

        /** Whether a client may still use it. {@code getTimeoutAt} is a duration. */
        boolean isRunning(long now) {
            return status == Status.OPEN && now - transaction.getOpenTimestamp() <= transaction.getTimeoutAt();
        }
    }

    /**
     * A coordinator in another broker has it.
     *
     * @param timesOutAt milliseconds since 1970
     */
    record Elsewhere(long timesOutAt, int participants, Status status) implements Presence {}

    /** The coordinator is ready and does not have it, or does not exist. */
    record Forgotten(Fact how) implements Presence {

        static final Forgotten NEVER_ASSIGNED = new Forgotten(Fact.NEVER_ASSIGNED);
    }

    record NotKnown(String reason) implements Presence {}
}
