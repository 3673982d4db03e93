package io.ackrecovery.pulsar.pendingack;

import com.google.common.collect.Lists;
import io.ackrecovery.pulsar.checkpoint.ReplayedCommits;
import io.ackrecovery.pulsar.checkpoint.TopicPositions;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;

/**
 * Spares the handle the transactions that end within the replay. Their acknowledgements of whole entries wait here: a
 * commit gives them to the cursor, an abort drops them, and the handle receives the rest. A record is refused by the
 * handle's own rule: if the cursor has one of its entries, or a transaction holds one.
 *
 * <p>The handle has more rules for parts of batches and cumulative acknowledgements. From the first such record on,
 * nothing waits here, and only the records that the cursor covers are dropped. The same holds from the first commit
 * after a seek. Not thread-safe.
 */
final class DeferredAcks {

    /** Bounds the memory and the duration of {@link #flush}. */
    private static final int MAX_ENTRIES = 2_000;

    /** After this many acknowledgements in a row that the cursor lacks, only one in this many is looked up. */
    private static final int SAMPLE = 64;

    private record Ack(Position entry, int batchSize) {}

    private final ReplayedHandle handle;
    private final ReplayedCommits commits;
    private final PersistentSubscription subscription;
    private final ManagedCursor cursor;

    /** In the order of their first acknowledgement, which the handle's check of low-water marks relies on. */
    private Map<TxnId, List<Ack>> waiting = new LinkedHashMap<>();

    private Set<Position> waitingEntries = new HashSet<>();

    /** The open transactions that the handle knows. The handle gets all their further records. */
    private Set<TxnId> flushed = new HashSet<>();

    private boolean isDeferring = true;
    private boolean hasAccepted;
    private long acksSinceCovered;

    DeferredAcks(ReplayedHandle handle, ReplayedCommits commits, PersistentSubscription subscription) {
        this.handle = handle;
        this.commits = commits;
        this.subscription = subscription;
        cursor = subscription.getCursor();
    }

    /** Does not keep the record. */
    void apply(PendingAckMetadataEntry record) {
        boolean isIndividual = record.getAckType() == AckType.Individual;
        boolean isAck = record.getPendingAckOp() == PendingAckOp.ACK;
        boolean isWellFormed = !isAck || isWellFormed(record);
        if (isIndividual && isAck && isWellFormed && canDrop(record)) {
            return;
        }

        if (!isDeferring || !isIndividual || !isWellFormed || hasPart(record) || handle.hasUndoneCommits()) {
            finish();
            handle.apply(record);
        } else if (isAck) {
            defer(record);
        } else {
            end(record);
        }
    }

    /** See {@link ReplayedHandle#acknowledge}. */
    void acknowledge(List<Position> entries) {
        flush();
        handle.acknowledge(entries);
    }

    /** Gives the handle all open transactions. Call this after the last record. */
    void finish() {
        if (isDeferring) {
            flush();
            isDeferring = false;
            // This object lives as long as the subscription, and a cleared table keeps its size.
            waiting = Map.of();
            waitingEntries = Set.of();
            flushed = Set.of();
        }
    }

    private static boolean isWellFormed(PendingAckMetadataEntry record) {
        for (int i = 0; i < record.getPendingAckMetadatasCount(); i++) {
            if (!record.getPendingAckMetadataAt(i).hasBatchSize()) {
                return false;
            }
        }
        return record.getPendingAckMetadatasCount() > 0;
    }

    private static boolean hasPart(PendingAckMetadataEntry record) {
        for (int i = 0; i < record.getPendingAckMetadatasCount(); i++) {
            if (record.getPendingAckMetadataAt(i).getAckSetsCount() > 0) {
                return true;
            }
        }
        return false;
    }

    /** The handle repeats the lookup. So once it gets all records, a lookup here pays only where it often succeeds. */
    private boolean canDrop(PendingAckMetadataEntry record) {
        boolean looksUp = isDeferring || acksSinceCovered < SAMPLE || acksSinceCovered % SAMPLE == 0;
        boolean isCovered = looksUp && isCovered(record);
        acksSinceCovered = isCovered ? 0 : acksSinceCovered + 1;
        return isCovered;
    }

    private boolean isCovered(PendingAckMetadataEntry record) {
        for (int i = 0; i < record.getPendingAckMetadatasCount(); i++) {
            if (cursor.isMessageDeleted(entry(record, i))) {
                return true;
            }
        }
        return false;
    }

    private void defer(PendingAckMetadataEntry record) {
        for (int i = 0; i < record.getPendingAckMetadatasCount(); i++) {
            Position entry = entry(record, i);
            if (waitingEntries.contains(entry) || handle.holds(entry)) {
                return;
            }
        }

        TxnId transaction = TxnIds.of(record);
        // A handle that has never accepted an acknowledgement answers aborts without writing them.
        if (!hasAccepted || waitingEntries.size() + record.getPendingAckMetadatasCount() > MAX_ENTRIES) {
            hasAccepted = true;
            flush();
            flushed.add(transaction);
        }
        if (flushed.contains(transaction)) {
            handle.apply(record);
            return;
        }

        List<Ack> acks = waiting.computeIfAbsent(transaction, first -> new ArrayList<>());
        for (int i = 0; i < record.getPendingAckMetadatasCount(); i++) {
            Position entry = entry(record, i);
            if (waitingEntries.add(entry)) {
                acks.add(new Ack(entry, record.getPendingAckMetadataAt(i).getBatchSize()));
            }
        }
    }

    private void end(PendingAckMetadataEntry record) {
        TxnId transaction = TxnIds.of(record);
        List<Ack> acks = waiting.getOrDefault(transaction, List.of());
        boolean isCommit = record.getPendingAckOp() == PendingAckOp.COMMIT;
        if (isCommit && !canCommit(acks)) {
            finish();
            handle.apply(record);
            return;
        }

        waiting.remove(transaction);
        acks.forEach(ack -> waitingEntries.remove(ack.entry()));
        if (flushed.remove(transaction)) {
            handle.apply(record);
        } else if (isCommit && !acks.isEmpty()) {
            commit(Lists.transform(acks, Ack::entry));
        }
    }

    /** The cursor gives up at an entry after the end of the topic, and a dispatcher must learn of each commit. */
    private boolean canCommit(List<Ack> acks) {
        for (Ack ack : acks) {
            if (ack.entry().compareTo(cursor.getManagedLedger().getLastConfirmedEntry()) > 0) {
                return false;
            }
        }
        return subscription.getDispatcher() == null && (acks.isEmpty() || !commits.areUndone());
    }

    /**
     * Commits as a subscription without a dispatcher does. The subscription's method for this differs between Pulsar's
     * lines.
     */
    private void commit(List<Position> entries) {
        Position before = cursor.getMarkDeletedPosition();
        cursor.updateLastActive();
        Cursors.delete(cursor, entries);
        commits.applied(TopicPositions.fromPulsar(Collections.max(entries)));
        if (!before.equals(cursor.getMarkDeletedPosition())) {
            subscription.updateLastMarkDeleteAdvancedTimestamp();
        }
        handle.release(entries.get(0));
    }

    private void flush() {
        if (!waiting.isEmpty()) {
            waiting.forEach(this::pass);
            flushed.addAll(waiting.keySet());
            waiting.clear();
            waitingEntries.clear();
        }
    }

    /** One record per entry: if a message has expired meanwhile, the handle must still accept the others. */
    private void pass(TxnId transaction, List<Ack> acks) {
        PendingAckMetadataEntry record = new PendingAckMetadataEntry()
                .setPendingAckOp(PendingAckOp.ACK)
                .setAckType(AckType.Individual)
                .setTxnidMostBits(transaction.mostBits())
                .setTxnidLeastBits(transaction.leastBits());
        PendingAckMetadata position = record.addPendingAckMetadata();
        for (Ack ack : acks) {
            position.setLedgerId(ack.entry().getLedgerId())
                    .setEntryId(ack.entry().getEntryId())
                    .setBatchSize(ack.batchSize());
            handle.apply(record);
        }
    }

    private static Position entry(PendingAckMetadataEntry record, int index) {
        PendingAckMetadata position = record.getPendingAckMetadataAt(index);
        return PositionFactory.create(position.getLedgerId(), position.getEntryId());
    }
}
