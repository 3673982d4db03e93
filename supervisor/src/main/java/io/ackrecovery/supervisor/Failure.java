package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.internal.ProgramFailure;
import io.ackrecovery.supervisor.internal.TargetFailure;
import io.ackrecovery.supervisor.policy.AttemptTimedOut;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * The facts about a failure that its verdict depends on, whether the actor has reported or thrown it, or the target has
 * returned it.
 *
 * @param cause the exception whose class selects the rule
 * @param own the exception without our wrappers; empty if there is none, as after a timeout
 * @param obstacle why the recovery can neither continue nor complete; empty if it can
 * @param batchInDoubt the failure as reported, if the target has not said how much of its batch it has applied
 * @param storage the servers whose return may let a retry succeed
 */
record Failure(
        Throwable cause,
        Optional<Throwable> own,
        Optional<String> obstacle,
        Optional<TargetFailure> batchInDoubt,
        Set<Trait> traits,
        Set<String> storage) {

    enum Trait {
        /** The actor has ended, and no row of the policy applies. */
        UNLISTED_CRASH,
        /** The attempt got further than all earlier ones. */
        PROGRESSED,
        /** The recovery can continue without the data that it failed to read. */
        SKIPPABLE,
        /** An operator has approved the skip of exactly this data. */
        APPROVED
    }

    static Failure reported(RecoveryReport.Failed report, boolean progressed, FailurePolicy policy) {
        Set<Trait> traits = progressed ? EnumSet.of(Trait.PROGRESSED) : EnumSet.noneOf(Trait.class);
        if (report.skippable()) {
            traits.add(Trait.SKIPPABLE);
        }
        if (report.approved()) {
            traits.add(Trait.APPROVED);
        }
        if (report.cause() instanceof TargetFailure target) {
            return returned(report, target, traits, policy);
        }
        if (report.cause() instanceof ProgramFailure function) {
            return new Failure(
                    policy.listedClassOf(function.thrown()).isPresent() ? function.thrown() : function.classified(),
                    Optional.of(function.thrown()),
                    Optional.empty(),
                    Optional.empty(),
                    traits,
                    report.storage());
        }
        return new Failure(
                report.cause(),
                Optional.ofNullable(report.cause()),
                Optional.empty(),
                Optional.empty(),
                traits,
                report.storage());
    }

    /**
     * At an unknown position, only two rows for the wrapper's own class let a recovery go on: a restart repeats the batch,
     * and a plain complete accepts it as it is. A batch that is still running is no obstacle, because the next attempt waits for it.
     */
    private static Failure returned(
            RecoveryReport.Failed report, TargetFailure target, Set<Trait> traits, FailurePolicy policy) {
        Throwable wrapper = report.cause();
        Throwable own = Objects.requireNonNullElse(wrapper.getCause(), wrapper);
        boolean wrapperListed = policy.listedClassOf(wrapper).equals(Optional.of(wrapper.getClass()));
        boolean repeatsBatches = wrapperListed && policy.ruleFor(wrapper).kind() == Rule.Kind.RESTART;
        // A catch-all row also matches the wrapper, and must not override the choice to repeat batches.
        boolean ownRuleApplies = !(own instanceof TargetFailure)
                && policy.listedClassOf(own)
                        .filter(listed -> !(repeatsBatches && listed.isInstance(wrapper)))
                        .isPresent();
        boolean acceptsBatch =
                wrapperListed && !ownRuleApplies && policy.ruleFor(wrapper).equals(Rule.complete());
        boolean mayGoOn = target.isPositionKnown() || target.isBatchRunning() || repeatsBatches || acceptsBatch;
        return new Failure(
                ownRuleApplies ? own : wrapper,
                Optional.ofNullable(wrapper.getCause()),
                mayGoOn ? Optional.empty() : Optional.of("the target did not say how much of its batch it had applied"),
                target.isPositionKnown() ? Optional.empty() : Optional.of(target),
                ownRuleApplies ? traits : withoutSkip(traits),
                report.storage());
    }

    private static Set<Trait> withoutSkip(Set<Trait> traits) {
        return traits.contains(Trait.PROGRESSED) ? Set.of(Trait.PROGRESSED) : Set.of();
    }

    static Failure thrown(Throwable thrown, Optional<String> obstacle, FailurePolicy policy) {
        Throwable own = thrown instanceof FatalErrorGuard.Caught caught ? caught.error() : thrown;
        if (policy.listedClassOf(own).isPresent()) {
            return crash(own, Optional.of(own), obstacle, Set.of());
        }
        Throwable shown = thrown instanceof FatalErrorGuard.Caught
                ? new IllegalStateException("the recovery's actor failed: " + Causes.text(own), own)
                : thrown;
        return crash(shown, Optional.of(own), obstacle, Set.of(Trait.UNLISTED_CRASH));
    }

    static Failure actorStopped(Optional<String> obstacle) {
        return crash(
                new IllegalStateException("the recovery's actor stopped unexpectedly"),
                Optional.empty(),
                obstacle,
                Set.of(Trait.UNLISTED_CRASH));
    }

    static Failure timedOut(AttemptTimedOut cause, boolean progressed, Optional<String> obstacle) {
        Set<Trait> traits = progressed ? Set.of(Trait.PROGRESSED) : Set.of();
        return new Failure(cause, Optional.of(cause), obstacle, Optional.empty(), traits, Set.of());
    }

    private static Failure crash(
            Throwable cause, Optional<Throwable> own, Optional<String> obstacle, Set<Trait> traits) {
        return new Failure(cause, own, obstacle, Optional.empty(), traits, Set.of());
    }

    boolean unlistedCrash() {
        return traits.contains(Trait.UNLISTED_CRASH);
    }

    boolean progressed() {
        return traits.contains(Trait.PROGRESSED);
    }

    boolean skippable() {
        return traits.contains(Trait.SKIPPABLE);
    }

    boolean approved() {
        return traits.contains(Trait.APPROVED);
    }

    /** Whether a recovery that this failure has stopped must refuse a retry or skip. */
    boolean leavesTargetUnknown(FailurePolicy policy) {
        return obstacle.isPresent()
                || (policy.ruleFor(cause).targetUnknown() && runningBatch().isEmpty());
    }

    private Optional<TargetFailure> runningBatch() {
        return batchInDoubt.filter(TargetFailure::isBatchRunning);
    }

    /** Returns the cause with which the recovery stops if it cannot carry out this verdict; empty if it can. */
    Optional<Throwable> objectionTo(Verdict verdict) {
        if (verdict instanceof Verdict.Complete && runningBatch().isPresent()) {
            return runningBatch()
                    .map(target -> target.withMessage(
                            "cannot complete, because a batch may still take effect: " + cause.getMessage()));
        }
        if (verdict instanceof Verdict.Stop || obstacle.isEmpty()) {
            return Optional.empty();
        }
        boolean restarts = verdict instanceof Verdict.Restart;
        String reason = "cannot " + (restarts ? "restart" : "complete") + ", because " + obstacle.get();
        if (batchInDoubt.isEmpty()) {
            return Optional.of(new IllegalStateException(reason + ": " + Causes.text(cause), cause));
        }
        TargetFailure target = batchInDoubt.get();
        return Optional.of(explain(
                target, reason, "Fail with PartlyApplied" + (restarts ? ". " + rowToRepeat(target.getClass()) : "")));
    }

    /** Returns the class of the actor's or the target's own exception, if no row applies to it. */
    Optional<Class<?>> classWithoutRow(FailurePolicy policy) {
        return own.map(Causes::unwrap)
                .filter(failure -> policy.listedClassOf(failure).isEmpty())
                .map(Throwable::getClass);
    }

    /**
     * Returns the cause to show when the policy stops the recovery. It names the missing row if the target's exception
     * has none, or if the policy repeats batches and a general row has kept it from repeating this one.
     */
    Throwable causeOfStop(FailurePolicy policy) {
        if (cause instanceof TargetFailure target) {
            return classWithoutRow(policy)
                    .map(type -> target.withMessage(
                            "the policy has no row for " + Causes.nameOf(type) + "; " + cause.getMessage()))
                    .orElse(cause);
        }
        if (batchInDoubt.isEmpty() || obstacle.isPresent()) {
            return cause;
        }
        Class<?> row = policy.listedClassOf(cause).orElseThrow();
        boolean isGeneral = row != cause.getClass() || row == RuntimeException.class;
        if (!isGeneral || policy.ruleFor(cause).kind() == Rule.Kind.RESTART) {
            return cause;
        }
        String reason = "stopped by the row for " + Causes.nameOf(row);
        return explain(batchInDoubt.get(), reason, rowToRepeat(cause.getClass()));
    }

    /** Shortens the cause, because a status would cut the remedy out of a longer text. */
    private Throwable explain(TargetFailure target, String reason, String remedy) {
        String advice = reason + ". " + remedy + ". Cause: ";
        return target.withMessage(advice + Causes.textAfter(Causes.nameOf(target.getClass()) + ": " + advice, cause));
    }

    private static String rowToRepeat(Class<?> type) {
        return "If batches are atomic, use policy.with(%s.class, Rule.restart(), \"atomic\")"
                .formatted(Causes.nameOf(type));
    }
}
