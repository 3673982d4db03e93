package io.ackrecovery.store.record;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Encodes and decodes log entries in the format of a Pulsar broker. An entry is either one protobuf record or, if the broker
 * batches its writes, a header with magic and version followed by one or more records. The encoded bytes equal the broker's.
 *
 * <p>Unknown fields are skipped, as in protobuf, so that newer brokers can add some. Everything else that is unknown is an error,
 * including groups, which the broker's classes cannot read either. Thread-safe.
 */
public final class PendingAckRecordFormat {

    private PendingAckRecordFormat() {}

    /**
     * Decodes the records of one entry, at least one, in the order in which they were written.
     *
     * @throws MalformedRecord if the payload is empty, truncated or has trailing bytes, if a batch is empty or has an unknown
     *     version, or if a record is incomplete or has an unknown operation or acknowledgement type
     */
    public static List<PendingAckRecord> decode(byte[] payload) throws MalformedRecord {
        Collector collector = new Collector();
        new RecordReader().read(payload, collector);
        return collector.records;
    }

    /** Encodes one record as an entry. */
    public static byte[] encode(PendingAckRecord record) {
        return RecordEncoder.plain(record);
    }

    /** Encodes several records as one entry. */
    public static byte[] encodeBatch(List<PendingAckRecord> records) {
        if (records.isEmpty()) {
            throw new IllegalArgumentException("a batch must have at least one record");
        }
        return RecordEncoder.batch(records);
    }

    /** The bytes that a record adds to the result of {@link #encodeBatch}. */
    public static int sizeInBatch(PendingAckRecord record) {
        return RecordEncoder.sizeInBatch(record);
    }

    private static final class Collector implements RecordSink {

        private final List<PendingAckRecord> records = new ArrayList<>(1);
        private List<AckedPosition> positions = List.of();

        @Override
        public void position(long ledgerId, long entryId, int batchSize, long[] words, int wordCount) {
            positions = positions.isEmpty() ? new ArrayList<>(1) : positions;
            positions.add(new AckedPosition(ledgerId, entryId, batchSize, Arrays.copyOf(words, wordCount)));
        }

        @Override
        public void acked(AckType type, long mostBits, long leastBits) {
            TxnId txn = new TxnId(mostBits, leastBits);
            // For a cumulative acknowledgement the broker writes one position and reads only the first.
            add(
                    type == AckType.CUMULATIVE
                            ? new PendingAckRecord.CumulativeAck(txn, positions.get(0))
                            : new PendingAckRecord.IndividualAck(txn, positions));
        }

        @Override
        public void committed(AckType type, long mostBits, long leastBits) {
            add(new PendingAckRecord.Commit(new TxnId(mostBits, leastBits), type));
        }

        @Override
        public void aborted(AckType type, long mostBits, long leastBits) {
            add(new PendingAckRecord.Abort(new TxnId(mostBits, leastBits), type));
        }

        private void add(PendingAckRecord record) {
            records.add(record);
            positions = List.of();
        }
    }
}
