package io.ackrecovery.pulsar.guard;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.apache.commons.lang3.ObjectUtils;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The broker retries the end of a transaction only after some failures. If a topic needs too long to load, or the log
 * cannot be written at a timeout, the transaction stays until the coordinator is loaded again. This finds such
 * transactions, so that the coordinator ends them again.
 *
 * <p>An attempt that is only slow looks the same, and nothing shows whether it or its client still waits. Once it is
 * overtaken, Pulsar would fail it with "transaction not found". So this remembers each transaction that it has returned
 * until the coordinator is unloaded, as long as a stock coordinator keeps one that it has given up. Every request to end
 * it in the same way then succeeds, and queries find that it has ended.
 *
 * <p>This only finishes what Pulsar has decided. It reads no wall clock: a transaction has timed out when Pulsar's timer
 * has tried to abort it.
 */
public final class GivenUpEnd {

    private static final Logger LOG = LoggerFactory.getLogger(GivenUpEnd.class);

    /** About 12 MB. Forgetting a transaction could fail its commit, so the guard leaves further ones alone. */
    static final int MAX_REMEMBERED = 100_000;

    /** A client's default operation timeout. */
    private static final Duration LEAST_PATIENCE = Duration.ofSeconds(30);

    /** The longest pause between two repetitions: 16 minutes by default. */
    private static final int MAX_CHECKS = 32;

    private final Duration patience;
    private final Ticker ticker;

    /** Pulsar's own object until a check finds that the transaction has ended, and then a small copy. */
    private final Map<TxnID, TxnMeta> remembered = new ConcurrentHashMap<>();

    /** What Pulsar's timer has tried to abort, until a check finds that it is no longer open. */
    private final Map<TxnID, TxnMeta> timedOut = new ConcurrentHashMap<>();

    /** By transaction: how many repetitions of this guard are running. */
    private final Map<TxnID, Integer> repeating = new ConcurrentHashMap<>();

    private long lastCheckNanos;
    private boolean hasWarned;

    /** The transactions that were ending at the last check. Replaced, never changed. */
    private volatile Map<TxnID, Silence> ending = Map.of();

    /** @param requestTimeout how long the broker waits for a topic before it tries again */
    public GivenUpEnd(Duration requestTimeout, Ticker ticker) {
        this.ticker = ticker;
        lastCheckNanos = ticker.nanos();
        patience = ObjectUtils.max(requestTimeout.multipliedBy(2), LEAST_PATIENCE);
    }

    /**
     * Returns the answer to {@code getTxnMeta}, and must be called within it. Thread-safe.
     *
     * @param stored the answer of Pulsar's store
     */
    public CompletableFuture<TxnMeta> onRead(TxnID id, CompletableFuture<TxnMeta> stored) {
        if (!ending.containsKey(id) && !remembered.containsKey(id)) {
            return stored;
        }
        TransactionReader reader = TransactionReader.current();
        if (reader == TransactionReader.QUERY) {
            return stored;
        }
        if (reader == TransactionReader.ATTEMPT) {
            onAttempt(id);
        }
        // Pulsar's own object can end between two looks of the broker at its status.
        TxnMeta known = remembered.get(id);
        return (known == null ? stored : CompletableFuture.completedFuture(known)).thenApply(TransactionCopy::of);
    }

    /**
     * Returns the answer to {@code updateTxnStatus}, which succeeds if another attempt has made the same change. Pulsar
     * logs no change of a transaction that it has forgotten, and deletes the record of one that comes second.
     * Thread-safe.
     *
     * @param stored the answer of Pulsar's store
     */
    public CompletableFuture<Void> onUpdate(TxnID id, TxnStatus next, CompletableFuture<Void> stored) {
        if (!TransactionCopy.isFinal(next)) {
            onAttempt(id);
        }
        return stored.exceptionallyCompose(failure -> {
            TxnMeta known = remembered.get(id);
            return known != null && TransactionCopy.of(known).hasReached(next)
                    ? CompletableFuture.completedFuture(null)
                    : stored;
        });
    }

    /** Pulsar's timer is about to abort the transaction. Thread-safe. */
    public void onTimeout(TxnMeta transaction) {
        timedOut.put(transaction.id(), transaction);
    }

    /** Runs the attempt to end a transaction that {@link #check} has returned. Thread-safe. */
    public void repeat(TxnID id, Supplier<CompletableFuture<Void>> attempt) {
        repeating.merge(id, 1, Integer::sum);
        Stages.call(attempt)
                .whenComplete((none, loggedByTheBroker) ->
                        repeating.computeIfPresent(id, (same, count) -> count == 1 ? null : count - 1));
    }

    /** Whether an attempt to end the transaction may be this guard's, and not a client's. Thread-safe. */
    public boolean isRepeating(TxnID id) {
        return repeating.containsKey(id);
    }

    private void onAttempt(TxnID transaction) {
        Silence silence = ending.get(transaction);
        if (silence != null) {
            silence.isBroken.set(true);
        }
    }

    /**
     * Returns each transaction at the 1st, 2nd, 4th, ..., 32nd, 64th, 96th, ... check that finds no attempt to end it
     * for long enough. Not thread-safe.
     */
    public List<TxnMeta> check(List<TxnMeta> unfinished) {
        long nanos = ticker.nanos();
        // Checks pass through a queue, so one that is early by a hundredth of its interval still counts.
        Duration enough = patience.minusNanos(Math.min(nanos - lastCheckNanos, LEAST_PATIENCE.toNanos()) / 100);
        lastCheckNanos = nanos;
        Map<TxnID, Silence> found = new HashMap<>();
        List<TxnMeta> due = new ArrayList<>();
        for (TxnMeta transaction : unfinished) {
            TxnStatus status = transaction.status();
            if (status == TxnStatus.COMMITTING
                    || status == TxnStatus.ABORTING
                    || status == TxnStatus.OPEN && timedOut.containsKey(transaction.id())) {
                Silence silence = ending.getOrDefault(transaction.id(), new Silence(nanos));
                found.put(transaction.id(), silence);
                if (silence.isDue(nanos, enough) && remember(transaction)) {
                    due.add(transaction);
                }
            }
        }
        ending.keySet().forEach(id -> remembered.computeIfPresent(id, (same, known) -> shrink(known)));
        ending = found;
        timedOut.values().removeIf(transaction -> transaction.status() != TxnStatus.OPEN);
        return due;
    }

    private boolean remember(TxnMeta transaction) {
        if (remembered.size() < MAX_REMEMBERED) {
            remembered.putIfAbsent(transaction.id(), transaction);
        }
        boolean isRemembered = remembered.containsKey(transaction.id());
        if (!isRemembered && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "The guard given-up-end is full: coordinator={}",
                    transaction.id().getMostSigBits());
        }
        return isRemembered;
    }

    private static TxnMeta shrink(TxnMeta transaction) {
        return TransactionCopy.isFinal(transaction.status()) ? TransactionCopy.of(transaction) : transaction;
    }

    private static final class Silence {
        private final AtomicBoolean isBroken = new AtomicBoolean();

        /** The time of the first check after the last attempt. */
        private long sinceNanos;

        /** How many checks have found it long enough. An attempt does not reset this. */
        private int checks;

        Silence(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }

        boolean isDue(long nanos, Duration enough) {
            if (isBroken.getAndSet(false)) {
                sinceNanos = nanos;
            }
            if (Duration.ofNanos(nanos - sinceNanos).compareTo(enough) < 0) {
                return false;
            }
            checks++;
            return Integer.bitCount(checks) == 1 || checks % MAX_CHECKS == 0;
        }
    }
}
