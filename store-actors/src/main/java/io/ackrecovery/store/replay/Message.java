package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.supervisor.RecoveryCommand;
import java.util.Optional;
import java.util.Set;

/** The messages of a {@link LogReplay}: commands of its supervisor, and results of its own calls. */
sealed interface Message {

    record FromSupervisor(RecoveryCommand command) implements Message {}

    /** A deadline has passed. The timer is cancelled when the awaited answer arrives, so this message is never outdated. */
    record Overdue(Awaited what) implements Message {}

    /** What a deadline is for; each has at most one timer. */
    enum Awaited {
        OPEN,
        READ,
        /** No deadline: time to tell the supervisor what the read waits for. */
        WAIT_REPORT,
        APPLY,
        /** The target is slow with entries whose memory other replays may need. */
        OVERDRAFT,
        OWNERSHIP,
        EVIDENCE,
        APPROVAL,
        TRIM,
        CLOSE
    }

    /** An answer for {@link LogSlot}. It carries a call number, because these calls can outlive an attempt. */
    sealed interface SlotAnswer extends Message {
        int call();
    }

    record Opened(int call, PendingAckLog log) implements SlotAnswer {}

    record OpenFailed(int call, Throwable cause) implements SlotAnswer {}

    /** Closing the log succeeded or failed; both are handled alike. */
    record CloseEnded(int call) implements SlotAnswer {}

    /** An answer that is dropped unless it belongs to the current attempt. */
    sealed interface AttemptAnswer extends Message {
        int attempt();
    }

    /** A successful answer of the log. */
    sealed interface LogAnswer extends AttemptAnswer {}

    /** An answer for {@link Recovering}. */
    sealed interface BatchAnswer extends AttemptAnswer {}

    record BatchRead(int attempt, LogBatch batch) implements LogAnswer, BatchAnswer {}

    record ReadFailed(int attempt, Throwable cause) implements BatchAnswer {}

    record Applied(int attempt) implements BatchAnswer {}

    record ApplyFailed(int attempt, Throwable cause) implements BatchAnswer {}

    /** The answer to a {@link LateBatch}, for whichever attempt is the current one. */
    record LateAnswer(Optional<Throwable> failure) implements Message {}

    record OwnershipConfirmed(int attempt) implements LogAnswer {}

    record ConfirmFailed(int attempt, Throwable cause) implements AttemptAnswer {}

    record EvidenceGathered(int attempt, Optional<String> evidence) implements LogAnswer {}

    record GatheringFailed(int attempt, Throwable cause) implements AttemptAnswer {}

    /** The set is empty if the measurement has failed. */
    record GapMeasured(int attempt, Set<LogPosition> unreadable) implements AttemptAnswer {}

    record ApprovalStored(int attempt) implements LogAnswer {}

    record ApprovalFailed(int attempt, Throwable cause) implements AttemptAnswer {}

    /** Identified by its call number, not by its position, because a later trim may be for the same position. */
    record Trimmed(int call, LogPosition upTo) implements Message {}

    record TrimFailed(int call, Throwable cause) implements Message {}
}
