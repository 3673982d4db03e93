package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.bookkeeper.mledger.Position;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers the appends to a coordinator's ledger only after that ledger's id is stored. The answers keep the order of the
 * log, because the store applies a record when it is answered. Thread-safe.
 *
 * <p>A record that is in the log is not failed while the log is open: a coordinator that took a commit for failed could
 * abort the transaction, and its next replay would commit it.
 */
final class FirstAppends {

    static final int MAX_WAITING = 10_000;

    private static final Logger LOG = LoggerFactory.getLogger(FirstAppends.class);
    private static final Backoff PAUSES = new Backoff(Duration.ofMillis(100), Duration.ofSeconds(2));

    private record Appended(Position position, CompletableFuture<Position> answer) {}

    private final String log;
    private final LongFunction<CompletableFuture<?>> store;
    private final BooleanSupplier isClosed;
    private final Function<Duration, Executor> after;

    /** The oldest stays until it is answered, so that no later append overtakes it. Guards itself. */
    private final Queue<Appended> waiting = new ArrayDeque<>();

    private volatile long stored = -1;

    /** @param after runs a task after a delay, on a thread that may take Pulsar's locks */
    FirstAppends(
            String log,
            LongFunction<CompletableFuture<?>> store,
            BooleanSupplier isClosed,
            Function<Duration, Executor> after) {
        this.log = log;
        this.store = store;
        this.isClosed = isClosed;
        this.after = after;
    }

    /** Refuses the record without a write if too many wait. Pulsar repeats a commit or abort that fails in this way. */
    CompletableFuture<Position> append(Supplier<CompletableFuture<Position>> write) {
        synchronized (waiting) {
            if (waiting.size() >= MAX_WAITING) {
                return CompletableFuture.failedFuture(
                        new ManagedLedgerException("log " + log + " waits for the metadata store"));
            }
        }
        return write.get().thenCompose(this::onAppended);
    }

    private CompletableFuture<Position> onAppended(Position position) {
        Appended appended;
        synchronized (waiting) {
            if (waiting.isEmpty() && position.getLedgerId() <= stored) {
                return CompletableFuture.completedFuture(position);
            }
            appended = new Appended(position, new CompletableFuture<>());
            waiting.add(appended);
            if (waiting.size() > 1) {
                return appended.answer();
            }
        }
        storeLedgerOf(appended, 1);
        return appended.answer();
    }

    private void storeLedgerOf(Appended oldest, int attempt) {
        long ledger = oldest.position().getLedgerId();
        Stages.call(() -> store.apply(ledger).thenRun(() -> stored = ledger))
                .whenCompleteAsync(
                        (none, failure) -> {
                            if (failure == null || isClosed.getAsBoolean()) {
                                answerFrom(oldest, failure != null);
                                return;
                            }
                            if (Integer.bitCount(attempt) == 1) {
                                LOG.warn(
                                        "Cannot store the id of a coordinator's new ledger; its requests wait:"
                                                + " log={} ledger={} attempt={} cause={}",
                                        log,
                                        ledger,
                                        attempt,
                                        Causes.text(failure));
                            }
                            after.apply(PAUSES.step(attempt)).execute(() -> storeLedgerOf(oldest, attempt + 1));
                        },
                        after.apply(Duration.ZERO));
    }

    private void answerFrom(Appended oldest, boolean givesUp) {
        for (Appended next = oldest; next != null; next = removeOldest()) {
            if (next.position().getLedgerId() <= stored) {
                next.answer().complete(next.position());
            } else if (givesUp) {
                next.answer()
                        .completeExceptionally(new ManagedLedgerException.ManagedLedgerAlreadyClosedException(
                                "log " + log + " was closed"));
            } else {
                storeLedgerOf(next, 1);
                return;
            }
        }
    }

    /** Returns the one after it. */
    private @Nullable Appended removeOldest() {
        synchronized (waiting) {
            waiting.remove();
            return waiting.peek();
        }
    }
}
