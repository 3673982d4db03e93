package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TxnId;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.LongStream;

/** Records on ledger 1 of a topic. */
final class TestRecords {
    static final PendingAckRecord END = commit(own(0));

    private TestRecords() {}

    static TxnId txn(long number) {
        return new TxnId(0, number);
    }

    /** A transaction of a checkpoint. */
    static TxnId own(long number) {
        return new TxnId(Checkpoint.TRANSACTION.mostBits(), number);
    }

    static PendingAckRecord ack(TxnId transaction, long... entries) {
        return new IndividualAck(
                transaction,
                LongStream.of(entries)
                        .mapToObj(entry -> new AckedPosition(1, entry))
                        .toList());
    }

    static PendingAckRecord part(TxnId transaction, long entry, int batchSize, long... ackSet) {
        return new IndividualAck(transaction, List.of(new AckedPosition(1, entry, batchSize, ackSet)));
    }

    static PendingAckRecord upTo(TxnId transaction, long entry) {
        return new CumulativeAck(transaction, new AckedPosition(1, entry));
    }

    static PendingAckRecord commit(TxnId transaction) {
        return new Commit(transaction, AckType.INDIVIDUAL);
    }

    static PendingAckRecord commitUpTo(TxnId transaction) {
        return new Commit(transaction, AckType.CUMULATIVE);
    }

    static PendingAckRecord abort(TxnId transaction) {
        return new Abort(transaction, AckType.INDIVIDUAL);
    }

    static List<PendingAckRecord> decode(List<byte[]> entries) throws MalformedRecord {
        List<PendingAckRecord> records = new ArrayList<>();
        for (byte[] entry : entries) {
            records.addAll(PendingAckRecordFormat.decode(entry));
        }
        return records;
    }
}
