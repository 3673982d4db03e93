package io.ackrecovery.pulsar.pendingack;

import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * The steps of replays that run on the executors of a broker's handles right now: at most one for each thread. If one
 * waits for a lock, the close of its topic would wait for it too, with all clients disconnected. Thread-safe.
 */
final class RunningCalls {

    private record Call(Object topic, CompletableFuture<Void> returned) {}

    private final Set<Call> running = ConcurrentHashMap.newKeySet();

    /** An executor whose tasks count as calls into this topic while they run, but not while they are queued. */
    Executor into(Object topic, Executor ofHandle) {
        return step -> ofHandle.execute(() -> {
            Call call = new Call(topic, new CompletableFuture<>());
            running.add(call);
            try {
                step.run();
            } finally {
                running.remove(call);
                call.returned().complete(null);
            }
        });
    }

    /**
     * Completes when the current calls into this topic have returned, on the thread of the last. Later calls do not
     * count, or the long replay of one subscription would hold up the reload of another.
     */
    CompletableFuture<Void> whenReturned(Object topic) {
        return CompletableFuture.allOf(running.stream()
                .filter(call -> call.topic().equals(topic))
                .map(Call::returned)
                .toArray(CompletableFuture<?>[]::new));
    }
}
