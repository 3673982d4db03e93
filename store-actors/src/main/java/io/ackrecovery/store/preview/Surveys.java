package io.ackrecovery.store.preview;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLogs;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets a survey outlast the request that has begun it, so that a repeated request gets more. A finished survey is handed
 * out once, because the data may be restored afterwards; only the audit line of a skip gets it again.
 *
 * <p>Surveys beyond the limit wait for their turn, in the order of their first requests. A waiting one holds neither a
 * handle nor records, and a log has at most one. Thread-safe; its lock is taken before that of a survey.
 */
final class Surveys {

    /** A survey ends if no request has asked for it for so long. */
    private static final Duration KEPT = Duration.ofMinutes(1);

    /** How long an operator can take between a preview and its skip. */
    private static final Duration KEPT_FOR_SKIP = Duration.ofMinutes(10);

    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    /** Results that no request has fetched yet hold memory, so they are limited too. */
    private static final int RESULTS_PER_RUNNING = 4;

    private static final GapSurvey WAITING = new GapSurvey(
            List.of(),
            List.of(),
            0,
            0,
            false,
            "it waits for the previews of other logs (" + PreviewSettings.KEY_MAX_RUNNING
                    + "). Request it again within a minute to keep its turn.",
            true);

    private static final class Kept {
        final LogGap gap;
        final Set<LogPosition> scattered;
        final CompletableFuture<GapSurvey> answer = new CompletableFuture<>();

        /** Null until its turn. */
        volatile @Nullable RunningSurvey survey;

        volatile boolean isSkipped;
        int waiting;
        long lastRequest;

        Kept(LogGap gap, Set<LogPosition> scattered) {
            this.gap = gap;
            this.scattered = scattered;
        }

        boolean hasBegun() {
            return survey != null;
        }

        boolean isRunning() {
            RunningSurvey begun = survey;
            return begun != null && !begun.finished().isDone();
        }

        boolean isOf(LogGap otherGap, Set<LogPosition> otherScattered) {
            return gap.equals(otherGap) && scattered.equals(otherScattered);
        }

        GapSurvey soFar() {
            RunningSurvey begun = survey;
            GapSurvey found = begun == null ? WAITING : begun.soFar();
            return isSkipped ? found.endedEarly("the gap was skipped before the whole log was read.") : found;
        }
    }

    private record Finished(LogGap gap, Set<LogPosition> scattered, GapSurvey survey, long request) {}

    private final PendingAckLogs logs;
    private final PreviewSettings settings;
    private final Executor executor;

    /** By log, in the order of their first requests. */
    private final Map<String, Kept> kept = new LinkedHashMap<>();

    /** The last survey that was handed out, by log, the oldest first. At most {@link #maxResults}. */
    private final Map<String, Finished> handedOut = new LinkedHashMap<>();

    private long requests;

    Surveys(PendingAckLogs logs, PreviewSettings settings, Executor executor) {
        this.logs = logs;
        this.settings = settings;
        this.executor = executor;
    }

    /** The finished survey, or what it has found at the timeout. Never fails. */
    CompletableFuture<GapSurvey> of(String log, LogGap gap, Set<LogPosition> scattered) {
        Kept entry = join(log, gap, scattered);
        return entry.answer
                .thenApply(Optional::of)
                .completeOnTimeout(Optional.empty(), settings.timeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenApplyAsync(finished -> finished.orElseGet(entry::soFar), executor)
                .whenComplete((found, failure) -> leave(log, entry, Optional.ofNullable(found)));
    }

    /**
     * Stops the survey, and gives its requests the last finished one of that gap. Without one, the survey goes on until
     * their timeout, since nothing else records what the skip affects.
     */
    synchronized void onSkipped(String log) {
        Finished earlier = handedOut.remove(log);
        Kept entry = kept.get(log);
        if (entry == null) {
            return;
        }
        entry.isSkipped = true;
        if (earlier != null && entry.isOf(earlier.gap(), earlier.scattered())) {
            entry.answer.complete(earlier.survey());
        }
        if (entry.answer.isDone() || entry.waiting == 0) {
            drop(log, entry);
        }
    }

    private synchronized Kept join(String log, LogGap gap, Set<LogPosition> scattered) {
        Kept earlier = kept.get(log);
        if (earlier != null && !earlier.isOf(gap, scattered)) {
            drop(log, earlier);
        }
        Kept entry = kept.computeIfAbsent(log, first -> new Kept(gap, scattered));
        entry.waiting++;
        entry.lastRequest = ++requests;
        beginWaiting();
        return entry;
    }

    /** A running survey never gives way: logs that are requested in turn would then all start over for ever. */
    private synchronized void beginWaiting() {
        while (kept.values().stream().filter(Kept::isRunning).count() < settings.maxRunning()
                && kept.values().stream().filter(Kept::hasBegun).count() < maxResults()) {
            Optional<Map.Entry<String, Kept>> next = kept.entrySet().stream()
                    .filter(each -> !each.getValue().hasBegun())
                    .findFirst();
            if (next.isEmpty()) {
                return;
            }
            begin(next.get().getKey(), next.get().getValue());
        }
    }

    private void begin(String log, Kept entry) {
        GapSurvey.Limits limits = new GapSurvey.Limits(settings.maxEntries(), READ_TIMEOUT);
        RunningSurvey survey = new RunningSurvey(logs, log, entry.gap, entry.scattered, limits, executor);
        entry.survey = survey;
        survey.finished().thenAccept(entry.answer::complete).thenRunAsync(this::beginWaiting, executor);
    }

    private int maxResults() {
        return RESULTS_PER_RUNNING * settings.maxRunning();
    }

    private synchronized void leave(String log, Kept entry, Optional<GapSurvey> found) {
        entry.waiting--;
        if (entry.isSkipped || found.filter(GapSurvey::isReading).isEmpty()) {
            if (!entry.isSkipped && entry.equals(kept.get(log))) {
                found.ifPresent(survey -> keepForSkip(log, entry, survey));
            }
            drop(log, entry);
        } else if (entry.waiting == 0) {
            long request = entry.lastRequest;
            CompletableFuture.delayedExecutor(KEPT.toMillis(), TimeUnit.MILLISECONDS, executor)
                    .execute(() -> expire(log, request));
        }
    }

    private void keepForSkip(String log, Kept entry, GapSurvey survey) {
        long request = entry.lastRequest;
        handedOut.remove(log);
        handedOut.put(log, new Finished(entry.gap, entry.scattered, survey, request));
        if (handedOut.size() > maxResults()) {
            handedOut.remove(handedOut.keySet().iterator().next());
        }
        CompletableFuture.delayedExecutor(KEPT_FOR_SKIP.toMillis(), TimeUnit.MILLISECONDS, executor)
                .execute(() -> forget(request));
    }

    private synchronized void forget(long request) {
        handedOut.values().removeIf(each -> each.request() == request);
    }

    private synchronized void expire(String log, long request) {
        Kept entry = kept.get(log);
        if (entry != null && entry.lastRequest == request) {
            drop(log, entry);
        }
    }

    private void drop(String log, Kept entry) {
        RunningSurvey begun = entry.survey;
        if (kept.remove(log, entry) && begun != null && !begun.finished().isDone()) {
            begun.stop();
        }
        beginWaiting();
    }
}
