package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.RecoverySupervisor.Resume;
import io.ackrecovery.supervisor.internal.OwnDeadlines;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The state of one recovery in its supervisor, from Recover to Close. {@link SupervisorBehavior} creates it and passes it the reports of
 * the child actor.
 *
 * <p>Every {@link Failure} goes to {@link #onFailed}, which gets its verdict from {@link Verdicts} and enters the
 * next phase. {@link Attempts} knows when the next attempt may begin.
 */
public final class SupervisedRecovery<R> implements TrackedRecovery<R> {
    private final SupervisorSetup<R> setup;
    private final String id;
    private final AttemptDeadline deadline;
    private final AttemptGate gate;
    private final Attempts attempts;
    private final Verdicts verdicts;
    private final FailureRecord failures = new FailureRecord();
    private final OrderedSkips skips = new OrderedSkips();
    private final TimeLeft timeLeft = new TimeLeft();
    private R request;
    private ActorRef<Outcome> replyTo;
    private ActorRef<RecoveryCommand> child;
    private String waitingFor;
    private long beganAt;
    private int gapsBefore;
    private ReplayProgress replayed = ReplayProgress.NONE;
    private Throwable acceptedCause;

    SupervisedRecovery(SupervisorSetup<R> setup, Recover<R> recover) {
        this.setup = setup;
        this.id = recover.id();
        this.deadline = new AttemptDeadline(id, !(recover.request() instanceof OwnDeadlines), setup);
        this.gate = new AttemptGate(id, setup, deadline);
        this.attempts = new Attempts(id, recover.urgent(), setup, gate, failures);
        this.verdicts = new Verdicts(id, recover.skipAllowed(), setup, failures, attempts);
        this.request = recover.request();
        this.replyTo = recover.replyTo();
        this.beganAt = setup.ticker().nanos();
    }

    void start() {
        if (spawnChild()) {
            attempts.awaitPermit(false);
        }
    }

    Attempts attempts() {
        return attempts;
    }

    void allowSkips() {
        verdicts.allowSkips();
    }

    void beginAttempt() {
        // A rule can restart any number of actors. If each started before its backoff, they could crash in a loop.
        if (child != null || spawnChild()) {
            waitingFor = null;
            gapsBefore = replayed.gaps().size();
            if (attempts.skipsLoss()) {
                skips.onOrdered(failures.lastCause());
            }
            child.tell(attempts.begin());
            deadline.start();
        }
    }

    void attemptOverdue() {
        deadline.onOverdue(child, attempts.number());
    }

    /** Ends the attempt although it has not failed. */
    void giveUp() {
        child.tell(new RecoveryCommand.GiveUp(attempts.number()));
    }

    /** The attempt has stalled, and another recovery needs its permit. */
    void stalled() {
        attempts.onStalled();
        giveUp();
    }

    void reported(RecoveryReport report) {
        if (report.attempt() != attempts.number()) {
            return;
        }
        if (report instanceof RecoveryReport.Answered) {
            attempts.onAnswered();
            return;
        }
        if (report instanceof RecoveryReport.TrimBlocked trim && gate.isIn(RecoveryPhase.RECOVERED)) {
            setup.observer().trimBlocked(id, trim.blocked());
        }
        if (!gate.isAttempting()) {
            return;
        }
        if (report instanceof RecoveryReport.PhaseEntered entered) {
            if (gate.isIn(RecoveryPhase.OPENING) && entered.phase() == RecoveryPhase.RECOVERING) {
                deadline.extend();
            }
            gate.enter(entered.phase());
            if (entered.phase() == RecoveryPhase.RECOVERING) {
                timeLeft.begin(replayed.progress().applied(), setup.ticker().nanos());
                attempts.onAnswered();
            }
        } else if (report instanceof RecoveryReport.Progressed progressed) {
            onProgressed(progressed.progress());
        } else if (report instanceof RecoveryReport.Waiting waiting) {
            onWaiting(waiting);
        } else if (report instanceof RecoveryReport.Parked parked) {
            onParked(parked);
        } else if (report instanceof RecoveryReport.Skipped skipped) {
            deadline.extend();
            skips.onReported();
            replayed = replayed.with(skipped.gap());
            setup.observer().skipped(id, skipped.gap());
        } else if (report instanceof RecoveryReport.Failed failed && !deadline.isStoppingActor()) {
            onReportedFailure(failed);
        } else if (report instanceof RecoveryReport.Recovered recovered) {
            List<Gap> gaps = skips.merge(skips.onAttemptEnded(replayed).gaps(), recovered.gaps());
            onRecovered(new ReplayProgress(recovered.progress(), gaps), recovered.end());
        }
    }

    private void onReportedFailure(RecoveryReport.Failed failed) {
        // Only a gap that the actor has reported is progress.
        boolean progressed = failed.progressed() || replayed.gaps().size() > gapsBefore;
        replayed = skips.onAttemptEnded(replayed);
        if (failed.cause() instanceof AttemptGivenUp) {
            deadline.timedOut()
                    .ifPresentOrElse(
                            cause -> onFailed(Failure.timedOut(cause, progressed, Optional.empty())),
                            () -> attempts.onGivenUp(failed.cause()));
        } else if (AttemptGivenUp.isCauseOf(failed.cause())) {
            attempts.onDeferred(failed.cause());
        } else {
            onFailed(Failure.reported(failed, progressed, setup.policy()));
        }
    }

    /** The child ended without a close; {@code thrown} is its exception, or null. */
    void childEnded(Throwable thrown) {
        child = null;
        if (gate.isIn(RecoveryPhase.STOPPED) || (gate.isIn(RecoveryPhase.RECOVERED) && thrown == null)) {
            return;
        }
        Optional<String> obstacle = replayed.isTargetUntouched()
                ? Optional.empty()
                : Optional.of("the recovery's actor ended after the target had received entries");
        onFailed(
                thrown == null
                        ? deadline.timedOut()
                                .map(cause -> Failure.timedOut(cause, false, obstacle))
                                .orElseGet(() -> Failure.actorStopped(obstacle))
                        : Failure.thrown(thrown, obstacle, setup.policy()));
    }

    private void onFailed(Failure failure) {
        attempts.onFailed();
        Verdicts.Decision decision = verdicts.decide(failure, replayed, gate.isOver() || acceptedCause != null);
        Verdict verdict = decision.verdict();
        Throwable cause = decision.cause();
        setup.observer().attemptFailed(id, attempts.number(), gate.phase(), Causes.unwrap(cause), verdict);
        if (verdict instanceof Verdict.Restart restart) {
            restart(failure, restart.after());
        } else if (verdict instanceof Verdict.Skip) {
            attempts.awaitPermit(true);
        } else if (verdict instanceof Verdict.Complete) {
            complete(cause);
        } else {
            stop(cause, failure.leavesTargetUnknown(setup.policy()));
        }
    }

    private void restart(Failure failure, Duration backoff) {
        if (child == null) {
            replayed = ReplayProgress.NONE;
            skips.forget();
        }
        gate.backOff(backoff, attempts.number());
        if (failure.unlistedCrash()) {
            spawnChild();
        }
    }

    private void complete(Throwable cause) {
        acceptedCause = cause;
        if (child == null) {
            onRecovered(replayed, Optional.empty());
        } else {
            child.tell(new RecoveryCommand.AcceptPartial());
            deadline.start();
        }
    }

    private void stop(Throwable cause, boolean targetUnknown) {
        failures.stoppedBy(cause, targetUnknown);
        acceptedCause = null;
        if (child != null) {
            child.tell(new RecoveryCommand.Halt());
        }
        gate.enter(RecoveryPhase.STOPPED);
        setup.observer().stopping(id, canRetry(), canSkip());
        end(replayed.stopped(id, cause));
    }

    /** A new recovery starts at the first entry. It can take the place of this one only if nothing would be applied twice. */
    boolean isReplaceable() {
        return gate.isIn(RecoveryPhase.STOPPED) && replayed.isTargetUntouched();
    }

    private Optional<String> reasonNotToResume() {
        return RejectionReasons.forResume(gate, failures, child != null);
    }

    private boolean canRetry() {
        return reasonNotToResume().isEmpty();
    }

    private boolean canSkip() {
        return canRetry()
                && RejectionReasons.forSkip(failures, replayed, setup.settings().maxGaps())
                        .isEmpty();
    }

    /** Starts another attempt, or returns why that is not possible. */
    Optional<String> retry() {
        Optional<String> rejection = reasonNotToResume();
        if (rejection.isEmpty()) {
            resume(false);
        }
        return rejection;
    }

    /** Continues without the lost data if {@code namedCause} is still the last failure, or returns why that is not possible. */
    Optional<String> skip(String namedCause) {
        Optional<String> rejection = reasonNotToResume()
                .or(() -> RejectionReasons.forNamedSkip(
                        failures, namedCause, replayed, setup.settings().maxGaps()));
        if (rejection.isEmpty()) {
            resume(true);
        }
        return rejection;
    }

    /** Retries or skips, and sends the next outcome; or returns why that is not possible. */
    Optional<String> resumeAfter(Resume command) {
        Optional<String> rejection = RejectionReasons.forStop(command.stopped(), gate, failures, replayed)
                .or(() -> command.skip() ? skip(null) : retry());
        if (rejection.isEmpty()) {
            replyTo = command.replyTo();
        }
        return rejection;
    }

    void housekeep() {
        if (gate.isIn(RecoveryPhase.RECOVERED) && child != null) {
            child.tell(new RecoveryCommand.Housekeep());
        }
    }

    /** Returns null if no child has to end first. */
    PendingClose<R> close() {
        boolean over = gate.isOver();
        gate.release();
        gate.enter(RecoveryPhase.CLOSING);
        if (!over) {
            end(new Outcome.Closed(id));
        }
        if (child == null) {
            setup.observer().phaseChanged(id, RecoveryPhase.CLOSING, null);
            return null;
        }
        child.tell(new RecoveryCommand.CloseRecovery());
        return new PendingClose<>(setup, status(), child);
    }

    @Override
    public RecoveryPhase phase() {
        return gate.phase();
    }

    @Override
    public RecoveryStatus status() {
        return new RecoveryStatus(
                id,
                gate.phase(),
                attempts.number(),
                replayed.progress(),
                replayed.gaps(),
                failures.lastCause(),
                attempts.nextRetryIn(),
                gate.isIn(RecoveryPhase.RECOVERING)
                        ? timeLeft.estimate(replayed.progress(), setup.ticker().nanos())
                        : null,
                failures.isSkippable(),
                verdicts.isSkipAllowed(),
                gate.isIn(RecoveryPhase.RECOVERING) ? waitingFor : null,
                canRetry(),
                canSkip());
    }

    private void onWaiting(RecoveryReport.Waiting report) {
        setup.permits().waited(id, report.queued());
        waitFor(report.storage(), report.queued());
    }

    private void onParked(RecoveryReport.Parked report) {
        setup.permits().park(id);
        waitFor(report.storage(), report.queued());
    }

    private void waitFor(String storage, boolean queued) {
        waitingFor = storage;
        if (queued) {
            deadline.extend();
        }
        setup.observer().waiting(id, storage, queued);
    }

    private void onProgressed(Progress now) {
        waitingFor = null;
        setup.permits().progressed(id);
        if (replayed.isBehind(now)) {
            setup.wakeUps().progressed(id);
            attempts.onAnswered();
            deadline.extend();
        }
        // A target that keeps failing is handed a batch in each attempt.
        if (now.applied() > replayed.progress().applied()) {
            setup.outage().succeeded(id, attempts.isRetry());
        }
        advance(now);
    }

    private void advance(Progress now) {
        Progress before = replayed.progress();
        replayed = replayed.with(now);
        timeLeft.progressed(now.applied(), setup.ticker().nanos());
        if (!now.equals(before)) {
            setup.observer().progressed(id, before, now);
        }
    }

    private void onRecovered(ReplayProgress result, Optional<String> end) {
        setup.permits().completed(id);
        gate.release();
        if (acceptedCause == null) {
            setup.outage().succeeded(id, attempts.isRetry());
        }
        advance(result.progress());
        replayed = result;
        Outcome outcome = replayed.recovered(id, acceptedCause, end);
        failures.settle(outcome instanceof Outcome.Complete);
        acceptedCause = null;
        request = null;
        gate.enter(RecoveryPhase.RECOVERED);
        end(outcome);
    }

    private void end(Outcome outcome) {
        attempts.early().stopAwaitingStorage();
        setup.observer()
                .ended(
                        id,
                        outcome,
                        attempts.number(),
                        Duration.ofNanos(setup.ticker().nanos() - beganAt));
        if (replyTo != null) {
            replyTo.tell(outcome);
            replyTo = null;
        }
    }

    private void resume(boolean withoutLoss) {
        gate.release();
        if (gate.isIn(RecoveryPhase.STOPPED)) {
            failures.forgetHistory();
            beganAt = setup.ticker().nanos();
        }
        attempts.awaitPermit(withoutLoss);
    }

    private boolean spawnChild() {
        try {
            child = setup.children().spawn(id, request);
            return true;
        } catch (Throwable failure) {
            if (setup.policy().listedClassOf(failure).isPresent()) {
                child = setup.children().spawnFailing(id, failure);
                return true;
            }
            gate.release();
            stop(failure, false);
            return false;
        }
    }
}
