package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.TopicNames;
import io.netty.buffer.ByteBuf;
import java.util.Map;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;

/**
 * Decodes the messages of a system topic with the snapshots of transaction buffers, which brokers encode with Avro.
 *
 * @param indexes whether the topic has {@code TransactionBufferSnapshotIndexes}, otherwise {@code TransactionBufferSnapshot}
 * @param snapshots receives the position of the last snapshot of each topic, by the name of the topic's managed ledger
 */
record SnapshotDecoder(boolean indexes, Map<String, LogPosition> snapshots) {

    /** Ledger, entry and the two parts of the transaction id. */
    private static final int NUMBERS_PER_ABORT = 4;

    private static final int NUMBERS_PER_INDEX = 5;
    private static final int NUMBERS_PER_TRANSACTION_ID = 2;

    /** An entry of a compacted ledger: the length of the message's id, this id, the length of the message and the message. */
    void addCompacted(ByteBuf entry) {
        entry.skipBytes(entry.readInt());
        add(entry.skipBytes(Integer.BYTES));
    }

    void add(ByteBuf message) {
        MessageMetadata metadata = Commands.parseMessageMetadata(message);
        String topic = TopicNames.managedLedgerOf(metadata.getPartitionKey());
        if (metadata.isNullValue() || !message.isReadable()) {
            snapshots.remove(topic);
        } else {
            snapshots.put(topic, position(message));
        }
    }

    /** The fields are in alphabetical order. Those after the position are not needed. */
    private LogPosition position(ByteBuf snapshot) {
        if (indexes) {
            skipList(snapshot, NUMBERS_PER_INDEX);
            number(snapshot); // The snapshot is optional, but always present.
        }
        skipList(snapshot, indexes ? NUMBERS_PER_TRANSACTION_ID : NUMBERS_PER_ABORT);
        long entry = number(snapshot);
        return new LogPosition(number(snapshot), entry);
    }

    /** Skips an optional list of records that consist of numbers only. It is stored in blocks; the last has no records. */
    private static void skipList(ByteBuf in, int numbersPerRecord) {
        boolean present = number(in) != 0;
        for (long records = present ? number(in) : 0; records != 0; records = number(in)) {
            if (records < 0) {
                in.skipBytes((int) number(in));
            } else {
                for (long i = 0; i < records * numbersPerRecord; i++) {
                    number(in);
                }
            }
        }
    }

    /** Avro stores numbers in groups of seven bits, with the sign in the lowest bit. */
    private static long number(ByteBuf in) {
        long bits = 0;
        byte next;
        int shift = 0;
        do {
            next = in.readByte();
            bits |= (next & 0x7FL) << shift;
            shift += 7;
        } while (next < 0);
        return bits >>> 1 ^ -(bits & 1);
    }
}
