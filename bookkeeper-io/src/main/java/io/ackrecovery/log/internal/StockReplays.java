package io.ackrecovery.log.internal;

import com.google.common.collect.HashMultiset;
import com.google.common.collect.Multiset;
import java.util.HashMap;
import java.util.Map;

/**
 * What a stock broker would have in flight for the logs that are being read. Guarded by {@link ReadWindows}.
 *
 * <p>Pulsar has batch reads since 5.0, and each of its replays then has one batch in flight. That version runs topics and
 * other logs on two pools of threads. It chooses the thread by a hash, which for a topic is that of its namespace.
 */
final class StockReplays {
    private static final int DEFAULT_THREADS = 8;

    /** Has the log of each read that is not done. */
    private final Multiset<Priority> reading = HashMultiset.create();

    private final Pool topics = new Pool();
    private final Pool otherLogs = new Pool();
    private int threads = DEFAULT_THREADS;
    private long maxBatchBytes = Long.MAX_VALUE;

    void setThreads(int count) {
        threads = count;
    }

    void setMaxBatchBytes(long bytes) {
        maxBatchBytes = bytes;
    }

    int threads() {
        return threads;
    }

    /** @param request shows the size of the log's entries */
    void onSubmitted(Priority log, Read.Request request) {
        reading.add(log);
        long ofStock = ReadWindows.STOCK_ENTRIES_PER_THREAD * request.bytes() / Math.max(1, request.entries());
        poolOf(log).add(keyOf(log), Math.min(maxBatchBytes, Math.min(log.bytes(), ofStock)));
    }

    void onDone(Priority log) {
        reading.remove(log);
        poolOf(log).remove(keyOf(log));
    }

    boolean isReading(Priority log) {
        return reading.contains(log);
    }

    /** How many logs a stock broker would be reading at most: one on each thread. */
    int logs() {
        return Math.max(1, Math.min(threads, reading.elementSet().size()));
    }

    /** At least one full batch, and so {@link Long#MAX_VALUE} if the broker reads without batches. */
    long bytesInFlight() {
        return Math.max(maxBatchBytes, topics.bytesInFlight(threads) + otherLogs.bytesInFlight(threads));
    }

    private Pool poolOf(Priority log) {
        return log.namespace().isPresent() ? topics : otherLogs;
    }

    private static Object keyOf(Priority log) {
        return log.namespace().isPresent() ? log.namespace().get() : log;
    }

    /** Logs with the same key share a thread, and count with the largest batch among them. */
    private static final class Pool {
        private final Multiset<Object> reads = HashMultiset.create();
        private final Map<Object, Long> batchBytes = new HashMap<>();
        private long sum;

        void add(Object key, long bytes) {
            reads.add(key);
            long before = batchBytes.getOrDefault(key, 0L);
            batchBytes.put(key, Math.max(before, bytes));
            sum += Math.max(0, bytes - before);
        }

        void remove(Object key) {
            if (reads.remove(key, 1) == 1) {
                sum -= batchBytes.getOrDefault(key, 0L);
                batchBytes.remove(key);
            }
        }

        /** The average batch for each thread that is expected to get at least one key. */
        long bytesInFlight(int threads) {
            int keys = batchBytes.size();
            double busyThreads = threads * (1 - Math.pow(1 - 1.0 / threads, keys));
            return Math.round(busyThreads * sum / Math.max(1, keys));
        }
    }
}
