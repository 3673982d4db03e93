package io.ackrecovery.operations.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.EntrySet;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.ObjectMissing;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadLoop;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.internal.bookie.LedgerSkip;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/**
 * Reads what is left of a range of a log, and omits what is lost.
 *
 * @param executor runs {@code entries}, which therefore needs no locks
 * @param asReplay whether to omit the readable entries of a {@link LedgerSkip} too
 */
record LogHistory(
        PendingAckLog log, Executor executor, Predicate<LogEntry> entries, Consumer<LogLoss> losses, boolean asReplay) {

    LogHistory(PendingAckLog log, Executor executor, Predicate<LogEntry> entries) {
        this(log, executor, entries, loss -> {}, false);
    }

    private static final Duration PATIENCE = Duration.ofSeconds(5);

    /** Ends at the end of the log, or when {@code entries} returns false. Closes the log. */
    CompletableFuture<Void> readFrom(LogPosition from) {
        return ReadLoop.repeat(new Next(from, from), this::read)
                .thenAccept(last -> {})
                .whenComplete((none, failure) -> log.close());
    }

    /** @param rangeEnd entries before this position are read singly, to find those that a read has failed for */
    private record Next(LogPosition from, LogPosition rangeEnd) {

        boolean isSingle() {
            return rangeEnd.isAfter(from);
        }

        /** Empty if the position is no further. */
        Optional<Next> moveTo(LogPosition position) {
            return position.isAfter(from) ? Optional.of(new Next(position, rangeEnd)) : Optional.empty();
        }
    }

    private CompletionStage<Optional<Next>> read(Next at) {
        CompletionStage<LogBatch> read = log.read(at.from(), at.isSingle() ? 1 : ReadLoop.ENTRIES, ReadLoop.BYTES);
        ReadState state = LogRead.stateOf(read);
        return read.handleAsync(
                        (batch, failure) -> failure == null ? onBatch(batch, at) : onFailed(failure, state, at),
                        executor)
                .thenCompose(next -> next);
    }

    private CompletionStage<Optional<Next>> onBatch(LogBatch batch, Next at) {
        return completedFuture(batch.entries().stream().allMatch(entries) ? at.moveTo(batch.next()) : Optional.empty());
    }

    private CompletionStage<Optional<Next>> onFailed(Throwable thrown, ReadState read, Next at) {
        if (!(thrown instanceof LogException failure)) {
            return failedFuture(thrown);
        }
        LogGap gap = failure instanceof LogUnavailable ? read.unavailableFrom(at.from(), log) : failure.gap();
        if (gap == null) {
            return failedFuture(failure);
        }
        Optional<LogGap> rest = LedgerSkip.beyond(gap, failure, log, asReplay ? log.approved() : ApprovedGaps.NONE);
        if (rest.isPresent()) {
            return completedFuture(at.moveTo(rest.get().resumeAt()));
        }
        // A missing object can return with what the caller is looking for.
        return failure instanceof LogLoss loss && !(loss instanceof ObjectMissing)
                ? onLoss(loss, at)
                : onUnavailable(failure, gap, at);
    }

    private CompletionStage<Optional<Next>> onLoss(LogLoss loss, Next at) {
        LogGap gap = loss.gap();
        // Such a loss names the range of a read, of which some entries may be readable or skipped.
        if (!at.isSingle() && ApprovedGaps.of(loss).isEmpty() && gap.resumeAt().isAfter(at.from())) {
            return completedFuture(Optional.of(new Next(at.from(), gap.resumeAt())));
        }
        losses.accept(loss);
        return loss instanceof EntryLost lost
                ? pass(gap, false, at, more -> {
                    losses.accept(lost.extendedTo(more));
                    return more;
                })
                : completedFuture(at.moveTo(gap.resumeAt()));
    }

    /** Continues after the unavailable entries if an operator has skipped them. */
    private CompletionStage<Optional<Next>> onUnavailable(LogException failure, LogGap gap, Next at) {
        ApprovedGaps approved = log.approved();
        if (!approved.isEmpty() && gap.isWithinLedger() && gap.isSingleEntry() && !at.isSingle()) {
            LogPosition end =
                    new LogPosition(gap.first().ledgerId(), gap.first().entryId() + ReadLoop.ENTRIES);
            return completedFuture(Optional.of(new Next(at.from(), end)));
        }
        return approved.covers(ApprovedGaps.ofRange(gap))
                ? pass(gap, true, at, more -> EntrySet.copyOf(more).coveredBy(approved))
                : failedFuture(failure);
    }

    /** Continues after the gap. If it is one entry, also omits those that share its fate, as far as accepted. */
    private CompletionStage<Optional<Next>> pass(
            LogGap gap, boolean isUnavailable, Next at, UnaryOperator<Set<LogPosition>> accept) {
        if (!gap.isSingleEntry()) {
            return completedFuture(at.moveTo(gap.resumeAt()));
        }
        return log.unreadableFrom(gap.first(), isUnavailable, PATIENCE)
                .exceptionally(unknown -> Set.of())
                .thenApplyAsync(
                        found -> {
                            if (found.size() <= 1) {
                                return at.moveTo(gap.resumeAt());
                            }
                            log.omit(accept.apply(found));
                            return new Next(at.from(), at.from()).moveTo(gap.resumeAt());
                        },
                        executor);
    }
}
