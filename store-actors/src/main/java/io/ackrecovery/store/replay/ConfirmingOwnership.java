package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.supervisor.RecoveryReport;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The phase that checks the owner: waits for the log to confirm that no other owner has opened it. At the end of the replay,
 * {@link Recovered} follows. Before the log is reopened, which would fence another owner, {@link Opening} follows. If the
 * check fails, {@link AwaitingVerdict} follows.
 */
final class ConfirmingOwnership extends ReplayPhase {

    private final boolean reopening;

    private ConfirmingOwnership(Setup setup, Replay replay, int attempt, boolean reopening) {
        super(setup, replay, attempt);
        this.reopening = reopening;
    }

    /** All entries are applied. Reports a gap if the log has become shorter since an earlier attempt opened it. */
    static Behavior<Message> atEnd(Setup setup, Replay replay, int attempt) {
        replay.missingTail(replay.slot().log())
                .filter(gap -> !replay.gaps().contains(gap))
                .ifPresent(gap -> {
                    replay.remember(gap);
                    setup.report(new RecoveryReport.Skipped(setup.id(), attempt, gap));
                });
        return new ConfirmingOwnership(setup, replay, attempt, false).checkOwner();
    }

    /** Several attempts with the open log made no progress. */
    static Behavior<Message> beforeReopening(Setup setup, Replay replay, int attempt) {
        return new ConfirmingOwnership(setup, replay, attempt, true).checkOwner();
    }

    private Behavior<Message> checkOwner() {
        setup.startDeadline(Message.Awaited.OWNERSHIP, setup.settings().readTimeout());
        Calls.pipeTo(
                Calls.guarded(replay.slot().log()::confirmOwned),
                setup.self(),
                confirmed -> new Message.OwnershipConfirmed(attempt),
                cause -> new Message.ConfirmFailed(attempt, cause));
        return this;
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.OwnershipConfirmed) {
            return reopening ? reopen() : Recovered.complete(setup, replay, attempt);
        }
        return message instanceof Message.ConfirmFailed failed ? fail(failed.cause()) : Behaviors.unhandled();
    }

    private Behavior<Message> reopen() {
        setup.cancelDeadline(Message.Awaited.OWNERSHIP);
        replay.slot().close();
        replay.beginReopen();
        return Opening.enter(setup, replay, attempt);
    }

    @Override
    Behavior<Message> onOverdue(Message.Awaited what) {
        if (what != Message.Awaited.OWNERSHIP) {
            return Behaviors.unhandled();
        }
        String timeout = Setup.text(setup.settings().readTimeout());
        return fail(
                new LogUnavailable("ownership check of log " + setup.logName() + " timed out after " + timeout, null));
    }

    private Behavior<Message> fail(Throwable cause) {
        return AwaitingVerdict.enter(setup, replay, attempt, cause);
    }
}
