package io.ackrecovery.operations.account;

import io.ackrecovery.operations.text.Escapes;
import io.netty.buffer.ByteBuf;
import java.time.Instant;
import java.util.Optional;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;
import org.apache.pulsar.common.protocol.Commands;
import org.jspecify.annotations.Nullable;

/**
 * Who sent a message, when, and with which key. The producer's name and the key are users' text, and are cut.
 *
 * @param sentAt by the producer's clock, so it must decide nothing
 * @param key null unless its kind is text or Base64
 * @param hasTransactionId false also for a transactional message of a client that puts the id only into its request
 */
public record MessageOrigin(
        String producer, Instant sentAt, @Nullable String key, KeyKind keyKind, boolean hasTransactionId) {

    /** In code points. */
    static final int MAX_TEXT = 100;

    public enum KeyKind {
        TEXT,
        BASE64,
        NONE,
        /** If there is a key, it is inside a batch that is compressed, encrypted, damaged, or was not read. */
        UNREADABLE
    }

    /** Of the first message in an entry; empty if the entry has none. Does not change the buffer. */
    public static Optional<MessageOrigin> of(ByteBuf entry) {
        try {
            ByteBuf rest = entry.duplicate();
            MessageMetadata message = new MessageMetadata();
            Commands.parseMessageMetadata(rest, message);
            MessageOrigin keyless = new MessageOrigin(
                    cut(message.getProducerName()),
                    Instant.ofEpochMilli(message.getPublishTime()),
                    null,
                    KeyKind.NONE,
                    message.hasTxnidMostBits());
            // The Java client copies the key of a batch's first message to the batch. Not all clients do.
            if (message.hasPartitionKey()) {
                return Optional.of(keyless.with(message.getPartitionKey(), message.isPartitionKeyB64Encoded()));
            }
            return Optional.of(message.hasNumMessagesInBatch() ? keyless.withKeyInBatch(message, rest) : keyless);
        } catch (RuntimeException notAMessage) {
            return Optional.empty();
        }
    }

    /**
     * Decompresses nothing. Pulsar's codecs trust the size that the producer declares, and fill a pooled buffer, so the
     * key could be stale memory of the broker.
     */
    private MessageOrigin withKeyInBatch(MessageMetadata batch, ByteBuf payload) {
        MessageOrigin unreadable = new MessageOrigin(producer, sentAt, null, KeyKind.UNREADABLE, hasTransactionId);
        if (batch.getEncryptionKeysCount() > 0
                || batch.getCompression() != CompressionType.NONE
                || !payload.isReadable(Integer.BYTES)) {
            return unreadable;
        }
        int size = payload.readInt();
        if (size <= 0 || size > payload.readableBytes()) {
            return unreadable;
        }
        try {
            SingleMessageMetadata first = new SingleMessageMetadata();
            // The parser lets a field run past the size, up to the end of its buffer.
            first.parseFrom(payload.readSlice(size), size);
            return first.hasPartitionKey() ? with(first.getPartitionKey(), first.isPartitionKeyB64Encoded()) : this;
        } catch (RuntimeException damaged) {
            return unreadable;
        }
    }

    private MessageOrigin with(String found, boolean isBase64) {
        return new MessageOrigin(
                producer, sentAt, cut(found), isBase64 ? KeyKind.BASE64 : KeyKind.TEXT, hasTransactionId);
    }

    private static String cut(String text) {
        return text.codePointCount(0, text.length()) <= MAX_TEXT
                ? text
                : text.substring(0, text.offsetByCodePoints(0, MAX_TEXT)) + "...";
    }

    /** A sentence without the key. */
    public String text(String topic) {
        return "Producer " + Escapes.quoted(producer) + " sent its first message to " + topic + " at " + sentAt + ".";
    }

    /** A sentence that follows {@link #text}. */
    public String keyText() {
        if (key == null) {
            return keyKind == KeyKind.NONE ? "It has no key." : "Its key, if any, cannot be read from its batch.";
        }
        return "Its key is " + Escapes.quoted(key) + (keyKind == KeyKind.BASE64 ? " in Base64." : ".");
    }

    /** Keeps users' text out of logs. */
    @Override
    public String toString() {
        return "message sent at " + sentAt;
    }
}
