package io.ackrecovery.it.support;

import com.google.common.collect.LinkedHashMultiset;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.bookkeeper.processor.RequestProcessor;
import org.apache.bookkeeper.proto.BookieRequestHandler;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.zookeeper.server.Request;
import org.apache.zookeeper.server.ZooKeeperServer;

/**
 * Counts round trips in a row. It holds all requests to the ZooKeeper and the bookies of a cluster until no thread of
 * this process has work, and then releases them together. So two requests are in different rounds only if the second
 * has waited for an answer, however busy the machine is. The brokers must run in this process, on Linux. Blocking.
 */
public final class LockStep {

    /** Pulsar collects requests to the metadata store for up to 5 ms. */
    private static final Duration PAUSE = Duration.ofMillis(6);

    /** Work can pass from thread to thread behind one look. */
    private static final int IDLE_LOOKS = 5;

    /** The requests that were released together. */
    public record Round(List<StorageRequest> requests) {

        @Override
        public String toString() {
            return LinkedHashMultiset.create(requests).entrySet().stream()
                    .map(Object::toString)
                    .collect(Collectors.joining("; "));
        }
    }

    private record Held(List<StorageRequest> requests, Release release) {}

    private interface Release {
        void run() throws Exception;
    }

    private final List<Held> held = new ArrayList<>();
    private boolean isHolding;

    /** Requests pass freely outside {@link #holding}. */
    public LockStep(BrokerCluster cluster) throws ReflectiveOperationException {
        if (!isAvailable()) {
            throw new IllegalStateException("round trips can only be counted on Linux, which shows idle threads");
        }
        Interception.wrapField(ZooKeeperServer.class, "firstProcessor", cluster.zooKeeper(), this::onZooKeeperCall);
        for (BookieServer bookie : cluster.bookies()) {
            BookieLink.intercept(bookie, this::onBookieCall);
        }
    }

    public static boolean isAvailable() {
        return IdleThreads.isAvailable();
    }

    /** Lets earlier work end. During the steps, only {@link #until} and {@link #untilIdle} release requests. */
    public <T> T holding(Callable<T> steps) throws Exception {
        synchronized (this) {
            isHolding = true;
        }
        try {
            untilIdle();
            return steps.call();
        } finally {
            synchronized (this) {
                isHolding = false;
                release();
            }
        }
    }

    /** Releases round after round until the result is there, and throws its failure. */
    public List<Round> until(Future<?> result) throws Exception {
        List<Round> rounds = new ArrayList<>();
        long began = System.nanoTime();
        for (awaitIdle(); !result.isDone(); awaitIdle()) {
            checkTime(began, rounds);
            Round round = release();
            if (!round.requests().isEmpty()) {
                rounds.add(round);
            }
        }
        result.get();
        return rounds;
    }

    /** Releases round after round until no request follows. */
    public List<Round> untilIdle() throws Exception {
        List<Round> rounds = new ArrayList<>();
        long began = System.nanoTime();
        for (awaitIdle(); heldCount() > 0; awaitIdle()) {
            checkTime(began, rounds);
            rounds.add(release());
        }
        return rounds;
    }

    private static void checkTime(long began, List<Round> rounds) throws TimeoutException {
        if (System.nanoTime() - began > Pause.TIMEOUT.toNanos()) {
            throw new TimeoutException("no end after these rounds: " + rounds);
        }
    }

    private void awaitIdle() throws Exception {
        int looks = 0;
        while (looks < IDLE_LOOKS) {
            int before = heldCount();
            TimeUnit.NANOSECONDS.sleep(PAUSE.toNanos());
            IdleThreads.await(Pause.TIMEOUT);
            looks = heldCount() == before ? looks + 1 : 0;
        }
    }

    private synchronized int heldCount() {
        return held.size();
    }

    /** Keeps the lock, so that no later request overtakes these. */
    private synchronized Round release() throws Exception {
        List<Held> all = List.copyOf(held);
        held.clear();
        for (Held one : all) {
            one.release().run();
        }
        return new Round(all.stream().flatMap(one -> one.requests().stream()).toList());
    }

    private synchronized boolean hold(List<StorageRequest> requests, Release release) {
        // ZooKeeper must answer the requests of a session in their order, so one that is not counted waits for others.
        return isHolding && !(requests.isEmpty() && held.isEmpty()) && held.add(new Held(requests, release));
    }

    private Object onZooKeeperCall(Object real, Method method, Object[] arguments) throws Throwable {
        boolean isHeld = arguments != null
                && arguments[0] instanceof Request request
                && hold(StorageRequest.ofZooKeeper(request), () -> method.invoke(real, arguments));
        return isHeld ? null : Interception.proceed(real, method, arguments);
    }

    private Object onBookieCall(Object real, Method method, Object[] arguments) throws Throwable {
        if (method.getName().equals("processRequest")) {
            BookieRequestHandler connection = (BookieRequestHandler) arguments[1];
            Runnable process = () -> ((RequestProcessor) real).processRequest(arguments[0], connection);
            if (hold(
                    List.of(StorageRequest.ofBookie(arguments[0])),
                    () -> connection.ctx().executor().execute(process))) {
                return null;
            }
        }
        return Interception.proceed(real, method, arguments);
    }
}
