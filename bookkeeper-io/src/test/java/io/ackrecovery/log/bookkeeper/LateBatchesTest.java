package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.lang.reflect.Constructor;
import org.apache.bookkeeper.proto.BookieProtocol.BatchedReadResponse;
import org.apache.bookkeeper.util.ByteBufList;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code LateBatchesIT} has the real client of each Pulsar line. */
class LateBatchesTest {

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "late, 2, 1, 0",
        "waiting for its reader or already read, 2, 2, 2",
        "being read, 2, 3, 3",
        "late in a client that releases twice, 2, 0, 0",
        "late after a decoder that retains nothing, 1, 0, 0",
        "in time after a decoder that retains nothing, 1, 1, 1"
    })
    void releasesOnlyABatchWithoutAReader(String batch, int decoded, int afterClient, int left) throws Exception {
        ByteBuf entry = Unpooled.buffer();
        ByteBufList entries = ByteBufList.get(entry);
        setReferences(entries, decoded);
        EmbeddedChannel channel = new EmbeddedChannel(new LateBatches(), new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object response) {
                setReferences(entries, afterClient);
            }
        });
        Constructor<BatchedReadResponse> response = BatchedReadResponse.class.getDeclaredConstructor(
                byte.class, int.class, long.class, long.class, long.class, ByteBufList.class);
        response.setAccessible(true);

        channel.writeInbound(response.newInstance((byte) 2, 0, 1, 0, 1, entries));

        assertThat(entries.refCnt()).as(batch).isEqualTo(left);
        assertThat(entry.refCnt()).isEqualTo(Math.min(1, left));
    }

    private static void setReferences(ByteBufList list, int count) {
        int before = list.refCnt();
        list.retain(count + 1).release(before + 1);
    }
}
