package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the id of a coordinator's ledger after its first append. Nothing waits for that, because a stock coordinator
 * goes on without the metadata store. One write runs at a time, and is repeated while the log is open. Thread-safe.
 */
final class FirstAppends {

    private static final Logger LOG = LoggerFactory.getLogger(FirstAppends.class);
    private static final Backoff BACKOFF = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(10));

    private final String log;
    private final LongFunction<CompletableFuture<?>> store;
    private final BooleanSupplier isClosed;
    private final Function<Duration, Executor> after;

    private final AtomicLong newest = new AtomicLong(-1);

    /** The ledgers that have begun since the running write has, including its own. Zero if none runs. */
    private final AtomicLong unstored = new AtomicLong();

    /** @param after runs a task after a delay */
    FirstAppends(
            String log,
            LongFunction<CompletableFuture<?>> store,
            BooleanSupplier isClosed,
            Function<Duration, Executor> after) {
        this.log = log;
        this.store = store;
        this.isClosed = isClosed;
        this.after = after;
    }

    /** Does not block. */
    void onAppended(long ledger) {
        if (newest.getAndAccumulate(ledger, Math::max) < ledger && unstored.getAndIncrement() == 0) {
            storeNewest(1);
        }
    }

    private void storeNewest(int attempt) {
        long covered = unstored.get();
        long ledger = newest.get();
        Future<?> unused = Stages.call(() -> store.apply(ledger).thenRun(() -> {}))
                .whenComplete((none, failure) -> {
                    if (failure != null) {
                        onFailed(ledger, attempt, failure);
                    } else if (unstored.addAndGet(-covered) > 0) {
                        storeNewest(1);
                    }
                });
    }

    private void onFailed(long ledger, int attempt, Throwable failure) {
        if (Integer.bitCount(attempt) == 1) {
            LOG.warn(
                    "Cannot store the id of a coordinator's new ledger: log={} ledger={} attempt={} cause={}",
                    log,
                    ledger,
                    attempt,
                    Causes.text(failure));
        }
        after.apply(BACKOFF.step(attempt)).execute(() -> {
            if (!isClosed.getAsBoolean()) {
                storeNewest(attempt + 1);
            }
        });
    }
}
