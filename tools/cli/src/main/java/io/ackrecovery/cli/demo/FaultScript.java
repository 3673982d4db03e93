package io.ackrecovery.cli.demo;

import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Starts the replays and injects faults while they run. First a second owner opens one log while its replay is paused. Then the other
 * replays start, and all bookies stop while some of them are paused, and start again after the outage. A paused replay keeps its permit,
 * so with few permits a common start could block the first log. Does not wait for replays that end before they reach the pause. Blocks;
 * runs on its own thread.
 */
final class FaultScript implements Runnable {

    /** Stops and starts all bookies. */
    interface Bookies {
        void stop() throws Exception;

        void start() throws Exception;
    }

    /** Opens a log as another broker would. */
    @FunctionalInterface
    interface SecondOwner {
        void open(String logName) throws Exception;
    }

    /** Position of the script relative to the outage. */
    enum Stage {
        BEFORE,
        OUTAGE,
        AFTER
    }

    private final Bookies bookies;
    private final SecondOwner secondOwner;
    private final List<DemoLog> logs;
    private final Consumer<DemoLog> replay;
    private final Map<String, CompletableFuture<Outcome>> outcomes;
    private final Duration outage;
    private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
    private volatile Stage stage = Stage.BEFORE;
    private volatile Throwable failure;

    /**
     * @param replay starts the replay of a log
     * @param outcomes outcome of every log by id; the futures must complete and never fail
     */
    FaultScript(
            Bookies bookies,
            SecondOwner secondOwner,
            List<DemoLog> logs,
            Consumer<DemoLog> replay,
            Map<String, CompletableFuture<Outcome>> outcomes,
            Duration outage) {
        this.bookies = bookies;
        this.secondOwner = secondOwner;
        this.logs = logs;
        this.replay = replay;
        this.outcomes = outcomes;
        this.outage = outage;
    }

    Stage stage() {
        return stage;
    }

    /** Why a fault could not be injected; null if all were. */
    Throwable failure() {
        return failure;
    }

    /** Injects no further faults. Bookies that are down are not restarted. */
    void cancel() {
        cancelled.complete(null);
    }

    @Override
    public void run() {
        try {
            try {
                openFromSecondOwner();
            } finally {
                logs.stream()
                        .filter(log -> log.written().fault() != InjectedFault.SECOND_OWNER)
                        .forEach(replay);
            }
            stopBookiesForOutage();
        } catch (Exception e) {
            failure = e;
        } finally {
            logs.forEach(log -> log.target().release());
            stage = Stage.AFTER;
        }
    }

    private void openFromSecondOwner() throws Exception {
        for (DemoLog log : logsWith(InjectedFault.SECOND_OWNER)) {
            replay.accept(log);
            CompletableFuture<Void> reached = log.target().reached();
            await(CompletableFuture.anyOf(reached, outcomes.get(log.id())));
            if (reached.isDone() && !cancelled.isDone()) {
                secondOwner.open(log.written().name());
            }
            log.target().release();
        }
    }

    private void stopBookiesForOutage() throws Exception {
        if (outage.isZero()) {
            return;
        }
        List<DemoLog> healthy = logsWith(InjectedFault.NONE);
        CompletableFuture<Object> anyPaused = CompletableFuture.anyOf(
                healthy.stream().map(log -> log.target().reached()).toArray(CompletableFuture<?>[]::new));
        CompletableFuture<Void> allFinished = CompletableFuture.allOf(
                healthy.stream().map(log -> outcomes.get(log.id())).toArray(CompletableFuture<?>[]::new));
        await(CompletableFuture.anyOf(anyPaused, allFinished));
        if (!anyPaused.isDone() || cancelled.isDone()) {
            return;
        }
        stage = Stage.OUTAGE;
        bookies.stop();
        logs.forEach(log -> log.target().release());
        if (sleep(outage)) {
            // The last recovery can end before the last bookie is back.
            stage = Stage.AFTER;
            bookies.start();
        }
    }

    private List<DemoLog> logsWith(InjectedFault fault) {
        return logs.stream().filter(log -> log.written().fault() == fault).toList();
    }

    private void await(CompletableFuture<?> event) throws InterruptedException, ExecutionException {
        CompletableFuture.anyOf(event, cancelled).get();
    }

    /** Returns false if the script was cancelled. */
    private boolean sleep(Duration duration) throws InterruptedException, ExecutionException {
        try {
            cancelled.get(duration.toMillis(), TimeUnit.MILLISECONDS);
            return false;
        } catch (TimeoutException e) {
            return true;
        }
    }
}
