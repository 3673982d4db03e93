package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.pulsar.client.api.PulsarClientException;

/**
 * Reads the snapshots of transaction buffers, one at a time in each namespace: Pulsar 4 has one reader per namespace, and two reads at the
 * same time can take each other's snapshots. Thread-safe.
 */
final class SnapshotReads {

    private record Read(
            Supplier<CompletableFuture<Position>> call, CompletableFuture<Position> answer, Runnable onDelay) {}

    /** The reads that wait, for each namespace in which one is running. Guarded by this object. */
    private final Map<String, Queue<Read>> waiting = new HashMap<>();

    /** @param onDelay runs whenever another read meets an outage while this one waits */
    CompletableFuture<Position> read(String namespace, Supplier<CompletableFuture<Position>> call, Runnable onDelay) {
        Read read = new Read(call, new CompletableFuture<>(), onDelay);
        synchronized (this) {
            Queue<Read> queue = waiting.get(namespace);
            if (queue != null) {
                queue.add(read);
                return read.answer();
            }
            waiting.put(namespace, new ArrayDeque<>());
        }
        run(namespace, read);
        return read.answer();
    }

    /** For a failure that concerns the whole namespace. Each read would need 30 seconds to find it. */
    void failWaiting(String namespace, Throwable failure) {
        List<Read> failed;
        synchronized (this) {
            Queue<Read> queue = waiting.getOrDefault(namespace, new ArrayDeque<>());
            failed = List.copyOf(queue);
            queue.clear();
        }
        failed.forEach(read -> read.answer().completeExceptionally(failure));
    }

    /** A loop, because the reads of any number of closed topics fail at once. */
    private void run(String namespace, Read first) {
        for (Optional<Read> read = Optional.of(first); read.isPresent(); read = next(namespace)) {
            CompletableFuture<Position> answer = read.get().answer();
            CompletableFuture<Position> result = Stages.call(read.get().call());
            if (!result.isDone()) {
                result.whenComplete((position, failure) -> {
                    if (failure != null && isOutage(failure)) {
                        queued(namespace).forEach(delayed -> delayed.onDelay().run());
                    }
                    next(namespace).ifPresent(following -> run(namespace, following));
                    Stages.forward(result, answer);
                });
                return;
            }
            Stages.forward(result, answer);
        }
    }

    /** Whether the namespace's reader has failed. A closed topic or a damaged segment concerns only one read. */
    static boolean isOutage(Throwable failure) {
        return ExceptionUtils.getThrowableList(failure).stream()
                .anyMatch(cause -> cause instanceof TimeoutException || cause instanceof PulsarClientException);
    }

    private synchronized List<Read> queued(String namespace) {
        return List.copyOf(waiting.get(namespace));
    }

    private synchronized Optional<Read> next(String namespace) {
        Optional<Read> next = Optional.ofNullable(waiting.get(namespace).poll());
        if (next.isEmpty()) {
            waiting.remove(namespace);
        }
        return next;
    }
}
