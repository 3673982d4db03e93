package io.ackrecovery.log.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;

/** Time that passes only when a test says so. */
public final class VirtualTiming implements Timing {
    private record Timer(long at, long number, Runnable task) {}

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::number));
    private long now;
    private long made;

    @Override
    public long nanos() {
        return now;
    }

    @Override
    public synchronized void after(long nanos, Runnable task) {
        timers.add(new Timer(now + nanos, made++, task));
    }

    public void advance(Duration time) {
        long end = now + time.toNanos();
        while (!timers.isEmpty() && timers.element().at() <= end) {
            Timer next = timers.remove();
            now = next.at();
            next.task().run();
        }
        now = end;
    }

    public boolean hasTimers() {
        return !timers.isEmpty();
    }
}
