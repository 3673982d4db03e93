package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.LogClosed;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.pulsar.logs.LoadRequest.LogOpener;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.RecoverySupervisor.CommandReply;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The actor of one log in this broker. It serves one {@link LoadRequest} at a time, and does not open the log again until the
 * previous close has completed or timed out.
 *
 * <p>Phases: {@link Unloaded}, {@link Preparing}, {@link Loading}, then {@link Loaded} or {@link Stopped}; {@link Unloading} leads back.
 * Each phase is a subclass that handles the messages it waits for; this class answers the others.
 *
 * <p>An exception never ends this actor: the supervisor knows a recovery by the name of its log, so a new actor could
 * receive the outcome of an old one. Each phase has its reaction in {@link #onFailure}.
 */
public abstract class BrokerLog extends ExtensibleBehavior<BrokerLog.Command> {

    final LogContext setup;

    BrokerLog(LogContext setup) {
        this.setup = setup;
    }

    static Behavior<Command> create(
            LogContext.Shared shared, String log, Function<LogContext, Behavior<Command>> firstPhase) {
        return Behaviors.supervise(Behaviors.<Command>setup(context ->
                        Behaviors.withTimers(timers -> firstPhase.apply(new LogContext(log, shared, context, timers)))))
                .onFailure(SupervisorStrategy.resume());
    }

    public sealed interface Command {}

    /** A request of the admin API. Its failure is its answer, and does not concern the load. */
    sealed interface Query extends Command {
        CompletableFuture<?> answer();
    }

    /** A step of the load has thrown on another thread. The state of its owner is unknown. */
    public record StepFailed(LoadRequest load, Throwable failure) implements Command {}

    /** Ends an idle actor, after it has answered the earlier messages. */
    record Retire() implements Command {}

    /**
     * Loads the log for a handle. Ends the current load, if there is one.
     *
     * @param number the number of this load, counted from 1 for each log
     */
    record Load(LoadRequest load, long number) implements Command {}

    /** The handle has its store and requests the replay. */
    public record ReplayRequested(LoadRequest load) implements Command {}

    /** Ends the load. {@code unloaded} completes when the log is closed. */
    public record Unload(LoadRequest load, CompletableFuture<Void> unloaded) implements Command {}

    /** Checks whether the subscription is still in use and whether the log was fenced. */
    public record Check() implements Command {}

    /** An operator retries a stopped recovery. The answer is empty if it has not stopped; the supervisor then handles the retry. */
    record Retry(CompletableFuture<Optional<CommandReply>> answer) implements Query {}

    /**
     * An operator skips the loss that stopped the recovery. Answered like {@link Retry}.
     *
     * @param lastCause the failure that the operator saw
     */
    record Skip(String lastCause, CompletableFuture<Optional<CommandReply>> answer) implements Query {}

    /** Asks for {@link LoadRequest#awaitsSnapshot}. */
    record TellAwaitsSnapshot(CompletableFuture<Boolean> answer) implements Query {}

    /** An operator lets a transaction buffer read its whole topic. The answer is false if it awaits no snapshot. */
    record SkipSnapshot(CompletableFuture<Boolean> answer) implements Query {}

    /** Asks for {@link LoadRequest#doubtful}. */
    record TellDoubtful(CompletableFuture<List<TxnId>> answer) implements Query {}

    /** Asks what a skip would leave in doubt. Empty if the recovery is running, and its state is not thread-safe. */
    record TellOpenAtGap(CompletableFuture<Optional<List<TxnId>>> answer) implements Query {}

    /** An operator ends a transaction that is in doubt. */
    record EndTransaction(TxnId transaction, boolean commit, CompletableFuture<Void> answer) implements Query {}

    /** Opens the log for the recovery. */
    record Open(Set<Long> abandoned, CompletableFuture<PendingAckLog> answer) implements Command {}

    /** The recovery has ended. Sent once per recovery. */
    record Ended(Outcome outcome) implements Command {}

    /** The supervisor has closed the recovery; always after {@link Ended}. */
    record RecoveryClosed() implements Command {}

    /** The result of {@link LoadRequest#prepare}. */
    record Prepared(LoadRequest load, Optional<LogOpener> opener, Throwable failure) implements Command {}

    /** The result of {@link LoadRequest#prepare} for a later attempt. */
    record PreparedAgain(LoadRequest load, Open open, Optional<LogOpener> opener, Throwable failure)
            implements Command {}

    /** The result of {@link LoadRequest#confirmOwner}. */
    record OwnerConfirmed(LoadRequest load, Open open, LogOpener opener, Throwable failure) implements Command {}

    /** The result of {@link LogOpener#open}. May arrive after the load has ended. */
    record Opened(LoadRequest load, Open open, OpenLog log, Throwable failure) implements Command {}

    /** A log has been closed. */
    record CloseEnded() implements Command {}

    record TimerExpired(TimerKey key) implements Command {}

    /** What a timer limits or delays. At most one timer of each key runs. */
    enum TimerKey {
        /** Limits {@link LoadRequest#prepare}. */
        PREPARED,
        /** Limits how long the recovery may take to close. */
        RECOVERY_CLOSED,
        /** Limits the whole unload. */
        UNLOADED,
        /** Limits how long a new load waits for the unload of the previous one. */
        PREVIOUS_LOAD,
        /** Delays the next reload of the topic. */
        RELOAD,
        /** Delays the end of an idle actor. */
        IDLE
    }

    @Override
    public final Behavior<Command> receive(TypedActorContext<Command> context, Command message) {
        if (message instanceof Retire) {
            return Behaviors.stopped();
        }
        try {
            return message instanceof Load load ? onLoadUnlessClosed(load) : onMessage(message);
        } catch (Exception | LinkageError thrown) {
            setup.report(thrown);
            if (message instanceof Query query) {
                query.answer().completeExceptionally(thrown);
            } else if (message instanceof Load load) {
                fail(load.load(), HandleExceptions.unexpected(setup.log(), thrown));
            } else if (!(message instanceof Check)) {
                return onFailure(thrown);
            }
            return this;
        }
    }

    private Behavior<Command> onLoadUnlessClosed(Load load) {
        setup.loadReceived(load.number());
        Optional<Exception> reason = load.load().closedReason();
        if (reason.isPresent()) {
            fail(load.load(), reason.get());
            return this;
        }
        return onLoad(load.load());
    }

    /** The reaction to an exception in a step that nothing would repeat. By default, the phase resumes. */
    Behavior<Command> onFailure(Throwable thrown) {
        return this;
    }

    static void fail(LoadRequest load, Throwable failure) {
        load.calls().run(() -> load.failed(failure));
    }

    /** @param next a request whose subscription is in use */
    abstract Behavior<Command> onLoad(LoadRequest next);

    /** Phases override this and pass on the messages that they do not handle. */
    Behavior<Command> onMessage(Command message) {
        return refuse(setup.log(), message) || isDropped(message) ? this : Behaviors.unhandled();
    }

    /** These results can arrive after their phase has timed out or was left. The parent checks logs in every phase. */
    private static boolean isDropped(Command message) {
        return message instanceof Prepared
                || message instanceof Ended
                || message instanceof RecoveryClosed
                || message instanceof CloseEnded
                || message instanceof StepFailed
                || message instanceof Check;
    }

    /**
     * Answers a request whose load has ended or never existed. Closes a log that was opened too late.
     *
     * @return false if the message needs no answer
     */
    static boolean refuse(String log, Command message) {
        if (message instanceof Unload unload) {
            unload.unloaded().complete(null);
        } else if (message instanceof ReplayRequested requested) {
            fail(requested.load(), HandleExceptions.closedUnderReplay(log));
        } else if (message instanceof Open open) {
            open.answer().completeExceptionally(new LogClosed("log " + log + " is not loaded", null));
        } else if (message instanceof PreparedAgain prepared) {
            refuse(log, prepared.open());
        } else if (message instanceof OwnerConfirmed confirmed) {
            refuse(log, confirmed.open());
        } else if (message instanceof Opened opened) {
            refuse(log, opened.open());
            if (opened.log() != null) {
                opened.log().close();
            }
        } else if (message instanceof Retry retry) {
            retry.answer().complete(Optional.empty());
        } else if (message instanceof Skip skip) {
            skip.answer().complete(Optional.empty());
        } else if (message instanceof TellAwaitsSnapshot tell) {
            tell.answer().complete(false);
        } else if (message instanceof SkipSnapshot skip) {
            skip.answer().complete(false);
        } else if (message instanceof TellDoubtful tell) {
            tell.answer().complete(List.of());
        } else if (message instanceof TellOpenAtGap tell) {
            tell.answer().complete(Optional.empty());
        } else if (message instanceof EndTransaction end) {
            end.answer().completeExceptionally(new IllegalStateException("log " + log + " is not recovered"));
        } else {
            return false;
        }
        return true;
    }

    /** Called when the actor system ends. Must answer all waiting callers, and leave its loads to {@link Orphans}. */
    void onStopped() {}

    @Override
    public final Behavior<Command> receiveSignal(TypedActorContext<Command> context, Signal signal) {
        if (signal == PostStop.instance()) {
            onStopped();
            return this;
        }
        return Behaviors.unhandled();
    }

    /** A phase whose load has a recovery. The load must be unloaded before the next one starts. */
    abstract static class WithRecovery extends BrokerLog {
        final LoadRequest load;
        /** Null if the log is not open. */
        OpenLog log;

        WithRecovery(LogContext setup, LoadRequest load, OpenLog log) {
            super(setup);
            this.load = load;
            this.log = log;
        }

        /** For {@link #onStopped}. The reload must not find the log open. */
        void closeThenReload() {
            if (log == null) {
                setup.orphans().addBlocked(load);
            } else {
                log.close().thenRun(() -> setup.orphans().addBlocked(load));
            }
        }

        Unloading unload() {
            return Unloading.enter(setup, load, log, 0);
        }

        @Override
        void onStopped() {
            setup.closeRecovery();
        }

        @Override
        Behavior<Command> onLoad(LoadRequest next) {
            return unload().thenLoad(next);
        }

        @Override
        Behavior<Command> onMessage(Command message) {
            if (message instanceof Opened late
                    && late.log() != null
                    && log != null
                    && late.log().isSameAs(log)) {
                refuse(setup.log(), late.open());
                return this;
            }
            return message instanceof Unload unload && unload.load() == load
                    ? unload().thenComplete(unload.unloaded())
                    : super.onMessage(message);
        }
    }
}
