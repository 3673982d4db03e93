package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.BrokerLog.Check;
import io.ackrecovery.pulsar.logs.LoadRequest.LogOpener;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;

/**
 * The third phase: the supervisor recovers the log. Opens the log for the recovery, gives the store to the handle, and lets the recovery
 * read once the handle has requested the replay. Waits for the outcome; next is {@link Loaded}, {@link Stopped} or {@link Unloading}.
 */
final class Loading extends BrokerLog.WithRecovery {

    private final Optional<Throwable> lastingFailure;

    /** Serves only the first attempt, because an operator may change the log's policies to end a failure. */
    private Optional<LogOpener> firstOpener;

    private int pendingOpens;
    private boolean replayRequested;

    /** The recovery's last unanswered request to open the log; null if there is none. */
    private Open pending;

    private Loading(LogContext setup, LoadRequest load, Optional<LogOpener> opener) {
        super(setup, load, null);
        firstOpener = opener;
        lastingFailure = setup.takeLastingFailure();
    }

    /** @param opener empty if its lookup has failed */
    static Behavior<Command> enter(LogContext setup, LoadRequest load, Optional<LogOpener> opener) {
        setup.cancelTimers();
        setup.startChecks();
        setup.recover(load);
        return new Loading(setup, load, opener);
    }

    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof Open open) {
            return onOpen(open);
        }
        if (message instanceof PreparedAgain prepared && prepared.load() == load) {
            return onPreparedAgain(prepared);
        }
        if (message instanceof OwnerConfirmed confirmed && confirmed.load() == load) {
            return onOwnerConfirmed(confirmed);
        }
        if (message instanceof Opened opened && opened.load() == load) {
            return onOpened(opened);
        }
        if (message instanceof ReplayRequested requested && requested.load() == load) {
            replayRequested = true;
            return answerIfRequested();
        }
        if (message instanceof StepFailed failed && failed.load() == load) {
            return onFailure(failed.failure());
        }
        if (message instanceof Ended ended) {
            return onEnded(ended.outcome());
        }
        if (message instanceof TellOpenAtGap tell) {
            tell.answer().complete(load.openSoFar());
            return this;
        }
        if (message instanceof TellAwaitsSnapshot tell) {
            tell.answer().complete(load.awaitsSnapshot());
            return this;
        }
        if (message instanceof SkipSnapshot skip && load.awaitsSnapshot()) {
            // Unless the command has timed out.
            if (skip.answer().complete(true)) {
                setup.step(load, load::skipSnapshot);
            }
            return this;
        }
        if (message instanceof Check) {
            setup.followAutoSkip(load);
        }
        Optional<Exception> reason = message instanceof Check ? load.closedReason() : Optional.empty();
        return reason.isPresent() ? unload(reason.get()) : super.onMessage(message);
    }

    /** If an earlier request is still pending, the recovery has already timed it out. Opens the log only if it is not open yet. */
    private Behavior<Command> onOpen(Open open) {
        if (lastingFailure.isPresent()) {
            String what = "each load of log " + setup.log() + " has failed: " + Causes.text(lastingFailure.get());
            open.answer().completeExceptionally(LogRefused.unexpected(what, lastingFailure.get()));
            return this;
        }
        if (pending != null) {
            refuse(setup.log(), pending);
        }
        pending = open;
        if (log == null) {
            firstOpener.ifPresentOrElse(opener -> confirmOwner(open, opener), () -> prepareAgain(open));
            firstOpener = Optional.empty();
        }
        return answerIfRequested();
    }

    private void prepareAgain(Open open) {
        setup.pipe(
                () -> load.calls().call(load::prepareAgain),
                (opener, failure) -> new PreparedAgain(load, open, opener, failure));
    }

    private Behavior<Command> onPreparedAgain(PreparedAgain prepared) {
        if (log != null) {
            // An earlier attempt has opened the log meanwhile.
            return this;
        }
        if (prepared.failure() != null) {
            String what = "log " + setup.log() + " cannot be opened: the lookup of its policies has failed: "
                    + Causes.textWithInnermost(prepared.failure());
            prepared.open()
                    .answer()
                    .completeExceptionally(new LogUnavailable(what, new PolicyLookupFailed(prepared.failure())));
        } else if (prepared.opener().isPresent()) {
            confirmOwner(prepared.open(), prepared.opener().get());
        } else {
            Unloading unloading =
                    unload(HandleExceptions.transientFailure("Log " + setup.log() + " has a new storage class", null));
            return canHandleRetry() ? unloading : unloading.thenReload();
        }
        return this;
    }

    private void confirmOwner(Open open, LogOpener opener) {
        setup.pipe(load::confirmOwner, (none, failure) -> new OwnerConfirmed(load, open, opener, failure));
    }

    private Behavior<Command> onOwnerConfirmed(OwnerConfirmed confirmed) {
        Open open = confirmed.open();
        if (confirmed.failure() != null) {
            open.answer().completeExceptionally(ownershipFailure(confirmed.failure()));
        } else if (log == null) {
            pendingOpens++;
            setup.pipeThroughParent(
                    () -> load.calls().call(() -> confirmed.opener().open(open.abandoned())),
                    (opened, failure) -> new Opened(load, open, opened, failure));
        }
        return this;
    }

    private LogException ownershipFailure(Throwable failure) {
        String message = "log " + setup.log() + " cannot be opened: " + failure.getMessage();
        // A topic can outlive the ownership of its bundle, as in a split. Its handle would never ask again.
        boolean isFinal = setup.isCoordinator() || load.closedReason().isPresent();
        return failure instanceof ServiceUnitNotReadyException && isFinal
                ? new LogClosed(message, failure)
                : new LogUnavailable(message, failure);
    }

    /** If the log is being opened more than once, the first success is used. */
    private Behavior<Command> onOpened(Opened opened) {
        pendingOpens--;
        if (opened.failure() != null) {
            if (log == null) {
                opened.open().answer().completeExceptionally(opened.failure());
            }
            return this;
        }
        if (log != null) {
            return opened.log().isSameAs(log) ? this : super.onMessage(opened);
        }
        log = opened.log();
        setup.step(load, log::provideStore);
        // The attempt may have timed out. A stock broker, which just waits, would go on now.
        setup.endBackoff();
        return answerIfRequested();
    }

    private Behavior<Command> answerIfRequested() {
        if (log != null && replayRequested && pending != null) {
            CompletableFuture<PendingAckLog> answer = pending.answer();
            Set<Long> abandoned = pending.abandoned();
            pending = null;
            OwnerCalls calls = load.calls();
            LoadRequest.OpenLog open = log;
            Stages.forward(calls.call(() -> open.read(abandoned)).thenApply(read -> new OwnedLog(read, calls)), answer);
        }
        return this;
    }

    private Behavior<Command> onEnded(Outcome outcome) {
        if (outcome instanceof Outcome.Partial partial && partial.cause() != null) {
            return onEndedEarly(partial);
        }
        if (outcome instanceof Outcome.Complete complete) {
            return onReplayed(complete.progress(), List.of());
        }
        if (outcome instanceof Outcome.Partial partial) {
            return onReplayed(partial.progress(), partial.gaps());
        }
        if (outcome instanceof Outcome.Stopped stopped) {
            if (stopped.cause() instanceof ReplayTargetFailed late && late.getCause() == null) {
                // The owner waits for a lock, and a stock broker would go on after that.
                fail(load, setup.isCoordinator() ? late : HandleExceptions.notReplayed(setup.log()));
                return Stopped.untilCallReturns(setup, load, log, late);
            }
            load.calls().run(() -> load.stopped(stopped.cause()));
            return Stopped.enter(setup, load, log, stopped.cause());
        }
        return unload(
                outcome instanceof Outcome.Refused refused
                        ? HandleExceptions.ofRefusal(refused)
                        : HandleExceptions.closedUnderReplay(setup.log()));
    }

    private Behavior<Command> onReplayed(Progress progress, List<Gap> gaps) {
        setup.clearApprovedGaps();
        setup.working().add(setup.log(), load, log, progress, gaps);
        return Loaded.enter(setup, load, log);
    }

    @Override
    Behavior<Command> onFailure(Throwable thrown) {
        setup.loadEndedBy(thrown);
        // The unload waits for the end of the recovery, so that its outcome cannot reach the next load.
        return canHandleRetry()
                ? unload(HandleExceptions.unexpected(setup.log(), thrown))
                : unload(HandleExceptions.notReplayed(setup.log())).thenReload();
    }

    /** Once the log is open, a record may be on its way to the handle. */
    private boolean canHandleRetry() {
        return log == null && load.isUntouched();
    }

    /**
     * The log was fenced or closed during the replay. If this broker still owns the topic, the load starts over: with the same handle if it
     * has received no record yet, otherwise with a new one, since no record may be applied twice.
     */
    private Behavior<Command> onEndedEarly(Outcome.Partial partial) {
        Optional<Exception> reason = load.closedReason();
        if (reason.isPresent()) {
            return unload(reason.get());
        }
        if (load.isUntouched()) {
            return unload(HandleExceptions.ofEarlyEnd(partial.cause()));
        }
        return unload(new ServiceUnitNotReadyException(
                        "Log " + setup.log() + " was closed or fenced during its replay; the topic is reloaded"))
                .thenReload();
    }

    @Override
    Unloading unload() {
        return unload(HandleExceptions.closedUnderReplay(setup.log()));
    }

    private Unloading unload(Throwable failure) {
        if (pending != null) {
            refuse(setup.log(), pending);
        }
        fail(load, failure);
        return Unloading.enter(setup, load, log, pendingOpens);
    }

    @Override
    void onStopped() {
        setup.closeRecovery();
        boolean handleCanRetry = canHandleRetry();
        fail(
                load,
                handleCanRetry
                        ? HandleExceptions.supervisionEnded(setup.log())
                        : HandleExceptions.closedUnderReplay(setup.log()));
        if (!handleCanRetry) {
            closeThenReload();
        }
    }
}
