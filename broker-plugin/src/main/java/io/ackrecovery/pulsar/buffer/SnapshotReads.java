package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.bookkeeper.Stages;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.exception.ExceptionUtils;
import org.apache.pulsar.client.api.PulsarClientException;

/**
 * Reads the snapshots of transaction buffers, one at a time in each namespace: some releases have one reader per namespace, and two reads at the
 * same time can take each other's snapshots. Thread-safe.
 *
 * <p>A read that finds no snapshot has brought Pulsar's tables up to date. It also answers the topics that were waiting
 * when it began, and are not in those tables. A later topic needs a later read: its former owner may have written a
 * first snapshot meanwhile.
 */
final class SnapshotReads {

    /**
     * How a topic does without a read of its own.
     *
     * @param processor reads with the same class of processor bring the same tables up to date
     * @param readsAlone this topic neither takes the answer of another read, nor looks for topics that its own read answers
     * @param findAbsent see {@link SnapshotTables#findAbsent}
     * @param claim returns true if the topic takes "no snapshot" as its answer; never throws
     */
    record Sharing(
            String topic,
            Class<?> processor,
            boolean readsAlone,
            IntFunction<CompletableFuture<Predicate<String>>> findAbsent,
            BooleanSupplier claim) {}

    private record Read(
            long number,
            Supplier<CompletableFuture<Position>> call,
            Sharing sharing,
            CompletableFuture<Position> answer,
            Runnable onDelay) {}

    private final AtomicLong lastNumber = new AtomicLong();

    /** The reads that wait, for each namespace in which one is running. Guarded by this object. */
    private final Map<String, Queue<Read>> waiting = new HashMap<>();

    /** @param onDelay runs whenever another read meets an outage while this one waits */
    CompletableFuture<Position> read(
            String namespace, Supplier<CompletableFuture<Position>> call, Sharing sharing, Runnable onDelay) {
        Read read = new Read(lastNumber.incrementAndGet(), call, sharing, new CompletableFuture<>(), onDelay);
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
            Sharing sharing = read.get().sharing();
            long lastWaiting = lastNumber.get();
            List<Read> absent = new ArrayList<>();
            CompletableFuture<Position> result = Stages.call(read.get().call()).thenCompose(position -> {
                if (position != null || sharing.readsAlone()) {
                    return CompletableFuture.completedFuture(position);
                }
                CompletableFuture<Void> shared =
                        takeAbsent(namespace, sharing, lastWaiting).thenAccept(absent::addAll);
                if (!shared.isDone()) {
                    // This topic need not wait for a read on behalf of others.
                    answer.complete(null);
                }
                return shared.thenApply(taken -> position);
            });
            if (!result.isDone()) {
                result.whenComplete((position, failure) -> {
                    if (failure != null && isOutage(failure)) {
                        queued(namespace).forEach(delayed -> delayed.onDelay().run());
                    }
                    next(namespace).ifPresent(following -> run(namespace, following));
                    Stages.forward(result, answer);
                    absent.forEach(shared -> shared.answer().complete(null));
                });
                return;
            }
            Stages.forward(result, answer);
            absent.forEach(shared -> shared.answer().complete(null));
        }
    }

    /** Call this before the next read: a new reader fills the tables again, and passes through outdated states. */
    private CompletableFuture<List<Read>> takeAbsent(String namespace, Sharing done, long lastWaiting) {
        List<Read> candidates = queued(namespace).stream()
                .filter(read -> read.number() <= lastWaiting
                        && !read.sharing().readsAlone()
                        && read.sharing().processor().equals(done.processor()))
                .toList();
        return Stages.call(() -> done.findAbsent().apply(candidates.size()))
                // Each of them then meets the failure in its own read.
                .exceptionally(failure -> topic -> false)
                .thenApply(isAbsent -> claim(namespace, candidates, isAbsent));
    }

    private List<Read> claim(String namespace, List<Read> candidates, Predicate<String> isAbsent) {
        Set<Read> absent = new LinkedHashSet<>();
        for (Read read : candidates) {
            if (isAbsent.test(read.sharing().topic()) && read.sharing().claim().getAsBoolean()) {
                absent.add(read);
            }
        }
        synchronized (this) {
            waiting.get(namespace).removeAll(absent);
        }
        return List.copyOf(absent);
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
