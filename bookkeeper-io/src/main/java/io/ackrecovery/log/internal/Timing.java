package io.ackrecovery.log.internal;

import com.google.common.base.Ticker;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The clock and timer of {@link ReadWindows}. */
public interface Timing {
    Timing SYSTEM = new Timing() {
        @Override
        public long nanos() {
            return Ticker.systemTicker().read();
        }

        @Override
        public void after(long nanos, Runnable task) {
            CompletableFuture.delayedExecutor(nanos, TimeUnit.NANOSECONDS, Runnable::run)
                    .execute(task);
        }
    };

    long nanos();

    /** The task does not block. */
    void after(long nanos, Runnable task);
}
