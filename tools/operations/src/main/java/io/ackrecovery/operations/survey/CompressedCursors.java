package io.ackrecovery.operations.survey;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.apache.bookkeeper.common.util.OrderedExecutor;
import org.apache.bookkeeper.mledger.impl.MetaStoreImpl;
import org.apache.bookkeeper.mledger.proto.ManagedCursorInfo;
import org.apache.bookkeeper.mledger.proto.ManagedCursorInfoMetadata;
import org.apache.pulsar.common.api.proto.CompressionType;
import org.apache.pulsar.common.compression.CompressionCodecProvider;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Reads the properties of compressed cursors, which Pulsar 5 writes by default. The superclass of Pulsar 4.2.4 releases
 * the uncompressed bytes although the parsed cursor still refers to them.
 */
final class CompressedCursors extends MetaStoreImpl {

    /** Followed by the length of a header as an int, the header, and the compressed cursor. */
    private static final short MAGIC = 0x4778;

    CompressedCursors(MetadataStore store, OrderedExecutor executor) {
        super(store, executor);
    }

    @Override
    public ManagedCursorInfo parseManagedCursorInfo(byte[] data) throws Exception {
        ByteBuf stored = Unpooled.wrappedBuffer(data);
        boolean isCompressed = data.length >= Short.BYTES && stored.readShort() == MAGIC;
        return super.parseManagedCursorInfo(isCompressed ? uncompress(stored) : data);
    }

    private static byte[] uncompress(ByteBuf stored) throws IOException {
        ManagedCursorInfoMetadata header = new ManagedCursorInfoMetadata();
        header.parseFrom(ByteBufUtil.getBytes(stored.readSlice(stored.readInt())));
        ByteBuf cursor = CompressionCodecProvider.getCompressionCodec(
                        CompressionType.valueOf(header.getCompressionType().name()))
                .decode(stored, header.getUncompressedSize());
        try {
            return ByteBufUtil.getBytes(cursor);
        } finally {
            cursor.release();
        }
    }
}
