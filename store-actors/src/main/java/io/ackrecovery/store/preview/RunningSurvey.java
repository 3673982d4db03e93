package io.ackrecovery.store.preview;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.PendingAckLogs;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/**
 * Reads a log except for its gap, for as long as that takes, and shows what it has found so far. Uses memory for open
 * transactions and for those that ended after the gap. Thread-safe.
 */
final class RunningSurvey {

    private final CompletableFuture<PendingAckLog> opened;
    private final GapSurveyReader reader;
    private final CompletableFuture<GapSurvey> finished;

    /**
     * @param logs must not fence the owner of the log; the opened log is closed at the end
     * @param scattered see {@link io.ackrecovery.log.LogException#scattered}
     * @param executor decodes entries, one batch per task
     */
    RunningSurvey(
            PendingAckLogs logs,
            String name,
            LogGap gap,
            Set<LogPosition> scattered,
            GapSurvey.Limits limits,
            Executor executor) {
        // An open that throws must end this survey too, or it would keep its turn.
        opened = CompletableFuture.completedFuture(name)
                .thenCompose(log -> logs.open(log, Set.of(gap.first().ledgerId())));
        reader = new GapSurveyReader(gap, scattered, limits, executor);
        finished = reader.run(opened).whenComplete((done, failure) -> stop());
    }

    /** Never fails. The log is closed first, unless it is still being opened. */
    CompletableFuture<GapSurvey> finished() {
        return finished;
    }

    GapSurvey soFar() {
        return reader.soFar();
    }

    void stop() {
        reader.stop();
        opened.thenAccept(PendingAckLog::close);
    }
}
