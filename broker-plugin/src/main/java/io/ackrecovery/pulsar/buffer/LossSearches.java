package io.ackrecovery.pulsar.buffer;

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
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs at most one search for lost snapshots per namespace. A search continues for as long as it makes progress, but
 * its callers wait only for a limited time: their snapshots may be back. Thread-safe.
 */
final class LossSearches {
    private static final Logger LOG = LoggerFactory.getLogger(LossSearches.class);

    /** For how many timeouts a loss is kept for the next caller, which comes after a backoff and a failed read. */
    private static final int KEPT_TIMEOUTS = 10;

    private final Map<String, Search> searches = new ConcurrentHashMap<>();

    interface Scan {
        /** @param onProgress throws if the scan is no longer needed */
        CompletionStage<Optional<SnapshotDamage>> start(Runnable onProgress);
    }

    private record Search(CompletableFuture<Optional<SnapshotDamage>> result, AtomicLong progress) {
        void onProgress() {
            if (result.isDone()) {
                throw new CancellationException();
            }
            progress.incrementAndGet();
        }
    }

    /** Empty if no loss is known within the timeout. Never fails. */
    CompletableFuture<Optional<SnapshotDamage>> find(String namespace, Duration timeout, Scan scan) {
        Search fresh = new Search(new CompletableFuture<>(), new AtomicLong());
        Search search = searches.computeIfAbsent(namespace, absent -> fresh);
        long before = search.progress().get();
        if (search.equals(fresh)) {
            Stages.call(() -> scan.start(search::onProgress)).whenComplete((damage, failure) -> {
                LOG.debug("Checked the snapshots of transaction buffers: namespace={}", namespace, failure);
                if (failure == null && damage.isPresent()) {
                    search.result().complete(damage);
                    CompletableFuture.delayedExecutor(KEPT_TIMEOUTS * timeout.toMillis(), TimeUnit.MILLISECONDS)
                            .execute(() -> end(namespace, search));
                } else {
                    end(namespace, search);
                }
            });
        }
        return search.result()
                .copy()
                .completeOnTimeout(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(loss -> {
                    if (loss.isPresent() || search.progress().get() == before) {
                        end(namespace, search);
                    }
                    return loss;
                });
    }

    private void end(String namespace, Search search) {
        searches.remove(namespace, search);
        search.result().complete(Optional.empty());
    }
}
