package io.ackrecovery.supervisor.status;

import io.ackrecovery.supervisor.RecoverySupervisor;
import java.util.List;
import java.util.Optional;

/** The final reply to a {@link RecoverySupervisor.Recover}. */
public sealed interface Outcome {

    String id();

    /**
     * Every entry from the start of the log to {@code end} was applied.
     *
     * @param end the position of the log's last entry, as {@code ledger:entry}. A writer that was not fenced can have
     *     added entries after it. Empty if the actor of the recovery has reported none
     */
    record Complete(String id, Progress progress, Optional<String> end) implements Outcome {
        public Complete(String id, Progress progress) {
            this(id, progress, Optional.empty());
        }
    }

    /**
     * The recovery ended with data missing: gaps were skipped, or {@code cause} ended the replay early.
     *
     * @param cause why the replay ended early; null if it reached the end and only skipped gaps
     * @param end as in {@link Complete}; empty if the replay ended early
     */
    record Partial(String id, Progress progress, List<Gap> gaps, Throwable cause, Optional<String> end)
            implements Outcome {
        public Partial(String id, Progress progress, List<Gap> gaps, Throwable cause) {
            this(id, progress, gaps, cause, Optional.empty());
        }

        public Partial {
            gaps = List.copyOf(gaps);
        }
    }

    /**
     * A failure stopped the recovery. {@code cause} is the exception as reported, which for a handler's exception
     * without a row is a {@code ReplayTargetFailed} around it. Until the recovery is closed, it can be continued with
     * Retry or Skip, unless the state of its target is unknown. After a timeout of the target, its last batch may still
     * take effect; a Retry waits for that batch.
     */
    record Stopped(String id, Progress progress, List<Gap> gaps, Throwable cause) implements Outcome {
        public Stopped {
            gaps = List.copyOf(gaps);
        }
    }

    /** The recovery was closed before it ended. */
    record Closed(String id) implements Outcome {}

    /** The request changed nothing: a limit was reached, the id is in use, the supervisor is closing, or the recovery cannot resume. */
    record Refused(String id, String reason) implements Outcome {}
}
