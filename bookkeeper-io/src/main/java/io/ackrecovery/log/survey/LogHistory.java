package io.ackrecovery.log.survey;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
        read(from, done);
        return done.whenComplete((none, failure) -> log.close());
    }

    private LogBatch omit(LogLoss loss) {
        losses.accept(loss);
        return new LogBatch(List.of(), loss.gap().resumeAt());
    }

    private void read(LogPosition from, CompletableFuture<Void> done) {
        log.read(from, READ_ENTRIES, READ_BYTES)
                .exceptionallyCompose(failure -> failure instanceof LogLoss loss && loss.gap() != null
                        ? CompletableFuture.completedFuture(omit(loss))
                        : CompletableFuture.failedFuture(failure))
                .thenAcceptAsync(
                        batch -> {
                            if (batch.entries().stream().allMatch(entries)
                                    && batch.next().isAfter(from)) {
                                read(batch.next(), done);
                            } else {
                                done.complete(null);
                            }
                        },
                        executor)
                .exceptionally(failure -> {
                    done.completeExceptionally(failure);
                    return null;
                });
    }
}
