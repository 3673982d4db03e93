package io.ackrecovery.pulsar.transactions;

import io.ackrecovery.supervisor.policy.Ticker;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TxnMeta;

/**
 * The ages of a coordinator's transactions by the monotonic clock, as Pulsar's timer measures them. Pulsar itself shows
 * only their beginning by the wall clock. Thread-safe.
 */
public final class TransactionAges {

    /** The store of a coordinator that measures them. */
    public interface Source {
        TransactionAges ages();
    }

    private final Ticker ticker;
    private final Map<TxnID, Long> begunNanos = new ConcurrentHashMap<>();

    private volatile long loadedAt;
    private volatile long loadedNanos;

    public TransactionAges(Ticker ticker) {
        this.ticker = ticker;
    }

    /** @param now milliseconds since 1970, from which Pulsar computes the delays of the replayed transactions */
    public void onLoaded(long now) {
        loadedAt = now;
        loadedNanos = ticker.nanos();
    }

    public void onBegun(TxnID transaction) {
        begunNanos.put(transaction, ticker.nanos());
    }

    public void onEnded(TxnID transaction) {
        begunNanos.remove(transaction);
    }

    public long millisSinceLoad() {
        return TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - loadedNanos);
    }

    public long millis(TxnMeta transaction) {
        Long begun = begunNanos.get(transaction.id());
        return begun == null
                ? loadedAt - transaction.getOpenTimestamp() + millisSinceLoad()
                : TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - begun);
    }
}
