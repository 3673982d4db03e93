package io.ackrecovery.it.support;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.apache.bookkeeper.processor.RequestProcessor;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.proto.BookieRequestHandler;
import org.apache.bookkeeper.proto.BookieServer;

/** The network in front of one bookie in this JVM. The bookie stays registered whatever happens here. Thread-safe. */
public final class BookieLink {
    private volatile Duration latency;
    private final BookieLoad load = new BookieLoad();
    private volatile CompletableFuture<Void> passable = CompletableFuture.completedFuture(null);
    private volatile boolean cut;
    private volatile LongFunction<Duration> readDelay = ledger -> Duration.ZERO;

    BookieLink(Duration latency) {
        this.latency = latency;
    }

    /** To be repeated after each start of the bookie. */
    void attach(BookieServer bookie) throws ReflectiveOperationException {
        intercept(bookie, this::onCall);
        load.attach(bookie);
    }

    BookieLoad load() {
        return load;
    }

    /** Applies to existing and new connections. Has no effect if the bookie's requests are already intercepted. */
    public static void intercept(BookieServer bookie, Interception.Around around) throws ReflectiveOperationException {
        Object server = Interception.field(BookieServer.class, "nettyServer", bookie);
        if (Proxy.isProxyClass(Interception.field(server.getClass(), "requestProcessor", server)
                .getClass())) {
            return;
        }
        Interception.wrapField(server.getClass(), "requestProcessor", server, around);
        Object wrapped = Interception.field(server.getClass(), "requestProcessor", server);
        for (Channel channel : (ChannelGroup) Interception.field(server.getClass(), "allChannels", server)) {
            BookieRequestHandler handler = channel.pipeline().get(BookieRequestHandler.class);
            if (handler != null) {
                Interception.setField(BookieRequestHandler.class, "requestProcessor", handler, wrapped);
            }
        }
    }

    void setLatency(Duration next) {
        latency = next;
    }

    void delayReads(LongFunction<Duration> byLedger) {
        readDelay = byLedger;
    }

    void hang() {
        passable = new CompletableFuture<>();
    }

    void cut() {
        cut = true;
    }

    void heal() {
        cut = false;
        passable.complete(null);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // The client notices a request that is not answered.
    private Object onCall(Object real, Method method, Object[] arguments) throws Throwable {
        if (!method.getName().equals("processRequest")) {
            return Interception.proceed(real, method, arguments);
        }
        BookieRequestHandler connection = (BookieRequestHandler) arguments[1];
        if (cut) {
            connection.ctx().close();
        }
        // Also after a cut: the bookie releases the request's buffer, and its response is lost.
        Runnable process = () -> ((RequestProcessor) real).processRequest(arguments[0], connection);
        load.onRequest(arguments[0], connection.ctx().channel());
        Duration more = arguments[0] instanceof BookieProtocol.ReadRequest read
                ? readDelay.apply((Long) Interception.field(BookieProtocol.Request.class, "ledgerId", read))
                : Duration.ZERO;
        passable.thenRun(() ->
                connection.ctx().executor().schedule(process, latency.plus(more).toNanos(), TimeUnit.NANOSECONDS));
        return null;
    }
}
