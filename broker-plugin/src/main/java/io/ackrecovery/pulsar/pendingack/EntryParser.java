package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.RecordReader;
import io.ackrecovery.store.record.RecordSink;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadata;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.common.api.proto.CommandAck;

/**
 * Parses log entries into the broker's record objects. The objects are reused for the next entry, to avoid allocations. Uses our own reader
 * because the broker's parser takes five times as long for an entry of 1 KiB. Not thread-safe.
 */
final class EntryParser {

    private final RecordReader reader = new RecordReader();
    private final List<PendingAckMetadataEntry> records = new ArrayList<>();
    private final RecordFiller filler = new RecordFiller();
    private int count;

    void parse(byte[] payload) throws MalformedRecord {
        count = 0;
        filler.begin();
        reader.read(payload, filler);
    }

    /** The number of records in the last parsed entry. */
    int count() {
        return count;
    }

    /** Valid until the next entry is parsed. */
    PendingAckMetadataEntry record(int index) {
        return records.get(index);
    }

    private final class RecordFiller implements RecordSink {

        private PendingAckMetadataEntry record;

        void begin() {
            if (count == records.size()) {
                records.add(new PendingAckMetadataEntry());
            }
            record = records.get(count).clear();
        }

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
            count++;
            begin();
        }
    }
}
