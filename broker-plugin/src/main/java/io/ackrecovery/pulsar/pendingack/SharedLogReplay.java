package io.ackrecovery.pulsar.pendingack;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadLoop;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.TopicLog;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.store.PendingAckEntry;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.policy.Causes;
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
 * is the owner's. An attempt resumes after the last applied entry. The steps run one after the other.
 */
final class SharedLogReplay {
    private static final Logger LOG = LoggerFactory.getLogger(SharedLogReplay.class);

    /** The owner can delete a ledger between two of our requests, which looks like a loss once. */
    private static final int ATTEMPTS_AT_DAMAGE = 3;

    private final LiveSubscription live;
    private final BrokerSupervision recovery;
    private final StoreSettings settings;
    private final RecordsOfTopic records;
    private final HandleTarget target;
    private final Executor thread;
    private LogPosition next = LogPosition.EARLIEST;
    private int failuresAtDamage;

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

    /** Retries while the log is unavailable. Fails if it is damaged, or if the subscription is closed. */
    CompletableFuture<?> run() {
        return ReadLoop.repeat(
                1,
                attempt -> whileInUse(this::attempt)
                        .thenApply(done -> Optional.<Integer>empty())
                        .exceptionallyCompose(failure -> onFailed(attempt, Causes.unwrap(failure))));
    }

    private CompletableFuture<Optional<Integer>> onFailed(int attempt, Throwable failure) {
        boolean isDamage = !(failure instanceof LogUnavailable);
        if (failure instanceof NotApplied
                || live.closedReason().isPresent()
                || (isDamage && ++failuresAtDamage == ATTEMPTS_AT_DAMAGE)) {
            return failedFuture(failure);
        }
        Duration delay = recovery.settings().supervisor().pacing().backoff().step(attempt);
        LOG.warn(
                "Cannot read a shared log, retrying in {} ms: log={} cause={}",
                delay.toMillis(),
                live.log().name(),
                Causes.text(failure));
        return CompletableFuture.supplyAsync(
                () -> Optional.of(attempt + 1),
                CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, thread));
    }

    /** The log does not exist yet while its owner is creating it. */
    private CompletableFuture<Void> attempt() {
        CompletableFuture<Optional<TopicLog>> found = Stages.call(live.log()::find)
                .exceptionallyCompose(failure -> failedFuture(new LogUnavailable(Causes.text(failure), failure)));
        return within(settings.openTimeout(), found)
                .thenCompose(log -> log.isEmpty() ? completedFuture(null) : replay(log.get()));
    }

    private CompletableFuture<Void> replay(TopicLog log) {
        CompletableFuture<PendingAckLog> opened = Stages.call(
                () -> TopicLog.readOnly(log.broker(), recovery.batches()).open(log.name(), Set.of()));
        return within(settings.openTimeout(), opened)
                .thenCompose(open -> ReadLoop.repeat(ObjectUtils.max(next, open.first()), at -> step(open, at)))
                .whenComplete((end, failure) -> opened.thenAccept(PendingAckLog::close))
                .thenAccept(end -> {});
    }

    private CompletableFuture<Optional<LogPosition>> step(PendingAckLog log, LogPosition at) {
        return whileInUse(() -> within(
                        settings.readTimeout(), log.read(at, settings.maxBatchEntries(), settings.maxBatchBytes())))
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

    private static <T> CompletableFuture<T> within(Duration timeout, CompletionStage<T> answer) {
        return Stages.withTimeout(
                timeout, answer, () -> new LogUnavailable("no answer within " + timeout.toMillis() + " ms", null));
    }

    /** A part of the batch may be applied, so it must not be read again. */
    private static final class NotApplied extends Exception {
        private static final long serialVersionUID = 1L;

        NotApplied(Throwable cause) {
            super("its records cannot be applied", cause);
        }
    }
}
