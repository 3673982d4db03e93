package io.ackrecovery.benchmark;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Measures how much memory an action needs in addition to its result. Collects garbage meanwhile, so do not measure time as well. */
final class LiveHeap {

    private static final long INTERVAL_MILLIS = 200;

    private LiveHeap() {}

    /** Returns the highest use of the heap while the action runs, minus the use afterwards, in MiB. */
    static double whileRunning(Rounds.Side action) throws InterruptedException {
        CompletableFuture<Double> running = CompletableFuture.supplyAsync(() -> {
            try {
                return action.run();
            } catch (Exception failed) {
                throw new IllegalStateException(failed);
            }
        });
        long highest = 0;
        while (!running.isDone()) {
            highest = Math.max(highest, used());
            TimeUnit.MILLISECONDS.sleep(INTERVAL_MILLIS);
        }
        running.join();
        return (highest - used()) / (double) (1 << 20);
    }

    static long used() {
        System.gc();
        return Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory();
    }
}
