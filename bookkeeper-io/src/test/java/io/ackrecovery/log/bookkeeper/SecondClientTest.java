package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.Answers;
import io.ackrecovery.log.LogPosition;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.net.BookieSocketAddress;
import org.apache.bookkeeper.proto.BookieAddressResolver;
import org.apache.bookkeeper.proto.BookieClientImpl;
import org.apache.bookkeeper.proto.PerChannelBookieClient;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Only the connections of the client for batch reads fail, after their probes have succeeded. */
class SecondClientTest {

    enum Fault {
        SILENT,
        RESET,
        REFUSED
    }

    @AutoClose
    private static RealLogs logs;

    @BeforeAll
    static void start() {
        logs = RealLogs.start();
    }

    @ParameterizedTest
    @EnumSource
    void theLogIsReadThroughTheFirstClient(Fault fault) throws Exception {
        String name = "it/ns/persistent/" + fault;
        List<LogPosition> written = logs.write(name, 1, 12);
        List<BookieId> copies = Answers.of(
                        logs.client.getLedgerMetadata(written.get(0).ledgerId()))
                .getEnsembleAt(0);
        BookKeeper second = logs.bookKeeper.newClient();
        ReadSettings settings = new ReadSettings(true, Duration.ofMinutes(1));
        try (BatchReads batches = new BatchReads(settings, () -> CompletableFuture.completedFuture(second))) {
            Answers.of(batches.prepare());
            assertThat(copies).allMatch(batches::supports);
            for (BookieId bookie : copies) {
                cause(fault, connection(second, bookie));
            }
            ReadOnlyLogs readOnly = new ReadOnlyLogs(logs.factory.getMetaStore(), logs.client, logs.config(), batches);

            assertThat(Answers.positions(Answers.readAll(Answers.of(readOnly.open(name, Set.of())))))
                    .isEqualTo(written);
            assertThat(copies).as("batches pause").anyMatch(bookie -> !batches.supports(bookie));
        }
    }

    private static PerChannelBookieClient connection(BookKeeper client, BookieId bookie) {
        CompletableFuture<PerChannelBookieClient> found = new CompletableFuture<>();
        ((BookieClientImpl) client.getClientCtx().getBookieClient())
                .lookupClient(bookie)
                .obtain((code, connection) -> found.complete(connection), 0);
        return Answers.of(found);
    }

    private static void cause(Fault fault, PerChannelBookieClient connection) throws Exception {
        Channel channel = (Channel) FieldUtils.readField(connection, "channel", true);
        if (fault == Fault.REFUSED) {
            try (ServerSocket closed = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                BookieSocketAddress unusedPort = new BookieSocketAddress("127.0.0.1", closed.getLocalPort());
                FieldUtils.writeField(
                        connection, "bookieAddressResolver", (BookieAddressResolver) id -> unusedPort, true);
            }
            channel.close().sync();
            return;
        }
        channel.pipeline().addFirst(new ChannelOutboundHandlerAdapter() {
            @Override
            public void write(ChannelHandlerContext context, Object request, ChannelPromise promise) {
                ReferenceCountUtil.release(request);
                promise.trySuccess();
                if (fault == Fault.RESET) {
                    context.channel().unsafe().close(context.voidPromise());
                }
            }
        });
    }
}
