package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.admin.RecoveryHistory;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Shortened;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Unchanged;
import io.ackrecovery.pulsar.checkpoint.ScheduledLog.Need;
import io.ackrecovery.supervisor.policy.Ticker;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.api.metrics.LongCounter;
import io.opentelemetry.api.metrics.Meter;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts the checkpoints of one broker's pending-ack logs. A log gets one when it has become long, or after a seek. The
 * limits are on starts, not on running attempts, so that a log that hangs delays no other. Thread-safe.
 */
public final class CheckpointSchedule {
    private static final Logger LOG = LoggerFactory.getLogger(CheckpointSchedule.class);
    /** A seek moves all partitions of a topic, and each is at risk until its repair. */
    private static final int REPAIRS_PER_CHECK = 256;

    private static final AttributeKey<String> RESULT = AttributeKey.stringKey("ack_recovery.result");

    private final CheckpointSetup setup;
    private final RecoveryHistory history;
    private final List<LongCounter> counters;
    private final Map<CheckpointedLog, ScheduledLog> logs = new ConcurrentHashMap<>();
    /** Limits the rate at which positions are written. */
    private final AtomicLong nextNanos;

    /** @param meters of all telemetry systems that receive the metrics */
    public CheckpointSchedule(
            CheckpointSettings settings,
            BiConsumer<Duration, Runnable> timer,
            Executor worker,
            Ticker ticker,
            RecoveryHistory history,
            List<Meter> meters) {
        this.setup = new CheckpointSetup(settings, timer, worker, ticker, new AtomicLong(), new AtomicLong());
        this.history = history;
        this.counters = meters.stream()
                .map(meter -> meter.counterBuilder("ack_recovery.checkpoints")
                        .setUnit("{checkpoint}")
                        .setDescription("Checkpoints of pending-ack logs, by result.")
                        .build())
                .toList();
        this.nextNanos = new AtomicLong(ticker.nanos());
        count("shortened", 0);
        count("abandoned", 0);
    }

    private void count(String result, long number) {
        counters.forEach(counter -> counter.add(number, Attributes.of(RESULT, result)));
    }

    /**
     * A log that gets no checkpoint until it is {@linkplain #add added}.
     *
     * @param owner the single thread that appends
     */
    public CheckpointedLog newLog(LogStorage storage, ManagedCursor subscription, HeldAcks held, Executor owner) {
        return new CheckpointedLog(storage, subscription, held, owner, setup);
    }

    /** Adds a log whose replay has ended. */
    public void add(CheckpointedLog log) {
        if (setup.settings().isAnyOn()) {
            logs.put(
                    log,
                    new ScheduledLog(log, setup, result -> onEnded(log.storage().name(), result)));
        }
    }

    /**
     * Removes a log that is about to be closed. After a seek, makes a last checkpoint: otherwise the next load would
     * acknowledge messages that must be delivered again. Never fails.
     *
     * @param limit for the last checkpoint
     */
    public CompletableFuture<Void> remove(CheckpointedLog log, Duration limit) {
        ScheduledLog scheduled = logs.remove(log);
        return scheduled == null
                ? CompletableFuture.completedFuture(null)
                : Stages.call(() -> scheduled.close(limit)).exceptionally(failure -> null);
    }

    /** Called periodically. */
    public void check() {
        Map<Need, List<ScheduledLog>> due =
                logs.values().stream().collect(Collectors.groupingBy(CheckpointSchedule::need));
        due.getOrDefault(Need.SEEK, List.of()).stream().limit(REPAIRS_PER_CHECK).forEach(ScheduledLog::start);
        if (setup.ticker().nanos() - nextNanos.get() >= 0) {
            due.getOrDefault(Need.SIZE, List.of()).stream()
                    .max(Comparator.comparingLong(ScheduledLog::entries))
                    .ifPresent(ScheduledLog::start);
        }
    }

    private static Need need(ScheduledLog log) {
        try {
            return log.check();
        } catch (RuntimeException failed) {
            LOG.debug("Cannot check whether a log needs a checkpoint", failed);
            return Need.NONE;
        }
    }

    private void onEnded(String log, CheckpointResult result) {
        if (result instanceof Shortened shortened) {
            long now = setup.ticker().nanos();
            long pause = TimeUnit.SECONDS.toNanos(shortened.positions())
                    / setup.settings().maxRate();
            nextNanos.updateAndGet(next -> (next - now > 0 ? next : now) + pause);
            history.checkpoint(
                    log,
                    "%,d entries before, %,d after".formatted(shortened.entriesBefore(), shortened.entriesAfter()));
            count("shortened", 1);
        } else if (!(result instanceof Unchanged)) {
            count("abandoned", 1);
        }
    }
}
