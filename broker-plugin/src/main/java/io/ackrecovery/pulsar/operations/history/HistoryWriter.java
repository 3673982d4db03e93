package io.ackrecovery.pulsar.operations.history;

import io.ackrecovery.admin.history.HistoryRecord;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes records in rounds, one round at a time. A round stores all that wait, and then deletes the oldest. Thread-safe;
 * its lock is never held during a call to the store.
 */
final class HistoryWriter {

    /** With {@link #BACKOFF}, about an hour. */
    static final int MAX_ROUNDS = 120;

    private static final Logger LOG = LoggerFactory.getLogger(HistoryWriter.class);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    private static final int AT_ONCE = 16;

    private record Waiting(HistoryRecord record, int failedRounds) {}

    private final HistoryNodes nodes;
    private final BiConsumer<Duration, Runnable> timer;
    private final BooleanSupplier isClosed;

    /** By name. Has at most as many of each kind as the store keeps. */
    private final Map<String, Waiting> waiting = new HashMap<>();

    private boolean isRunning;
    private int failures;
    private int dropped;

    /** @param timer runs a task after a delay, on a thread that may block */
    HistoryWriter(HistoryNodes nodes, BiConsumer<Duration, Runnable> timer, BooleanSupplier isClosed) {
        this.nodes = nodes;
        this.timer = timer;
        this.isClosed = isClosed;
    }

    synchronized void put(HistoryRecord record) {
        String name = HistoryNames.of(record);
        if (!waiting.containsKey(name) && isFull(HistoryNames.kindOf(name))) {
            drop(name, "too many records are waiting");
            return;
        }
        waiting.put(name, new Waiting(record, 0));
        if (!isRunning) {
            isRunning = true;
            timer.accept(Duration.ZERO, this::runRound);
        }
    }

    private boolean isFull(Optional<String> kind) {
        String part = "-" + kind.orElse("") + "-";
        return waiting.size() >= nodes.maxOfKind()
                && waiting.keySet().stream().filter(name -> name.contains(part)).count() >= nodes.maxOfKind();
    }

    /** A record that waits, and differs from this name only in its time. */
    synchronized Optional<HistoryRecord> findSame(String name) {
        return waiting.entrySet().stream()
                .filter(each -> HistoryNames.differOnlyInTime(each.getKey(), name))
                .map(each -> each.getValue().record())
                .findFirst();
    }

    /** A sentence if this broker has records that the store has not taken. */
    synchronized Optional<String> problem() {
        int late = failures == 0 ? 0 : waiting.size();
        return late + dropped == 0
                ? Optional.empty()
                : Optional.of("Records that this broker could not store: " + (late + dropped) + ", of which it still"
                        + " retries " + late + ". Its log has the commands and the cause.");
    }

    private void runRound() {
        List<Map.Entry<String, Waiting>> round = snapshot();
        CompletableFuture<?> unused = request(nodes::createRoot)
                .thenCompose(root -> Stages.forEach(round, AT_ONCE, each -> write(each.getKey(), each.getValue())))
                .thenCompose(written -> request(nodes::surplus))
                .thenCompose(names -> Stages.forEach(names, AT_ONCE, name -> request(() -> nodes.delete(name))))
                .whenComplete((done, failure) -> onRoundEnded(failure));
    }

    private synchronized List<Map.Entry<String, Waiting>> snapshot() {
        return List.copyOf(Map.copyOf(waiting).entrySet());
    }

    private CompletableFuture<Void> write(String name, Waiting written) {
        return request(() -> nodes.write(name, written.record())).thenRun(() -> onWritten(name, written));
    }

    /** A later account of the same record stays for the next round. */
    private synchronized void onWritten(String name, Waiting written) {
        waiting.remove(name, written);
    }

    private synchronized void onRoundEnded(@Nullable Throwable failure) {
        failures = failure == null ? 0 : failures + 1;
        if (failure != null) {
            String cause = Causes.text(Causes.unwrap(failure));
            if (failures == 1) {
                LOG.warn("Cannot store the history, retrying: {}", cause);
            }
            waiting.replaceAll((name, each) -> new Waiting(each.record(), each.failedRounds() + 1));
            snapshot().stream()
                    .filter(each -> each.getValue().failedRounds() >= MAX_ROUNDS || isClosed.getAsBoolean())
                    .forEach(each -> drop(each.getKey(), cause));
        }
        // A failed deletion is repeated with the next record.
        isRunning = !waiting.isEmpty();
        if (isRunning) {
            timer.accept(failures == 0 ? Duration.ZERO : BACKOFF.step(failures), this::runRound);
        } else {
            failures = 0;
        }
    }

    private void drop(String name, String cause) {
        waiting.remove(name);
        dropped++;
        LOG.warn("Cannot store a record of the history: record={} cause={}", name, cause);
    }

    private static <T> CompletableFuture<T> request(Supplier<CompletableFuture<T>> call) {
        return Stages.withTimeout(REQUEST_TIMEOUT, Stages.call(call), TimeoutException::new);
    }
}
