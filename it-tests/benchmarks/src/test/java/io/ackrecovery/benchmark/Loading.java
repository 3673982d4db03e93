package io.ackrecovery.benchmark;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;

/** Handles that load their logs concurrently. Blocking. */
record Loading(long began, List<PendingAckHandleImpl> handles) implements AutoCloseable {

    private static final long CLOSE_SECONDS = 60;

    static Loading of(List<BrokerLog> logs) {
        List<PendingAckHandleImpl> handles = new ArrayList<>();
        long began = System.nanoTime();
        logs.forEach(log -> handles.add(new PendingAckHandleImpl(log.subscription())));
        return new Loading(began, handles);
    }

    /** Returns the seconds until the last log was replayed. Throws a {@link TimeoutException} if that takes too long. */
    double untilReplayed(long timeoutSeconds) throws Exception {
        all(handles.stream().map(PendingAckHandleImpl::pendingAckHandleFuture).toList())
                .get(timeoutSeconds, TimeUnit.SECONDS);
        return (System.nanoTime() - began) / 1e9;
    }

    /** Returns the number of logs that are replayed within this time. */
    long replayedWithin(long seconds) throws Exception {
        try {
            untilReplayed(seconds);
        } catch (TimeoutException tooLate) {
            // The count shows it.
        }
        return replayed();
    }

    /** Returns the number of logs that are replayed. */
    long replayed() {
        return handles.stream()
                .filter(handle -> handle.pendingAckHandleFuture().isDone()
                        && !handle.pendingAckHandleFuture().isCompletedExceptionally())
                .count();
    }

    /** Waits for a limited time until all handles are closed. */
    @Override
    public void close() {
        all(handles.stream().map(PendingAckHandleImpl::closeAsync).toList())
                .orTimeout(CLOSE_SECONDS, TimeUnit.SECONDS)
                .exceptionally(neverClosed -> null)
                .join();
    }

    private static CompletableFuture<Void> all(List<? extends CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }
}
