package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.pulsar.topics.SkipEffect;
import io.ackrecovery.supervisor.RecoverySupervisor.Accepted;
import io.ackrecovery.supervisor.RecoverySupervisor.Rejected;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;

/**
 * After a recovery that has stopped: the log is closed and the recovery stays visible in the admin API. The handle has failed, so a retry or
 * skip reloads the topic. Waits for the unload; next is {@link Unloading}.
 */
final class Stopped extends BrokerLog.WithRecovery {

    private final Throwable cause;
    private boolean retried;
    private boolean awaitsBackoff;

    private Stopped(LogContext setup, LoadRequest load, OpenLog log, Throwable cause) {
        super(setup, load, log);
        this.cause = cause;
    }

    /** @param log null if it is not open */
    static Behavior<Command> enter(LogContext setup, LoadRequest load, OpenLog log, Throwable cause) {
        if (log != null) {
            log.close();
        }
        return new Stopped(setup, load, log, cause);
    }

    /** For a failed load whose stuck call holds up its reload. It stays listed meanwhile. */
    static Behavior<Command> untilCallReturns(LogContext setup, LoadRequest load, OpenLog log, Throwable cause) {
        log.close();
        Stopped stopped = new Stopped(setup, load, log, cause);
        if (setup.isCoordinator()) {
            stopped.reload();
        } else {
            // Each reload disconnects the topic's clients, and the next load may be as slow.
            stopped.awaitsBackoff = true;
            setup.startTimer(TimerKey.RELOAD, setup.nextReloadDelay());
        }
        return stopped;
    }

    /** Clients connect to a coordinator again and again. They get the same answer without I/O until an operator retries or unloads it. */
    @Override
    Behavior<Command> onLoad(LoadRequest next) {
        if (setup.isCoordinator() && !retried && load.closedReason().isEmpty()) {
            next.calls().run(() -> next.stopped(cause));
            return this;
        }
        return super.onLoad(next);
    }

    @Override
    Behavior<Command> onMessage(Command message) {
        if (message instanceof Retry retry) {
            retry.answer().complete(Optional.of(new Accepted(setup.log())));
            reload();
            return this;
        }
        if (awaitsBackoff && message instanceof TimerExpired expired && expired.key() == TimerKey.RELOAD) {
            if (!retried) {
                reload();
            }
            return this;
        }
        if (message instanceof Skip skip) {
            return onSkip(skip);
        }
        if (message instanceof TellOpenAtGap tell) {
            tell.answer().complete(Optional.of(load.doubtful()));
            return this;
        }
        if (message instanceof TellDoubtful tell) {
            tell.answer().complete(load.doubtful());
            return this;
        }
        return message instanceof Check ? onCheck() : super.onMessage(message);
    }

    private Behavior<Command> onCheck() {
        if (load.closedReason().isPresent()) {
            return unload();
        }
        if (!retried && (wouldSkipNow() || isLossTrimmed())) {
            reload();
        }
        return this;
    }

    private boolean isLossTrimmed() {
        return Causes.unwrap(cause) instanceof LogException loss && loss.gap() != null && load.isTrimmed(loss.gap());
    }

    /** False for a recovery that has stopped although it could skip: it would stop again after each reload. */
    private boolean wouldSkipNow() {
        Throwable failure = Causes.unwrap(cause);
        return (failure instanceof LedgerLost || failure instanceof EntryLost)
                && !setup.wasSkipAllowed()
                && load.isAutoSkipEnabled();
    }

    private void reload() {
        retried = true;
        load.calls().run(load::reload);
    }

    private Behavior<Command> onSkip(Skip skip) {
        String text = Causes.text(cause);
        ApprovedGaps gaps =
                Causes.unwrap(cause) instanceof LogException failure ? ApprovedGaps.of(failure) : ApprovedGaps.NONE;
        String rejection = null;
        if (!text.equals(skip.lastCause())) {
            rejection = "lastCause does not match; the last failure is: " + text;
        } else if (gaps.isEmpty()) {
            rejection = "the last failure cannot be skipped: " + text;
        } else if (isProvenLossOfTopic()) {
            setup.approveIfLost(gaps);
            reload();
        } else {
            setup.approve(gaps);
            reload();
        }
        skip.answer()
                .complete(Optional.of(
                        rejection == null ? new Accepted(setup.log()) : new Rejected(setup.log(), rejection)));
        return this;
    }

    /**
     * The preview has then said that consumers go on. The next load gives the entries up only if its own read proves
     * the loss, so it must not skip them during an outage.
     */
    private boolean isProvenLossOfTopic() {
        return LogKind.of(setup.log()) == LogKind.TRANSACTION_BUFFER
                && Causes.unwrap(cause) instanceof LogException failure
                && SkipEffect.of(failure, false).isProven();
    }

    @Override
    void onStopped() {
        super.onStopped();
        closeThenReload();
    }
}
