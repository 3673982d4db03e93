package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of one broker that may wait for a lock of Pulsar, and a timer that feeds them. Threads are added while
 * others are stuck. Thread-safe.
 */
final class CallThreads implements Executor {

    static final int FREE_THREADS = 4;
    static final int MAX_THREADS = 256;

    private static final Logger LOG = LoggerFactory.getLogger(CallThreads.class);
    private static final long STUCK_AFTER_MILLIS = 100;

    private final Ticker ticker;
    private final Map<Thread, Long> busySince = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(named("ack-recovery-timer"));

    /** The queue has at most one task for each load, checkpoint and periodic check. */
    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            FREE_THREADS,
            FREE_THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            named("ack-recovery-pulsar-call"));

    CallThreads(Ticker ticker) {
        this.ticker = ticker;
        pool.allowCoreThreadTimeOut(true);
        onTimer(Duration.ofMillis(STUCK_AFTER_MILLIS), this::replaceStuck);
    }

    private static ThreadFactory named(String name) {
        return task -> {
            Thread thread = new Thread(task, name);
            thread.setDaemon(true);
            thread.setContextClassLoader(CallThreads.class.getClassLoader());
            return thread;
        };
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(() -> {
            busySince.put(Thread.currentThread(), ticker.nanos());
            logFailure(task);
            busySince.remove(Thread.currentThread());
        });
    }

    /** Throws a {@link java.util.concurrent.RejectedExecutionException} after the close. */
    void after(Duration delay, Runnable task) {
        timer.schedule(() -> execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A run does not wait for the one before, so it must pass over the log at which that one is stuck. */
    void every(Duration interval, Runnable check) {
        AtomicBoolean queued = new AtomicBoolean();
        onTimer(interval, () -> {
            if (!queued.getAndSet(true)) {
                execute(() -> {
                    queued.set(false);
                    check.run();
                });
            }
        });
    }

    private void onTimer(Duration interval, Runnable task) {
        timer.scheduleWithFixedDelay(
                () -> logFailure(task), interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** Adds two threads for each, so that a queue of many stuck logs is passed in a few steps. */
    private void replaceStuck() {
        long limit = ticker.nanos() - TimeUnit.MILLISECONDS.toNanos(STUCK_AFTER_MILLIS);
        int stuck = (int)
                busySince.values().stream().filter(since -> since - limit < 0).count();
        int size = Math.min(MAX_THREADS, FREE_THREADS + 2 * stuck);
        if (size > pool.getCorePoolSize()) {
            pool.setMaximumPoolSize(size);
            pool.setCorePoolSize(size);
        } else if (size < pool.getCorePoolSize()) {
            pool.setCorePoolSize(size);
            pool.setMaximumPoolSize(size);
        }
    }

    /** A scheduler cancels a periodic task that throws. */
    static void logFailure(Runnable task) {
        try {
            task.run();
        } catch (Throwable failed) {
            LOG.warn("Cannot check the state of the broker: {}", Causes.text(failed));
        }
    }

    /** Ends the timer and the idle threads. A log that closes later still gets a thread. */
    void close() {
        timer.shutdownNow();
        pool.setKeepAliveTime(1, TimeUnit.MILLISECONDS);
    }
}
