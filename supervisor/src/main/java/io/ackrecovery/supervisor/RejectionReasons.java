package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.Objects;
import java.util.Optional;

/** Checks whether a recovery that is stopped or backing off can continue. Each method returns the reason for a rejection, if any. */
final class RejectionReasons {
    private RejectionReasons() {}

    static Optional<String> forResume(AttemptGate gate, FailureRecord failures, boolean hasChild) {
        if (!gate.isIn(RecoveryPhase.BACKING_OFF) && !gate.isIn(RecoveryPhase.STOPPED)) {
            return Optional.of("only possible in phase BACKING_OFF or STOPPED; the phase is " + gate.phase());
        }
        if (!hasChild && gate.isIn(RecoveryPhase.STOPPED) || failures.isTargetUnknown()) {
            return Optional.of(
                    "the state of the target is unknown; close the recovery, and start it again with a new target");
        }
        return Optional.empty();
    }

    /** Two records can fail with the same text, so the position counts too. */
    static Optional<String> forStop(
            Outcome.Stopped held, AttemptGate gate, FailureRecord failures, ReplayProgress replayed) {
        if (!gate.isIn(RecoveryPhase.STOPPED)) {
            return Optional.of("the recovery has continued since that stop; the phase is " + gate.phase());
        }
        return replayed.equals(new ReplayProgress(held.progress(), held.gaps()))
                        && Objects.equals(failures.lastCause(), Causes.text(held.cause()))
                ? Optional.empty()
                : Optional.of(
                        "the recovery has continued since that stop, and has stopped again: " + failures.lastCause());
    }

    /** @param namedCause the failure that the operator saw; null for any */
    static Optional<String> forNamedSkip(
            FailureRecord failures, String namedCause, ReplayProgress replayed, int maxGaps) {
        return namedCause == null || namedCause.equals(failures.lastCause())
                ? forSkip(failures, replayed, maxGaps)
                : Optional.of("the last failure has changed to: " + failures.lastCause());
    }

    static Optional<String> forSkip(FailureRecord failures, ReplayProgress replayed, int maxGaps) {
        if (!failures.isSkippable()) {
            return Optional.of("the last failure cannot be skipped: " + failures.lastCause());
        }
        if (replayed.gaps().size() >= maxGaps) {
            return Optional.of("ack-recovery.supervisor.max-gaps = %d is reached".formatted(maxGaps));
        }
        return Optional.empty();
    }
}
