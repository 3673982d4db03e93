package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/** Reports from the actor of one recovery to its supervisor. */
public sealed interface RecoveryReport {

    /** The id of the recovery. */
    String id();

    /** The attempt that this report belongs to. */
    int attempt();

    /** The attempt has started to open or to replay the log. */
    record PhaseEntered(String id, int attempt, RecoveryPhase phase) implements RecoveryReport {
        public PhaseEntered {
            if (phase != RecoveryPhase.OPENING && phase != RecoveryPhase.RECOVERING) {
                throw new IllegalArgumentException("phase must be OPENING or RECOVERING: " + phase);
            }
        }
    }

    /** Sent before entries are passed to the target, and again after they have been applied. */
    record Progressed(String id, int attempt, Progress progress) implements RecoveryReport {
        public Progressed {
            Objects.requireNonNull(progress, "progress");
        }
    }

    /**
     * Repeated while a read takes long.
     *
     * @param storage the server that the read waits for, such as a bookie
     * @param queued whether the read only waits for its turn there. The attempt has then not stalled
     */
    record Waiting(String id, int attempt, String storage, boolean queued) implements RecoveryReport {
        public Waiting {
            Objects.requireNonNull(storage, "storage");
        }
    }

    /**
     * Like {@link Waiting}, for slow storage that limits its reads itself. Other recoveries can use the attempt's permit until it makes progress.
     */
    record Parked(String id, int attempt, String storage, boolean queued) implements RecoveryReport {
        public Parked {
            Objects.requireNonNull(storage, "storage");
        }
    }

    record Skipped(String id, int attempt, Gap gap) implements RecoveryReport {
        public Skipped {
            Objects.requireNonNull(gap, "gap");
        }
    }

    /**
     * The attempt failed and makes no further calls to the log or the target.
     *
     * @param progressed whether this attempt got further than all earlier ones
     * @param skippable whether the recovery can continue without the data it failed to read
     * @param approved whether skipping exactly this data was approved earlier; it is then skipped immediately
     * @param storage the servers whose return may let a retry succeed, such as the bookies of a ledger; empty if unknown
     */
    record Failed(
            String id,
            int attempt,
            Throwable cause,
            boolean progressed,
            boolean skippable,
            boolean approved,
            Set<String> storage)
            implements RecoveryReport {
        /** Creates a report of a failure that does not name its storage, and whose skip was not approved earlier. */
        public Failed(String id, int attempt, Throwable cause, boolean progressed, boolean skippable) {
            this(id, attempt, cause, progressed, skippable, false, Set.of());
        }

        public Failed {
            storage = Set.copyOf(storage);
            cause = cause != null
                    ? cause
                    : new IllegalStateException("the recovery reported a failure without a cause");
        }

        /** Reports an attempt that has made no progress, and whose failure cannot be skipped. */
        public static Failed of(String id, int attempt, Throwable cause) {
            return new Failed(id, attempt, cause, false, false);
        }

        /** Returns a copy for an attempt that got further than all earlier ones, which resets the backoff. */
        public Failed afterProgress() {
            return new Failed(id, attempt, cause, true, skippable, approved, storage);
        }

        /** Returns a copy that says that the next attempt can go on without the data at which this one has failed. */
        public Failed asSkippable() {
            return new Failed(id, attempt, cause, progressed, true, approved, storage);
        }
    }

    /** The log responded after the attempt had ended: the log is slow, but does not hang. */
    record Answered(String id, int attempt) implements RecoveryReport {}

    /**
     * Sent after {@link Recovered}, when this changes.
     *
     * @param blocked whether the log has entries, but all of them are still needed
     */
    record TrimBlocked(String id, int attempt, boolean blocked) implements RecoveryReport {}

    /**
     * The recovery has ended with these gaps. After {@link RecoveryCommand.AcceptPartial} it may have ended before the last entry.
     * The outcome also has each gap that was reported as {@link Skipped}, and one of unknown size for each skip that has neither.
     *
     * @param end the position of the last entry, if the recovery has reached it
     */
    record Recovered(String id, int attempt, Progress progress, List<Gap> gaps, Optional<String> end)
            implements RecoveryReport {
        public Recovered(String id, int attempt, Progress progress, List<Gap> gaps) {
            this(id, attempt, progress, gaps, Optional.empty());
        }

        public Recovered {
            Objects.requireNonNull(end, "end");
            Objects.requireNonNull(progress, "progress");
            gaps = List.copyOf(gaps);
        }
    }
}
