package io.ackrecovery.store.replay;

import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The first phase of an attempt after a batch has timed out: waits for the target to answer that batch, at most {@code
 * apply-timeout}. {@link Opening} follows if the position is then known, otherwise {@link AwaitingVerdict}.
 */
final class AwaitingTarget extends ReplayPhase {

    private final LateBatch<?> late;

    private AwaitingTarget(Setup setup, Replay replay, int attempt, LateBatch<?> late) {
        super(setup, replay, attempt);
        this.late = late;
    }

    static Behavior<Message> enter(Setup setup, Replay replay, int attempt, LateBatch<?> late) {
        replay.keepLogOpen();
        setup.startDeadline(Message.Awaited.APPLY, setup.settings().applyTimeout());
        return new AwaitingTarget(setup, replay, attempt, late).proceed();
    }

    private Behavior<Message> proceed() {
        if (!late.isAnswered()) {
            return this;
        }
        setup.cancelDeadline(Message.Awaited.APPLY);
        return late.count(setup, replay, attempt)
                .map(failure -> AwaitingVerdict.enter(setup, replay, attempt, failure))
                .orElseGet(() -> Opening.enter(setup, replay, attempt));
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.LateAnswer answer) {
            late.onAnswer(answer);
            return proceed();
        }
        return Behaviors.unhandled();
    }

    @Override
    Behavior<Message> onOverdue(Message.Awaited what) {
        return what == Message.Awaited.APPLY
                ? fail(ReplayTargetFailed.stillRunning(CurrentBatch.overdueText(setup)))
                : Behaviors.unhandled();
    }

    @Override
    Behavior<Message> onGiveUp(AttemptGivenUp cause) {
        return fail(cause);
    }

    private Behavior<Message> fail(Throwable cause) {
        return AwaitingVerdict.enter(setup, replay, attempt, cause, Optional.of(late));
    }
}
