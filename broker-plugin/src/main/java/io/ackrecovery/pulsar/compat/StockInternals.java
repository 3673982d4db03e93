package io.ackrecovery.pulsar.compat;

import io.netty.buffer.ByteBuf;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.common.util.OrderedScheduler;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieClient;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.recover.TransactionRecoverTrackerImpl;
import org.apache.pulsar.client.admin.PulsarAdminBuilder;
import org.apache.pulsar.client.admin.internal.PulsarAdminImpl;
import org.apache.pulsar.client.admin.internal.http.AsyncHttpConnector;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.DisabledTxnLogBufferedWriterMetricsStats;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterMetricsStats;
import org.jspecify.annotations.Nullable;

/** Accesses each {@link Member} that needs reflection. Throws {@link IllegalStateException} if Pulsar lacks it. */
@SuppressWarnings("unchecked") // Compatibility has compared the type arguments.
public final class StockInternals {

    private static final Compatibility PULSAR = Compatibility.ofBroker();

    private StockInternals() {}

    /** The broker's metrics for batched writes to pending-ack logs; disabled ones if that feature is off. */
    public static TxnLogBufferedWriterMetricsStats writerMetrics() {
        return metrics(Member.WRITER_METRICS);
    }

    /** Like {@link #writerMetrics()}, for the logs of transaction coordinators. */
    public static TxnLogBufferedWriterMetricsStats coordinatorWriterMetrics() {
        return metrics(Member.COORDINATOR_WRITER_METRICS);
    }

    private static TxnLogBufferedWriterMetricsStats metrics(Member field) {
        return PULSAR.supports(field.feature)
                ? (TxnLogBufferedWriterMetricsStats) read(field, null)
                : DisabledTxnLogBufferedWriterMetricsStats.DISABLED_BUFFERED_WRITER_METRICS;
    }

    /** Pulsar closes it only if the cursor and the managed ledger close without a failure. */
    public static TxnLogBufferedWriter<?> writer(MLPendingAckStore store) {
        return (TxnLogBufferedWriter<?>) read(Member.WRITER, store);
    }

    /** The number of records since the last entry in the store's trim index. */
    public static AtomicLong indexLag(MLPendingAckStore store) {
        return (AtomicLong) read(Member.INDEX_LAG, store);
    }

    /** Maps a topic position to the log position up to which the store trims once the former is mark-deleted. */
    public static Map<Position, Position> trimIndex(MLPendingAckStore store) {
        return (Map<Position, Position>) read(Member.TRIM_INDEX, store);
    }

    /** Sets the key of the next entry in the trim index. Call this before the first append. */
    public static void setMaxAckPosition(MLPendingAckStore store, Position highest) {
        write(Member.MAX_ACK_POSITION, store, highest);
    }

    /** Sets the {@link #indexLag} at which the trim index gets its next entry. */
    public static void setMaxIndexLag(MLPendingAckStore store, long records) {
        write(Member.MAX_INDEX_LAG, store, records);
    }

    /** The name of the broker's method that sends a commit or abort to topics. Needs {@link Feature#GIVEN_UP_END}. */
    public static String endAttemptMethod() {
        return ((Method) PULSAR.get(Member.END_ATTEMPT)).getName();
    }

    /** Whether {@link #individualAcks}, {@link #cumulativeAck} and {@link #ongoingTransactions} work. */
    public static boolean showsOpenTransactions() {
        return Stream.of(Member.INDIVIDUAL_ACKS, Member.CUMULATIVE_ACK, Member.ONGOING_TRANSACTIONS)
                .allMatch(member -> PULSAR.supports(member.feature));
    }

    /** The individual acknowledgements of the open transactions. Consistent only under the lock of the handle. */
    public static Map<TxnID, Map<Position, Position>> individualAcks(PendingAckHandleImpl handle) {
        // The handle creates the map with the first one.
        Object acks = readNullable(Member.INDIVIDUAL_ACKS, handle);
        return acks == null ? Map.of() : (Map<TxnID, Map<Position, Position>>) acks;
    }

    /** Whether {@link #isCleaningUp} and {@link #individualAcks} work. */
    public static boolean canKeepAcks() {
        return PULSAR.supports(Member.CLEAN_UP.feature) && PULSAR.supports(Member.INDIVIDUAL_ACKS.feature);
    }

    /** True from a low-water mark's abort of a transaction until its answer, and for an instant after each end. */
    public static boolean isCleaningUp(PendingAckHandleImpl handle) {
        return ((Semaphore) read(Member.CLEAN_UP, handle)).availablePermits() == 0;
    }

    /** The transaction that has acknowledged cumulatively, and up to where. */
    public static @Nullable Pair<TxnID, Position> cumulativeAck(PendingAckHandleImpl handle) {
        return (Pair<TxnID, Position>) readNullable(Member.CUMULATIVE_ACK, handle);
    }

    /** Whether Pulsar keeps consumers from the subscription, as while it deletes, unloads or resets it. */
    public static boolean isFenced(PersistentSubscription subscription) {
        return (int) read(Member.SUBSCRIPTION_FENCED, subscription) != 0;
    }

    /** Without the lock that Pulsar's getter takes. Null before the first consumer, or if that feature is off. */
    public static @Nullable Dispatcher dispatcher(PersistentSubscription subscription) {
        return PULSAR.supports(Member.DISPATCHER.feature)
                ? (Dispatcher) readNullable(Member.DISPATCHER, subscription)
                : null;
    }

    /**
     * As Pulsar's own provider does, where the setting exists. The entry cache would otherwise parse each entry as a message, and log the
     * failure.
     */
    public static void storesNoMessages(ManagedLedgerConfig log) {
        try {
            ManagedLedgerConfig.class
                    .getMethod("setPulsarMessageEntries", boolean.class)
                    .invoke(log, false);
        } catch (NoSuchMethodException earlierRelease) {
            // Its cache parses nothing.
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("cannot call setPulsarMessageEntries of ManagedLedgerConfig", failed);
        }
    }

    /** Overrules the setting for batch reads while the managed ledger is open. Does nothing if that feature is off. */
    public static void forbidBatchReads(ManagedLedger log) {
        if (PULSAR.has(Member.BATCH_READS) && log instanceof ManagedLedgerImpl) {
            write(Member.BATCH_READS, log, false);
        }
    }

    /** The broker whose coordinator is recovered. */
    public static PulsarService broker(TransactionRecoverTrackerImpl tracker) {
        return (PulsarService) read(Member.BROKER, read(Member.COORDINATORS, tracker));
    }

    /** The first message of each open transaction, oldest first. Consistent only under the lock of the buffer. */
    public static Map<TxnID, Position> ongoingTransactions(TopicTransactionBuffer buffer) {
        return (Map<TxnID, Position>) read(Member.ONGOING_TRANSACTIONS, buffer);
    }

    /** How often the maximum read position has advanced since the last snapshot. At zero, the buffer takes none. */
    public static AtomicLong changesSinceSnapshot(TopicTransactionBuffer buffer) {
        return (AtomicLong) read(Member.CHANGES_SINCE_SNAPSHOT, buffer);
    }

    /**
     * The abort markers by whose ledgers Pulsar decides what to forget: of each abort, or of the last one in each
     * segment. Empty if that feature is off. Use it only while nothing changes the processor.
     *
     * @param processor an {@code AbortedTxnProcessor}, to which only one provider may link
     */
    public static Collection<Position> abortMarkers(Object processor) {
        if (!PULSAR.supports(Feature.ABORTS_OF_LOST_LEDGERS)) {
            return List.of();
        }
        return has(Member.SEGMENT_MARKERS, processor)
                ? ((Map<Position, TxnID>) read(Member.SEGMENT_MARKERS, processor)).keySet()
                : ((Map<TxnID, Position>) read(Member.ABORT_MARKERS, processor)).values();
    }

    /** Whether all threads share one table of snapshots. Later releases have one for each thread. */
    public static boolean hasOneSnapshotTable() {
        return PULSAR.has(Member.SNAPSHOT_TABLE);
    }

    /**
     * With {@link #hasOneSnapshotTable}, the snapshots that this service has read so far, by topic.
     *
     * @param service a {@code SystemTopicTxnBufferSnapshotService}, to which only one provider may link
     */
    public static Map<String, ?> snapshots(Object service) {
        return (Map<String, ?>) read(Member.READ_SNAPSHOTS, read(Member.SNAPSHOT_TABLE, service));
    }

    /** With a table for each thread, brings that of the namespace's thread up to date, and returns its snapshots. */
    public static CompletableFuture<Map<String, ?>> latestSnapshots(
            PulsarService broker, Object service, TopicName topic) {
        Executor thread = ((OrderedScheduler) call(Member.SNAPSHOT_THREADS, broker)).chooseThread(topic.getNamespace());
        return CompletableFuture.supplyAsync(
                () -> {
                    Object table = call(Member.SNAPSHOT_TABLE_OF_THREAD, service, thread);
                    call(Member.READ_LATEST_SNAPSHOT, table, topic.toString());
                    return (Map<String, ?>) read(Member.READ_SNAPSHOTS, table);
                },
                thread);
    }

    /** The messages that wait for the recovery. The queue is its own lock. */
    public static Queue<?> waitingMessages(TopicTransactionBuffer buffer) {
        return (Queue<?>) read(Member.WAITING_MESSAGES, buffer);
    }

    /** Fails and releases a transactional message of {@link #waitingMessages}. */
    public static void fail(Object waitingMessage, Throwable failure) {
        call(Member.FAIL_WAITING_MESSAGE, waitingMessage, failure);
    }

    /**
     * Empties {@link #waitingMessages} in order: stores the plain messages, and fails the transactional ones. Hold the
     * queue's lock.
     *
     * @return false, with the queue unchanged, if it has an element of an unknown kind
     */
    public static boolean drain(Queue<?> waiting, Throwable failure) {
        if (!waiting.stream()
                .allMatch(message ->
                        has(Member.FAIL_WAITING_MESSAGE, message) || has(Member.STORE_WAITING_MESSAGE, message))) {
            return false;
        }
        while (!waiting.isEmpty()) {
            Object message = waiting.remove();
            if (has(Member.STORE_WAITING_MESSAGE, message)) {
                call(Member.STORE_WAITING_MESSAGE, message);
            } else {
                fail(message, failure);
            }
        }
        return true;
    }

    /**
     * The wrapper of Pulsar 4.2 ignores a sync, so this passes it. Not once a migration has begun, after which ZooKeeper
     * may be gone.
     */
    public static CompletableFuture<Void> sync(MetadataStore store, String path) {
        boolean wrapsSource = has(Member.SOURCE_STORE, store)
                && PULSAR.supports(Feature.METADATA_SYNC)
                && readNullable(Member.TARGET_STORE, store) == null;
        return (wrapsSource ? (MetadataStore) read(Member.SOURCE_STORE, store) : store).sync(path);
    }

    private static boolean has(Member member, Object owner) {
        return owner.getClass().getName().equals(member.owner);
    }

    /** Stores a transactional message, whether or not the buffer is ready. */
    public static CompletableFuture<Position> append(
            TopicTransactionBuffer buffer, TxnID transaction, ByteBuf message, long sequenceId) {
        return (CompletableFuture<Position>) call(Member.APPEND_TO_BUFFER, buffer, transaction, message, sequenceId);
    }

    /** A new builder with the TLS settings and credentials that the broker uses for its own admin client. */
    public static PulsarAdminBuilder adminBuilder(PulsarService broker) {
        return (PulsarAdminBuilder) call(Member.ADMIN_BUILDER, broker);
    }

    /** An admin client has no public method for other hosts and paths. */
    public static AsyncHttpConnector connector(PulsarAdminImpl admin) {
        return (AsyncHttpConnector) read(Member.ADMIN_CONNECTOR, admin);
    }

    /** The bookies to which this client is opening a connection. Takes no lock. Empty if that feature is off. */
    public static Set<BookieId> connectingTo(BookieClient client) {
        if (!PULSAR.supports(Feature.CONNECTION_DIAGNOSIS) || !has(Member.BOOKIE_POOLS, client)) {
            return Set.of();
        }
        return ((Map<BookieId, ?>) read(Member.BOOKIE_POOLS, client))
                .entrySet().stream()
                        .filter(pool -> has(Member.CONNECTIONS, pool.getValue()) && isConnecting(pool.getValue()))
                        .map(Map.Entry::getKey)
                        .collect(Collectors.toSet());
    }

    private static boolean isConnecting(Object pool) {
        return Stream.of(Member.CONNECTIONS, Member.V3_CONNECTIONS)
                .flatMap(connections -> Stream.of((Object[]) read(connections, pool)))
                .anyMatch(connection -> ((Enum<?>) read(Member.CONNECTION_STATE, connection))
                        .name()
                        .equals("CONNECTING"));
    }

    private static Object read(Member field, @Nullable Object owner) {
        return Objects.requireNonNull(readNullable(field, owner), field.declaration);
    }

    private static @Nullable Object readNullable(Member field, @Nullable Object owner) {
        try {
            return ((Field) PULSAR.get(field)).get(owner);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException("Cannot read " + field, impossible);
        }
    }

    private static void write(Member field, Object owner, Object value) {
        try {
            ((Field) PULSAR.get(field)).set(owner, value);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException("Cannot set " + field, impossible);
        }
    }

    private static Object call(Member method, Object owner, Object... arguments) {
        try {
            return ((Method) PULSAR.get(method)).invoke(owner, arguments);
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("Cannot call " + method, failed);
        }
    }
}
