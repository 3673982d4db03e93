package io.ackrecovery.pulsar.diagnose;

import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.bookkeeper.Stages;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/** Lets concurrent diagnoses share one scan of a namespace's snapshot topic. Keeps no result. Thread-safe. */
final class SnapshotScans {

    private final Map<String, CompletableFuture<Optional<SnapshotDamage>>> running = new ConcurrentHashMap<>();

    /** Reports damage only from a scan that began after this call, because an earlier one may precede a repair. */
    CompletableFuture<Optional<SnapshotDamage>> find(
            String namespace, Supplier<CompletableFuture<Optional<SnapshotDamage>>> scan) {
        CompletableFuture<Optional<SnapshotDamage>> earlier = running.get(namespace);
        return earlier == null
                ? share(namespace, scan)
                : earlier.thenCompose(damage -> damage.isPresent() ? share(namespace, scan) : earlier);
    }

    private CompletableFuture<Optional<SnapshotDamage>> share(
            String namespace, Supplier<CompletableFuture<Optional<SnapshotDamage>>> scan) {
        CompletableFuture<Optional<SnapshotDamage>> fresh = new CompletableFuture<>();
        CompletableFuture<Optional<SnapshotDamage>> other = running.putIfAbsent(namespace, fresh);
        if (other != null) {
            return other.copy();
        }
        Stages.forward(Stages.call(scan).whenComplete((damage, failure) -> running.remove(namespace)), fresh);
        return fresh.copy();
    }
}
