package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryReport;
import org.apache.pekko.actor.typed.Behavior;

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
        return command instanceof RecoveryCommand.Halt ? afterStop(setup, replay, attempt) : this;
    }

    private Behavior<Message> begin(RecoveryCommand.BeginAttempt begin) {
        replay.beginAttempt();
        if (begin.skipLoss() && replay.canSkip()) {
            boolean mayReturn = replay.mayReturn();
            LogGap lost = replay.skip();
            setup.records().onSkipped(lost, mayReturn);
            setup.report(new RecoveryReport.Skipped(setup.id(), begin.attempt(), LogReplay.describe(lost)));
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
