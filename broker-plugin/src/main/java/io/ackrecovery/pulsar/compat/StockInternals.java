package io.ackrecovery.pulsar.compat;

import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStoreProvider;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.recover.TransactionRecoverTrackerImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionRecoverTracker;
import org.apache.pulsar.transaction.coordinator.impl.DisabledTxnLogBufferedWriterMetricsStats;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStoreProvider;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterMetricsStats;

/**
 * Reads private fields of Pulsar's stores by reflection. Fields are found by type, so that a renamed field does not break this
 * class.
 */
public final class StockInternals {

    /** Read for each commit and abort. */
    private static final Field CUMULATIVE_ACK = field(PendingAckHandleImpl.class, Pair.class::equals);

    /** Read for each commit. */
    private static final Field INDIVIDUAL_ACKS = field(
            PendingAckHandleImpl.class, declared -> declared.getSimpleName().equals("LinkedMap"));

    private StockInternals() {}

    /** The broker's metrics for batched writes to pending-ack logs; disabled ones if it has none. */
    public static TxnLogBufferedWriterMetricsStats writerMetrics() {
        return writerMetrics(MLPendingAckStoreProvider.class);
    }

    /** Like {@link #writerMetrics()}, for the logs of transaction coordinators. */
    public static TxnLogBufferedWriterMetricsStats coordinatorWriterMetrics() {
        return writerMetrics(MLTransactionMetadataStoreProvider.class);
    }

    private static TxnLogBufferedWriterMetricsStats writerMetrics(Class<?> provider) {
        TxnLogBufferedWriterMetricsStats metrics = get(provider, TxnLogBufferedWriterMetricsStats.class, null);
        return metrics == null ? DisabledTxnLogBufferedWriterMetricsStats.DISABLED_BUFFERED_WRITER_METRICS : metrics;
    }

    /** The store's batched writer; null if there is none. Pulsar closes it only if the cursor and the managed ledger close without a failure. */
    public static TxnLogBufferedWriter<?> writer(MLPendingAckStore store) {
        return get(MLPendingAckStore.class, TxnLogBufferedWriter.class, store);
    }

    /** The number of records since the last entry in the store's trim index; null if it does not count them. */
    public static AtomicLong indexLag(MLPendingAckStore store) {
        return get(MLPendingAckStore.class, AtomicLong.class, store);
    }

    /**
     * The store's trim index. Maps a topic position to the log position up to which the store trims once the topic position is
     * mark-deleted.
     */
    @SuppressWarnings("unchecked")
    public static Map<Position, Position> trimIndex(MLPendingAckStore store) {
        Map<Position, Position> index = get(MLPendingAckStore.class, ConcurrentSkipListMap.class, store);
        return index == null ? new HashMap<>() : index;
    }

    /** The individual acknowledgements of the open transactions. The caller must hold the lock of the handle. */
    @SuppressWarnings("unchecked")
    public static Map<TxnID, Map<Position, Position>> individualAcks(PendingAckHandleImpl handle) {
        Map<TxnID, Map<Position, Position>> acks = read(INDIVIDUAL_ACKS, Map.class, handle);
        return acks == null ? Map.of() : acks;
    }

    /** Whether any transaction has acknowledged single messages since the handle was created. */
    public static boolean hadIndividualAcks(PendingAckHandleImpl handle) {
        return read(INDIVIDUAL_ACKS, Map.class, handle) != null;
    }

    /** The transaction that has acknowledged cumulatively, and up to where; null if there is none. */
    @SuppressWarnings("unchecked")
    public static Pair<TxnID, Position> cumulativeAck(PendingAckHandleImpl handle) {
        return read(CUMULATIVE_ACK, Pair.class, handle);
    }

    /** The broker whose coordinator is recovered; null if it cannot be found. */
    public static PulsarService broker(TransactionRecoverTracker tracker) {
        TransactionMetadataStoreService coordinators = tracker instanceof TransactionRecoverTrackerImpl
                ? get(TransactionRecoverTrackerImpl.class, TransactionMetadataStoreService.class, tracker)
                : null;
        return coordinators == null
                ? null
                : get(TransactionMetadataStoreService.class, PulsarService.class, coordinators);
    }

    private static <T> T get(Class<?> owner, Class<T> type, Object from) {
        return read(field(owner, type::equals), type, from);
    }

    /** The first field of such a type; null if there is none, or it is not accessible. */
    private static Field field(Class<?> owner, Predicate<Class<?>> isType) {
        return Arrays.stream(owner.getDeclaredFields())
                .filter(declared -> isType.test(declared.getType()))
                .findFirst()
                .filter(Field::trySetAccessible)
                .orElse(null);
    }

    private static <T> T read(Field field, Class<T> type, Object from) {
        try {
            return field == null ? null : type.cast(field.get(from));
        } catch (IllegalAccessException impossible) {
            throw new LinkageError("Cannot read " + field, impossible);
        }
    }
}
