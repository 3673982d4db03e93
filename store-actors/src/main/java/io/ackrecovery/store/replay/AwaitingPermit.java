package io.ackrecovery.store.replay;

import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The first phase, and the phase after a stop: waits for the supervisor to begin an attempt, without I/O; {@link Opening} follows. */
class AwaitingPermit extends ReplayPhase {

    private static final int NO_ATTEMPT = 0;

    AwaitingPermit(Setup setup, Replay replay, int attempt) {
        super(setup, replay, attempt);
    }

    static Behavior<Message> initial(Setup setup, Replay replay) {
        return new AwaitingPermit(setup, replay, NO_ATTEMPT);
    }

    /** After a stop: closes the log and keeps the progress, so that an operator can retry or skip. */
    static Behavior<Message> afterStop(Setup setup, Replay replay, int attempt) {
        replay.onStopped();
        replay.slot().close();
        return new AwaitingPermit(setup, replay, attempt);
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
            return afterStop(setup, replay, attempt);
        }
        // The attempt has ended, so a command to give it up is late.
        return command instanceof RecoveryCommand.GiveUp ? this : Behaviors.unhandled();
    }

    /** Drops the late answers of the attempt that has ended. */
    @Override
    Behavior<Message> onAnswer(Message message) {
        return message instanceof Message.AttemptAnswer ? this : Behaviors.unhandled();
    }

    private Behavior<Message> begin(RecoveryCommand.BeginAttempt begin) {
        replay.beginAttempt();
        if (begin.skipLoss() && replay.canSkip()) {
            SkippableLoss lost = replay.skip();
            lost.parts().forEach(part -> setup.records().onSkipped(part, lost.mayReturn()));
            setup.report(new RecoveryReport.Skipped(setup.id(), begin.attempt(), lost.describe()));
        }
        replay.clearSkippable();
        if (replay.slot().log() != null
                && replay.attemptsWithoutProgress() >= setup.settings().reopenAfter()
                && !replay.progressed()) {
            return ConfirmingOwnership.beforeReopening(setup, replay, begin.attempt());
        }
        return Opening.enter(setup, replay, begin.attempt());
    }
}
