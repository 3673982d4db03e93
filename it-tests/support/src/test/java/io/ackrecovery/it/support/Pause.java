package io.ackrecovery.it.support;

import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.Callable;

/** Waits for a condition or for a fixed time. */
public final class Pause {

    /** Timeout for waits in tests, far above what any of them takes. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    private Pause() {}

    /** Waits for a fixed time, for example for the length of an outage. To wait for an event, use {@link #until}. */
    public static void of(Duration duration) {
        await().pollDelay(duration).atMost(duration.plus(TIMEOUT)).until(() -> true);
    }

    public static void until(Callable<Boolean> condition) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(20)).until(condition);
    }
}
