package io.ackrecovery.pulsar.checkpoint;

import com.google.common.collect.Maps;
import com.google.common.collect.Range;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;

/** The cursor of a subscription on ledger 1 of a topic. */
final class FakeCursor {
    final Map<Long, long[]> ackSets = new TreeMap<>();
    long markDelete = -1;
    boolean isClosed;
    boolean hasBatchIndexes = true;
    LongSupplier persisted = () -> markDelete;
    private final BitSet deleted = new BitSet();

    /** @param ackSet null or empty for the whole entry */
    void delete(long entry, long... ackSet) {
        if (isDeleted(entry)) {
            return;
        }
        BitSet left = ackSet == null ? new BitSet() : BitSet.valueOf(ackSet);
        left.and(BitSet.valueOf(ackSets.getOrDefault(entry, left.toLongArray())));
        if (left.isEmpty()) {
            deleted.set((int) entry);
            deleteUpTo(markDelete);
        } else if (hasBatchIndexes) {
            ackSets.put(entry, left.toLongArray());
        }
    }

    void deleteUpTo(long entry) {
        markDelete = deleted.nextClearBit((int) Math.max(entry, markDelete) + 1) - 1L;
        deleted.clear(0, (int) markDelete + 1);
        ackSets.keySet().removeIf(this::isDeleted);
    }

    void seek(long entry) {
        markDelete = entry - 1;
        deleted.clear();
        ackSets.clear();
    }

    FakeCursor copy() {
        FakeCursor copy = new FakeCursor();
        copy.ackSets.putAll(ackSets);
        copy.deleted.or(deleted);
        copy.markDelete = markDelete;
        copy.hasBatchIndexes = hasBatchIndexes;
        return copy;
    }

    private boolean isDeleted(long entry) {
        return entry <= markDelete || deleted.get((int) entry);
    }

    @Override
    public String toString() {
        return "up to " + markDelete + ", " + deleted + ", all but " + Maps.transformValues(ackSets, BitSet::valueOf);
    }

    ManagedCursor cursor() {
        ManagedLedger topic = proxy(
                ManagedLedger.class,
                (self, method, arguments) -> PositionFactory.create(
                        1, method.getName().equals("getPreviousPosition") ? entry(arguments) - 1 : 1_000_000));
        return proxy(ManagedCursor.class, (self, method, arguments) -> switch (method.getName()) {
            case "getPersistentMarkDeletedPosition" -> PositionFactory.create(1, persisted.getAsLong());
            case "getLastIndividualDeletedRange" ->
                deleted.isEmpty() ? null : Range.singleton(PositionFactory.create(1, deleted.length() - 1));
            case "getMarkDeletedPosition" -> PositionFactory.create(1, markDelete);
            case "isMessageDeleted" -> isDeleted(entry(arguments));
            case "getBatchPositionAckSet" -> ackSets.get(entry(arguments));
            case "getManagedLedger" -> topic;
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
