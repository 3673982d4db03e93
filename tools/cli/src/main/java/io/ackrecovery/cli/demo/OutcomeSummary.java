package io.ackrecovery.cli.demo;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.OfflineAdvice;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.List;

/**
 * Flat view of an {@link Outcome}.
 *
 * @param verdict complete, partial, stopped, refused, timeout or closed
 * @param cause failure that ended the recovery; null for none
 * @param why description of the cause, or why the recovery was refused; null for none
 */
record OutcomeSummary(String verdict, Throwable cause, String why, List<Gap> gaps) {

    static final String COMPLETE = "complete";
    static final String PARTIAL = "partial";
    static final String STOPPED = "stopped";

    /** @param outcome null after a timeout */
    static OutcomeSummary of(Outcome outcome) {
        if (outcome instanceof Outcome.Complete) {
            return withoutCause(COMPLETE, null);
        }
        if (outcome instanceof Outcome.Partial partial) {
            return new OutcomeSummary(PARTIAL, partial.cause(), Causes.text(partial.cause()), partial.gaps());
        }
        if (outcome instanceof Outcome.Stopped stopped) {
            return new OutcomeSummary(STOPPED, stopped.cause(), Causes.text(stopped.cause()), stopped.gaps());
        }
        if (outcome instanceof Outcome.Refused refused) {
            return withoutCause("refused", refused.reason());
        }
        return outcome == null
                ? withoutCause("timeout", "the recovery did not end in time")
                : withoutCause("closed", null);
    }

    /** What an operator can do; null if no action is needed. */
    String remedy() {
        return steps().isEmpty() ? null : OfflineAdvice.text(steps());
    }

    List<String> steps() {
        if (cause != null) {
            return OfflineAdvice.steps(cause, LogKind.PENDING_ACKS);
        }
        return gaps.isEmpty() ? List.of() : List.of(Advice.AFTER_A_GAP);
    }

    private static OutcomeSummary withoutCause(String verdict, String why) {
        return new OutcomeSummary(verdict, null, why, List.of());
    }
}
