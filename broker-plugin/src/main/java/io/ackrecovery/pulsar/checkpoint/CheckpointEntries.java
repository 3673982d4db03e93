package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Packs the records of a checkpoint into entries of a bounded size. Not thread-safe. */
final class CheckpointEntries {
    /** Only records that must stay together exceed this. */
    static final int ENTRY_BYTES = 128 * 1024;

    /** Enough for the header of an entry and a commit. */
    private static final int RESERVED_BYTES = 64;

    private final int maxEntryBytes;
    private final int entryBytes;
    private final Supplier<TxnId> ids;
    private final List<byte[]> entries = new ArrayList<>();
    private final List<PendingAckRecord> current = new ArrayList<>();
    private long currentBytes;
    private long encodedBytes;
    private long positions;
    private TxnId transaction;
    private boolean needsCommit;
    private boolean splitsTransaction;

    /**
     * @param maxEntryBytes what the log accepts
     * @param ids see {@link #ownIds}
     */
    CheckpointEntries(int maxEntryBytes, Supplier<TxnId> ids) {
        this.ids = ids;
        this.maxEntryBytes = maxEntryBytes;
        entryBytes = Math.min(ENTRY_BYTES, maxEntryBytes / 2);
        transaction = ids.get();
    }

    /** Whether a checkpoint has made up this transaction. */
    static boolean isOwn(TxnId transaction) {
        return transaction.mostBits() == Checkpoint.TRANSACTION.mostBits();
    }

    /** Each commit has another id: Pulsar 5.0 forgets a committed transaction later, and on another thread. */
    static Supplier<TxnId> ownIds() {
        AtomicLong last = new AtomicLong(Checkpoint.TRANSACTION.leastBits());
        return () -> new TxnId(Checkpoint.TRANSACTION.mostBits(), last.incrementAndGet());
    }

    /** Adds a committed acknowledgement that may share its commit with the others in its entry. */
    void addCommitted(List<AckedPosition> acked) {
        makeRoom(bytes(new IndividualAck(transaction, acked)));
        put(new IndividualAck(transaction, acked));
        needsCommit = true;
    }

    /** Adds acknowledgements that must take effect in one commit, and without others. */
    void addTransaction(List<List<AckedPosition>> acks) {
        commit();
        List<PendingAckRecord> records = acks.stream()
                .<PendingAckRecord>map(acked -> new IndividualAck(transaction, acked))
                .toList();
        if (records.stream().mapToLong(CheckpointEntries::bytes).sum() <= maxEntryBytes - RESERVED_BYTES) {
            add(records);
        } else {
            splitsTransaction = true;
            records.forEach(record -> add(List.of(record)));
        }
        needsCommit = true;
        commit();
    }

    /** Adds records unchanged and to one entry, so that a crash cannot separate them. */
    void add(List<PendingAckRecord> records) {
        commit();
        makeRoom(records.stream().mapToLong(CheckpointEntries::bytes).sum());
        records.forEach(this::put);
    }

    List<byte[]> encoded() {
        endEntry();
        return entries;
    }

    /** Whether a transaction was too large for one entry. */
    boolean splitsTransaction() {
        return splitsTransaction;
    }

    long bytes() {
        return encodedBytes + currentBytes;
    }

    long positions() {
        return positions;
    }

    private static int bytes(PendingAckRecord record) {
        return PendingAckRecordFormat.sizeInBatch(record);
    }

    private void put(PendingAckRecord record) {
        current.add(record);
        currentBytes += bytes(record);
        positions += AckSets.positionsOf(record).size();
    }

    private void commit() {
        if (needsCommit) {
            put(new Commit(transaction, AckType.INDIVIDUAL));
            transaction = ids.get();
            needsCommit = false;
        }
    }

    private void makeRoom(long bytes) {
        if (currentBytes + bytes > entryBytes) {
            endEntry();
        }
    }

    void endEntry() {
        commit();
        if (!current.isEmpty()) {
            byte[] entry = PendingAckRecordFormat.encodeBatch(current);
            entries.add(entry);
            encodedBytes += entry.length;
            current.clear();
            currentBytes = 0;
        }
    }
}
