package io.ackrecovery.store.record;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.store.record.CoordinatorRecord.Operation;
import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.ArrayList;
import java.util.List;

/** Decodes the entries of a transaction coordinator's log. Can be reused for many entries. Not thread-safe. */
public final class CoordinatorRecordReader {

    // The tags of Pulsar's PulsarTransactionMetadata.proto.
    private static final int OPERATION = 1 << 3;
    private static final int TXN_LEAST_BITS = 2 << 3;
    private static final int TXN_MOST_BITS = 3 << 3;
    private static final int EXPECTED_STATUS = 4 << 3;
    private static final int NEW_STATUS = 5 << 3;
    private static final int HIGHEST_ID = 11 << 3;

    private static final long UNSET = -1;

    private static final Operation[] OPERATIONS = Operation.values();
    private static final Status[] STATUSES = Status.values();

    private final WireReader in = new WireReader();

    /**
     * Decodes the records of one entry, at least one, in the order in which they were written.
     *
     * @throws MalformedRecord if the payload is empty or truncated, if a batch is empty or has an unknown version, or if a record is
     *     incomplete or has an unknown operation or status
     */
    public List<CoordinatorRecord> read(LogEntry entry) throws MalformedRecord {
        List<CoordinatorRecord> records = records(entry);
        in.release();
        return records;
    }

    private List<CoordinatorRecord> records(LogEntry entry) throws MalformedRecord {
        if (!in.beginEntry(entry.payload())) {
            return List.of(record(entry, 0, 1));
        }
        int count = countRecords();
        in.beginEntry(entry.payload());
        List<CoordinatorRecord> records = new ArrayList<>(count);
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            if (tag == RecordFields.BATCH_RECORD) {
                int outer = in.enter();
                records.add(record(entry, records.size(), count));
                in.leave(outer);
            } else {
                in.skip(tag);
            }
        }
        return records;
    }

    private int countRecords() throws MalformedRecord {
        int count = 0;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            count += tag == RecordFields.BATCH_RECORD ? 1 : 0;
            in.skip(tag);
        }
        if (count == 0) {
            throw in.malformed("batch without records");
        }
        return count;
    }

    private CoordinatorRecord record(LogEntry entry, int index, int count) throws MalformedRecord {
        Operation operation = null;
        Status expected = null;
        Status status = null;
        long most = UNSET;
        long least = UNSET;
        long highestId = UNSET;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case OPERATION -> operation = one(OPERATIONS, "operation");
                case TXN_LEAST_BITS -> least = in.varint();
                case TXN_MOST_BITS -> most = in.varint();
                case EXPECTED_STATUS -> expected = one(STATUSES, "status");
                case NEW_STATUS -> status = one(STATUSES, "status");
                case HIGHEST_ID -> highestId = in.varint();
                default -> in.skip(tag);
            }
        }
        if (operation == null) {
            throw in.malformed("record without operation");
        }
        if (most == UNSET || least == UNSET) {
            throw in.malformed("record without transaction id");
        }
        if (operation == Operation.UPDATE && (expected == null || status == null)) {
            throw in.malformed("update without status");
        }
        return new CoordinatorRecord(
                entry, index, count, new TxnId(most, least), operation, expected, status, highestId);
    }

    private <T> T one(T[] values, String what) throws MalformedRecord {
        long ordinal = in.varint();
        if (ordinal < 0 || ordinal >= values.length) {
            throw in.malformed("unknown " + what + " " + ordinal);
        }
        return values[(int) ordinal];
    }
}
