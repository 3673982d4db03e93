package io.ackrecovery.store.replay;

import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import org.apache.pekko.actor.typed.Behavior;

/** Base class of the phases before the end of the replay, which need its progress. */
abstract class ReplayPhase extends Phase {

    final Replay replay;

    ReplayPhase(Setup setup, Replay replay, int attempt) {
        super(setup, replay.slot(), attempt);
        this.replay = replay;
    }

    @Override
    Behavior<Message> onCommand(RecoveryCommand command) {
        return command instanceof RecoveryCommand.GiveUp giveUp && giveUp.attempt() == attempt
                ? onGiveUp(new AttemptGivenUp(
                        "attempt " + attempt + " on log " + setup.logName() + " was cancelled to return its permit"))
                : super.onCommand(command);
    }

    /** Makes no further calls and fails the attempt with this cause. */
    Behavior<Message> onGiveUp(AttemptGivenUp cause) {
        return AwaitingVerdict.enter(setup, replay, attempt, cause);
    }
}
