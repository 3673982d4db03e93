package io.ackrecovery.supervisor;

import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.permit.PermitQueue;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Pacing;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * The state of one recovery in its supervisor, from Recover to Close. {@link SupervisorBehavior} creates it and passes it the reports of
 * the child actor.
 *
 * <p>{@link #onFailed} handles a failed attempt: {@link FailurePolicy#decide} returns a {@link Verdict}, and {@link #obey} carries it out.
 * If the child throws instead of reporting a failure, {@link #childEnded} decides what happens next. The child's progress is then lost, so
 * the recovery restarts only if the target has received nothing.
 */
public final class SupervisedRecovery<R> implements TrackedRecovery<R> {
    private final SupervisorSetup<R> setup;
    private final String id;
    private final boolean skipAllowed;
    private final boolean urgent;
    private final AttemptGate gate;
    private final FailureRecord failures = new FailureRecord();
    private final TimeLeft timeLeft = new TimeLeft();
    private R request;
    private ActorRef<Outcome> replyTo;
    private ActorRef<RecoveryCommand> child;
    private boolean restartedFromStart;
    /** Recoveries that have failed use the retry permits. */
    private boolean failed;
    /** Number of the attempt that stalled while other recoveries waited; 0 if there is none, or once its log has responded. */
    private int stalledAttempt;

    private int stalledReads;
    /** Whether an attempt stalled and its log has not responded since. */
    private boolean unresponsive;

    /** How many more attempts may begin early, because there is evidence that the storage is back. */
    private int earlyAttempts;

    private boolean beganEarly;
    private boolean opened;
    /** Whether the backoff was ended during this attempt, so before it could begin. */
    private boolean backoffEnded;

    private String waitingFor;

    private long beganAt;
    private long attemptBeganAt;
    private int attempt;
    private boolean skipLoss;
    private int gapsBefore;
    private ReplayProgress replayed = ReplayProgress.NONE;
    private Throwable acceptedCause;

    SupervisedRecovery(SupervisorSetup<R> setup, Recover<R> recover) {
        this.setup = setup;
        this.id = recover.id();
        this.skipAllowed = recover.skipAllowed();
        this.urgent = recover.urgent();
        this.gate = new AttemptGate(id, setup);
        this.request = recover.request();
        this.replyTo = recover.replyTo();
        this.beganAt = setup.ticker().nanos();
    }

    void start() {
        if (spawnChild()) {
            awaitPermit(false);
        }
    }

    void beginAttempt() {
        attempt++;
        backoffEnded = false;
        waitingFor = null;
        beganEarly = earlyAttempts > 0;
        earlyAttempts = Math.max(0, earlyAttempts - 1);
        attemptBeganAt = setup.ticker().nanos();
        gapsBefore = replayed.gaps().size();
        gate.enter(RecoveryPhase.OPENING);
        setup.observer().attemptBegan(id, attempt);
        child.tell(new RecoveryCommand.BeginAttempt(attempt, skipLoss));
    }

    /** Ends the attempt although it has not failed. */
    void giveUp() {
        child.tell(new RecoveryCommand.GiveUp(attempt));
    }

    /** The attempt has stalled, and another recovery needs its permit. */
    void stalled() {
        stalledAttempt = attempt;
        unresponsive = true;
        stalledReads += gate.isIn(RecoveryPhase.RECOVERING) ? 1 : 0;
        setup.observer().stalled(id, attempt);
        giveUp();
    }

    void backoffPassed(int failedAttempt) {
        if (gate.isIn(RecoveryPhase.BACKING_OFF)
                && failedAttempt == attempt
                && (earlyAttempts > 0
                        || setup.outage().mayRetry(id, failures.history().failuresWithoutProgress()))) {
            awaitPermit(false);
        }
    }

    /** The storage of the last failure is back. An attempt that is running may have missed that. */
    void wake() {
        earlyAttempts = WakeUps.EARLY_ATTEMPTS;
        setup.observer().woken(id);
        if (gate.isIn(RecoveryPhase.BACKING_OFF)) {
            gate.shortenBackoff(WakeUps.EARLY_BACKOFF, attempt);
        }
    }

    private void stopAwaitingStorage() {
        earlyAttempts = 0;
        setup.wakeUps().remove(id);
    }

    void endBackoff() {
        backoffEnded = true;
        if (gate.isIn(RecoveryPhase.BACKING_OFF)) {
            resume(false);
        } else if (failed && gate.isAttempting()) {
            // The report of a failure with that cause may be on its way.
            earlyAttempts = Math.max(1, earlyAttempts);
        }
    }

    /** Called when this recovery may retry during an outage. Its backoff has passed. */
    void probe() {
        awaitPermit(false);
    }

    void reported(RecoveryReport report) {
        if (report.attempt() != attempt) {
            return;
        }
        if (report instanceof RecoveryReport.Answered) {
            onAnswered();
            return;
        }
        if (report instanceof RecoveryReport.TrimBlocked trim && gate.isIn(RecoveryPhase.RECOVERED)) {
            setup.observer().trimBlocked(id, trim.blocked());
        }
        if (!gate.isAttempting()) {
            return;
        }
        if (report instanceof RecoveryReport.PhaseEntered entered) {
            gate.enter(entered.phase());
            if (entered.phase() == RecoveryPhase.RECOVERING) {
                timeLeft.begin(replayed.progress().applied(), setup.ticker().nanos());
                onAnswered();
            }
        } else if (report instanceof RecoveryReport.Progressed progressed) {
            onProgressed(progressed.progress());
        } else if (report instanceof RecoveryReport.Waiting waiting) {
            onWaiting(waiting);
        } else if (report instanceof RecoveryReport.Skipped skipped) {
            replayed = replayed.with(skipped.gap());
            setup.observer().skipped(id, skipped.gap());
        } else if (report instanceof RecoveryReport.Failed given && given.cause() instanceof AttemptGivenUp) {
            onGivenUp(given);
        } else if (report instanceof RecoveryReport.Failed deferred && AttemptGivenUp.isCauseOf(deferred.cause())) {
            onDeferred(deferred);
        } else if (report instanceof RecoveryReport.Failed failed) {
            onFailed(failed);
        } else if (report instanceof RecoveryReport.Recovered recovered) {
            onRecovered(recovered);
        }
    }

    /** The child ended without a close; {@code thrown} is its exception, or null. */
    void childEnded(Throwable thrown) {
        child = null;
        if (gate.isIn(RecoveryPhase.STOPPED)) {
            return;
        }
        boolean mayRestart = !restartedFromStart || thrown != null && thrown.getCause() instanceof OutOfMemoryError;
        boolean restarts = mayRestart && !gate.isOver() && acceptedCause == null && replayed.isTargetUntouched();
        Throwable cause =
                thrown != null ? thrown : new IllegalStateException("the recovery's actor stopped unexpectedly");
        gate.release();
        failed = true;
        failures.add(cause, false, false);
        stopAwaitingStorage();
        if (!restarts) {
            obey(new Verdict.Stop(), cause);
            return;
        }
        restartedFromStart = true;
        replayed = ReplayProgress.NONE;
        if (spawnChild()) {
            obey(
                    setup.settings()
                            .pacing()
                            .restart(failures.history(), setup.random().nextDouble()),
                    cause);
        }
    }

    /** Starts another attempt. Returns null, or why that is not possible. */
    String retry() {
        String rejection = RejectionReasons.forResume(gate, failures, child != null);
        if (rejection == null) {
            resume(false);
        }
        return rejection;
    }

    /** Continues without the lost data if {@code namedCause} is still the last failure. Returns null, or why that is not possible. */
    String skip(String namedCause) {
        String rejection = RejectionReasons.forResume(gate, failures, child != null);
        if (rejection == null) {
            rejection = RejectionReasons.forNamedSkip(
                    failures, namedCause, replayed, setup.settings().maxGaps());
        }
        if (rejection == null) {
            resume(true);
        }
        return rejection;
    }

    void housekeep() {
        if (gate.isIn(RecoveryPhase.RECOVERED)) {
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
                attempt,
                replayed.progress(),
                replayed.gaps(),
                failures.lastCause(),
                gate.nextRetryIn(),
                gate.isIn(RecoveryPhase.RECOVERING)
                        ? timeLeft.estimate(replayed.progress(), setup.ticker().nanos())
                        : null,
                failures.isSkippable(),
                skipAllowed,
                gate.isIn(RecoveryPhase.RECOVERING) ? waitingFor : null);
    }

    private void onWaiting(RecoveryReport.Waiting report) {
        waitingFor = report.storage();
        if (report.queued()) {
            setup.permits().responded(id);
        }
        setup.observer().waiting(id, report.storage(), report.queued());
    }

    private void onProgressed(Progress now) {
        waitingFor = null;
        setup.permits().responded(id);
        if (replayed.isBehind(now)) {
            setup.wakeUps().progressed(id);
            setup.outage().succeeded(id, isRetry());
            onAnswered();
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

    private void onFailed(RecoveryReport.Failed report) {
        gate.release();
        failed = true;
        boolean progressed = report.progressed() || replayed.gaps().size() > gapsBefore;
        boolean isTransient = setup.policy().ruleFor(report.cause()).kind() == Rule.Kind.RESTART;
        if (isTransient && beganEarly && !progressed) {
            failures.addUncounted(report.cause(), report.skippable());
        } else {
            failures.add(report.cause(), progressed, report.skippable());
        }
        // If an approved skip is not possible, a transient failure is retried; a permanent one stops the recovery.
        boolean skipApproved = report.approved() && !(isTransient && reasonNotToSkip(progressed) != null);
        if (isTransient && !skipApproved) {
            setup.outage().failed(id);
            setup.wakeUps().failed(id, report.storage());
        } else {
            stopAwaitingStorage();
        }
        Verdict verdict = decide(report.cause(), skipApproved);
        String rejection = verdict instanceof Verdict.Skip ? reasonNotToSkip(progressed) : null;
        if (rejection == null) {
            obey(verdict, report.cause());
        } else {
            obey(new Verdict.Stop(), new IllegalStateException(rejection, report.cause()));
        }
    }

    private Verdict decide(Throwable cause, boolean skipApproved) {
        if (acceptedCause != null) {
            return new Verdict.Stop();
        }
        if (skipApproved && failures.isSkippable()) {
            return new Verdict.Skip();
        }
        boolean maySkip = failures.isSkippable() && skipAllowed;
        Pacing pacing = setup.settings().pacing();
        double random = setup.random().nextDouble();
        Verdict verdict = setup.policy().decide(cause, failures.history(), maySkip, pacing, random);
        boolean shortens = earlyAttempts > 0
                && verdict instanceof Verdict.Restart restart
                && restart.after().compareTo(WakeUps.EARLY_BACKOFF) > 0;
        return shortens ? new Verdict.Restart(WakeUps.EARLY_BACKOFF) : verdict;
    }

    /** Giving up an attempt is not a failure: there is no backoff, and it does not count towards an outage. */
    private void onGivenUp(RecoveryReport.Failed report) {
        gate.release();
        setup.observer().attemptFailed(id, attempt, gate.phase(), report.cause(), new Verdict.Restart(Duration.ZERO));
        awaitPermit(false);
    }

    /** The attempt waits for other recoveries, which is no failure either. It needs no permit meanwhile. */
    private void onDeferred(RecoveryReport.Failed report) {
        gate.release();
        failures.addUncounted(report.cause(), false);
        Duration delay = backoffEnded
                ? Duration.ZERO
                : setup.settings().pacing().backoff().max();
        setup.observer()
                .attemptFailed(id, attempt, gate.phase(), report.cause().getCause(), new Verdict.Restart(delay));
        gate.backOff(delay, attempt);
    }

    /**
     * The log is open and responds. If the attempt had stalled, the log is slow but does not hang, so the recovery moves back to the queue
     * of recoveries that have not failed. After a second stall while reading, it stays in the queue of retries. Retries do not lose
     * their permits when they stall; otherwise a slow recovery might be interrupted again and again and never finish.
     */
    private void onAnswered() {
        setup.permits().responded(id);
        if (!opened) {
            opened = true;
            setup.permits().opened(setup.ticker().nanos() - attemptBeganAt);
        }
        unresponsive = false;
        if (stalledAttempt != attempt || failed) {
            return;
        }
        if (stalledReads <= 1) {
            stalledAttempt = 0;
            setup.observer().revived(id, attempt);
        }
        if (gate.isIn(RecoveryPhase.AWAITING_PERMIT)) {
            gate.release();
            awaitPermit(skipLoss);
        }
    }

    /** A skip without progress is not repeated: it would loop without a backoff. */
    private String reasonNotToSkip(boolean progressed) {
        return skipLoss && !progressed
                ? "the skip made no progress: " + failures.lastCause()
                : RejectionReasons.forSkip(failures, replayed, setup.settings().maxGaps());
    }

    private void onRecovered(RecoveryReport.Recovered report) {
        gate.release();
        if (acceptedCause == null) {
            setup.outage().succeeded(id, isRetry());
        }
        advance(report.progress());
        replayed = new ReplayProgress(report.progress(), report.gaps());
        Outcome outcome = replayed.recovered(id, acceptedCause);
        failures.settle(outcome instanceof Outcome.Complete);
        acceptedCause = null;
        request = null;
        gate.enter(RecoveryPhase.RECOVERED);
        end(outcome);
    }

    private void obey(Verdict verdict, Throwable cause) {
        setup.observer().attemptFailed(id, attempt, gate.phase(), Causes.unwrap(cause), verdict);
        if (verdict instanceof Verdict.Restart restart) {
            gate.backOff(restart.after(), attempt);
        } else if (verdict instanceof Verdict.Skip) {
            awaitPermit(true);
        } else if (verdict instanceof Verdict.Complete) {
            acceptedCause = cause;
            child.tell(new RecoveryCommand.AcceptPartial());
        } else {
            stop(cause);
        }
    }

    private void stop(Throwable cause) {
        failures.stoppedBy(cause, setup.policy().ruleFor(cause).targetUnknown());
        acceptedCause = null;
        if (child != null) {
            child.tell(new RecoveryCommand.Halt());
        }
        gate.enter(RecoveryPhase.STOPPED);
        end(replayed.stopped(id, cause));
    }

    private void end(Outcome outcome) {
        stopAwaitingStorage();
        setup.observer()
                .ended(id, outcome, attempt, Duration.ofNanos(setup.ticker().nanos() - beganAt));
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
        awaitPermit(withoutLoss);
    }

    private void awaitPermit(boolean withoutLoss) {
        skipLoss = withoutLoss;
        if (withoutLoss) {
            // Progress behind a gap is no evidence that the storage is back.
            stopAwaitingStorage();
        }
        int waiting = failures.history().failuresWithoutProgress() + (unresponsive ? 1 : 0);
        gate.awaitPermit(isRetry(), urgent ? PermitQueue.URGENT : waiting);
    }

    private boolean isRetry() {
        return failed || stalledAttempt > 0;
    }

    private boolean spawnChild() {
        try {
            child = setup.children().spawn(id, request);
            return true;
        } catch (RuntimeException | Error failure) {
            stop(failure);
            return false;
        }
    }
}
