package io.ackrecovery.operations.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.operations.account.MessageOrigin.KeyKind;
import io.ackrecovery.operations.text.Wrapping;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.SingleMessageMetadata;
import org.apache.pulsar.common.compression.CompressionCodecProvider;
import org.apache.pulsar.common.protocol.Commands;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class MessageOriginTest {

    private final MessageMetadata metadata = new MessageMetadata()
            .setProducerName("billing")
            .setSequenceId(0)
            .setPublishTime(1000)
            .setTxnidMostBits(0)
            .setTxnidLeastBits(7);

    @Test
    void readsASingleMessage() {
        assertThat(origin(entry(Unpooled.EMPTY_BUFFER)).keyText()).isEqualTo("It has no key.");
        metadata.setPartitionKey("order-17");

        MessageOrigin origin = origin(entry(Unpooled.EMPTY_BUFFER));

        assertThat(origin)
                .isEqualTo(new MessageOrigin("billing", Instant.ofEpochSecond(1), "order-17", KeyKind.TEXT, true));
        assertThat(origin.text("t"))
                .isEqualTo("Producer 'billing' sent its first message to t at 1970-01-01T00:00:01Z.");
        assertThat(origin.toString()).doesNotContain("billing", "order-17");
    }

    @Test
    void findsTheKeyInsideABatch() {
        assertThat(origin(batch(CompressionType.NONE)).keyText()).isEqualTo("Its key is '/wA=' in Base64.");
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void aCompressedBatchShowsOnlyItsOuterKey(CompressionType compression) {
        assertThat(origin(batch(compression)).keyKind()).isEqualTo(KeyKind.UNREADABLE);

        metadata.setPartitionKey("order-17");
        assertThat(origin(batch(compression)).key()).isEqualTo("order-17");
    }

    /** The metadata has 7 bytes: a payload size, and the key "abc". */
    @ParameterizedTest
    @CsvSource({"7, TEXT", "4, UNREADABLE", "8, UNREADABLE", "0, UNREADABLE", "-1, UNREADABLE", "2147483647, UNREADABLE"
    })
    void readsNoKeyBeyondTheMetadataOfTheFirstMessage(int declaredSize, KeyKind expected) {
        metadata.setNumMessagesInBatch(1);
        ByteBuf messages =
                Unpooled.buffer().writeInt(declaredSize).writeBytes(new byte[] {0x18, 0, 0x12, 3, 'a', 'b', 'c'});

        assertThat(origin(entry(messages)).keyKind()).isEqualTo(expected);
    }

    @Test
    void doesNotDecodeAnEncryptedBatch() {
        metadata.addEncryptionKey().setKey("k").setValue(new byte[1]);

        assertThat(origin(batch(CompressionType.NONE)).keyKind()).isEqualTo(KeyKind.UNREADABLE);
    }

    @Test
    void cutsAndEscapesUsersText() {
        metadata.setProducerName("\uD83D\uDE00".repeat(5000))
                .setPartitionKey("a'\n\u001b\u202e\\ pulsar-admin topics delete t");

        MessageOrigin origin = origin(entry(Unpooled.EMPTY_BUFFER));

        assertThat(origin.producer()).isEqualTo("\uD83D\uDE00".repeat(MessageOrigin.MAX_TEXT) + "...");
        assertThat(Wrapping.lines("", 0, origin.keyText(), 12))
                .containsExactly("Its key is", "'a\\u0027\\u000a\\u001b\\u202e\\u005c pulsar-admin topics delete t'.");
    }

    @Test
    void neverThrowsForADamagedEntry() {
        for (CompressionType compression : CompressionType.values()) {
            byte[] whole = batch(compression);
            for (int seed = 0; seed < 300; seed++) {
                Random random = new Random(seed);
                byte[] damaged = Arrays.copyOf(whole, whole.length - random.nextInt(2) * random.nextInt(whole.length));
                damaged[random.nextInt(damaged.length)] = (byte) random.nextInt();
                ByteBuf entry = Unpooled.wrappedBuffer(damaged);

                MessageOrigin.of(entry);

                assertThat(entry.readerIndex())
                        .as("%s, seed %d", compression, seed)
                        .isZero();
                assertThat(entry.refCnt()).as("%s, seed %d", compression, seed).isOne();
            }
        }
    }

    /** As from a client that does not copy the first key to the batch. */
    private byte[] batch(CompressionType compression) {
        ByteBuf messages = Unpooled.buffer();
        for (String key : new String[] {"/wA=", "AAA="}) {
            Commands.serializeSingleMessageInBatchWithPayload(
                    new SingleMessageMetadata().setPartitionKey(key).setPartitionKeyB64Encoded(true),
                    Unpooled.wrappedBuffer(new byte[50]),
                    messages);
        }
        metadata.setNumMessagesInBatch(2).setCompression(compression).setUncompressedSize(messages.readableBytes());
        ByteBuf encoded =
                CompressionCodecProvider.getCompressionCodec(compression).encode(messages);
        try {
            return entry(encoded);
        } finally {
            encoded.release();
        }
    }

    private byte[] entry(ByteBuf payload) {
        ByteBuf entry = Commands.serializeMetadataAndPayload(Commands.ChecksumType.Crc32c, metadata, payload);
        try {
            return ByteBufUtil.getBytes(entry);
        } finally {
            entry.release();
        }
    }

    private static MessageOrigin origin(byte[] entry) {
        return MessageOrigin.of(Unpooled.wrappedBuffer(entry)).orElseThrow();
    }
}
