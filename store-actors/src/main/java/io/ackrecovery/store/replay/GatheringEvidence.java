package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogFenced;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The phase between {@link StoringApprovals} and {@link Recovering}: waits for the log to check whether a single entry is
 * unreadable although its bookies work; {@link Recovering} follows, with or without such evidence. The actor enters this phase
 * only after {@code suspect-after} attempts have failed at the same entry.
 *
 * <p>If the check fails, {@link AwaitingVerdict} follows: the check is a read, and an attempt does not read again after a failed
 * read.
 */
final class GatheringEvidence extends ReplayPhase {

    private final LogPosition suspect;

    private GatheringEvidence(Setup setup, Replay replay, int attempt) {
        super(setup, replay, attempt);
        this.suspect = replay.next();
    }

    static Behavior<Message> enter(Setup setup, Replay replay, int attempt) {
        return replay.suspectEntry().isEvidenceDue(replay.next())
                ? new GatheringEvidence(setup, replay, attempt).gather()
                : Recovering.enter(setup, replay, attempt);
    }

    private Behavior<Message> gather() {
        setup.startDeadline(Message.Awaited.EVIDENCE, setup.settings().readTimeout());
        Calls.pipeTo(
                Calls.guarded(() -> replay.slot().log().evidenceAgainst(suspect)),
                setup.self(),
                evidence -> evidence != null
                        ? new Message.EvidenceGathered(attempt, evidence)
                        : new Message.GatheringFailed(
                                attempt, new IllegalStateException("evidenceAgainst() completed with null")),
                cause -> new Message.GatheringFailed(attempt, cause));
        return this;
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.EvidenceGathered gathered) {
            return recover(gathered.evidence());
        }
        return message instanceof Message.GatheringFailed failed ? onFailed(failed.cause()) : Behaviors.unhandled();
    }

    private Behavior<Message> recover(Optional<String> evidence) {
        setup.cancelDeadline(Message.Awaited.EVIDENCE);
        evidence.ifPresentOrElse(replay::onEvidence, replay.suspectEntry()::onNoEvidence);
        return Recovering.enter(setup, replay, attempt);
    }

    @Override
    Behavior<Message> onOverdue(Message.Awaited what) {
        return what == Message.Awaited.EVIDENCE
                ? fail("timed out after " + Setup.text(setup.settings().readTimeout()), null)
                : Behaviors.unhandled();
    }

    /** Reports all failures except a fenced or closed log as {@link LogUnavailable}, so that the replay is retried without evidence. */
    private Behavior<Message> onFailed(Throwable cause) {
        return cause instanceof LogFenced || cause instanceof LogClosed
                ? AwaitingVerdict.enter(setup, replay, attempt, cause)
                : fail(Causes.text(cause), cause);
    }

    private Behavior<Message> fail(String why, Throwable cause) {
        String what = "log " + setup.logName() + ": cannot gather evidence about entry " + suspect + ": ";
        replay.suspectEntry().onGatheringFailed();
        LogUnavailable failure = replay.onUnavailable(new LogUnavailable(what + why, cause));
        return AwaitingVerdict.enter(setup, replay, attempt, failure);
    }
}
