package io.ackrecovery.store.record;

import java.util.Arrays;

/**
 * Reads entries of {@link PendingAckRecordFormat} field by field into a {@link RecordSink}. Can be reused for many entries
 * without allocating objects. Not thread-safe.
 */
public final class RecordReader {

    private static final int UNSET = -1;

    private final WireReader in = new WireReader();
    private long[] words = new long[4];
    private int wordCount;
    private boolean isBatch;

    /**
     * Reads one entry.
     *
     * @throws MalformedRecord as {@link PendingAckRecordFormat#decode} does; the caller must then discard what the sink has
     *     received
     */
    public void read(byte[] payload, RecordSink sink) throws MalformedRecord {
        for (int left = begin(payload); left > 0; left--) {
            next(sink);
        }
        in.release();
    }

    /**
     * Begins an entry whose records the caller takes one at a time, with {@link #next}.
     *
     * @return the number of records, at least 1
     */
    public int begin(byte[] payload) throws MalformedRecord {
        isBatch = in.beginEntry(payload);
        if (!isBatch) {
            return 1;
        }
        int count = 0;
        for (; findRecord(); count++) {
            in.leave(in.enter());
        }
        if (count == 0) {
            throw in.malformed("batch without records");
        }
        in.beginEntry(payload);
        return count;
    }

    /**
     * Reads the next record of the entry from {@link #begin}.
     *
     * @throws MalformedRecord also if no record is left
     */
    public void next(RecordSink sink) throws MalformedRecord {
        if (isBatch && findRecord()) {
            int outer = in.enter();
            record(sink);
            in.leave(outer);
        } else {
            record(sink);
        }
    }

    /** Skips other fields of a batch; false at its end. */
    private boolean findRecord() throws MalformedRecord {
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            if (tag == RecordFields.BATCH_RECORD) {
                return true;
            }
            in.skip(tag);
        }
        return false;
    }

    private void record(RecordSink sink) throws MalformedRecord {
        int op = UNSET;
        int type = UNSET;
        long most = 0;
        long least = 0;
        boolean hasMost = false;
        boolean hasLeast = false;
        boolean hasPosition = false;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case RecordFields.OP -> op = (int) in.varint();
                case RecordFields.ACK_TYPE -> type = (int) in.varint();
                case RecordFields.TXN_LEAST_BITS -> {
                    least = in.varint();
                    hasLeast = true;
                }
                case RecordFields.TXN_MOST_BITS -> {
                    most = in.varint();
                    hasMost = true;
                }
                case RecordFields.POSITION -> {
                    int outer = in.enter();
                    position(sink);
                    in.leave(outer);
                    hasPosition = true;
                }
                default -> in.skip(tag);
            }
        }
        if (!hasMost || !hasLeast) {
            throw in.malformed("record without transaction id");
        }
        emit(sink, op, ackType(type), most, least, hasPosition);
    }

    private void emit(RecordSink sink, int op, AckType type, long most, long least, boolean hasPosition)
            throws MalformedRecord {
        switch (op) {
            case RecordFields.OP_ACK -> {
                if (type == AckType.CUMULATIVE && !hasPosition) {
                    throw in.malformed("cumulative acknowledgement without position");
                }
                sink.acked(type, most, least);
            }
            case RecordFields.OP_COMMIT -> sink.committed(type, most, least);
            case RecordFields.OP_ABORT -> sink.aborted(type, most, least);
            case UNSET -> throw in.malformed("record without operation");
            default -> throw in.malformed("unknown operation " + op);
        }
    }

    private AckType ackType(int type) throws MalformedRecord {
        return switch (type) {
            case 0 -> AckType.INDIVIDUAL;
            case 1 -> AckType.CUMULATIVE;
            case UNSET -> throw in.malformed("record without acknowledgement type");
            default -> throw in.malformed("unknown acknowledgement type " + type);
        };
    }

    private void position(RecordSink sink) throws MalformedRecord {
        long ledgerId = 0;
        long entryId = 0;
        boolean hasLedger = false;
        boolean hasEntry = false;
        int batchSize = UNSET;
        wordCount = 0;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case RecordFields.LEDGER_ID -> {
                    ledgerId = in.varint();
                    hasLedger = true;
                }
                case RecordFields.ENTRY_ID -> {
                    entryId = in.varint();
                    hasEntry = true;
                }
                case RecordFields.ACK_SET_WORD -> add(in.word());
                case RecordFields.ACK_SET_PACKED -> packedWords();
                case RecordFields.BATCH_SIZE -> batchSize = (int) in.varint();
                default -> in.skip(tag);
            }
        }
        if (!hasLedger || !hasEntry) {
            throw in.malformed("acknowledged position without " + (hasLedger ? "entry" : "ledger") + " id");
        }
        sink.position(ledgerId, entryId, batchSize, words, wordCount);
    }

    private void packedWords() throws MalformedRecord {
        int outer = in.enter();
        while (!in.isAtEnd()) {
            add(in.word());
        }
        in.leave(outer);
    }

    private void add(long word) {
        if (wordCount == words.length) {
            words = Arrays.copyOf(words, 2 * wordCount);
        }
        words[wordCount++] = word;
    }
}
