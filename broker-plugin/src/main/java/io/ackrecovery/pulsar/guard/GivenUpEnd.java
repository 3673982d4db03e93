package io.ackrecovery.pulsar.guard;

import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * The broker retries the end of a transaction only after some failures. If a topic needs too long to load, or the log
 * cannot be written at a timeout, the transaction stays until the coordinator is loaded again. This finds such
 * transactions, so that the coordinator ends them again.
 *
 * <p>An attempt that is only slow looks the same. If a second one overtakes it, it fails with "transaction not found".
 * So this waits as long as a client does by default, however often it is asked.
 */
public final class GivenUpEnd {

    /** A client's default operation timeout. */
    private static final Duration LEAST_PATIENCE = Duration.ofSeconds(30);

    private final Duration patience;
    private final Ticker ticker;

    private long lastCheckNanos;

    /** The transactions that were ending at the last check. Replaced, never changed. */
    private volatile Map<TxnID, Silence> ending = Map.of();

    /** @param requestTimeout how long the broker waits for a topic before it tries again */
    public GivenUpEnd(Duration requestTimeout, Ticker ticker) {
        this.ticker = ticker;
        lastCheckNanos = ticker.nanos();
        Duration twoRequests = requestTimeout.multipliedBy(2);
        patience = twoRequests.compareTo(LEAST_PATIENCE) > 0 ? twoRequests : LEAST_PATIENCE;
    }

    /** The broker reads a transaction each time it tries to end it. Thread-safe. */
    public void onRead(TxnID transaction) {
        Silence silence = ending.get(transaction);
        if (silence != null) {
            silence.isBroken.set(true);
        }
    }

    /**
     * Returns each transaction at the 1st, 2nd, 4th, 8th, ... check that finds no attempt to end it for long enough.
     * Not thread-safe.
     *
     * @param now milliseconds since 1970
     * @param inDoubt the transactions that must stay open after their timeout
     */
    public List<TxnMeta> check(List<TxnMeta> unfinished, long now, Predicate<TxnID> inDoubt) {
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
                    || status == TxnStatus.OPEN && hasTimedOut(transaction, now) && !inDoubt.test(transaction.id())) {
                Silence silence = ending.getOrDefault(transaction.id(), new Silence(nanos));
                found.put(transaction.id(), silence);
                if (silence.isDue(nanos, enough)) {
                    due.add(transaction);
                }
            }
        }
        ending = found;
        return due;
    }

    /** {@code getTimeoutAt} is a duration. */
    private static boolean hasTimedOut(TxnMeta transaction, long now) {
        return now - transaction.getOpenTimestamp() > transaction.getTimeoutAt();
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
            return Integer.bitCount(checks) == 1;
        }
    }
}
