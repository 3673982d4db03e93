package io.ackrecovery.log.bookkeeper;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.lang.reflect.Field;
import java.util.Optional;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookieClientImpl;
import org.apache.bookkeeper.proto.BookieProtocol.BatchedReadResponse;
import org.apache.bookkeeper.proto.PerChannelBookieClient;
import org.apache.bookkeeper.proto.PerChannelBookieClientPool;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Releases the response to a batch read that has timed out. The decoder of BookKeeper 4.17.2 to 4.18.2 gives a batch two
 * references, and the client releases one. A reader adds its own before that, and frees the entries. So a batch with one
 * reference left has found no reader, and would pin its direct memory for good.
 *
 * <p>A BookKeeper whose decoder gives one reference, or whose client releases both of a late batch, is left alone.
 */
final class LateBatches extends ChannelInboundHandlerAdapter {
    private static final Logger LOG = LoggerFactory.getLogger(LateBatches.class);
    private static final String NAME = "ack-recovery-late-batches";
    private static final Optional<Field> CHANNEL = findChannel();

    private static Optional<Field> findChannel() {
        try {
            Field channel = PerChannelBookieClient.class.getDeclaredField("channel");
            channel.setAccessible(true);
            return Optional.of(channel);
        } catch (NoSuchFieldException | RuntimeException otherVersion) {
            LOG.warn("Late answers to batch reads may leak direct memory with this BookKeeper", otherVersion);
            return Optional.empty();
        }
    }

    /** Call this before each batch read, because the client replaces a broken connection. May resolve a name. */
    static void watch(BookieClient client, BookieId bookie, long ledger) {
        PerChannelBookieClientPool pool = client instanceof BookieClientImpl real ? real.lookupClient(bookie) : null;
        if (pool != null) {
            pool.obtain(
                    (code, connection) -> {
                        if (code == BKException.Code.OK) {
                            watch(connection);
                        }
                    },
                    ledger);
        }
    }

    /** Never throws: the client would not send the requests that wait for this connection. */
    private static void watch(PerChannelBookieClient connection) {
        try {
            if (CHANNEL.isPresent()
                    && CHANNEL.get().get(connection) instanceof Channel channel
                    && channel.pipeline().get(NAME) == null) {
                ChannelHandlerContext client = channel.pipeline().context(connection);
                if (client != null) {
                    channel.pipeline().addBefore(client.name(), NAME, new LateBatches());
                }
            }
        } catch (IllegalAccessException | RuntimeException raced) {
            LOG.debug("The connection has closed, or another thread has added the handler", raced);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (message instanceof BatchedReadResponse batch && batch.refCnt() == 2) {
            context.fireChannelRead(batch);
            // A freed list returns to the pool of this thread, so it cannot belong to another response yet.
            if (batch.refCnt() == 1) {
                batch.release();
            }
        } else {
            context.fireChannelRead(message);
        }
    }
}
