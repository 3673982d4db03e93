package io.ackrecovery.pulsar.store;

import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.checkpoint.Checkpoints;
import io.ackrecovery.supervisor.policy.Ticker;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes {@link Checkpoint checkpoints} of the pending-ack logs of one broker, one at a time. A log gets one when it has become long, or after
 * a seek. Thread-safe.
 */
final class CheckpointSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointSchedule.class);

    /** An idle log needs this many times fewer new entries for a checkpoint, because no appends are held meanwhile. */
    private static final int IDLE_FACTOR = 20;

    /** Between attempts to store a subscription before its last checkpoint. */
    private static final Duration STORE_INTERVAL = Duration.ofMillis(100);

    private static final AttributeKey<String> RESULT = AttributeKey.stringKey("ack_recovery.result");

    private final CheckpointSettings settings;
    private final BiConsumer<Duration, Runnable> timer;
    private final Executor worker;
    private final Ticker ticker;
    private final RecoveryHistory history;
    private final List<LongCounter> counters;
    private final Map<ActorPendingAckStore, Scheduled> logs = new ConcurrentHashMap<>();
    private final AtomicBoolean busy = new AtomicBoolean();
    /** Limits the rate at which positions are written. */
    private volatile long nextNanos;

    private record Scheduled(String name, Checkpoints checkpoints, LogGrowth growth, SeekWatch seeks) {

        static Scheduled of(ActorPendingAckStore store) {
            LogGrowth growth = new LogGrowth(store.checkpointed());
            return new Scheduled(
                    store.checkpointed().log().managedLedger().getName(),
                    store.checkpoints(),
                    growth,
                    new SeekWatch(store.checkpoints(), store.checkpointed(), growth));
        }
    }

    /** @param meters of all telemetry systems that receive the metrics */
    CheckpointSchedule(
            CheckpointSettings settings,
            BiConsumer<Duration, Runnable> timer,
            Executor worker,
            Ticker ticker,
            RecoveryHistory history,
            List<Meter> meters) {
        this.settings = settings;
        this.timer = timer;
        this.worker = worker;
        this.ticker = ticker;
        this.history = history;
        this.counters = meters.stream()
                .map(meter -> meter.counterBuilder("ack_recovery.checkpoints")
                        .setUnit("{checkpoint}")
                        .setDescription("Checkpoints of pending-ack logs, by result.")
                        .build())
                .toList();
        this.nextNanos = ticker.nanos();
        count("shortened", 0);
        count("abandoned", 0);
    }

    private void count(String result, long number) {
        counters.forEach(counter -> counter.add(number, Attributes.of(RESULT, result)));
    }

    /** Adds a log whose replay has ended. */
    void add(ActorPendingAckStore store) {
        if (settings.enabled()) {
            logs.put(store, Scheduled.of(store));
        }
    }

    /**
     * Removes a log that is about to be closed. After a seek, makes a last checkpoint: otherwise the next load would acknowledge messages that
     * must be delivered again. Never fails.
     *
     * @param limit for the last checkpoint
     */
    CompletableFuture<Void> remove(ActorPendingAckStore store, Duration limit) {
        Scheduled log = logs.remove(store);
        if (log == null || !log.seeks().check()) {
            return CompletableFuture.completedFuture(null);
        }
        long deadline = ticker.nanos() + limit.toNanos();
        return Stages.withTimeout(limit, Stages.call(() -> startWhenStored(log, deadline)), TimeoutException::new)
                .handle((result, failure) -> null);
    }

    /** Each check tries to store the subscription. Pulsar skips that if the last write was less than a second ago. */
    private CompletableFuture<Checkpoint.Result> startWhenStored(Scheduled log, long deadline) {
        if (!log.checkpoints().needsStoredSubscription() || ticker.nanos() - deadline >= 0) {
            return start(log);
        }
        CompletableFuture<Void> later = new CompletableFuture<>();
        timer.accept(STORE_INTERVAL, () -> later.complete(null));
        return later.thenRun(log.seeks()::check).thenCompose(checked -> startWhenStored(log, deadline));
    }

    /** Called periodically. */
    void check() {
        long now = ticker.nanos();
        Scheduled next = null;
        for (Scheduled log : logs.values()) {
            log.checkpoints().prune();
            if (log.seeks().check()) {
                next = log;
                break;
            }
            if (settings.forSize()
                    && log.growth().isDue(settings.minEntries(), settings.minEntries() / IDLE_FACTOR, now)
                    && now - nextNanos >= 0
                    && (next == null
                            || log.growth().newEntries() > next.growth().newEntries())) {
                next = log;
            }
        }
        if (next != null && busy.compareAndSet(false, true)) {
            start(next).whenComplete((result, never) -> busy.set(false));
        }
    }

    private CompletableFuture<Checkpoint.Result> start(Scheduled log) {
        long before = log.growth().entries();
        long seeks = log.seeks().noticed();
        CompletableFuture<Checkpoint.Result> result = log.checkpoints()
                .start(settings.maxHold(), settings.timeout(), timer, worker)
                .toCompletableFuture();
        return result.thenApply(ended -> {
            long now = ticker.nanos();
            nextNanos = now + ended.committed() * Duration.ofSeconds(1).toNanos() / settings.maxRate();
            log.growth().ended(ended, now, settings.timeout());
            log.seeks().ended(ended, seeks);
            count(ended.shortened() ? "shortened" : "abandoned", 1);
            if (ended.shortened()) {
                history.checkpoint(
                        log.name(),
                        "%,d entries before, %,d after"
                                .formatted(before, log.growth().entries()));
            }
            LOG.debug(
                    "Checkpoint of log {}: {} entries before, {} now: {}",
                    log.name(),
                    before,
                    log.growth().entries(),
                    ended);
            return ended;
        });
    }
}
