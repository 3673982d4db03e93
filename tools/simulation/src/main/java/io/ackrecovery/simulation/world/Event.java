package io.ackrecovery.simulation.world;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Command;
import io.ackrecovery.simulation.Disaster;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.List;
import org.slf4j.event.Level;

/** An event in a simulated world. The invariants are checked against each event. */
public sealed interface Event {

    /** The log number of events that do not concern a specific log. */
    int NONE = -1;

    /** Virtual nanoseconds. */
    long at();

    int node();

    default int log() {
        return NONE;
    }

    /** A short description, identical in repeated runs. */
    String text();

    /** A call on a log. {@code from} and {@code asked} are set for reads. */
    record Called(long at, int node, int log, Call call, int nth, LogPosition from, int asked) implements Event {
        @Override
        public String text() {
            return "call " + call + " " + nth + (from == null ? "" : " from " + from + ", " + asked + " entries");
        }
    }

    /** The answer to a call. A call that is answered twice has two of these events. */
    record Answered(long at, int node, int log, Call call, int nth, Object value, Throwable failure) implements Event {
        @Override
        public String text() {
            return call + " " + nth + " answers " + (failure == null ? Texts.of(value) : Causes.text(failure));
        }
    }

    record PhaseEntered(long at, int node, int log, RecoveryPhase phase) implements Event {
        @Override
        public String text() {
            return "phase " + phase;
        }
    }

    record AttemptBegan(long at, int node, int log, int attempt) implements Event {
        @Override
        public String text() {
            return "attempt " + attempt;
        }
    }

    record AttemptFailed(long at, int node, int log, int attempt, Throwable cause, Verdict verdict) implements Event {
        @Override
        public String text() {
            return "attempt " + attempt + " failed, " + verdict + ": " + Causes.text(cause);
        }
    }

    record Stalled(long at, int node, int log, int attempt) implements Event {
        @Override
        public String text() {
            return "attempt " + attempt + " stalled, permit revoked";
        }
    }

    /** A node has reported that the read of an attempt only waits for its turn at this bookie. */
    record Queued(long at, int node, int log, String bookie) implements Event {
        @Override
        public String text() {
            return "waits for " + bookie;
        }
    }

    record ReadRefused(long at, int node, int log, String bookie) implements Event {
        @Override
        public String text() {
            return bookie + " refused a read, its queue is full";
        }
    }

    record Revived(long at, int node, int log, int attempt) implements Event {
        @Override
        public String text() {
            return "log answered after attempt " + attempt + " had stalled";
        }
    }

    record Woken(long at, int node, int log) implements Event {
        @Override
        public String text() {
            return "woken, its storage is back";
        }
    }

    record GapSkipped(long at, int node, int log, Gap gap) implements Event {
        @Override
        public String text() {
            return "skipped " + gap;
        }
    }

    record Ended(long at, int node, int log, Outcome outcome) implements Event {
        @Override
        public String text() {
            return "ended as " + outcome.getClass().getSimpleName();
        }
    }

    record CloseOverdue(long at, int node, int log) implements Event {
        @Override
        public String text() {
            return "close timed out";
        }
    }

    record OutageBegan(long at, int node, int failing) implements Event {
        @Override
        public String text() {
            return "outage began, " + failing + " recoveries failing";
        }
    }

    record OutageEnded(long at, int node) implements Event {
        @Override
        public String text() {
            return "outage ended";
        }
    }

    /** A target receives entries. */
    record Applying(long at, int node, int log, int commandId, List<PendingAckEntry> entries) implements Event {
        @Override
        public String text() {
            return "target " + commandId + " receives " + entries.size() + " entries, "
                    + entries.get(0).position() + " to "
                    + entries.get(entries.size() - 1).position();
        }
    }

    /** A target has completed a batch. */
    record Applied(long at, int node, int log, int commandId, Throwable failure) implements Event {
        @Override
        public String text() {
            return "target " + commandId + (failure == null ? " applied" : " failed: " + Causes.text(failure));
        }
    }

    /**
     * A target has applied the first entries of its batch, and has withdrawn the others. Replaces {@link Applied}.
     *
     * @param position the first withdrawn entry, at which the target has failed
     */
    record Rejected(
            long at,
            int node,
            int log,
            int commandId,
            int applied,
            int withdrawn,
            LogPosition position,
            Throwable failure)
            implements Event {
        /** The position after which the target expects its next entry. */
        public LogPosition resumeAfter() {
            return new LogPosition(position.ledgerId(), position.entryId() - 1);
        }

        @Override
        public String text() {
            return "target " + commandId + " failed at " + position + ": " + Causes.text(failure);
        }
    }

    /** A user's decoder has thrown. */
    record DecodeFailed(long at, int node, int log, Throwable failure) implements Event {
        @Override
        public String text() {
            return "decoder failed: " + Causes.text(failure);
        }
    }

    /** A user's handler no longer needs the entries up to this position. */
    record Settled(long at, int node, int log, LogPosition upTo) implements Event {
        @Override
        public String text() {
            return "settled up to " + upTo;
        }
    }

    record Commanded(long at, int node, int log, int commandId, Command command) implements Event {
        @Override
        public String text() {
            return "command " + commandId + ": " + command;
        }
    }

    record Replied(long at, int node, int log, int commandId, Command command, Object reply) implements Event {
        @Override
        public String text() {
            return "command " + commandId + " answered: " + reply.getClass().getSimpleName();
        }
    }

    record Logged(long at, int node, Level level, String line) implements Event {
        @Override
        public String text() {
            return level + " " + line;
        }
    }

    /** A task has held the broker's shared thread for this long without a break. */
    record ThreadHeld(long at, int node, long nanos) implements Event {
        @Override
        public String text() {
            return "shared thread held for " + nanos / 1_000 + " us";
        }
    }

    record DisasterBegan(long at, int node, int log, Disaster disaster) implements Event {
        @Override
        public String text() {
            return "disaster: " + disaster;
        }
    }
}
