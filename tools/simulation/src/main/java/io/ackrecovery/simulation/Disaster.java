package io.ackrecovery.simulation;

import io.ackrecovery.log.memory.Call;
import java.time.Duration;
import java.util.Objects;

/**
 * A fault in a simulated world. Disasters are plain data, so that a scenario can be printed, repeated and reduced. Times are
 * virtual and count from the start of the run; logs, nodes and bookies are numbered from 0.
 *
 * <p>Disasters may overlap. A resource follows the worst one that is on it, until the last one ends.
 */
public sealed interface Disaster {

    /** A disaster that affects one log. */
    sealed interface OfLog extends Disaster {
        int log();
    }

    /** When it begins. */
    default Duration at() {
        return Duration.ZERO;
    }

    /** When it ends, if it ends by itself. */
    default Duration until() {
        return at();
    }

    /**
     * Bookies are unavailable. A ledger is readable if one bookie of its ensemble is available; a log can be opened if enough
     * bookies for a new ledger are available.
     *
     * @param first the first of {@code count} consecutive bookies
     * @param hanging whether calls to the bookies hang instead of being refused
     */
    record BookiesDown(int first, int count, Duration at, Duration lasts, boolean hanging) implements Disaster {
        /** Bookies that refuse each call at once. */
        public static BookiesDown refusing(int first, int count, Duration at, Duration lasts) {
            return new BookiesDown(first, count, at, lasts, false);
        }

        /** Bookies whose calls hang until they time out. */
        public static BookiesDown hanging(int first, int count, Duration at, Duration lasts) {
            return new BookiesDown(first, count, at, lasts, true);
        }

        @Override
        public Duration until() {
            return at.plus(lasts);
        }
    }

    /** Each bookie reads only so many entries per second, instead of 50,000. Its queue has room for 20,000. */
    record BusyBookies(Duration at, Duration lasts, int readsPerSecond) implements Disaster {
        public BusyBookies {
            if (readsPerSecond < 1) {
                throw new IllegalArgumentException("readsPerSecond must be at least 1: " + readsPerSecond);
            }
        }

        @Override
        public Duration until() {
            return at.plus(lasts);
        }
    }

    /**
     * One of the eight read threads of a bookie hangs. Ledger n belongs to thread n modulo 8; the others stay readable.
     *
     * @param thread from 0 to 7
     */
    record StuckReadThread(int bookie, int thread, Duration at, Duration lasts) implements Disaster {
        public static final int THREADS = 8;

        public StuckReadThread {
            if (thread < 0 || thread >= THREADS) {
                throw new IllegalArgumentException("thread must be from 0 to " + (THREADS - 1) + ": " + thread);
            }
        }

        @Override
        public Duration until() {
            return at.plus(lasts);
        }
    }

    /**
     * The first copy of an entry no longer matches its digest. The other copy is intact.
     *
     * @param where from 0, the first entry, to 1, the last
     */
    record CorruptCopy(int log, double where, Duration at) implements OfLog {}

    /** The session with the metadata store is lost: logs cannot be opened or trimmed, and their owner cannot be checked. */
    record MetadataLost(Duration at, Duration lasts) implements Disaster {
        @Override
        public Duration until() {
            return at.plus(lasts);
        }
    }

    /** All calls take {@code factor} times as long. */
    record Slowness(Duration at, Duration lasts, int factor) implements Disaster {
        @Override
        public Duration until() {
            return at.plus(lasts);
        }
    }

    /**
     * One call on one log fails or misbehaves.
     *
     * @param nth 1 for the first call of its kind on that log
     */
    record BadCall(int log, Call call, int nth, CallFault fault) implements OfLog {}

    /**
     * A step of one log fails with an exception of your choice. Steps are counted over all attempts and nodes, including
     * those that fail. To lose entries, use {@link Damage}: an exception that calls intact entries lost violates I14.
     *
     * @param nth the first step of its kind that fails, from 1
     * @param times how many of them fail in a row; {@link Integer#MAX_VALUE} for all
     */
    record Throws(int log, Step step, int nth, int times, Throwable failure) implements OfLog {
        public Throws {
            Objects.requireNonNull(step, "step");
            Objects.requireNonNull(failure, "failure");
            if (nth < 1 || times < 1) {
                throw new IllegalArgumentException("nth and times must be at least 1: " + nth + ", " + times);
            }
        }
    }

    /** Where {@link Throws} fails. */
    enum Step {
        /** Opening the log. */
        OPEN,
        /** Reading a batch of entries. Each ledger takes at least one read. */
        READ,
        /**
         * Applying one record, as if the applier of {@code RecordHandler.of} had thrown. The handler gets only the records
         * before it, and a restart resumes at that record.
         */
        APPLY,
        /**
         * Applying a batch, as if {@code RecordHandler.apply} had failed without {@code PartlyApplied}. The handler does
         * not get the batch, and the supervisor does not know the position.
         */
        APPLY_BATCH
    }

    /** What happens to a call. */
    enum CallFault {
        FAILS,
        NEVER_ANSWERS,
        /** Succeeds after the caller's deadline. */
        LATE,
        FAILS_LATE,
        ANSWERS_TWICE,
        /** Returns a single entry. */
        SHORT,
        THROWS,
        /** Fails with an exception that the contract does not allow, such as an {@link Error}. */
        FAILS_STRANGELY,
        THROWS_STRANGELY,
        /** Fails with an error that a retry does not fix. */
        REFUSED
    }

    /**
     * A log is damaged, permanently or temporarily. Temporary damage simulates a false alarm.
     *
     * @param where from 0, the first entry or its ledger, to 1, the last
     * @param lasts null if the damage is permanent
     */
    record Damage(int log, DamageKind kind, double where, Duration at, Duration lasts) implements OfLog {
        @Override
        public Duration until() {
            return lasts == null ? at : at.plus(lasts);
        }
    }

    enum DamageKind {
        LOST_ENTRY,
        LOST_LEDGER,
        /** The entry does not match its digest. */
        CORRUPT_ENTRY,
        /** The entry cannot be decoded. Always permanent. */
        TRUNCATED_ENTRY,
        /** Reads of the entry fail as unavailable, while its neighbours are readable. */
        UNREADABLE_ENTRY
    }

    /** Another owner opens the log. */
    record Fenced(int log, Duration at) implements OfLog {}

    /**
     * A target fails or misbehaves.
     *
     * @param nth 1 for its first batch
     */
    record BadTarget(int log, int nth, TargetFault fault) implements OfLog {}

    /** What happens to a target. */
    enum TargetFault {
        FAILS,
        THROWS,
        ANSWERS_NULL,
        NEVER_ANSWERS,
        /** Applies the batch slowly but before the caller's deadline. */
        SLOW,
        /** Applies the batch after the caller's deadline. */
        TOO_SLOW,
        /** Applies the batch, but {@code settled()} throws. */
        HIDES_SETTLED
    }

    /** The recovery actor throws when it receives its n-th command. A further crash of a log hits its next actor. */
    record Crash(int log, int nth) implements OfLog {}

    /** A node dies. Another node takes over its logs a short time later. */
    record NodeDies(int node, Duration at) implements Disaster {}

    /**
     * One log hangs: no call on it except a close succeeds.
     *
     * @param each time after which the client fails each call
     */
    record Hangs(int log, Duration at, Duration lasts, Duration each) implements OfLog {
        @Override
        public Duration until() {
            return at.plus(lasts);
        }
    }

    /** The recovery of a log starts at this time instead of at the start of the run, like that of a topic that is loaded later. */
    record StartsLate(int log, Duration at) implements OfLog {}

    /** An operator sends a command. */
    record OperatorCommand(int log, Command command, Duration at) implements OfLog {}
}
