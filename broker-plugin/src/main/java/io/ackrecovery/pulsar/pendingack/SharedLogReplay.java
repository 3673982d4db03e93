package io.ackrecovery.pulsar.pendingack;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadLoop;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.FailureHistory;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Pacing;
import io.ackrecovery.supervisor.policy.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.commons.lang3.ObjectUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replays the records of a subscription from a log that belongs to another one. It reads without the managed ledger and
 * its cursor, so it neither fences nor disturbs the owner. The supervisor does not run it, because the log's recovery
 * is the owner's, but it follows the same failure policy and settings. An attempt resumes after the last applied entry.
 * The steps run one after the other.
 */
final class SharedLogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(SharedLogReplay.class);

    private static final FailurePolicy POLICY = PendingAckFailurePolicy.standard();

    /** Gives the whole step of the backoff. Few subscriptions share a log, so their retries need not be spread. */
    private static final double NO_JITTER = Math.nextDown(1.0);

    private final LiveSubscription live;
    private final BrokerSupervision recovery;
    private final StoreSettings settings;
    private final RecordsOfTopic records;
    private final HandleTarget target;
    private final Executor thread;
    private LogPosition next = LogPosition.EARLIEST;
    private LogPosition failedAt = LogPosition.EARLIEST;

    /** The end of a range in which a lost entry has not been found yet. */
    private LogPosition singleReadsUntil = LogPosition.EARLIEST;

    private boolean isReading;

    /** @param thread the handle's */
    SharedLogReplay(
            LiveSubscription live,
            BrokerSupervision recovery,
            RecordsOfTopic records,
            HandleTarget target,
            Executor thread) {
        this.live = live;
        this.recovery = recovery;
        this.records = records;
        this.target = target;
        this.thread = thread;
        settings = recovery.settings().store();
    }

    /** Fails unless it has reached the end of the log. */
    CompletableFuture<?> run() {
        return ReadLoop.repeat(
                FailureHistory.NONE,
                history -> whileInUse(this::attempt)
                        .thenApply(done -> Optional.<FailureHistory>empty())
                        .exceptionallyCompose(failure -> onFailed(history, Causes.unwrap(failure))));
    }

    private CompletableFuture<Optional<FailureHistory>> onFailed(FailureHistory earlier, Throwable failure) {
        if (live.closedReason().isPresent()) {
            return failedFuture(failure);
        }
        FailureHistory history = earlier.after(failure, next.isAfter(failedAt));
        failedAt = next;
        // A loss that the open finds may lie behind entries that were not read yet.
        Optional<LogGap> gap = isReading && failure instanceof LogLoss loss
                ? Optional.ofNullable(loss.gap()).filter(lost -> lost.resumeAt().isAfter(next))
                : Optional.empty();
        boolean isExact = failure instanceof LedgerLost
                || gap.filter(LogGap::isSingleEntry).isPresent();
        if (!isExact) {
            gap.ifPresent(range -> singleReadsUntil = range.resumeAt());
        }
        Pacing pacing = recovery.settings().supervisor().pacing();
        Verdict verdict =
                POLICY.decide(failure, history, gap.isPresent() && isExact && isSkipAllowed(), pacing, NO_JITTER);
        if (verdict instanceof Verdict.Restart restart) {
            LOG.warn(
                    "Cannot read a shared log, retrying in {} ms: log={} cause={}",
                    restart.after().toMillis(),
                    live.log().name(),
                    Causes.text(failure));
            return CompletableFuture.supplyAsync(
                    () -> Optional.of(history),
                    CompletableFuture.delayedExecutor(restart.after().toNanos(), TimeUnit.NANOSECONDS, thread));
        }
        if (verdict instanceof Verdict.Skip) {
            LOG.warn(
                    "Skipping lost data in a shared log: log={} cause={}",
                    live.log().name(),
                    Causes.text(failure));
            next = gap.orElseThrow().resumeAt();
            return completedFuture(Optional.of(history));
        }
        return failedFuture(failure);
    }

    private boolean isSkipAllowed() {
        return recovery.settings().skipLostData()
                || live.broker().getConfiguration().isAutoSkipNonRecoverableData();
    }

    /** The log does not exist yet while its owner is creating it. */
    private CompletableFuture<Void> attempt() {
        isReading = false;
        return within(settings.openTimeout(), Stages.call(live.log()::find))
                .thenCompose(log -> log.isEmpty() ? completedFuture(null) : replay(log.get()));
    }

    private CompletableFuture<Void> replay(TopicLog log) {
        CompletableFuture<PendingAckLog> opened = Stages.call(
                () -> TopicLog.readOnly(log.broker(), recovery.batches()).open(log.name(), Set.of()));
        return within(settings.openTimeout(), opened)
                .thenCompose(open -> {
                    isReading = true;
                    // Counts as progress: a ledger that the owner has deleted between two requests looks like a loss.
                    next = ObjectUtils.max(next, open.first());
                    return ReadLoop.repeat(next, at -> step(open, at));
                })
                .whenComplete((end, failure) -> opened.thenAccept(PendingAckLog::close))
                .thenAccept(end -> {});
    }

    private CompletableFuture<Optional<LogPosition>> step(PendingAckLog log, LogPosition at) {
        int entries = singleReadsUntil.isAfter(at) ? 1 : settings.maxBatchEntries();
        return whileInUse(() -> within(settings.readTimeout(), log.read(at, entries, settings.maxBatchBytes())))
                .thenCompose(batch -> batch.entries().isEmpty() ? completedFuture(Optional.empty()) : apply(batch));
    }

    private CompletableFuture<Optional<LogPosition>> apply(LogBatch batch) {
        return Stages.call(() -> applyOwn(batch.entries()))
                .exceptionallyCompose(failure -> failedFuture(new NotApplied(Causes.unwrap(failure))))
                .thenApply(applied -> {
                    next = batch.next();
                    return Optional.of(next);
                });
    }

    private CompletionStage<Void> applyOwn(List<LogEntry> entries) {
        List<PendingAckEntry> own = new ArrayList<>();
        for (LogEntry entry : entries) {
            try {
                List<PendingAckRecord> selected = records.select(entry);
                if (!selected.isEmpty()) {
                    own.add(new PendingAckEntry(entry.position(), selected));
                }
            } catch (MalformedRecord unreadable) {
                return failedFuture(unreadable);
            }
        }
        return own.isEmpty() ? completedFuture(null) : target.apply(own);
    }

    private <T> CompletableFuture<T> whileInUse(Supplier<CompletableFuture<T>> step) {
        return live.closedReason()
                .<CompletableFuture<T>>map(CompletableFuture::failedFuture)
                .orElseGet(step);
    }

    /** The lookups of the log and its policies fail with Pulsar's own exceptions, which have no row. */
    private static <T> CompletableFuture<T> within(Duration timeout, CompletionStage<T> answer) {
        return Stages.withTimeout(
                        timeout,
                        answer,
                        () -> new LogUnavailable("no answer within " + timeout.toMillis() + " ms", null))
                .exceptionallyCompose(failure -> failedFuture(
                        failure instanceof LogException ? failure : new LogUnavailable(Causes.text(failure), failure)));
    }

    /** Has no row, so the replay stops. A part of the batch may be applied, and must not be read again. */
    private static final class NotApplied extends Exception {
        private static final long serialVersionUID = 1L;

        NotApplied(Throwable cause) {
            super("its records cannot be applied", cause);
        }
    }
}
