package io.ackrecovery.store.preview;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.record.OpenTransaction;
import io.ackrecovery.store.record.TxnId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The transactions that a gap in a log can affect, as far as the rest of the log shows: transactions that began before the gap
 * and have no record after it, and transactions that end after it without a readable acknowledgement. The gap may affect only some
 * of them. Others may have lost acknowledgements without a trace in the rest of the log.
 *
 * @param mayStayPending transactions that began before the gap and have no further record after it, with the positions they hold
 * @param acknowledgementsLost transactions that ended after the gap and have no readable acknowledgement
 * @param entriesBefore number of entries read before the gap
 * @param entriesAfter number of entries read after the gap
 * @param isReadableAgain whether the lost data can be read again, so that a retry is enough; the survey then ends at the gap
 * @param endedBy why reading ended early: another loss or a limit; empty if it did not
 */
record GapSurvey(
        List<OpenTransaction> mayStayPending,
        List<TxnId> acknowledgementsLost,
        long entriesBefore,
        long entriesAfter,
        boolean isReadableAgain,
        String endedBy) {

    GapSurvey {
        mayStayPending = List.copyOf(mayStayPending);
        acknowledgementsLost = List.copyOf(acknowledgementsLost);
    }

    /**
     * Limits of a survey.
     *
     * @param maxEntries maximum number of entries to read, before and after the gap together
     * @param timeout after which the survey fails with a {@link java.util.concurrent.TimeoutException}
     */
    record Limits(long maxEntries, Duration timeout) {}

    /**
     * Reads the log except for the gap. Uses memory for open transactions and for those that ended after the gap.
     *
     * @param logs must not fence the owner of the log; the opened log is closed at the end
     * @param scattered see {@link io.ackrecovery.log.LogException#scattered}
     * @param executor decodes entries, one batch per task
     */
    static CompletionStage<GapSurvey> of(
            PendingAckLogs logs,
            String name,
            LogGap gap,
            Set<LogPosition> scattered,
            Limits limits,
            Executor executor) {
        CompletableFuture<PendingAckLog> opened =
                logs.open(name, Set.of(gap.first().ledgerId())).toCompletableFuture();
        CompletableFuture<GapSurvey> surveyed = opened.thenComposeAsync(
                log -> new GapSurveyReader(log, gap, scattered, limits.maxEntries(), executor).run(), executor);
        // Calls close() before the returned stage completes, unless the log is still being opened.
        return surveyed.copy()
                .orTimeout(limits.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((done, failure) -> opened.thenAccept(PendingAckLog::close));
    }
}
