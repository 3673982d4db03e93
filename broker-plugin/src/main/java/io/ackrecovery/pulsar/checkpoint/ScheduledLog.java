package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Declined;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Failed;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Postponed;
import io.ackrecovery.pulsar.checkpoint.CheckpointResult.Shortened;
import io.ackrecovery.pulsar.checkpoint.SeekWatch.Seek;
import io.ackrecovery.supervisor.policy.Backoff;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.commons.lang3.ObjectUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when one log gets its next attempt, and runs one at a time. Thread-safe. */
final class ScheduledLog {
    private static final Logger LOG = LoggerFactory.getLogger(ScheduledLog.class);
    /** Unsuccessful attempts in a row, after which a close goes on and a long log waits for more growth. */
    private static final int ATTEMPTS = 3;

    enum Need {
        NONE,
        SIZE,
        SEEK
    }

    private final CheckpointedLog log;
    private final CheckpointSetup setup;
    private final CheckpointSettings settings;
    private final Consumer<CheckpointResult> observer;
    private final LogGrowth growth;
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile long entries;
    private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
    private int failures;
    private long notBefore;
    private long lastSeek;
    private boolean hasWarned;
    private boolean isClosing;

    ScheduledLog(CheckpointedLog log, CheckpointSetup setup, Consumer<CheckpointResult> observer) {
        this.log = log;
        this.setup = setup;
        this.observer = observer;
        settings = setup.settings();
        growth = new LogGrowth(settings.minEntries());
    }

    /** As of the last check. */
    long entries() {
        return entries;
    }

    /** Call this periodically. Returns at once while an earlier call waits for a lock of the cursor. */
    Need check() {
        if (isChecking.getAndSet(true)) {
            return Need.NONE;
        }
        try {
            entries = settings.forSize() ? log.storage().entries() : 0;
            return need(seek(), entries);
        } finally {
            isChecking.set(false);
        }
    }

    private Optional<Seek> seek() {
        return settings.afterSeek() ? log.seeks().check() : Optional.empty();
    }

    private synchronized Need need(Optional<Seek> seek, long entries) {
        if (isClosing || !running.isDone()) {
            return Need.NONE;
        }
        if (seek.isPresent() && seek.get().number() != lastSeek) {
            lastSeek = seek.get().number();
            failures = 0;
        }
        boolean isLong = settings.forSize() && growth.isDue(entries);
        if (failures > 0 && setup.ticker().nanos() - notBefore < 0) {
            return Need.NONE;
        }
        return seek.isPresent() ? Need.SEEK : isLong ? Need.SIZE : Need.NONE;
    }

    /** Starts the attempt that {@link #check} has asked for. */
    synchronized void start() {
        if (!isClosing && running.isDone()) {
            running = CompletableFuture.completedFuture(settings.timeout())
                    .thenComposeAsync(this::attempt, setup.worker());
        }
    }

    /** Writes the repair of a seek, if the next load needs one. Never fails. */
    CompletableFuture<Void> close(Duration limit) {
        long deadline = setup.ticker().nanos() + limit.toNanos();
        boolean needsRepair = seek().isPresent();
        CompletableFuture<Void> finished = stop(needsRepair).thenCompose(ended -> repair(deadline, ATTEMPTS));
        return Stages.withTimeout(limit, finished, TimeoutException::new).handle((none, late) -> {
            seek().ifPresent(unrepaired -> warnOfSeek("the subscription is closing"));
            log.seeks().close();
            return null;
        });
    }

    /** An attempt may be interrupted at any point, so only a repair has to wait for it. */
    private synchronized CompletableFuture<?> stop(boolean needsRepair) {
        isClosing = true;
        return needsRepair ? running : CompletableFuture.completedFuture(null);
    }

    private CompletableFuture<Void> repair(long deadline, int attemptsLeft) {
        long left = deadline - setup.ticker().nanos();
        return attemptsLeft == 0 || left <= 0 || seek().isEmpty()
                ? CompletableFuture.completedFuture(null)
                : attempt(Duration.ofNanos(left))
                        .thenCompose(result -> repair(deadline, result instanceof Postponed ? attemptsLeft - 1 : 0));
    }

    private CompletableFuture<CheckpointResult> attempt(Duration timeout) {
        CheckpointAttempt attempt = log.newAttempt();
        return attempt.start(timeout).thenApply(result -> {
            LOG.debug(
                    "Checkpoint ended: log={} seek={} result={}", log.storage().name(), attempt.seek(), result);
            if (!(result instanceof Postponed || result instanceof Failed)) {
                attempt.seek().ifPresent(log.seeks()::forget);
            }
            onEnded(attempt.seek().isPresent(), result);
            observer.accept(result);
            return result;
        });
    }

    private synchronized void onEnded(boolean wasSeek, CheckpointResult result) {
        if (result instanceof Postponed) {
            Duration max = ObjectUtils.max(settings.interval(), settings.timeout());
            retryAfter(new Backoff(settings.interval(), max).delay(failures + 1, 0));
        } else if (result instanceof Failed failed) {
            retryAfter(settings.timeout());
            if ((wasSeek || !isClosing) && !hasWarned) {
                hasWarned = true;
                LOG.warn("Checkpoint failed: log={} cause={}", log.storage().name(), failed.reason());
            }
        } else if (result instanceof Declined declined) {
            growth.declined();
            if (wasSeek) {
                warnOfSeek(declined.reason());
            } else {
                LOG.info(
                        "No checkpoint for the size: log={} cause={}",
                        log.storage().name(),
                        declined.reason());
            }
        } else {
            failures = 0;
            hasWarned = false;
            if (result instanceof Shortened shortened) {
                growth.shortened(shortened.entriesAfter());
                if (wasSeek) {
                    LOG.info(
                            "Deleted the acknowledgements from before a seek: log={}",
                            log.storage().name());
                }
            }
        }
    }

    private void warnOfSeek(String cause) {
        LOG.warn(
                "Cannot delete the acknowledgements from before a seek: log={} cause={}",
                log.storage().name(),
                cause);
    }

    private void retryAfter(Duration delay) {
        notBefore = setup.ticker().nanos() + delay.toNanos();
        if (++failures >= ATTEMPTS) {
            growth.declined();
        }
    }
}
