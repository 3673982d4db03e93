package io.ackrecovery.supervisor.policy;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import io.ackrecovery.supervisor.settings.SettingsBinder.Bounds;
import io.ackrecovery.supervisor.settings.SettingsBinder.Section;
import java.time.Duration;

/**
 * Exponential backoff with equal jitter: each step doubles from {@code min} to {@code max}; half of it is fixed, half random. The jitter
 * spreads the retries of recoveries that failed together.
 *
 * @param min the first step, at least 1 ms
 * @param max the longest delay, jitter included; at least {@code min} and at most one day
 */
@Section("ack-recovery.supervisor.backoff")
public record Backoff(
        @Bounds(min = "1ms", max = "1d") Duration min,
        @Bounds(min = "min", max = "1d") Duration max) {

    public Backoff {
        SettingsBinder.check(Backoff.class, min, max);
    }

    /**
     * Returns the delay after a failure: from half the step to the whole step.
     *
     * @param failuresWithoutProgress 1 for the first failure after progress; lower values count as 1
     * @param random from 0 (inclusive) to 1 (exclusive)
     */
    public Duration delay(int failuresWithoutProgress, double random) {
        double step = step(failuresWithoutProgress).toNanos();
        return Duration.ofNanos((long) (step / 2 + step / 2 * random));
    }

    /**
     * Returns a step without jitter.
     *
     * @param number 1 for {@code min}; lower values count as 1
     */
    public Duration step(int number) {
        int doublings = Math.max(1, number) - 1;
        return Duration.ofNanos((long) Math.min(max.toNanos(), min.toNanos() * Math.pow(2, doublings)));
    }
}
