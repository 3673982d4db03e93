package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the acknowledgements of open transactions that a replay would lose. It drops a whole record if the cursor has
 * one of its messages, as after a skip, an expiry or an ordinary acknowledgement. It cannot do better: a refused
 * record looks the same. Only the live handle knows the difference, so the other entries are written again, one per
 * record. Parts of batches are not: Pulsar's replay throws if one meets a refused acknowledgement of the whole batch.
 * Thread-safe.
 */
final class OvertakenAcks {
    private final HeldAcks held;
    private final SubscriptionCursor subscription;
    /**
     * A record after the end would reopen these. Pulsar 5.0 holds a transaction until its commit is in the cursor
     * ledger, and every line keeps one that ends during a cumulative acknowledgement.
     */
    private final Set<TxnId> ended = ConcurrentHashMap.newKeySet();

    /** Keeps the cost of an end constant, however many the handle still holds. */
    private volatile int pruneAt;

    private final Map<TxnId, Set<AckedPosition>> written = new ConcurrentHashMap<>();
    private volatile Set<TxnId> openAtLastCheck = Set.of();

    OvertakenAcks(HeldAcks held, SubscriptionCursor subscription) {
        this.held = held;
        this.subscription = subscription;
    }

    /** The commit or abort is in the log. */
    void ended(TxnId transaction) {
        ended.add(transaction);
        if (ended.size() >= pruneAt) {
            ended.removeIf(earlier -> !held.contains(earlier));
            pruneAt = 2 * ended.size();
        }
    }

    /**
     * Whether there is something to write.
     *
     * @param all false to ignore the transactions that have begun since the last call, most of which end in a moment
     */
    boolean check(boolean all) {
        Set<TxnId> before = openAtLastCheck;
        openAtLastCheck = held.transactions();
        written.keySet().retainAll(openAtLastCheck);
        return openAtLastCheck.stream()
                .filter(transaction -> all || before.contains(transaction))
                .anyMatch(transaction -> !unwritten(transaction).isEmpty());
    }

    /** Returns the records to append, each only once. Call this while the handle has processed all appends. */
    Stream<PendingAckRecord> take() {
        return held.transactions().stream().flatMap(transaction -> {
            List<AckedPosition> positions = unwritten(transaction);
            written.computeIfAbsent(transaction, first -> ConcurrentHashMap.newKeySet())
                    .addAll(positions);
            return positions.stream().map(position -> new IndividualAck(transaction, List.of(position)));
        });
    }

    /** The records that were taken may not be in the log. */
    void failed() {
        written.clear();
    }

    private List<AckedPosition> unwritten(TxnId transaction) {
        List<AckedPosition> positions = ended.contains(transaction) ? List.of() : held.of(transaction);
        if (positions.stream().noneMatch(this::isOvertaken)) {
            return List.of();
        }
        Set<AckedPosition> known = written.getOrDefault(transaction, Set.of());
        return positions.stream()
                .filter(position -> position.isWholeEntry() && !known.contains(position))
                .filter(position -> subscription.progress(position.position()) != SubscriptionCursor.WHOLE_ENTRY)
                .toList();
    }

    /** A replay compares ack sets only if the record has a batch size. */
    private boolean isOvertaken(AckedPosition position) {
        return subscription
                .acknowledged(position.position())
                .filter(known -> known.isWholeEntry() || position.batchSize() > 0 && AckSets.overlap(position, known))
                .isPresent();
    }
}
