package io.ackrecovery.log.internal;

import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.PriorityQueue;

/** Time that passes only when a test says so. Any thread may read it and set timers. */
public final class VirtualTiming implements Timing {
    private record Timer(long at, long number, Runnable task) {}

    private final PriorityQueue<Timer> timers =
            new PriorityQueue<>(Comparator.comparingLong(Timer::at).thenComparingLong(Timer::number));
    private volatile long now;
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
        for (Optional<Runnable> task = stepTowards(end); task.isPresent(); task = stepTowards(end)) {
            task.get().run();
        }
    }

    private synchronized Optional<Runnable> stepTowards(long end) {
        boolean isDue = !timers.isEmpty() && timers.element().at() <= end;
        now = isDue ? timers.element().at() : end;
        return isDue ? Optional.of(timers.remove().task()) : Optional.empty();
    }

    public synchronized boolean hasTimers() {
        return !timers.isEmpty();
    }

    public synchronized boolean hasTimerIn(Duration delay) {
        return timers.stream().anyMatch(timer -> timer.at() == now + delay.toNanos());
    }
}
