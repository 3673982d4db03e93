package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.internal.budget.ReadBudget;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.supervisor.RecoveryReport;
import java.time.Duration;
import java.util.Optional;

/** The deadline of an attempt's current read, and the reports of what that read waits for. */
final class ReadDeadline {

    /** Well below the time after which an attempt counts as stalled. */
    private static final Duration WAIT_REPORT_INTERVAL = Duration.ofMillis(200);

    /** No permit limits how many recoveries are parked. */
    private static final Duration PARKED_REPORT_INTERVAL = Duration.ofSeconds(1);

    /** What to expect of a read that has not been answered yet. */
    enum Wait {
        SHORT,
        /** It is unsent, or its server is silent. That can take minutes. */
        LONG,
        /** It waits for tiered storage or for memory, and its attempt needs no permit meanwhile. */
        PARKED
    }

    private final Setup setup;
    private final Replay replay;
    private final int attempt;
    private ReadState read = ReadState.UNKNOWN;
    private Duration timeout;
    private boolean wasHeldBack;

    ReadDeadline(Setup setup, Replay replay, int attempt) {
        this.setup = setup;
        this.replay = replay;
        this.attempt = attempt;
        timeout = setup.settings().readTimeout();
    }

    /** Only the state of the read is kept, not its entries. */
    void start(ReadState next) {
        read = next;
        startOver();
        setup.startDeadline(Message.Awaited.WAIT_REPORT, WAIT_REPORT_INTERVAL);
    }

    /** The read that was started last. */
    ReadState read() {
        return read;
    }

    void cancel() {
        setup.cancelDeadline(Message.Awaited.READ);
        setup.cancelDeadline(Message.Awaited.WAIT_REPORT);
    }

    private void startOver() {
        timeout = setup.settings().readTimeout();
        setup.startDeadline(Message.Awaited.READ, timeout);
    }

    Wait reportWait() {
        boolean queued = extendWhileQueued();
        Optional<String> awaited = read.awaitedStorage();
        if (awaited.filter(name -> TieredStorage.isName(name) || name.equals(ReadBudget.NAME))
                .isPresent()) {
            setup.report(new RecoveryReport.Parked(setup.id(), attempt, awaited.get(), queued));
            setup.startDeadline(Message.Awaited.WAIT_REPORT, PARKED_REPORT_INTERVAL);
            return Wait.PARKED;
        }
        awaited.ifPresent(storage -> setup.report(new RecoveryReport.Waiting(setup.id(), attempt, storage, queued)));
        setup.startDeadline(Message.Awaited.WAIT_REPORT, WAIT_REPORT_INTERVAL);
        return read.isHeldBack() || (awaited.isPresent() && !queued) ? Wait.LONG : Wait.SHORT;
    }

    /** The deadline has passed. Returns the failure of the read, unless it gets more time. */
    Optional<LogUnavailable> onOverdue(LogPosition from) {
        if (extendWhileQueued() || extendForFailover()) {
            return Optional.empty();
        }
        wasHeldBack = read.isHeldBack();
        Optional<String> tiered = read.awaitedStorage().filter(TieredStorage::isName);
        if (tiered.isPresent()) {
            replay.keepLogOpen();
        }
        String what = "read of log " + setup.logName() + " from " + from
                + tiered.map(" in "::concat).orElse("");
        return Optional.of(new LogUnavailable(
                what + " timed out after " + Setup.text(timeout) + (wasHeldBack ? ", before it was sent" : ""),
                tiered.map(storage -> TieredStorage.cause(storage, null)).orElse(null)));
    }

    /** Whether a read has timed out before it was sent. */
    boolean wasHeldBack() {
        return wasHeldBack;
    }

    /** A read that waits for its turn has not failed, so its timeout starts over. */
    private boolean extendWhileQueued() {
        boolean queued = read.isQueued();
        if (queued) {
            startOver();
        }
        return queued;
    }

    /** Otherwise each attempt could end just before the client asks the copy that answers. */
    private boolean extendForFailover() {
        Duration needed = read.failoverTime();
        if (needed.compareTo(timeout) <= 0) {
            return false;
        }
        setup.startDeadline(Message.Awaited.READ, needed.minus(timeout));
        timeout = needed;
        return true;
    }
}
