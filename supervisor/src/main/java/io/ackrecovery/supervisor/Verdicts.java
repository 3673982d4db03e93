package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.policy.Pacing;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import java.util.Optional;

/** Records each failure of one recovery and gives it the policy's verdict, or a stop if that cannot be carried out. */
final class Verdicts {
    private final String id;
    private final SupervisorSetup<?> setup;
    private final FailureRecord failures;
    private final Attempts attempts;
    private boolean skipAllowed;
    private boolean hadFreshStart;

    /** The cause is that of the failure, or wraps it to say why the recovery stops. */
    record Decision(Verdict verdict, Throwable cause) {}

    Verdicts(String id, boolean skipAllowed, SupervisorSetup<?> setup, FailureRecord failures, Attempts attempts) {
        this.id = id;
        this.skipAllowed = skipAllowed;
        this.setup = setup;
        this.failures = failures;
        this.attempts = attempts;
    }

    boolean isSkipAllowed() {
        return skipAllowed;
    }

    void allowSkips() {
        skipAllowed = true;
    }

    /** A recovery that is {@code finishing} has been told to complete, or has done so. Any failure stops it. */
    Decision decide(Failure failure, ReplayProgress replayed, boolean finishing) {
        boolean isTransient = !failure.unlistedCrash()
                && setup.policy().ruleFor(failure.cause()).kind() == Rule.Kind.RESTART;
        count(failure, isTransient);
        Optional<String> noSkip = reasonNotToSkip(failure, replayed);
        // If an approved skip is not possible, a transient failure is retried; a permanent one stops the recovery.
        boolean skipApproved = failure.approved() && !(isTransient && noSkip.isPresent());
        if (isTransient && !skipApproved) {
            setup.outage().failed(id, attempts.beganAsRetry());
            attempts.early().awaitStorage(failure.storage());
        } else {
            attempts.early().stopAwaitingStorage();
        }

        Verdict verdict = finishing ? new Verdict.Stop() : verdictFor(failure, skipApproved);
        Optional<Throwable> objection = verdict instanceof Verdict.Skip
                ? noSkip.map(reason -> new IllegalStateException(reason, failure.cause()))
                : failure.objectionTo(verdict);
        if (objection.isPresent()) {
            return new Decision(new Verdict.Stop(), objection.get());
        }
        if (!finishing && !failure.unlistedCrash() && !(skipApproved && failure.skippable())) {
            setup.observer()
                    .rowDecided(
                            id, setup.policy().listedClassOf(failure.cause()).orElse(Throwable.class));
        }
        if (!finishing && verdict instanceof Verdict.Stop) {
            failure.classWithoutRow(setup.policy())
                    .ifPresent(type -> setup.observer().rowMissing(id, type));
        }
        return new Decision(
                verdict, verdict instanceof Verdict.Stop ? failure.causeOfStop(setup.policy()) : failure.cause());
    }

    private Verdict verdictFor(Failure failure, boolean skipApproved) {
        if (failure.unlistedCrash()) {
            return attempts.shorten(freshStartOrStop(failure));
        }
        if (skipApproved && failure.skippable()) {
            return new Verdict.Skip();
        }
        boolean maySkip = failure.skippable() && skipAllowed;
        Pacing pacing = setup.settings().pacing();
        double random = setup.random().nextDouble();
        Verdict verdict = setup.policy().decide(failure.cause(), failures.history(), maySkip, pacing, random);
        return attempts.shorten(verdict);
    }

    /** A crash without a row gets one fresh start. A lack of memory gets any number, because it can pass. */
    private Verdict freshStartOrStop(Failure crash) {
        boolean mayRestart = !hadFreshStart || crash.cause().getCause() instanceof OutOfMemoryError;
        if (!mayRestart || crash.obstacle().isPresent()) {
            return new Verdict.Stop();
        }
        hadFreshStart = true;
        return setup.settings()
                .pacing()
                .restart(failures.history(), setup.random().nextDouble());
    }

    private void count(Failure failure, boolean isTransient) {
        if (isTransient && attempts.early().beganEarly() && !failure.progressed()) {
            failures.addUncounted(failure.cause(), failure.skippable());
        } else {
            failures.add(failure.cause(), failure.progressed(), failure.skippable());
        }
    }

    /** A skip without progress is not repeated: it would loop without a backoff. */
    private Optional<String> reasonNotToSkip(Failure failure, ReplayProgress replayed) {
        return attempts.skipsLoss() && !failure.progressed()
                ? Optional.of("the skip made no progress: " + failures.lastCause())
                : RejectionReasons.forSkip(failures, replayed, setup.settings().maxGaps());
    }
}
