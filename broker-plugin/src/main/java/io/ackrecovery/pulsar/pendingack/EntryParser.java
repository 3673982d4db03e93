package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.RecordReader;
import io.ackrecovery.store.record.RecordSink;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck;

/**
 * Parses log entries into the broker's record class, one record at a time and into the same object. All records of a batched entry
 * would take several times its size. Uses our own reader because the broker's parser takes five times as long for an entry of 1 KiB.
 * Not thread-safe.
 */
final class EntryParser {

    private final RecordReader reader = new RecordReader();
    private final PendingAckMetadataEntry record = new PendingAckMetadataEntry();
    private final RecordFiller filler = new RecordFiller();
    private int count;
    private int decoded;

    void parse(byte[] payload) throws MalformedRecord {
        decoded = 0;
        count = reader.begin(payload);
    }

    /** The number of records in the last parsed entry. */
    int count() {
        return count;
    }

    /**
     * Valid until another record is requested.
     *
     * @param index not below that of an earlier call for this entry
     */
    PendingAckMetadataEntry record(int index) throws MalformedRecord {
        for (; decoded <= index; decoded++) {
            record.clear();
            reader.next(filler);
        }
        return record;
    }

    private final class RecordFiller implements RecordSink {

        @Override
        public void position(long ledgerId, long entryId, int batchSize, long[] words, int wordCount) {
            PendingAckMetadata position =
                    record.addPendingAckMetadata().setLedgerId(ledgerId).setEntryId(entryId);
            if (batchSize >= 0) {
                position.setBatchSize(batchSize);
            }
            for (int i = 0; i < wordCount; i++) {
                position.addAckSet(words[i]);
            }
        }

        @Override
        public void acked(AckType type, long mostBits, long leastBits) {
            end(PendingAckOp.ACK, type, mostBits, leastBits);
        }

        @Override
        public void committed(AckType type, long mostBits, long leastBits) {
            end(PendingAckOp.COMMIT, type, mostBits, leastBits);
        }

        @Override
        public void aborted(AckType type, long mostBits, long leastBits) {
            end(PendingAckOp.ABORT, type, mostBits, leastBits);
        }

        private void end(PendingAckOp op, AckType type, long mostBits, long leastBits) {
            record.setPendingAckOp(op)
                    .setAckType(
                            type == AckType.CUMULATIVE ? CommandAck.AckType.Cumulative : CommandAck.AckType.Individual)
                    .setTxnidMostBits(mostBits)
                    .setTxnidLeastBits(leastBits);
        }
    }
}
