package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;

/**
 * Limits the early opens of a broker to the part of {@code max-permits} that other opens leave, for the sake of the
 * metadata store. Nothing queues here: a log without a permit is opened by its load. Thread-safe.
 */
final class EarlyPermits {

    /** Guarded by this object. */
    private final Set<EarlyLog> opening = new HashSet<>();

    /** By log, from the permit until the early open has ended. Outlasts the actor system. */
    private final Map<String, EarlyLog> started = new ConcurrentHashMap<>();

    synchronized boolean hasFree(BrokerSupervision recovery) {
        return opening.size() + recovery.openingLoads()
                < recovery.settings().supervisor().maxPermits();
    }

    synchronized boolean take(EarlyLog early, BrokerSupervision recovery) {
        if (!hasFree(recovery) || of(early.log()).isPresent()) {
            return false;
        }
        opening.add(early);
        started.put(early.log(), early);
        Future<?> unused = early.whenEnded().thenRun(() -> started.remove(early.log(), early));
        return true;
    }

    /** Can be repeated. */
    synchronized void release(EarlyLog early) {
        opening.remove(early);
    }

    /** The early open that has this log now. */
    Optional<EarlyLog> of(String log) {
        return Optional.ofNullable(started.get(log))
                .filter(early -> !early.whenEnded().isDone());
    }

    void giveUpLogsOf(String topic) {
        started.values().stream().filter(early -> early.topic().equals(topic)).forEach(EarlyLog::giveUp);
    }

    /** For Pulsar's own store, which does not wait for the log's actor, and would share the managed ledger. */
    CompletableFuture<Void> revoke(String log) {
        EarlyLog early = started.get(log);
        if (early == null) {
            return CompletableFuture.completedFuture(null);
        }
        early.giveUp();
        return early.whenEnded();
    }
}
