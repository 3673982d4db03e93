package io.ackrecovery.pulsar.operations.hanging.access;

import io.ackrecovery.log.bookkeeper.Stages;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Makes the calls that take the lock of a transaction buffer or pending-ack handle. A lock that is never released costs
 * one thread of a pool, and not the thread of {@link PulsarCalls}, which serves all topics. Thread-safe.
 */
public final class ParticipantLocks implements AutoCloseable {

    public static final String STUCK =
            "is stuck: a thread does not release its lock; take a thread dump, and restart the broker";

    /** Pulsar holds these locks only while it changes a few maps. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** With more stuck holders, the others are still checked, but no command can end a transaction in them. */
    private static final int THREADS = 16;

    private static final int MAX_WAITING = 100_000;

    private final PulsarCalls calls;
    private final ThreadPoolExecutor threads;

    /**
     * The threads that are waiting for a lock, at most one for each holder. Each completes when it has had the lock.
     */
    private final Map<LoadedParticipant, CompletableFuture<Void>> waiting = new ConcurrentHashMap<>();

    public ParticipantLocks(PulsarCalls calls, ThreadFactory factory) {
        this.calls = calls;
        threads = new ThreadPoolExecutor(
                THREADS, THREADS, 1, TimeUnit.MINUTES, new LinkedBlockingQueue<>(MAX_WAITING), factory);
        threads.allowCoreThreadTimeOut(true);
    }

    /** Those of the holders whose lock is not free within two seconds. Completes on the thread of {@link PulsarCalls}. */
    public CompletableFuture<List<LoadedParticipant>> stuck(Collection<LoadedParticipant> holders) {
        Map<LoadedParticipant, CompletableFuture<Void>> taken = new LinkedHashMap<>();
        holders.forEach(holder -> taken.computeIfAbsent(holder, this::awaitLock));
        return CompletableFuture.allOf(taken.values().toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .handleAsync(
                        (none, failure) -> taken.entrySet().stream()
                                .filter(each -> !each.getValue().isDone() && waiting.containsKey(each.getKey()))
                                .map(Map.Entry::getKey)
                                .toList(),
                        calls.thread());
    }

    /** Fails, and does not make the call, if the holder is stuck. Completes as {@link PulsarCalls#make} does. */
    public <T> CompletableFuture<T> call(LoadedParticipant holder, Supplier<? extends CompletionStage<T>> call) {
        return stuck(List.of(holder))
                .thenCompose(stuck -> stuck.isEmpty()
                        ? calls.make(() ->
                                CompletableFuture.supplyAsync(call, threads).thenCompose(answer -> answer))
                        : CompletableFuture.failedFuture(new IllegalStateException(holder.name() + " " + STUCK)));
    }

    private CompletableFuture<Void> awaitLock(LoadedParticipant holder) {
        return Optional.ofNullable(waiting.get(holder))
                .orElseGet(() -> Stages.call(() -> CompletableFuture.supplyAsync(() -> takeLock(holder), threads)
                        .thenCompose(taken -> taken)));
    }

    private CompletableFuture<Void> takeLock(LoadedParticipant holder) {
        CompletableFuture<Void> taken = new CompletableFuture<>();
        CompletableFuture<Void> earlier = waiting.putIfAbsent(holder, taken);
        if (earlier != null) {
            return earlier;
        }
        synchronized (holder.lock()) {
            waiting.remove(holder);
        }
        taken.complete(null);
        return taken;
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
