package io.ackrecovery.store.replay;

import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The first phase, and the phase after a stop: waits for the supervisor to begin an attempt, without I/O; {@link Opening}
 * follows, or {@link AwaitingTarget} after a batch has timed out.
 */
class AwaitingPermit extends ReplayPhase {

    private static final int NO_ATTEMPT = 0;

    private final Optional<LateBatch<?>> late;

    AwaitingPermit(Setup setup, Replay replay, int attempt, Optional<LateBatch<?>> late) {
        super(setup, replay, attempt);
        this.late = late;
    }

    static Behavior<Message> initial(Setup setup, Replay replay) {
        return new AwaitingPermit(setup, replay, NO_ATTEMPT, Optional.empty());
    }

    /** After a stop: closes the log and keeps the progress, so that an operator can retry or skip. */
    private Behavior<Message> afterStop() {
        replay.onStopped();
        replay.slot().close();
        return new AwaitingPermit(setup, replay, attempt, late);
    }

    @Override
    final Behavior<Message> onCommand(RecoveryCommand command) {
        if (command instanceof RecoveryCommand.BeginAttempt begin) {
            return begin(begin);
        }
        if (command instanceof RecoveryCommand.AcceptPartial) {
            return Recovered.partial(setup, replay, attempt);
        }
        if (command instanceof RecoveryCommand.Halt) {
            return afterStop();
        }
        // The attempt has ended, so a command to give it up is late.
        return command instanceof RecoveryCommand.GiveUp ? this : Behaviors.unhandled();
    }

    /** Drops the late answers of the attempt that has ended, except for that of a batch that has timed out. */
    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.LateAnswer answer) {
            late.ifPresent(batch -> batch.onAnswer(answer));
            return this;
        }
        return message instanceof Message.AttemptAnswer ? this : Behaviors.unhandled();
    }

    private Behavior<Message> begin(RecoveryCommand.BeginAttempt begin) {
        replay.beginAttempt();
        if (begin.skipLoss() && replay.canSkip()) {
            SkippableLoss lost = replay.skip();
            setup.skips().accept(lost.approval());
            lost.parts().forEach(part -> setup.records().onSkipped(part, lost.mayReturn()));
            setup.report(new RecoveryReport.Skipped(setup.id(), begin.attempt(), lost.describe()));
        }
        replay.clearSkippable();
        if (late.isPresent()) {
            return AwaitingTarget.enter(setup, replay, begin.attempt(), late.get());
        }
        if (replay.slot().log() != null
                && replay.attemptsWithoutProgress() >= setup.settings().reopenAfter()
                && !replay.progressed()) {
            return ConfirmingOwnership.beforeReopening(setup, replay, begin.attempt());
        }
        return Opening.enter(setup, replay, begin.attempt());
    }
}
