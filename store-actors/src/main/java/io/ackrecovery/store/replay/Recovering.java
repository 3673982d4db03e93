package io.ackrecovery.store.replay;

import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * The phase that replays the log: waits for reads and for the target, one call to each at a time; {@link ConfirmingOwnership}
 * follows when all entries are applied, {@link AwaitingVerdict} after a failure. After a failed read, the batches that were read
 * before are still applied.
 */
final class Recovering<R> extends ReplayPhase {

    private final ReadAhead<R> reads;
    private final ReadDeadline deadline;
    private final CurrentBatch<R> target;
    private final BatchMemory memory;
    private Throwable failure;

    private Recovering(Setup setup, Replay replay, int attempt, RecordHandler<R> records) {
        super(setup, replay, attempt);
        deadline = new ReadDeadline(setup, replay, attempt);
        target = new CurrentBatch<>(setup, replay, attempt, records);
        memory = new BatchMemory(setup, replay);
        RecordHandler.Decoder<R> decoder = records.decoder();
        reads = new ReadAhead<>(
                replay, setup.settings(), batch -> memory.onDecoded(DecodedBatch.of(setup.logName(), batch, decoder)));
    }

    static Behavior<Message> enter(Setup setup, Replay replay, int attempt) {
        try {
            replay.opened(replay.slot().log());
            Gaps.reportLeftOut(setup, replay, attempt);
        } catch (Throwable thrown) {
            replay.slot().close();
            return AwaitingVerdict.enter(setup, replay, attempt, thrown);
        }
        Optional<LedgerLost> trimmed = replay.trimmedSinceLastOpen(replay.slot().log());
        if (trimmed.isPresent()) {
            return AwaitingVerdict.enter(setup, replay, attempt, trimmed.get());
        }
        setup.report(new RecoveryReport.PhaseEntered(setup.id(), attempt, RecoveryPhase.RECOVERING));
        return new Recovering<>(setup, replay, attempt, setup.records()).proceed();
    }

    private Behavior<Message> proceed() {
        reportTrimBefore(replay.next());
        readAhead();
        while (!target.isApplying() && !reads.isEmpty()) {
            DecodedBatch<R> batch = reads.poll();
            if (batch.failure() != null) {
                discardRest(batch.failure());
            }
            reportTrimBefore(batch.next());
            target.apply(batch);
            readAhead();
        }
        reads.decode();
        if (target.isApplying()) {
            memory.keep(reads, target);
            memory.watchOverdraft();
        }
        if (target.isApplying() || reads.isReading()) {
            return this;
        }
        memory.endAttempt();
        if (target.late().isPresent()) {
            return AwaitingVerdict.enter(setup, replay, attempt, failure, target.late());
        }
        return failure == null
                ? ConfirmingOwnership.atEnd(setup, replay, attempt)
                : Gaps.afterFailure(this, failure, reads, deadline);
    }

    private void reportTrimBefore(LogPosition position) {
        if (!target.isApplying() && replay.passesTrim(position)) {
            setup.records().onOvertaken();
        }
    }

    private void readAhead() {
        memory.keep(reads, target);
        if (failure == null && reads.wantsMore()) {
            memory.reserveRead().ifPresent(this::read);
        }
        if (!reads.isReading()) {
            memory.releaseUnused();
        }
    }

    private void read(int maxBytes) {
        int entries = reads.beginRead();
        CompletionStage<LogBatch> read = Calls.guarded(() -> slot.log().read(reads.from(), entries, maxBytes));
        deadline.start(LogRead.stateOf(read));
        Calls.pipeTo(
                read,
                setup.self(),
                batch -> batch != null
                        ? new Message.BatchRead(attempt, batch)
                        : new Message.ReadFailed(attempt, new IllegalStateException("read() completed with null")),
                cause -> new Message.ReadFailed(attempt, cause));
    }

    @Override
    Behavior<Message> onAnswer(Message message) {
        if (message instanceof Message.BatchRead read && reads.isReading()) {
            onBatchRead(read.batch());
        } else if (message instanceof Message.ReadFailed failed && reads.isReading()) {
            stopReading(failed.cause());
        } else if (message instanceof Message.Applied && target.isApplying()) {
            target.onApplied();
        } else if (message instanceof Message.ApplyFailed failed && target.isApplying()) {
            discardRest(target.onFailed(failed.cause()));
        } else if (message instanceof Message.LateAnswer answer) {
            target.late().ifPresent(late -> late.onAnswer(answer));
        } else {
            // A read or a batch can still be answered after it has timed out or was given up.
            return message instanceof Message.BatchAnswer ? this : Behaviors.unhandled();
        }
        return proceed();
    }

    @Override
    Behavior<Message> onOverdue(Message.Awaited what) {
        if (what == Message.Awaited.WAIT_REPORT && reads.isReading()) {
            memory.onWait(deadline.reportWait());
        } else if (what == Message.Awaited.READ && reads.isReading()) {
            deadline.onOverdue(reads.from()).ifPresent(this::stopReading);
        } else if (what == Message.Awaited.APPLY && target.isApplying()) {
            if (!target.extendDeadline()) {
                discardRest(target.onOverdue());
            }
        } else if (what == Message.Awaited.OVERDRAFT && target.isApplying()) {
            if (memory.blocksOthers() && target.withdraw()) {
                discardRest(memory.yieldToOthers());
                stopReading(failure);
            }
        } else {
            return Behaviors.unhandled();
        }
        return proceed();
    }

    @Override
    Behavior<Message> onGiveUp(AttemptGivenUp cause) {
        stopReading(cause);
        if (target.withdraw()) {
            discardRest(cause);
        }
        return proceed();
    }

    private void onBatchRead(LogBatch batch) {
        reads.endRead();
        deadline.cancel();
        try {
            reads.add(batch);
            memory.onRead(batch);
        } catch (RuntimeException violation) {
            stopReading(violation);
        }
    }

    /** The attempt fails once the batches that were read are applied. */
    private void stopReading(Throwable cause) {
        reads.endRead();
        deadline.cancel();
        failure = failure == null ? cause : failure;
    }

    /** The next attempt reads the rest again, and meets any failure in it. A running read is still awaited. */
    private void discardRest(Throwable cause) {
        reads.discard();
        failure = cause;
    }
}
