package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.TopicNames;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.protocol.Commands;

/**
 * Decodes the messages of a system topic with the snapshots of transaction buffers, which brokers encode with Avro.
 *
 * @param indexes whether the topic has {@code TransactionBufferSnapshotIndexes}, otherwise {@code TransactionBufferSnapshot}
 * @param snapshots receives the last snapshot of each topic, by the name of the topic's managed ledger
 */
record SnapshotDecoder(boolean indexes, Map<String, Snapshot> snapshots) {

    /** @param markerLedgers the ledgers of the topic with the abort markers whose positions the snapshot has */
    record Snapshot(LogPosition position, List<Segment> segments, Set<Long> markerLedgers) {}

    /** @param abortLedger the ledger of the topic with the segment's last abort */
    record Segment(LogPosition entry, long abortLedger) {}

    /** An entry of a compacted ledger: the length of the message's id, this id, the length of the message and the message. */
    void addCompacted(ByteBuf entry) {
        entry.skipBytes(entry.readInt());
        add(entry.skipBytes(Integer.BYTES));
    }

    void add(ByteBuf message) {
        MessageMetadata metadata = Commands.parseMessageMetadata(message);
        // Pulsar ignores a message without a key, and scalable topics are not examined.
        if (!metadata.hasPartitionKey() || !metadata.getPartitionKey().startsWith("persistent://")) {
            return;
        }
        String topic = TopicNames.managedLedgerOf(metadata.getPartitionKey());
        if (metadata.isNullValue() || !message.isReadable()) {
            snapshots.remove(topic);
        } else {
            snapshots.put(topic, decode(message));
        }
    }

    /** The fields are in alphabetical order. Those after the position are not needed. */
    private Snapshot decode(ByteBuf snapshot) {
        List<Segment> segments = new ArrayList<>();
        Set<Long> markerLedgers = new HashSet<>();
        if (indexes) {
            forEach(snapshot, () -> {
                long abortLedger = position(snapshot).ledgerId();
                markerLedgers.add(abortLedger);
                segments.add(new Segment(position(snapshot), abortLedger));
                number(snapshot); // The sequence id.
            });
            number(snapshot); // The snapshot is optional, but always present.
            forEach(snapshot, () -> skipTransactionId(snapshot));
        } else {
            forEach(snapshot, () -> {
                markerLedgers.add(position(snapshot).ledgerId());
                skipTransactionId(snapshot);
            });
        }
        return new Snapshot(position(snapshot), List.copyOf(segments), Set.copyOf(markerLedgers));
    }

    private static LogPosition position(ByteBuf in) {
        long entry = number(in);
        return new LogPosition(number(in), entry);
    }

    private static void skipTransactionId(ByteBuf in) {
        number(in);
        number(in);
    }

    /** Reads an optional list. It is stored in blocks; the last has no records. */
    private static void forEach(ByteBuf in, Runnable readRecord) {
        boolean present = number(in) != 0;
        for (long records = present ? number(in) : 0; records != 0; records = number(in)) {
            if (records < 0) {
                number(in); // The size of the block.
            }
            for (long i = 0; i < Math.abs(records); i++) {
                readRecord.run();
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
