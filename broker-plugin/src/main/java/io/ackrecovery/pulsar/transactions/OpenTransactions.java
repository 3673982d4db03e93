package io.ackrecovery.pulsar.transactions;

import io.ackrecovery.pulsar.compat.StockInternals;
import java.util.Collection;
import java.util.ConcurrentModificationException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;

/**
 * Reads the oldest open transactions without the lock of their buffer or handle. Pulsar keeps them in linked maps,
 * which an iterator does not change. A concurrent change can only shorten the result, or leave an ended one in it.
 */
public final class OpenTransactions {

    private static final int ATTEMPTS = 8;
    private static final int ATTEMPTS_FOR_THE_OLDEST = 256;

    private OpenTransactions() {}

    /** With their first messages. Empty until the buffer is recovered. */
    public static Map<TxnID, Position> in(PersistentTopic topic, int max) {
        return topic.getTransactionBuffer() instanceof TopicTransactionBuffer buffer
                        && buffer.getOngoingTxnCount() > 0
                        && buffer.checkIfReady()
                        && StockInternals.showsOpenTransactions()
                ? oldest(StockInternals.ongoingTransactions(buffer), max)
                : Map.of();
    }

    /**
     * After each end, Pulsar aborts the first open transaction if a low-water mark has passed it earlier.
     *
     * @param open the oldest first, with or without the ended transaction
     * @param lowWaterMarks by coordinator
     * @param isAmongOthers whether others may end at the same time, so that any can become the first
     */
    public static Stream<TxnID> abortedAfter(
            TxnID ended, Collection<TxnID> open, Map<Long, Long> lowWaterMarks, boolean isAmongOthers) {
        return open.stream()
                .filter(other -> !other.equals(ended))
                .limit(isAmongOthers ? open.size() : 1)
                .filter(next -> isPassed(next, lowWaterMarks));
    }

    /** Those that Pulsar's clean-up would abort one after the other, but no more than share one read. */
    public static List<TxnID> leftovers(Map<TxnID, ?> changing, Map<Long, Long> lowWaterMarks) {
        return oldest(changing, LeftoverEnd.MAX_IN_ONE_READ).keySet().stream()
                .takeWhile(open -> isPassed(open, lowWaterMarks))
                .toList();
    }

    private static boolean isPassed(TxnID transaction, Map<Long, Long> lowWaterMarks) {
        return transaction.getLeastSigBits() <= lowWaterMarks.getOrDefault(transaction.getMostSigBits(), -1L);
    }

    public static <K, V> Map<K, V> oldest(Map<K, V> changing, int max) {
        Map<K, V> found = new LinkedHashMap<>();
        // Only the oldest is worth many attempts: without it, a blocked topic would look healthy.
        int attempts = 1;
        while (!copy(changing, max, found) && attempts < (found.isEmpty() ? ATTEMPTS_FOR_THE_OLDEST : ATTEMPTS)) {
            attempts++;
        }
        return found;
    }

    /**
     * All open transactions, the oldest first. Takes the lock only if the map keeps changing, which shows that the lock
     * is not stuck.
     */
    public static <K, V> Map<K, V> all(Map<K, V> changing, Object lock) {
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Map<K, V> found = new LinkedHashMap<>();
            int size = changing.size();
            if (copy(changing, size + 1, found) && found.size() == size) {
                return found;
            }
        }
        synchronized (lock) {
            return new LinkedHashMap<>(changing);
        }
    }

    /** Copies the map only to confirm that it lacks the key: a lookup can miss one while the map grows. */
    public static <K, V> Optional<V> find(Map<K, V> changing, K key, Object lock) {
        try {
            V found = changing.get(key);
            if (found != null) {
                return Optional.of(found);
            }
        } catch (NullPointerException | ArrayIndexOutOfBoundsException changed) {
            // The map has cleared the entry, or replaced its table, during the lookup.
        }
        return Optional.ofNullable(all(changing, lock).get(key));
    }

    /** Returns false if the map has changed meanwhile. Counts its steps, because the links may be inconsistent. */
    private static <K, V> boolean copy(Map<K, V> changing, int max, Map<K, V> found) {
        try {
            Iterator<Map.Entry<K, V>> entries = changing.entrySet().iterator();
            for (int step = 0; step < max && found.size() < max && entries.hasNext(); step++) {
                Map.Entry<K, V> entry = entries.next();
                // The map clears the key, value and links of an entry that it removes.
                found.put(Objects.requireNonNull(entry.getKey()), Objects.requireNonNull(entry.getValue()));
            }
            return true;
        } catch (ConcurrentModificationException | NoSuchElementException | NullPointerException changed) {
            return false;
        }
    }
}
