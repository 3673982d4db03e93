package io.ackrecovery.benchmark;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The shape of a log's entries. A plain entry acknowledges one message of a batch that is large enough to fill the entry. A batched entry
 * is filled with records that each acknowledge one unbatched message. The last of every 100 records of a transaction aborts it, so a handle
 * holds little state, no cursor advances, and a log can be replayed repeatedly.
 *
 * @param bytes approximate size of an entry
 */
record EntryShape(boolean batched, int bytes) {

    /** Higher than the ledger ids of all benchmark topics. */
    private static final long LEDGER = 1_000_000;

    private static final int ENTRIES_PER_LEDGER = 50_000;
    private static final int RECORDS_PER_TRANSACTION = 100;

    Stream<byte[]> entries(int count) {
        int fill = fill();
        return IntStream.range(0, count).mapToObj(i -> entry(i, fill));
    }

    /** A batched entry whose records each acknowledge one message of a batch of about this size. */
    static byte[] ofBatches(int index, int records, int batchSize) {
        return PendingAckRecordFormat.encodeBatch(IntStream.range(0, records)
                .mapToObj(i -> record((long) index * records + i, (batchSize + Long.SIZE - 1) / Long.SIZE))
                .toList());
    }

    /** Number of ack set words, or of records, that fill an entry. */
    private int fill() {
        int fill = 1;
        while (entry(0, fill + 1).length <= bytes) {
            fill++;
        }
        return fill;
    }

    private byte[] entry(int index, int fill) {
        if (!batched) {
            return PendingAckRecordFormat.encode(record(index, fill));
        }
        List<PendingAckRecord> records = new ArrayList<>();
        for (int i = 0; i < fill; i++) {
            records.add(record((long) index * fill + i, 0));
        }
        return PendingAckRecordFormat.encodeBatch(records);
    }

    private static PendingAckRecord record(long index, int words) {
        TxnId txn = new TxnId(3, 1_000_000_000L + index / RECORDS_PER_TRANSACTION);
        if (index % RECORDS_PER_TRANSACTION == RECORDS_PER_TRANSACTION - 1) {
            return new PendingAckRecord.Abort(txn, AckType.INDIVIDUAL);
        }
        long[] ackSet = new long[words];
        Arrays.fill(ackSet, -1);
        if (words > 0) {
            ackSet[(int) (index % words)] &= ~(1L << index % Long.SIZE);
        }
        long ledger = LEDGER + index / ENTRIES_PER_LEDGER;
        AckedPosition acked =
                new AckedPosition(ledger, index % ENTRIES_PER_LEDGER, Math.max(1, words * Long.SIZE), ackSet);
        return new PendingAckRecord.IndividualAck(txn, List.of(acked));
    }
}
