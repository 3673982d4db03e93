package io.ackrecovery.cli;

import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Stops a command cleanly after Ctrl-C: interrupts its thread, gives it a limited time to release its resources, and then lets the
 * process exit.
 */
public final class OnInterrupt {

    /** Ctrl-C must end the process within 5 seconds. The remaining time is for the cleanup and the JVM. */
    private static final long GRACE_MILLIS = 3_500;

    private final Thread command = Thread.currentThread();
    private final CountDownLatch ended = new CountDownLatch(1);
    private final Runnable cleanup;
    private final long graceMillis;
    private volatile boolean interrupted;

    OnInterrupt(Runnable cleanup, long graceMillis) {
        this.cleanup = cleanup;
        this.graceMillis = graceMillis;
    }

    /**
     * Runs the task on the calling thread. Ctrl-C interrupts it.
     *
     * @param cleanup runs before an interrupted process exits, even if the task has not ended in time
     * @throws InterruptedException if the process was interrupted, whatever the task threw
     */
    public static <T> T run(Callable<T> task, Runnable cleanup) throws Exception {
        OnInterrupt watch = new OnInterrupt(cleanup, GRACE_MILLIS);
        Thread hook = new Thread(watch::interrupt, "on-interrupt");
        try {
            Runtime.getRuntime().addShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            throw new InterruptedException("interrupted before the task started");
        }
        try {
            return watch.run(task);
        } finally {
            removeHook(hook);
        }
    }

    <T> T run(Callable<T> task) throws Exception {
        try {
            return task.call();
        } catch (Exception failure) {
            throw interrupted ? new InterruptedException("interrupted") : failure;
        } finally {
            ended.countDown();
        }
    }

    /** The shutdown hook. The process exits when this returns. */
    void interrupt() {
        interrupted = true;
        command.interrupt();
        try {
            ended.await(graceMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        cleanup.run();
    }

    private static void removeHook(Thread hook) {
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is running and waits for this thread.
        }
    }
}
