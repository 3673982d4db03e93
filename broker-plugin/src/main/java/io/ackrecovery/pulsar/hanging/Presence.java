package io.ackrecovery.pulsar.hanging;

import io.ackrecovery.store.record.CoordinatorRecord.Status;
import org.apache.pulsar.transaction.coordinator.TxnMeta;

/** What a coordinator says about a transaction. */
sealed interface Presence {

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
    record Elsewhere(long timesOutAt, int participants) implements Presence {}

    /** The coordinator is ready and no longer has it. */
    record Forgotten() implements Presence {}

    record NotKnown(String reason) implements Presence {}
}
