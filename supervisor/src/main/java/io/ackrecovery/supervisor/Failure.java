package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.internal.TargetFailure;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The facts about a failure that its verdict depends on, whether the actor has reported or thrown it, or the target has
 * returned it. The other components are those of {@link RecoveryReport.Failed}.
 *
 * @param cause the exception whose class selects the rule
 * @param obstacle why the recovery can neither continue nor complete; empty if it can
 * @param unlistedCrash whether the actor has ended, and no row applies
 */
record Failure(
        Throwable cause,
        Optional<String> obstacle,
        boolean unlistedCrash,
        boolean progressed,
        boolean skippable,
        boolean approved,
        Set<String> storage) {

    static Failure reported(RecoveryReport.Failed report, boolean progressed, FailurePolicy policy) {
        if (report.cause() instanceof TargetFailure target) {
            return returned(report, target.isPositionKnown(), progressed, policy);
        }
        return new Failure(
                report.cause(),
                Optional.empty(),
                false,
                progressed,
                report.skippable(),
                report.approved(),
                report.storage());
    }

    /** Only a row for the wrapper's own class lets a recovery go on at an unknown position; a catch-all does not. */
    private static Failure returned(
            RecoveryReport.Failed report, boolean positionKnown, boolean progressed, FailurePolicy policy) {
        Throwable wrapper = report.cause();
        Throwable own = Objects.requireNonNullElse(wrapper.getCause(), wrapper);
        boolean wrapperListed = policy.listedClassOf(wrapper).equals(Optional.of(wrapper.getClass()));
        boolean repeatsBatches = wrapperListed && policy.ruleFor(wrapper).kind() == Rule.Kind.RESTART;
        // A catch-all row also matches the wrapper, and must not override the choice to repeat batches.
        boolean ownRuleApplies = !(own instanceof TargetFailure)
                && policy.listedClassOf(own)
                        .filter(listed -> !(repeatsBatches && listed.isInstance(wrapper)))
                        .isPresent();
        boolean mayGoOn = positionKnown || (ownRuleApplies ? repeatsBatches : wrapperListed);
        return new Failure(
                ownRuleApplies ? own : wrapper,
                mayGoOn ? Optional.empty() : Optional.of("the target did not say how much of its batch it had applied"),
                false,
                progressed,
                ownRuleApplies && report.skippable(),
                ownRuleApplies && report.approved(),
                report.storage());
    }

    static Failure thrown(Throwable thrown, Optional<String> obstacle, FailurePolicy policy) {
        Throwable own = thrown instanceof FatalErrorGuard.Caught caught ? caught.error() : thrown;
        if (policy.listedClassOf(own).isPresent()) {
            return crash(own, obstacle, false);
        }
        Throwable shown = thrown instanceof FatalErrorGuard.Caught
                ? new IllegalStateException("the recovery's actor failed: " + Causes.text(own), own)
                : thrown;
        return crash(shown, obstacle, true);
    }

    static Failure actorStopped(Optional<String> obstacle) {
        return crash(new IllegalStateException("the recovery's actor stopped unexpectedly"), obstacle, true);
    }

    private static Failure crash(Throwable cause, Optional<String> obstacle, boolean unlisted) {
        return new Failure(cause, obstacle, unlisted, false, false, false, Set.of());
    }
}
