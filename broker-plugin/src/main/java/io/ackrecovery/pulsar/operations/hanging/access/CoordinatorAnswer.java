package io.ackrecovery.pulsar.operations.hanging.access;

import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.OptionalLong;
import java.util.Set;
import org.apache.pulsar.transaction.coordinator.TxnMeta;

/** What a coordinator says about a transaction. */
public sealed interface CoordinatorAnswer {

    /** Empty unless this broker knows the answer in full. */
    default Set<Fact> facts(boolean inDoubt, long now) {
        if (this instanceof Here here) {
            return Set.of(Fact.ofCoordinator(here.status(), inDoubt, !here.isRunning(now)));
        }
        return this instanceof Forgotten forgotten ? forgotten.facts() : Set.of();
    }

    default boolean isUnassigned() {
        return this instanceof Forgotten absent && absent.facts().contains(Fact.NEVER_ASSIGNED);
    }

    /**
     * A coordinator in this broker has the transaction. Each {@code now} is in milliseconds since 1970.
     *
     * @param measuredAge by the monotonic clock; empty if the coordinator has Pulsar's own provider
     */
    record Here(TxnMeta transaction, Status status, OptionalLong measuredAge) implements CoordinatorAnswer {

        public static Here of(TxnMeta transaction) {
            return of(transaction, OptionalLong.empty());
        }

        static Here of(TxnMeta transaction, OptionalLong measuredAge) {
            return new Here(transaction, Status.valueOf(transaction.status().name()), measuredAge);
        }

        /** Decades if its first record was skipped. */
        public long age(long now) {
            return measuredAge.orElse(now - transaction.getOpenTimestamp());
        }

        /**
         * Negative after the timeout. Pulsar's timer waits by the monotonic clock and then checks the wall clock, so
         * both must have passed it. {@code getTimeoutAt} is a duration.
         */
        public long timeLeft(long now) {
            long age = Math.min(age(now), now - transaction.getOpenTimestamp());
            return Math.min(transaction.getTimeoutAt(), Long.MAX_VALUE / 2) - age;
        }

        /** Whether a client may still use it. */
        public boolean isRunning(long now) {
            return status == Status.OPEN && timeLeft(now) >= 0;
        }
    }

    /** A coordinator in another broker has the transaction. */
    record Elsewhere(Status status) implements CoordinatorAnswer {}

    /** A coordinator in another broker is ready, and neither its statistics nor its list exclude the transaction. */
    record NotExcluded() implements CoordinatorAnswer {}

    /** The coordinator is ready and does not have the transaction, or does not exist. */
    record Forgotten(Fact how, TransactionCounter counter) implements CoordinatorAnswer {

        public static final Forgotten NO_COORDINATOR = new Forgotten(Fact.NO_COORDINATOR, new TransactionCounter(-1));

        public Set<Fact> facts() {
            return how == Fact.NO_COORDINATOR ? Set.of(Fact.NEVER_ASSIGNED, how) : Set.of(how);
        }
    }

    record NotKnown(String reason) implements CoordinatorAnswer {}
}
