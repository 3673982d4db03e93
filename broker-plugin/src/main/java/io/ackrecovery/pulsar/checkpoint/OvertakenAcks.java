package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Finds the acknowledgements of open transactions that a replay would lose. A replay drops a whole record if the cursor
 * has one of its messages, as after a skip, an expiry or an ordinary acknowledgement. The replay cannot do better: a
 * refused record looks the same. Only the live handle knows the difference, so the other entries are written again, one
 * per record. Parts of batches are not: Pulsar's replay throws if one meets a refused acknowledgement of the whole
 * batch.
 *
 * <p>This is only for a close, when the replay is certain. If the transaction committed first, the new records would
 * have no use, and could undo a seek that the dropped record leaves alone. Thread-safe.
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

    /** Returns the records to append. They are exact only while the handle has processed all appends. */
    Stream<PendingAckRecord> records() {
        return held.transactions().stream()
                .filter(transaction -> !ended.contains(transaction))
                .flatMap(transaction -> endangered(held.of(transaction))
                        .map(position -> new IndividualAck(transaction, List.of(position))));
    }

    private Stream<AckedPosition> endangered(List<AckedPosition> positions) {
        return positions.stream().noneMatch(this::isOvertaken)
                ? Stream.empty()
                : positions.stream()
                        .filter(AckedPosition::isWholeEntry)
                        .filter(position ->
                                subscription.progress(position.position()) != SubscriptionCursor.WHOLE_ENTRY);
    }

    /** A replay compares ack sets only if the record has a batch size. */
    private boolean isOvertaken(AckedPosition position) {
        return subscription
                .acknowledged(position.position())
                .filter(known -> known.isWholeEntry() || position.batchSize() > 0 && AckSets.overlap(position, known))
                .isPresent();
    }
}
