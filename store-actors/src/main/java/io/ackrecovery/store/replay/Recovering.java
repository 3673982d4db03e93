package io.ackrecovery.store.replay;

import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The phase that replays the log: waits for reads and for the target, one call to each at a time; {@link ConfirmingOwnership}
 * follows when all entries are applied, {@link AwaitingVerdict} after a failure. After a failed read, the batches that were read
 * before are still applied.
 */
final class Recovering<R> extends ReplayPhase {

    /** Well below the time after which an attempt counts as stalled. */
    static final Duration WAIT_REPORT_INTERVAL = Duration.ofMillis(200);

    /** No permit limits how many recoveries wait for tiered storage. */
    private static final Duration PARKED_REPORT_INTERVAL = Duration.ofSeconds(1);

    private final PendingAckLog log;
    private final RecordHandler<R> records;
    private final ReadAhead<R> reads;
    private final BatchMemory memory;
    private DecodedBatch<R> applying;
    private Throwable failure;
    private Duration readTimeout;

    /** Whether a read has timed out before it was sent. */
    private boolean heldBack;

    private Recovering(Setup setup, Replay replay, int attempt, RecordHandler<R> records) {
        super(setup, replay, attempt);
        this.log = replay.slot().log();
        this.records = records;
        this.memory = new BatchMemory(log, setup.settings());
        RecordHandler.Decoder<R> decoder = records.decoder();
        this.reads = new ReadAhead<>(
                replay, setup.settings(), batch -> memory.onDecoded(DecodedBatch.of(setup.logName(), batch, decoder)));
    }

    static Behavior<Message> enter(Setup setup, Replay replay, int attempt) {
        try {
            replay.opened(replay.slot().log());
            reportGivenUp(setup, replay, attempt);
        } catch (Throwable thrown) {
            replay.slot().close();
            return AwaitingVerdict.enter(setup, replay, attempt, thrown);
        }
        setup.report(new RecoveryReport.PhaseEntered(setup.id(), attempt, RecoveryPhase.RECOVERING));
        return new Recovering<>(setup, replay, attempt, setup.records()).proceed();
    }

    /** The log leaves these entries out without a failure, so they need no verdict. */
    private static void reportGivenUp(Setup setup, Replay replay, int attempt) {
        for (LogGap lost : replay.slot().log().givenUp()) {
            Gap gap = LogReplay.describe(lost);
            if (!replay.gaps().contains(gap)) {
                replay.remember(gap);
                setup.records().onSkipped(lost, false);
                setup.report(new RecoveryReport.Skipped(setup.id(), attempt, gap));
            }
        }
    }

    private Behavior<Message> proceed() {
        readAhead();
        while (applying == null && !reads.isEmpty()) {
            apply(reads.poll());
            readAhead();
        }
        reads.decode();
        if (applying != null || reads.isReading()) {
            return this;
        }
        return failure != null ? fail() : ConfirmingOwnership.atEnd(setup, replay, attempt);
    }

    private void readAhead() {
        memory.keep(reads.size() + (applying == null ? 0 : 1));
        if (failure == null && reads.wantsMore()) {
            memory.reserveRead().ifPresent(this::read);
        }
        if (!reads.isReading()) {
            memory.releaseUnused();
        }
    }

    private void read(int maxBytes) {
        int entries = reads.beginRead();
        readTimeout = setup.settings().readTimeout();
        setup.startDeadline(Message.Awaited.READ, readTimeout);
        setup.startDeadline(Message.Awaited.WAIT_REPORT, WAIT_REPORT_INTERVAL);
        Calls.pipeTo(
                Calls.guarded(() -> log.read(reads.from(), entries, maxBytes)),
                setup.self(),
                batch -> batch != null
                        ? new Message.BatchRead(attempt, batch)
                        : new Message.ReadFailed(attempt, new IllegalStateException("read() completed with null")),
                cause -> new Message.ReadFailed(attempt, cause));
    }

    private void apply(DecodedBatch<R> batch) {
        if (batch.failure() != null) {
            failure = batch.failure();
            reads.discard();
        }
        if (batch.records().isEmpty()) {
            replay.continueFrom(batch.next());
            return;
        }
        applying = batch;
        replay.handedOver(batch.records().size());
        reportProgress();
        setup.startDeadline(Message.Awaited.APPLY, setup.settings().applyTimeout());
        Calls.pipeTo(
                Calls.guarded(() -> records.apply(batch.records())),
                setup.self(),
                done -> new Message.Applied(attempt),
                cause -> new Message.ApplyFailed(attempt, cause));
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.BatchRead read && endRead()) {
            return onBatchRead(read.batch());
        }
        if (message instanceof Message.ReadFailed failed && endRead()) {
            return failOnceApplied(failed.cause());
        }
        if (message instanceof Message.Applied && applying != null) {
            return onApplied();
        }
        if (message instanceof Message.ApplyFailed failed && applying != null) {
            return onApplyFailed(failed.cause());
        }
        // A read or a batch can still be answered after it has timed out or was given up.
        boolean late = message instanceof Message.BatchRead
                || message instanceof Message.ReadFailed
                || message instanceof Message.Applied
                || message instanceof Message.ApplyFailed;
        return late ? this : Behaviors.unhandled();
    }

    @Override
    Behavior<Message> onOverdue(Message.Awaited what) {
        if (what == Message.Awaited.WAIT_REPORT && reads.isReading()) {
            reportWait();
            return this;
        }
        if (what == Message.Awaited.READ && reads.isReading() && (extendWhileQueued() || extendForFailover())) {
            return this;
        }
        if (what == Message.Awaited.READ && endRead()) {
            String read = "read of log " + setup.logName() + " from " + reads.from();
            heldBack = log.isHeldBack();
            String after = Setup.text(readTimeout) + (heldBack ? ", before it was sent" : "");
            Optional<String> tiered = log.awaitedStorage().filter(TieredStorage::isName);
            if (tiered.isPresent()) {
                replay.onReadOutlivesAttempt();
            }
            return failOnceApplied(new LogUnavailable(
                    read + tiered.map(" in "::concat).orElse("") + " timed out after " + after,
                    tiered.map(storage -> TieredStorage.cause(storage, null)).orElse(null)));
        }
        if (what == Message.Awaited.APPLY && applying != null) {
            String late = "target did not apply entries of log " + setup.logName() + " within "
                    + Setup.text(setup.settings().applyTimeout());
            return withdrawBatch()
                    ? failOnceApplied(new ReplayTargetBusy(late))
                    : onTargetFailed(new ReplayTargetFailed(late, null));
        }
        return Behaviors.unhandled();
    }

    private void reportWait() {
        boolean queued = extendWhileQueued();
        Optional<String> awaited = log.awaitedStorage();
        boolean isParked = awaited.filter(TieredStorage::isName).isPresent();
        if (isParked || log.isHeldBack() || (awaited.isPresent() && !queued)) {
            // This read can take minutes, in which other logs can use its room.
            memory.releaseUnused();
        }
        if (isParked) {
            setup.report(new RecoveryReport.Parked(setup.id(), attempt, awaited.get(), queued));
            setup.startDeadline(Message.Awaited.WAIT_REPORT, PARKED_REPORT_INTERVAL);
            return;
        }
        awaited.ifPresent(storage -> setup.report(new RecoveryReport.Waiting(setup.id(), attempt, storage, queued)));
        setup.startDeadline(Message.Awaited.WAIT_REPORT, WAIT_REPORT_INTERVAL);
    }

    /** A read that waits for its turn at a busy server has not failed, so its timeout starts over. */
    private boolean extendWhileQueued() {
        if (!log.isQueued()) {
            return false;
        }
        readTimeout = setup.settings().readTimeout();
        setup.startDeadline(Message.Awaited.READ, readTimeout);
        return true;
    }

    /** Otherwise each attempt could end just before the client asks the copy that answers. */
    private boolean extendForFailover() {
        Duration needed = log.failoverTime();
        if (needed.compareTo(readTimeout) <= 0) {
            return false;
        }
        setup.startDeadline(Message.Awaited.READ, needed.minus(readTimeout));
        readTimeout = needed;
        return true;
    }

    @Override
    Behavior<Message> onGiveUp(AttemptGivenUp cause) {
        endRead();
        withdrawBatch();
        return failOnceApplied(cause);
    }

    /**
     * Withdraws the entries of the current batch that the target has not applied yet; the next attempt reads them again, and
     * everything read ahead.
     *
     * @return false if the target cannot withdraw them
     */
    private boolean withdrawBatch() {
        if (applying == null) {
            return false;
        }
        OptionalInt applied = Calls.withdraw(records);
        applied.ifPresent(this::endBatchAfter);
        return applied.isPresent();
    }

    private void endBatchAfter(int count) {
        int size = applying.records().size();
        DecodedBatch<R> done = count == 0 || count == size ? applying : applying.first(count);
        setup.cancelDeadline(Message.Awaited.APPLY);
        applying = null;
        // The next attempt reads the following entries again and reports any failure in them.
        failure = null;
        reads.discard();
        replay.handedOver(count - size);
        if (count > 0) {
            onBatchApplied(done);
        }
        reportProgress();
    }

    /** Ends the current read; false if none was running. */
    private boolean endRead() {
        boolean awaited = reads.isReading();
        reads.endRead();
        setup.cancelDeadline(Message.Awaited.READ);
        setup.cancelDeadline(Message.Awaited.WAIT_REPORT);
        return awaited;
    }

    private Behavior<Message> onBatchRead(LogBatch batch) {
        try {
            reads.add(batch);
            memory.onRead(batch);
        } catch (RuntimeException violation) {
            return failOnceApplied(violation);
        }
        return proceed();
    }

    private Behavior<Message> onApplyFailed(Throwable thrown) {
        int applied = thrown instanceof PartlyApplied partly ? partly.applied() : -1;
        boolean positionKnown = applied >= 0 && applied < applying.records().size();
        if (positionKnown) {
            replay.onRejected(applying.gapAt(applied));
            endBatchAfter(applied);
        }
        Throwable cause = thrown instanceof PartlyApplied ? Causes.unwrap(thrown.getCause()) : thrown;
        String what = "target failed to apply entries of log " + setup.logName() + ": " + Causes.text(cause);
        return onTargetFailed(new ReplayTargetFailed(what, cause, positionKnown));
    }

    /** Waits for a running read, so that no call is outstanding when the failure is reported, and discards its result. */
    private Behavior<Message> onTargetFailed(ReplayTargetFailed cause) {
        setup.cancelDeadline(Message.Awaited.APPLY);
        applying = null;
        failure = cause;
        reads.discard();
        return proceed();
    }

    private Behavior<Message> failOnceApplied(Throwable cause) {
        failure = failure == null ? cause : failure;
        return proceed();
    }

    private Behavior<Message> onApplied() {
        setup.cancelDeadline(Message.Awaited.APPLY);
        onBatchApplied(applying);
        applying = null;
        reportProgress();
        return proceed();
    }

    private void onBatchApplied(DecodedBatch<R> batch) {
        int count = batch.records().size();
        records.onApplied(batch.records());
        replay.applied(count, batch.positionOf(count - 1));
        replay.continueFrom(batch.next());
    }

    private void reportProgress() {
        setup.report(new RecoveryReport.Progressed(setup.id(), attempt, replay.progress()));
    }

    private Behavior<Message> fail() {
        if (heldBack && failure instanceof LogUnavailable) {
            replay.suspectEntry().onHeldBack();
            return AwaitingVerdict.enter(setup, replay, attempt, failure);
        }
        Throwable ofRead = failure;
        if (failure instanceof LogUnavailable unavailable) {
            failure =
                    replay.suspectEntry().onUnavailable(setup.logName(), reads.from(), reads.requested(), unavailable);
        }
        if (failure instanceof LogLoss loss) {
            replay.onLossInRead(loss, reads.requested());
        } else if (failure instanceof LogUnavailable unavailable) {
            replay.onUnavailableRead(log, unavailable, reads.requested());
            failure = replay.onUnavailable(unavailable);
        }
        // Not for an entry that evidence has found lost: its neighbours are readable.
        if (replay.skippableEntry().isPresent() && (ofRead instanceof EntryLost || failure instanceof LogUnavailable)) {
            return MeasuringGap.enter(setup, replay, attempt, (LogException) ofRead);
        }
        return AwaitingVerdict.enter(setup, replay, attempt, failure);
    }
}
