package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The phase between {@link Opening} and {@link GatheringEvidence}: waits for the log to store which gaps were skipped, so that
 * later replays skip them without asking; {@link GatheringEvidence} follows, or {@link AwaitingVerdict} after a failure. If there
 * is nothing to store, the actor skips this phase.
 */
final class StoringApprovals extends ReplayPhase {

    private StoringApprovals(Setup setup, Replay replay, int attempt) {
        super(setup, replay, attempt);
    }

    static Behavior<Message> enter(Setup setup, Replay replay, int attempt) {
        PendingAckLog log = replay.slot().log();
        if (log.approved().covers(replay.skipped())) {
            return GatheringEvidence.enter(setup, replay, attempt);
        }
        setup.startDeadline(Message.Awaited.APPROVAL, setup.settings().readTimeout());
        Calls.pipeTo(
                Calls.guarded(() -> log.approve(replay.skipped())),
                setup.self(),
                stored -> new Message.ApprovalStored(attempt),
                cause -> new Message.ApprovalFailed(attempt, cause));
        return new StoringApprovals(setup, replay, attempt);
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.ApprovalStored) {
            setup.cancelDeadline(Message.Awaited.APPROVAL);
            return GatheringEvidence.enter(setup, replay, attempt);
        }
        return message instanceof Message.ApprovalFailed failed
                ? AwaitingVerdict.enter(setup, replay, attempt, failed.cause())
                : Behaviors.unhandled();
    }

    @Override
    Behavior<Message> onOverdue(Message.Awaited what) {
        if (what != Message.Awaited.APPROVAL) {
            return Behaviors.unhandled();
        }
        String timeout = Setup.text(setup.settings().readTimeout());
        return AwaitingVerdict.enter(
                setup,
                replay,
                attempt,
                new LogUnavailable(
                        "storing the skipped gaps of log " + setup.logName() + " timed out after " + timeout, null));
    }
}
