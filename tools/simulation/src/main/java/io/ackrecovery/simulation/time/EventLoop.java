package io.ackrecovery.simulation.time;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * The clock and executor of a simulated world: a queue of ready tasks, from which the seed selects the next one, and timers in
 * virtual nanoseconds. Time advances only when no task is ready. After the setup, everything runs on the thread that calls {@link
 * #runOne}.
 */
public final class EventLoop implements Executor, AutoCloseable {

    /** The setting that names the event loop of an actor system. */
    static final String KEY = "ack-recovery-simulation.event-loop";

    private static final Map<String, EventLoop> LOOPS = new ConcurrentHashMap<>();
    private static final AtomicLong NAMES = new AtomicLong();
    /** Real time limits for the setup and shutdown of actors; both take far less. */
    private static final int WAIT_MILLIS = 100;

    private static final int WAITS = 600;

    /** Maximum number of tasks without an advance of time; far more than the logs of a scenario need. */
    private static final long MOST_STEPS_AT_ONCE = 5_000_000;

    private final String name = "loop-" + NAMES.incrementAndGet();
    private final long seed;
    private final List<Runnable> ready = new ArrayList<>();
    private final TreeSet<Timer> timers = new TreeSet<>();
    private SplittableRandom random;
    private long now;
    private long timersMade;
    private long steps;

    public EventLoop(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
        LOOPS.put(name, this);
    }

    static EventLoop of(Config config) {
        EventLoop loop = LOOPS.get(config.getString(KEY));
        if (loop == null) {
            throw new IllegalStateException("the simulated world is closed");
        }
        return loop;
    }

    String name() {
        return name;
    }

    public synchronized long nanos() {
        return now;
    }

    /** Number of tasks that have run. */
    public long steps() {
        return steps;
    }

    /** The source of all random decisions during the run. */
    public SplittableRandom random() {
        return random;
    }

    @Override
    public synchronized void execute(Runnable task) {
        ready.add(task);
        notifyAll();
    }

    public synchronized Timer after(long delayNanos, Runnable task) {
        Timer timer = new Timer(this, now + Math.max(0, delayNanos), timersMade++, task);
        timers.add(timer);
        return timer;
    }

    synchronized boolean cancel(Timer timer) {
        return timers.remove(timer);
    }

    /**
     * Runs until the condition holds or the time limit is reached. Returns whether the condition holds.
     *
     * @param over asked whenever no task is ready
     * @param mayGoOn asked around each task; false ends the run, which then returns false
     */
    public boolean run(Duration limit, BooleanSupplier over, BooleanSupplier mayGoOn) {
        while (runAllReady(mayGoOn)) {
            if (over.getAsBoolean()) {
                return true;
            }
            if (!advance(limit.toNanos())) {
                return runAllReady(mayGoOn) && over.getAsBoolean();
            }
        }
        return false;
    }

    private boolean runAllReady(BooleanSupplier mayGoOn) {
        long first = steps;
        while (mayGoOn.getAsBoolean()) {
            if (!runOne()) {
                return true;
            }
            if (steps - first > MOST_STEPS_AT_ONCE) {
                throw new IllegalStateException("endless loop: tasks keep running without an advance of time");
            }
        }
        return false;
    }

    /** Runs one ready task; false if there was none. */
    public boolean runOne() {
        Runnable task = take();
        if (task == null) {
            return false;
        }
        steps++;
        task.run();
        return true;
    }

    private synchronized Runnable take() {
        int size = ready.size();
        if (size == 0) {
            return null;
        }
        int picked = size == 1 ? 0 : random.nextInt(size);
        Runnable last = ready.remove(size - 1);
        return picked == size - 1 ? last : ready.set(picked, last);
    }

    /** Advances time to the next timer, up to {@code limit}; false if there was no timer before the limit. */
    public synchronized boolean advance(long limit) {
        if (timers.isEmpty() || timers.first().at() > limit) {
            now = Math.max(now, limit);
            return false;
        }
        now = timers.first().at();
        while (!timers.isEmpty() && timers.first().at() == now) {
            ready.add(timers.pollFirst().task());
        }
        return true;
    }

    /** Runs blocking work on a separate thread, and the actors it waits for on this one. Time does not advance. */
    <T> T runBlocking(Callable<T> work) {
        FutureTask<T> task = new FutureTask<>(work);
        Thread thread = new Thread(
                () -> {
                    task.run();
                    wakeUp();
                },
                name + "-set-up");
        thread.setDaemon(true);
        thread.start();
        runUntilDone(task);
        try {
            return task.get();
        } catch (ExecutionException broken) {
            throw new IllegalStateException("setup or shutdown of the simulated world failed", broken.getCause());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    private void runUntilDone(FutureTask<?> task) {
        int waits = 0;
        while (isBusy(task)) {
            if (!runOne()) {
                awaitTask(task);
                waits++;
            }
            if (waits > WAITS) {
                throw new IllegalStateException("setup or shutdown of the simulated world timed out");
            }
        }
    }

    /** Checks the task first: after it is done it adds no more ready tasks. */
    private synchronized boolean isBusy(FutureTask<?> task) {
        return !task.isDone() || !ready.isEmpty();
    }

    private synchronized void awaitTask(FutureTask<?> task) {
        try {
            if (ready.isEmpty() && !task.isDone()) {
                wait(WAIT_MILLIS);
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", interrupted);
        }
    }

    private synchronized void wakeUp() {
        notifyAll();
    }

    /** Ends the setup, which uses several threads. After this call the run depends only on the seed. */
    public void begin() {
        random = new SplittableRandom(seed);
        steps = 0;
    }

    @Override
    public void close() {
        LOOPS.remove(name);
    }
}
