package io.ackrecovery.pulsar.checkpoint;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedCursorMXBean;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;

/** The cursor of a subscription on ledger 1 of a topic. It never stores itself. */
final class FakeCursor {
    final Map<Long, long[]> ackSets = new HashMap<>();
    long markDelete = -1;
    boolean isClosed;

    ManagedCursor cursor() {
        ManagedLedger topic = proxy(
                ManagedLedger.class,
                (self, method, arguments) -> PositionFactory.create(
                        1, method.getName().equals("getPreviousPosition") ? entry(arguments) - 1 : 1_000_000));
        return proxy(ManagedCursor.class, (self, method, arguments) -> switch (method.getName()) {
            case "getMarkDeletedPosition", "getPersistentMarkDeletedPosition" -> PositionFactory.create(1, markDelete);
            case "isMessageDeleted" -> entry(arguments) <= markDelete;
            case "getBatchPositionAckSet" -> ackSets.get(entry(arguments));
            case "getManagedLedger" -> topic;
            case "getStats" -> proxy(ManagedCursorMXBean.class, (stats, getter, none) -> 0L);
            case "isClosed" -> isClosed;
            default -> null;
        });
    }

    private static long entry(Object[] arguments) {
        return ((Position) arguments[0]).getEntryId();
    }

    static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }
}
