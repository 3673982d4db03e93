package io.ackrecovery.differential;

import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Bounded waits. */
final class Wait {

    /** Far above what a request takes on a busy machine, because exceeding it fails the test. */
    static final Duration LIMIT = Duration.ofSeconds(90);

    private static final long POLL_MILLIS = 10;

    private Wait() {}

    static <T> T get(Future<T> future) throws Exception {
        return future.get(LIMIT.toMillis(), TimeUnit.MILLISECONDS);
    }

    static void until(String what, Callable<Boolean> condition) throws Exception {
        if (!atMost(LIMIT, condition)) {
            throw new TimeoutException("waited " + LIMIT.toSeconds() + " s until " + what);
        }
    }

    /** Returns whether the condition was met. Unlike Awaitility, it starts no thread and sets no global handler. */
    static boolean atMost(Duration limit, Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            if (System.nanoTime() - start > limit.toNanos()) {
                return false;
            }
            Thread.sleep(POLL_MILLIS);
        }
        return true;
    }
}
