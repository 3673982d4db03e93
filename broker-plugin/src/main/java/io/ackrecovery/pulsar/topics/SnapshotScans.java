package io.ackrecovery.pulsar.topics;

import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.bookkeeper.Stages;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets concurrent callers share one scan of a namespace's snapshot topics for damage. Thread-safe. */
public final class SnapshotScans {
    private static final Logger LOG = LoggerFactory.getLogger(SnapshotScans.class);

    /** For how many timeouts damage is kept for the next load, which comes after a backoff and a failed read. */
    private static final int KEPT_TIMEOUTS = 10;

    private final Map<String, Shared> scans = new ConcurrentHashMap<>();

    public interface Scan {
        /** @param onProgress throws if the scan is no longer needed */
        CompletionStage<Optional<SnapshotDamage>> start(Runnable onProgress);
    }

    private static final class Shared {
        final CompletableFuture<Optional<SnapshotDamage>> result = new CompletableFuture<>();
        final AtomicLong progress = new AtomicLong();

        void onProgress() {
            if (result.isDone()) {
                throw new CancellationException();
            }
            progress.incrementAndGet();
        }
    }

    /**
     * For a load, which waits only until the timeout because its snapshots may be back. The scan continues for as long
     * as it makes progress. Empty if no damage is known by then. Never fails.
     */
    public CompletableFuture<Optional<SnapshotDamage>> findEventually(String namespace, Duration timeout, Scan scan) {
        Shared earlier = scans.get(namespace);
        long before = earlier == null ? 0 : earlier.progress.get();
        Shared shared = earlier == null ? share(namespace, scan, timeout.multipliedBy(KEPT_TIMEOUTS)) : earlier;
        return shared.result
                .exceptionally(failure -> Optional.empty())
                .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(damage -> {
                    if (damage.isPresent() || shared.progress.get() == before) {
                        scans.remove(namespace, shared);
                        shared.result.cancel(false);
                    }
                    return damage;
                });
    }

    /**
     * For a diagnosis. Reports damage only from a scan that began after this call, because an earlier scan may precede
     * a repair. Fails if the scan fails, and at the timeout, which also limits the scan.
     */
    public CompletableFuture<Optional<SnapshotDamage>> findNow(String namespace, Duration timeout, Scan scan) {
        Scan limited = onProgress -> Stages.withTimeout(timeout, scan.start(onProgress), TimeoutException::new);
        Shared earlier = scans.get(namespace);
        CompletableFuture<Optional<SnapshotDamage>> found = earlier == null
                ? share(namespace, limited, Duration.ZERO).result
                : earlier.result.thenCompose(damage -> {
                    scans.remove(namespace, earlier);
                    return damage.isPresent() ? share(namespace, limited, Duration.ZERO).result : earlier.result;
                });
        return found.copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Starts the scan unless the namespace has one. */
    private Shared share(String namespace, Scan scan, Duration keepDamageFor) {
        Shared fresh = new Shared();
        Shared other = scans.putIfAbsent(namespace, fresh);
        if (other != null) {
            return other;
        }
        Stages.forward(
                Stages.call(() -> scan.start(fresh::onProgress)).whenComplete((damage, failure) -> {
                    LOG.debug("Checked the snapshots of transaction buffers: namespace={}", namespace, failure);
                    if (failure == null && damage.isPresent() && !keepDamageFor.isZero()) {
                        CompletableFuture.delayedExecutor(keepDamageFor.toMillis(), TimeUnit.MILLISECONDS)
                                .execute(() -> scans.remove(namespace, fresh));
                    } else {
                        scans.remove(namespace, fresh);
                    }
                }),
                fresh.result);
        return fresh;
    }
}
