package io.ackrecovery.pulsar.logs;

import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.Behavior;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ends a load: closes the recovery, then the log. Also waits for logs that are still being opened, and closes them. Next is
 * {@link Preparing}, if a new load is waiting, or {@link Unloaded}.
 */
final class Unloading extends BrokerLog.WithRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(Unloading.class);
    private static final Set<TimerKey> TIMERS =
            Set.of(TimerKey.RECOVERY_CLOSED, TimerKey.PREVIOUS_LOAD, TimerKey.UNLOADED);

    private final List<CompletableFuture<Void>> callers = new ArrayList<>();
    private LoadRequest next;
    private boolean reload;
    private boolean recoveryClosed;
    private boolean logClosing;
    private boolean recoveryTimedOut;
    private int pendingOpens;
    private int pendingCloses;

    private Unloading(LogContext setup, LoadRequest load, OpenLog log, int pendingOpens) {
        super(setup, load, log);
        this.pendingOpens = pendingOpens;
    }

    /**
     * @param log null if it is not open
     * @param pendingOpens the number of calls to open the log that have not completed yet
     */
    static Unloading enter(LogContext setup, LoadRequest load, OpenLog log, int pendingOpens) {
        setup.cancelTimers();
        setup.closeRecovery();
        setup.startTimer(TimerKey.RECOVERY_CLOSED, setup.settings().closeTimeout());
        setup.startTimer(
                TimerKey.UNLOADED,
                setup.settings().openTimeout().multipliedBy(setup.settings().openAbandonAfter()));
        return new Unloading(setup, load, log, pendingOpens);
    }

    /** @param load starts after the unload; replaces another waiting load */
    Unloading thenLoad(LoadRequest load) {
        if (next != null) {
            fail(next, HandleExceptions.closedUnderReplay(setup.log()));
        }
        next = load;
        setup.startTimer(TimerKey.PREVIOUS_LOAD, setup.settings().openTimeout());
        setup.startChecks();
        return this;
    }

    Unloading thenComplete(CompletableFuture<Void> unloaded) {
        callers.add(unloaded);
        return this;
    }

    /** Reloads the topic after the unload, unless a new load arrives first. */
    Unloading thenReload() {
        reload = true;
        return this;
    }

    @Override
    Unloading unload() {
        return this;
    }

    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof Unload unload && unload.load() == next) {
            failNext(HandleExceptions.closedUnderReplay(setup.log()));
        }
        if (message instanceof Opened opened && opened.load() == load) {
            pendingOpens--;
            refuse(setup.log(), opened.open());
            if (opened.log() != null) {
                close(opened.log());
            }
        } else if (message instanceof RecoveryClosed) {
            recoveryClosed = true;
            closeLog();
        } else if (message instanceof CloseEnded) {
            pendingCloses--;
        } else if (message instanceof TimerExpired expired && TIMERS.contains(expired.key())) {
            onTimeUp(expired.key());
        } else if (message instanceof Check) {
            Optional.ofNullable(next).flatMap(LoadRequest::closedReason).ifPresent(this::failNext);
        } else {
            Behavior<Command> same = super.onMessage(message);
            answerIfClosed();
            return same;
        }
        return continueIfUnloaded();
    }

    private void onTimeUp(TimerKey what) {
        if (what == TimerKey.RECOVERY_CLOSED) {
            recoveryTimedOut = true;
            closeLog();
        } else if (what == TimerKey.PREVIOUS_LOAD && next != null) {
            failNext(HandleExceptions.transientFailure(
                    "Log " + setup.log() + " was not opened: its previous load in this broker did not end within "
                            + setup.settings().openTimeout().toMillis() + " ms",
                    null));
        } else if (what == TimerKey.UNLOADED) {
            LOG.warn(
                    "Unload timed out: log={} pendingOpens={} pendingCloses={}",
                    setup.log(),
                    pendingOpens,
                    pendingCloses);
            recoveryClosed = true;
            pendingOpens = 0;
            pendingCloses = 0;
        }
    }

    private void closeLog() {
        if (!logClosing) {
            logClosing = true;
            if (log != null) {
                close(log);
            }
        }
    }

    private void close(OpenLog opened) {
        pendingCloses++;
        setup.pipe(opened::close, (none, never) -> new CloseEnded());
    }

    private void failNext(Throwable failure) {
        fail(next, failure);
        next = null;
    }

    /** After {@code close-timeout}, callers no longer wait for logs that are still being opened. */
    private void answerIfClosed() {
        if (logClosing && pendingCloses == 0 && (pendingOpens == 0 || recoveryTimedOut)) {
            callers.forEach(unloaded -> unloaded.complete(null));
            callers.clear();
        }
    }

    private Behavior<Command> continueIfUnloaded() {
        answerIfClosed();
        if (!recoveryClosed || !logClosing || pendingOpens > 0 || pendingCloses > 0) {
            return this;
        }
        return next != null ? Preparing.enter(setup, next) : Unloaded.enter(setup, reload ? load : null);
    }

    @Override
    void onStopped() {
        if (next != null) {
            setup.orphans().interrupt(setup.log(), next);
        }
        if (reload) {
            closeThenReload();
        } else if (log != null) {
            log.close();
        }
        callers.forEach(unloaded -> unloaded.complete(null));
    }
}
