package io.ackrecovery.log.internal.loss;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.apache.bookkeeper.client.BKException;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.bookkeeper.proto.BookieClientImpl;
import org.apache.bookkeeper.proto.BookkeeperInternalCallbacks.ReadEntryCallback;
import org.apache.bookkeeper.proto.PerChannelBookieClient;
import org.apache.bookkeeper.proto.PerChannelBookieClientPool;
import org.jspecify.annotations.Nullable;

/** Reads through the connections that each BookKeeper client has for the requests that need wire protocol 3. */
final class V3Reads {

    /** Only the BookKeeper of Pulsar 5.0.2 has the last one, which may be null. */
    private static final List<Class<?>> PARAMETERS = List.of(
            long.class,
            long.class,
            ReadEntryCallback.class,
            Object.class,
            int.class,
            byte[].class,
            boolean.class,
            Executor.class);

    private static final Optional<Method> READ =
            find(PARAMETERS).or(() -> find(PARAMETERS.subList(0, PARAMETERS.size() - 1)));

    private V3Reads() {}

    private static Optional<Method> find(List<Class<?>> parameters) {
        try {
            return Optional.of(
                    PerChannelBookieClient.class.getMethod("readEntry", parameters.toArray(Class<?>[]::new)));
        } catch (NoSuchMethodException otherVersion) {
            return Optional.empty();
        }
    }

    /** Sends the read. Returns false instead if the client is closed, or of an unknown kind or version. */
    static boolean send(
            BookieClient client,
            BookieId bookie,
            long ledger,
            long entry,
            ReadEntryCallback callback,
            int flags,
            byte @Nullable [] key) {
        PerChannelBookieClientPool pool = client instanceof BookieClientImpl real ? real.lookupClient(bookie) : null;
        if (pool == null || READ.isEmpty()) {
            return false;
        }
        Object[] arguments = Arrays.copyOf(
                new Object[] {ledger, entry, callback, null, flags, key, false},
                READ.get().getParameterCount());
        pool.obtain(
                (connected, channel) -> {
                    int code = connected == BKException.Code.OK ? invoke(channel, arguments) : connected;
                    if (code != BKException.Code.OK) {
                        callback.readEntryComplete(code, ledger, entry, null, null);
                    }
                },
                ledger,
                true);
        return true;
    }

    private static int invoke(PerChannelBookieClient channel, Object[] arguments) {
        try {
            READ.orElseThrow().invoke(channel, arguments);
            return BKException.Code.OK;
        } catch (ReflectiveOperationException failed) {
            return BKException.Code.UnexpectedConditionException;
        }
    }
}
