package io.ackrecovery.store.record;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;

/**
 * Reads protobuf's wire format from an array. Can be reused for many entries, while protobuf's own input stream would allocate
 * one or two objects for each entry. Does not support groups.
 */
final class WireReader {

    private static final int WIRE_TYPE_BITS = 3;
    private static final int VARINT = 0;
    private static final int FIXED_64 = 1;
    private static final int LENGTH_DELIMITED = 2;
    private static final int FIXED_32 = 5;

    private static final int BROKER_METADATA_MAGIC = 0x0e02;
    private static final int CHECKSUM_MAGIC = 0x0e01;

    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final byte[] NOTHING = {};

    private byte[] bytes = NOTHING;
    private int at;
    private int limit;

    /**
     * Begins a log entry: either one record, or a batch whose records are nested messages with the tag {@link
     * RecordFields#BATCH_RECORD}.
     *
     * @return whether it is a batch
     */
    boolean beginEntry(byte[] payload) throws MalformedRecord {
        if (payload.length == 0) {
            throw new MalformedRecord("empty entry", 0);
        }
        boolean batch = payload.length >= 2 && shortAt(payload, 0) == RecordFields.BATCH_MAGIC;
        if (batch && payload.length <= RecordFields.BATCH_HEADER_BYTES) {
            throw new MalformedRecord("batch without records", payload.length);
        }
        if (batch && shortAt(payload, 2) != RecordFields.BATCH_VERSION) {
            throw new MalformedRecord("unknown batch version " + shortAt(payload, 2), 2);
        }
        bytes = payload;
        at = batch ? RecordFields.BATCH_HEADER_BYTES : 0;
        limit = payload.length;
        return batch;
    }

    /** Begins the metadata of a message in a topic. Before it are the broker's metadata and a checksum, both optional. */
    void beginMessage(byte[] payload) throws MalformedRecord {
        bytes = payload;
        at = 0;
        limit = payload.length;
        if (startsWith(BROKER_METADATA_MAGIC)) {
            skipBytes(2);
            skipBytes(fixedInt());
        }
        if (startsWith(CHECKSUM_MAGIC)) {
            skipBytes(2 + Integer.BYTES);
        }
        int size = fixedInt();
        if (size < 0 || size > limit - at) {
            throw cutShort();
        }
        limit = at + size;
    }

    private boolean startsWith(int magic) {
        return limit - at >= 2 && shortAt(bytes, at) == magic;
    }

    private int fixedInt() throws MalformedRecord {
        int start = at;
        skipBytes(Integer.BYTES);
        return shortAt(bytes, start) << 16 | shortAt(bytes, start + 2);
    }

    /** A reader lives as long as its attempt, and must not keep an entry that the budget no longer counts. */
    void release() {
        bytes = NOTHING;
        at = 0;
        limit = 0;
    }

    private static int shortAt(byte[] payload, int index) {
        return (payload[index] & 0xff) << 8 | payload[index + 1] & 0xff;
    }

    int position() {
        return at;
    }

    boolean isAtEnd() {
        return at == limit;
    }

    /** Reads a tag (field number and wire type); 0 at the end of the message. */
    int tag() throws MalformedRecord {
        if (at == limit) {
            return 0;
        }
        int tag = (int) varint();
        if (tag >>> WIRE_TYPE_BITS == 0) {
            throw malformed("not protobuf (field 0)");
        }
        return tag;
    }

    long varint() throws MalformedRecord {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            if (at == limit) {
                throw cutShort();
            }
            byte next = bytes[at++];
            value |= (long) (next & 0x7f) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw malformed("not protobuf (varint of more than 10 bytes)");
    }

    /** A word of an ack set. Most words of a large batch have all bits set, which is the longest of all varints. */
    long word() throws MalformedRecord {
        if (limit - at >= Long.BYTES + Short.BYTES
                && (long) LONGS.get(bytes, at) == -1
                && shortAt(bytes, at + Long.BYTES) == 0xff01) {
            at += Long.BYTES + Short.BYTES;
            return -1;
        }
        return varint();
    }

    /** Enters a nested message. Pass the result to {@link #leave}. */
    int enter() throws MalformedRecord {
        long length = varint();
        if (length < 0 || length > limit - at) {
            throw cutShort();
        }
        int outer = limit;
        limit = at + (int) length;
        return outer;
    }

    void leave(int outer) {
        at = limit;
        limit = outer;
    }

    String string() throws MalformedRecord {
        int outer = enter();
        String text = new String(bytes, at, limit - at, StandardCharsets.UTF_8);
        leave(outer);
        return text;
    }

    /** Skips the field with this tag. */
    void skip(int tag) throws MalformedRecord {
        switch (tag & (1 << WIRE_TYPE_BITS) - 1) {
            case VARINT -> varint();
            case FIXED_64 -> skipBytes(Long.BYTES);
            case LENGTH_DELIMITED -> leave(enter());
            case FIXED_32 -> skipBytes(Integer.BYTES);
            default -> throw malformed("not protobuf (wire type " + (tag & (1 << WIRE_TYPE_BITS) - 1) + ")");
        }
    }

    private void skipBytes(int count) throws MalformedRecord {
        if (count < 0 || count > limit - at) {
            throw cutShort();
        }
        at += count;
    }

    private MalformedRecord cutShort() {
        return malformed("truncated or not protobuf");
    }

    MalformedRecord malformed(String what) {
        return new MalformedRecord(what, at);
    }
}
