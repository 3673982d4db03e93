package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.internal.ProgramFailure;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.Behavior;

/**
 * The phase after a failed attempt: waits for the supervisor's verdict and keeps the progress and the open log. {@link Opening}
 * follows for another attempt, {@link Recovered} if the verdict is to complete, {@link AwaitingPermit} if it is to stop.
 */
final class AwaitingVerdict extends AwaitingPermit {

    private AwaitingVerdict(Setup setup, Replay replay, int attempt, Optional<LateBatch<?>> late) {
        super(setup, replay, attempt, late);
    }

    static Behavior<Message> enter(Setup setup, Replay replay, int attempt, Throwable cause) {
        return enter(setup, replay, attempt, cause, Optional.empty());
    }

    /** @param late the next attempt must wait for it */
    static Behavior<Message> enter(
            Setup setup, Replay replay, int attempt, Throwable cause, Optional<LateBatch<?>> late) {
        setup.cancelDeadlines();
        replay.attemptFailed();
        if (cause instanceof LogFenced || cause instanceof LogClosed) {
            replay.slot().close();
        }
        Set<String> bookies = cause instanceof LogUnavailable unavailable ? unavailable.bookies() : Set.of();
        Throwable reported = cause instanceof LogException failure && failure.isCausedByProgram()
                ? new ProgramFailure(failure.getCause(), failure)
                : cause;
        setup.report(new RecoveryReport.Failed(
                setup.id(), attempt, reported, replay.progressed(), replay.canSkip(), replay.isApproved(), bookies));
        return new AwaitingVerdict(setup, replay, attempt, late);
    }

    @Override
    Behavior<Message> onSlotAnswer(Message.SlotAnswer answer) {
        return answer instanceof Message.Opened ? reportAnswered() : this;
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        return message instanceof Message.LogAnswer ? reportAnswered() : super.onAnswer(message);
    }

    private Behavior<Message> reportAnswered() {
        setup.report(new RecoveryReport.Answered(setup.id(), attempt));
        return this;
    }
}
