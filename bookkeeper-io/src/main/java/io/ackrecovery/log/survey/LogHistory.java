package io.ackrecovery.log.survey;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Reads what is left of a range of a log, and omits what is lost.
 *
 * @param executor runs {@code entries}, which therefore needs no locks
 */
record LogHistory(PendingAckLog log, Executor executor, Predicate<LogEntry> entries, Consumer<LogLoss> losses) {

    LogHistory(PendingAckLog log, Executor executor, Predicate<LogEntry> entries) {
        this(log, executor, entries, loss -> {});
    }

    private static final int READ_ENTRIES = 1_000;
    private static final int READ_BYTES = 1 << 20;

    /** Ends at the end of the log, or when {@code entries} returns false. Closes the log. */
    CompletableFuture<Void> readFrom(LogPosition from) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        read(from, from, done);
        return done.whenComplete((none, failure) -> log.close());
    }

    private void onBatch(LogBatch batch, LogPosition from, LogPosition rangeEnd, CompletableFuture<Void> done) {
        if (batch.entries().stream().allMatch(entries) && batch.next().isAfter(from)) {
            read(batch.next(), rangeEnd, done);
        } else {
            done.complete(null);
        }
    }

    private LogBatch omit(LogLoss loss) {
        losses.accept(loss);
        return new LogBatch(List.of(), loss.gap().resumeAt());
    }

    /** Whether the loss names the range of a read, of which some entries may be readable or skipped. */
    private static boolean isVague(LogLoss loss) {
        return ApprovedGaps.of(loss).isEmpty();
    }

    /** Continues after the unavailable entries if an operator has skipped them. */
    private void onUnavailable(
            LogUnavailable failure, LogPosition from, LogPosition rangeEnd, CompletableFuture<Void> done) {
        LogGap gap = log.unavailableFrom(from);
        if (gap == null || log.approved().isEmpty()) {
            done.completeExceptionally(new CompletionException(failure));
        } else if (gap.isWithinLedger() && gap.isSingleEntry() && !rangeEnd.isAfter(from)) {
            read(from, new LogPosition(gap.first().ledgerId(), gap.first().entryId() + READ_ENTRIES), done);
        } else if (log.approved().covers(ApprovedGaps.ofRange(gap))) {
            onBatch(new LogBatch(List.of(), gap.resumeAt()), from, rangeEnd, done);
        } else {
            done.completeExceptionally(new CompletionException(failure));
        }
    }

    /** @param rangeEnd entries before this position are read singly, to find those that a read has failed for */
    private void read(LogPosition from, LogPosition rangeEnd, CompletableFuture<Void> done) {
        boolean singly = rangeEnd.isAfter(from);
        log.read(from, singly ? 1 : READ_ENTRIES, READ_BYTES)
                .handleAsync(
                        (batch, failure) -> {
                            if (failure == null) {
                                onBatch(batch, from, rangeEnd, done);
                            } else if (failure instanceof LogUnavailable unavailable) {
                                onUnavailable(unavailable, from, rangeEnd, done);
                            } else if (!(failure instanceof LogLoss loss && loss.gap() != null)) {
                                done.completeExceptionally(new CompletionException(failure));
                            } else if (!singly
                                    && isVague(loss)
                                    && loss.gap().resumeAt().isAfter(from)) {
                                read(from, loss.gap().resumeAt(), done);
                            } else {
                                onBatch(omit(loss), from, rangeEnd, done);
                            }
                            return null;
                        },
                        executor)
                .exceptionally(failure -> {
                    done.completeExceptionally(failure);
                    return null;
                });
    }
}
