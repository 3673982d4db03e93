package io.ackrecovery.it.support;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.transaction.coordinator.impl.TxnBatchedPositionImpl;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.apache.pulsar.transaction.coordinator.proto.BatchedTransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry.TransactionMetadataOp;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/**
 * The log of a coordinator whose transactions take random steps, written as Pulsar writes it. Some requests cross: such a record does not
 * fit the status of its transaction. The records of ended transactions are deleted, unless the coordinator crashed before.
 */
public final class RandomCoordinatorLog {

    private static final long LEDGER = 7;

    /** The place of a record. */
    private record Slot(int entry, int index) {}

    private static final class Transaction {
        private final long id;
        private final List<Slot> records = new ArrayList<>();
        private TxnStatus status = TxnStatus.OPEN;

        Transaction(long id) {
            this.id = id;
        }
    }

    private final SplittableRandom random;
    private final List<Transaction> transactions = new ArrayList<>();
    private final List<List<TransactionMetadataEntry>> entries = new ArrayList<>();
    private final Set<Slot> deleted = new HashSet<>();
    private long lastId = -1;
    private int batchSize;

    public RandomCoordinatorLog(long seed) {
        random = new SplittableRandom(seed);
        int steps = random.nextInt(1, 100);
        for (int step = 0; step < steps; step++) {
            if (transactions.isEmpty() || random.nextInt(4) == 0) {
                begin();
            } else {
                proceed(transactions.get(random.nextInt(transactions.size())));
            }
        }
    }

    private void begin() {
        Transaction transaction = new Transaction(++lastId);
        transactions.add(transaction);
        transaction.records.add(write(record(transaction, TransactionMetadataOp.NEW)
                .setStartTime(1_000 + random.nextInt(1_000))
                .setTimeoutMs(random.nextInt(1_000))));
    }

    private TransactionMetadataEntry record(Transaction transaction, TransactionMetadataOp operation) {
        return new TransactionMetadataEntry()
                .setTxnidMostBits(3)
                .setTxnidLeastBits(transaction.id)
                .setMetadataOp(operation)
                .setMaxLocalTxnId(lastId);
    }

    private void proceed(Transaction transaction) {
        TxnStatus before = transaction.status;
        TransactionMetadataEntry record;
        boolean fits;
        switch (random.nextInt(4)) {
            case 0 -> {
                record = record(transaction, TransactionMetadataOp.ADD_PARTITION);
                record.addPartition("topic-" + random.nextInt(5));
                fits = before == TxnStatus.OPEN;
            }
            case 1 -> {
                record = record(transaction, TransactionMetadataOp.ADD_SUBSCRIPTION);
                record.addSubscription().setTopic("topic").setSubscription("sub-" + random.nextInt(5));
                fits = before == TxnStatus.OPEN;
            }
            default -> {
                TxnStatus expected = random.nextInt(8) == 0 ? TxnStatus.OPEN : before;
                record = record(transaction, TransactionMetadataOp.UPDATE)
                        .setExpectedStatus(expected)
                        .setNewStatus(after(expected));
                fits = expected == before && !hasEnded(transaction);
            }
        }
        Slot slot = write(record);
        if (!fits) {
            deleteUnlessCrashed(List.of(slot));
            return;
        }
        transaction.records.add(slot);
        if (record.hasNewStatus()) {
            transaction.status = record.getNewStatus();
        }
        if (hasEnded(transaction)) {
            deleteUnlessCrashed(transaction.records);
            if (random.nextInt(8) > 0) {
                transactions.remove(transaction);
            }
        }
    }

    private TxnStatus after(TxnStatus status) {
        return switch (status) {
            case OPEN -> random.nextBoolean() ? TxnStatus.COMMITTING : TxnStatus.ABORTING;
            case COMMITTING, COMMITTED -> TxnStatus.COMMITTED;
            case ABORTING, ABORTED -> TxnStatus.ABORTED;
        };
    }

    private static boolean hasEnded(Transaction transaction) {
        return transaction.status == TxnStatus.COMMITTED || transaction.status == TxnStatus.ABORTED;
    }

    private void deleteUnlessCrashed(List<Slot> records) {
        if (random.nextBoolean()) {
            deleted.addAll(records);
        }
    }

    private Slot write(TransactionMetadataEntry record) {
        if (entries.isEmpty() || entries.get(entries.size() - 1).size() == batchSize) {
            entries.add(new ArrayList<>());
            batchSize = random.nextBoolean() ? 1 : random.nextInt(2, 6);
        }
        List<TransactionMetadataEntry> batch = entries.get(entries.size() - 1);
        batch.add(record);
        return new Slot(entries.size() - 1, batch.size() - 1);
    }

    public int size() {
        return entries.size();
    }

    public List<TransactionMetadataEntry> records(int entry) {
        return entries.get(entry);
    }

    public boolean isDeleted(int entry, int index) {
        return deleted.contains(new Slot(entry, index));
    }

    /** The position under which Pulsar deletes the record. */
    public Position position(int entry, int index) {
        int count = entries.get(entry).size();
        return count == 1
                ? PositionFactory.create(LEDGER, entry)
                : new TxnBatchedPositionImpl(LEDGER, entry, count, index);
    }

    /** The stored bytes of an entry. */
    public byte[] payload(int entry) {
        List<TransactionMetadataEntry> records = entries.get(entry);
        if (records.size() == 1) {
            return records.get(0).toByteArray();
        }
        ByteBuf bytes = Unpooled.buffer();
        bytes.writeShort(TxnLogBufferedWriter.BATCHED_ENTRY_DATA_PREFIX_MAGIC_NUMBER);
        bytes.writeShort(TxnLogBufferedWriter.BATCHED_ENTRY_DATA_PREFIX_VERSION);
        new BatchedTransactionMetadataEntry().addAllTransactionLogs(records).writeTo(bytes);
        byte[] payload = new byte[bytes.readableBytes()];
        bytes.readBytes(payload);
        return payload;
    }
}
