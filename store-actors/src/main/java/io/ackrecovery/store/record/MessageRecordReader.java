package io.ackrecovery.store.record;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.store.record.MessageRecord.Kind;
import java.time.Instant;
import java.util.Optional;

/** Finds the transaction in the metadata of a message. Can be reused for many messages. Not thread-safe. */
public final class MessageRecordReader {

    // Tags and values of Pulsar's PulsarApi.proto.
    private static final int PRODUCER_NAME = 1 << 3 | 2;
    private static final int PUBLISH_TIME = 3 << 3;
    private static final int MARKER = 20 << 3;
    private static final int TXN_LEAST_BITS = 22 << 3;
    private static final int TXN_MOST_BITS = 23 << 3;
    private static final int COMMIT_MARKER = 21;
    private static final int ABORT_MARKER = 22;

    private static final long UNSET = -1;

    private final WireReader in = new WireReader();
    private boolean hasMetUnreadable;

    /** Whether {@link #read} has met an entry without readable metadata, such as one that a payload processor has changed. */
    public boolean hasMetUnreadable() {
        return hasMetUnreadable;
    }

    /** Like the broker, treats an entry without readable metadata as a message that belongs to no transaction. */
    public MessageRecord read(LogEntry entry) {
        return read(entry, false);
    }

    /**
     * @param ignoresKafka whether an entry with an empty producer name belongs to no transaction. Kafka protocol handlers
     *     write their messages and markers so. Pulsar's clients and markers have a name
     */
    public MessageRecord read(LogEntry entry, boolean ignoresKafka) {
        try {
            return readMetadata(entry, ignoresKafka);
        } catch (MalformedRecord unreadable) {
            hasMetUnreadable = true;
            return new MessageRecord(entry.position(), null, Kind.MESSAGE);
        } finally {
            in.release();
        }
    }

    /** Who sent an entry, and when by that producer's clock. */
    public record Publication(String producer, Instant time) {}

    /** Empty for an entry without readable metadata. */
    public Optional<Publication> publication(LogEntry entry) {
        try {
            in.beginMessage(entry.payload());
            String producer = "";
            long time = UNSET;
            for (int tag = in.tag(); tag != 0; tag = in.tag()) {
                switch (tag) {
                    case PRODUCER_NAME -> producer = in.string();
                    case PUBLISH_TIME -> time = in.varint();
                    default -> in.skip(tag);
                }
            }
            return time == UNSET
                    ? Optional.empty()
                    : Optional.of(new Publication(producer, Instant.ofEpochMilli(time)));
        } catch (MalformedRecord unreadable) {
            return Optional.empty();
        }
    }

    private MessageRecord readMetadata(LogEntry entry, boolean ignoresKafka) throws MalformedRecord {
        in.beginMessage(entry.payload());
        long most = UNSET;
        long least = UNSET;
        long marker = UNSET;
        boolean isIgnored = false;
        for (int tag = in.tag(); tag != 0; tag = in.tag()) {
            switch (tag) {
                case PRODUCER_NAME -> {
                    int outer = in.enter();
                    isIgnored = ignoresKafka && in.isAtEnd();
                    in.leave(outer);
                }
                case MARKER -> marker = in.varint();
                case TXN_LEAST_BITS -> least = in.varint();
                case TXN_MOST_BITS -> most = in.varint();
                default -> in.skip(tag);
            }
        }
        TxnId transaction = isIgnored || most == UNSET || least == UNSET ? null : new TxnId(most, least);
        Kind kind = marker == COMMIT_MARKER ? Kind.COMMIT : marker == ABORT_MARKER ? Kind.ABORT : Kind.MESSAGE;
        return new MessageRecord(entry.position(), transaction, kind);
    }
}
