package io.ackrecovery.pulsar.logs;

import com.google.common.util.concurrent.MoreExecutors;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.Stages;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the calls of one load that can wait for a lock of Pulsar: in order, one at a time, and on no actor's thread. So
 * a log that is stuck takes one thread. Thread-safe.
 */
public final class OwnerCalls {

    static final int MAX_WAITING = 1_000;

    private static final Logger LOG = LoggerFactory.getLogger(OwnerCalls.class);

    private final String log;
    private final Executor threads;
    private final Executor inOrder;
    private final AtomicInteger waiting = new AtomicInteger();

    public OwnerCalls(String log, Executor threads) {
        this.log = log;
        this.threads = threads;
        inOrder = MoreExecutors.newSequentialExecutor(threads);
    }

    /** For a call that is repeated. Fails with {@link LogUnavailable} if too many of them wait. */
    public <T> CompletableFuture<T> call(Supplier<? extends CompletionStage<T>> call) {
        if (waiting.incrementAndGet() > MAX_WAITING) {
            waiting.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new LogUnavailable("log " + log + ": a call into Pulsar has not returned", null));
        }
        return submit(() -> {
            waiting.decrementAndGet();
            return call.get();
        });
    }

    /** Like {@link #call}, for a call that returns its result directly. */
    public <T> CompletableFuture<T> supply(Supplier<T> call) {
        return call(() -> CompletableFuture.completedFuture(call.get()));
    }

    /** For a step that a load takes once, and which is therefore never refused. A failure is also logged. */
    public CompletableFuture<Void> run(Runnable step) {
        return submit(() -> {
            try {
                step.run();
                return CompletableFuture.completedFuture(null);
            } catch (Throwable thrown) {
                report(log, thrown);
                return CompletableFuture.failedFuture(thrown);
            }
        });
    }

    /** For a step of a close, which is never refused. After the timeout, it still runs when its turn comes. */
    public <T> CompletableFuture<T> within(Duration timeout, Supplier<? extends CompletionStage<T>> step) {
        return Stages.withTimeout(
                        timeout,
                        submit(step),
                        () -> new TimeoutException("no answer within " + timeout.toMillis() + " ms"))
                // Pulsar continues on this thread, which must not be the JVM's only timer.
                .exceptionallyComposeAsync(CompletableFuture::failedFuture, threads);
    }

    public static void report(String log, Throwable thrown) {
        LOG.warn("Unexpected exception in a load: log={}", log, thrown);
    }

    private <T> CompletableFuture<T> submit(Supplier<? extends CompletionStage<T>> call) {
        return Stages.call(() -> {
            CompletableFuture<T> result = new CompletableFuture<>();
            inOrder.execute(() -> Stages.forward(Stages.call(call), result));
            return result;
        });
    }
}
