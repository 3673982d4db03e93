package io.ackrecovery.pulsar.compat;

import static io.ackrecovery.pulsar.compat.Feature.ABORTS_OF_LOST_LEDGERS;
import static io.ackrecovery.pulsar.compat.Feature.BUFFER_RECOVERY;
import static io.ackrecovery.pulsar.compat.Feature.CHECKPOINTS;
import static io.ackrecovery.pulsar.compat.Feature.CONNECTION_DIAGNOSIS;
import static io.ackrecovery.pulsar.compat.Feature.COORDINATOR_METRICS;
import static io.ackrecovery.pulsar.compat.Feature.COORDINATOR_RECOVERY;
import static io.ackrecovery.pulsar.compat.Feature.DISPATCHER_DIAGNOSIS;
import static io.ackrecovery.pulsar.compat.Feature.GATHERING;
import static io.ackrecovery.pulsar.compat.Feature.GIVEN_UP_END;
import static io.ackrecovery.pulsar.compat.Feature.KEEPING_ACKS;
import static io.ackrecovery.pulsar.compat.Feature.LASTING_SINGLE_READS;
import static io.ackrecovery.pulsar.compat.Feature.METADATA_SYNC;
import static io.ackrecovery.pulsar.compat.Feature.PENDING_ACK_METRICS;
import static io.ackrecovery.pulsar.compat.Feature.PENDING_ACK_RECOVERY;
import static io.ackrecovery.pulsar.compat.Feature.SHARED_SNAPSHOT_READS;
import static io.ackrecovery.pulsar.compat.Feature.SNAPSHOT_AFTER_REPLAY;
import static io.ackrecovery.pulsar.compat.Feature.STORING_WHILE_STOPPED;

import java.lang.reflect.Type;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.bookkeeper.common.util.OrderedScheduler;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.net.BookieId;
import org.apache.commons.lang3.reflect.TypeLiteral;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.client.admin.PulsarAdminBuilder;
import org.apache.pulsar.client.admin.internal.http.AsyncHttpConnector;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterMetricsStats;

/** The members of Pulsar that the plug-in uses and that are not public, or whose type differs between the lines. */
@SuppressWarnings("ImmutableEnumChecker") // The JDK's types are immutable.
enum Member {
    CUMULATIVE_ACK(
            PENDING_ACK_RECOVERY,
            Owner.HANDLE,
            "cumulativeAckOfTransaction",
            new TypeLiteral<Pair<TxnID, Position>>() {}.getType()),
    WRITER(PENDING_ACK_RECOVERY, Owner.STORE, "bufferedWriter", TxnLogBufferedWriter.class),
    TRIM_INDEX(
            PENDING_ACK_RECOVERY,
            Owner.STORE,
            "pendingAckLogIndex",
            new TypeLiteral<ConcurrentNavigableMap<Position, Position>>() {}.getType()),
    INDEX_LAG(PENDING_ACK_RECOVERY, Owner.STORE, "currentIndexLag", AtomicLong.class),
    MAX_INDEX_LAG(PENDING_ACK_RECOVERY, Owner.STORE, "maxIndexLag", long.class),
    MAX_ACK_POSITION(PENDING_ACK_RECOVERY, Owner.STORE, "maxAckPosition", Position.class),
    SUBSCRIPTION_FENCED(PENDING_ACK_RECOVERY, Owner.SUBSCRIPTION, "isFenced", int.class),
    INDIVIDUAL_ACKS(
            CHECKPOINTS,
            Owner.HANDLE,
            "individualAckOfTransaction",
            new TypeLiteral<Map<TxnID, ? extends Map<Position, Position>>>() {}.getType()),
    CLEAN_UP(KEEPING_ACKS, Owner.HANDLE, "handleLowWaterMark", Semaphore.class),
    WRITER_METRICS(
            PENDING_ACK_METRICS,
            Owner.STORE_PROVIDER,
            "static bufferedWriterMetrics",
            TxnLogBufferedWriterMetricsStats.class),

    ADMIN_BUILDER(GATHERING, Owner.BROKER, "getCreateAdminClientBuilder()", PulsarAdminBuilder.class),
    ADMIN_CONNECTOR(GATHERING, Owner.ADMIN, "asyncHttpConnector", AsyncHttpConnector.class),

    DISPATCHER(DISPATCHER_DIAGNOSIS, Owner.SUBSCRIPTION, "dispatcher", Dispatcher.class),

    BOOKIE_POOLS(
            CONNECTION_DIAGNOSIS, Owner.BOOKIE_CLIENT, "channels", new TypeLiteral<Map<BookieId, ?>>() {}.getType()),
    CONNECTIONS(CONNECTION_DIAGNOSIS, Owner.BOOKIE_POOL, "clients", Object[].class),
    V3_CONNECTIONS(CONNECTION_DIAGNOSIS, Owner.BOOKIE_POOL, "clientsV3Enforced", Object[].class),
    CONNECTION_STATE(CONNECTION_DIAGNOSIS, Owner.CONNECTION, "state", Enum.class),

    COORDINATORS(
            COORDINATOR_RECOVERY,
            Owner.TRACKER,
            "transactionMetadataStoreService",
            TransactionMetadataStoreService.class),
    BROKER(COORDINATOR_RECOVERY, Owner.COORDINATORS, "pulsarService", PulsarService.class),
    /** {@code TransactionReader} looks for its name on the stack. */
    END_ATTEMPT(GIVEN_UP_END, Owner.COORDINATORS, "endTxnInTransactionBuffer(TxnID, int)", CompletableFuture.class),
    SOURCE_STORE(METADATA_SYNC, Owner.DUAL_STORE, "sourceStore", MetadataStoreExtended.class),
    TARGET_STORE(METADATA_SYNC, Owner.DUAL_STORE, "targetStore", MetadataStoreExtended.class),
    COORDINATOR_WRITER_METRICS(
            COORDINATOR_METRICS,
            Owner.COORDINATOR_PROVIDER,
            "static bufferedWriterMetrics",
            TxnLogBufferedWriterMetricsStats.class),

    ONGOING_TRANSACTIONS(
            BUFFER_RECOVERY, Owner.BUFFER, "ongoingTxns", new TypeLiteral<Map<TxnID, Position>>() {}.getType()),
    CHANGES_SINCE_SNAPSHOT(SNAPSHOT_AFTER_REPLAY, Owner.BUFFER, "changeMaxReadPositionCount", AtomicLong.class),
    ABORT_MARKERS(
            ABORTS_OF_LOST_LEDGERS,
            Owner.SINGLE_PROCESSOR,
            "aborts",
            new TypeLiteral<Map<TxnID, Position>>() {}.getType()),
    SEGMENT_MARKERS(
            ABORTS_OF_LOST_LEDGERS,
            Owner.SEGMENT_PROCESSOR,
            "segmentIndex",
            new TypeLiteral<Map<Position, TxnID>>() {}.getType()),
    SNAPSHOT_TABLE(SHARED_SNAPSHOT_READS, Owner.SNAPSHOT_SERVICE, "tableView", Object.class),
    SNAPSHOT_THREADS(
            SHARED_SNAPSHOT_READS,
            Owner.BROKER,
            "getTransactionSnapshotRecoverExecutorProvider()",
            OrderedScheduler.class),
    SNAPSHOT_TABLE_OF_THREAD(
            SHARED_SNAPSHOT_READS, Owner.SNAPSHOT_SERVICE, "getTableView(ScheduledExecutorService)", Object.class),
    READ_LATEST_SNAPSHOT(SHARED_SNAPSHOT_READS, Owner.SNAPSHOT_TABLE, "readLatest(String)", Object.class),
    READ_SNAPSHOTS(
            SHARED_SNAPSHOT_READS, Owner.SNAPSHOT_TABLE, "snapshots", new TypeLiteral<Map<String, ?>>() {}.getType()),
    WAITING_MESSAGES(STORING_WHILE_STOPPED, Owner.BUFFER, "pendingAppendingTxnBufferTasks", Queue.class),
    FAIL_WAITING_MESSAGE(STORING_WHILE_STOPPED, Owner.WAITING_MESSAGE, "fail(Throwable)", void.class),
    STORE_WAITING_MESSAGE(STORING_WHILE_STOPPED, Owner.WAITING_PLAIN_MESSAGE, "addEntry()", void.class),
    APPEND_TO_BUFFER(
            STORING_WHILE_STOPPED,
            Owner.BUFFER,
            "internalAppendBufferToTxn(TxnID, ByteBuf, long)",
            CompletableFuture.class),
    BATCH_READS(LASTING_SINGLE_READS, Owner.MANAGED_LEDGER, "batchReadSupported", boolean.class),
    BUFFER_CONSTRUCTOR(
            BUFFER_RECOVERY,
            Owner.BUFFER,
            "TopicTransactionBuffer(PersistentTopic, AbortedTxnProcessor, SnapshotType)",
            void.class),
    UPDATE_MAX_READ_POSITION(BUFFER_RECOVERY, Owner.BUFFER, "updateMaxReadPosition(Position, boolean)", void.class);

    private static final class Owner {
        static final String BROKER = "org.apache.pulsar.broker.PulsarService";
        static final String ADMIN = "org.apache.pulsar.client.admin.internal.PulsarAdminImpl";
        static final String DUAL_STORE = "org.apache.pulsar.metadata.impl.DualMetadataStore";
        static final String MANAGED_LEDGER = "org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl";
        static final String LEDGER_CONFIG = "org.apache.bookkeeper.mledger.ManagedLedgerConfig";
        static final String BOOKIE_CLIENT = "org.apache.bookkeeper.proto.BookieClientImpl";
        static final String BOOKIE_POOL = "org.apache.bookkeeper.proto.DefaultPerChannelBookieClientPool";
        static final String CONNECTION = "org.apache.bookkeeper.proto.PerChannelBookieClient";
        static final String TRANSACTION = "org.apache.pulsar.broker.transaction.";
        static final String HANDLE = TRANSACTION + "pendingack.impl.PendingAckHandleImpl";
        static final String STORE = TRANSACTION + "pendingack.impl.MLPendingAckStore";
        static final String STORE_PROVIDER = STORE + "Provider";
        static final String TRACKER = TRANSACTION + "recover.TransactionRecoverTrackerImpl";
        static final String BUFFER = TRANSACTION + "buffer.impl.TopicTransactionBuffer";
        static final String WAITING_MESSAGE = BUFFER + "$PendingAppendingTxnBufferTask";
        static final String WAITING_PLAIN_MESSAGE = BUFFER + "$PendingAddEntryTask";
        static final String SNAPSHOT_SERVICE = "org.apache.pulsar.broker.service.SystemTopicTxnBufferSnapshotService";
        static final String SNAPSHOT_TABLE = TRANSACTION + "buffer.impl.TableView";
        static final String SINGLE_PROCESSOR = TRANSACTION + "buffer.impl.SingleSnapshotAbortedTxnProcessorImpl";
        static final String SEGMENT_PROCESSOR = TRANSACTION + "buffer.impl.SnapshotSegmentAbortedTxnProcessorImpl";
        static final String SUBSCRIPTION = "org.apache.pulsar.broker.service.persistent.PersistentSubscription";
        static final String COORDINATORS = "org.apache.pulsar.broker.TransactionMetadataStoreService";
        static final String COORDINATOR_PROVIDER =
                "org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStoreProvider";

        private Owner() {}
    }

    final Feature feature;
    final String owner;

    /** As in Pulsar's source, without packages, access modifier and the type of the value or result. */
    final String declaration;

    /** As much of the value or result as the plug-in relies on. Pulsar may declare a subtype. */
    final Type type;

    Member(Feature feature, String owner, String declaration, Type type) {
        this.feature = feature;
        this.owner = owner;
        this.declaration = declaration;
        this.type = type;
    }

    /** Whether our class in Pulsar's package calls it without reflection, so that it must not be private. */
    boolean isLinked() {
        return this == BUFFER_CONSTRUCTOR || this == UPDATE_MAX_READ_POSITION;
    }

    /** Whether the plug-in sets the field, so that a subtype would not do. */
    boolean isWritten() {
        return this == MAX_INDEX_LAG || this == MAX_ACK_POSITION || this == BATCH_READS;
    }

    boolean isField() {
        return !declaration.endsWith(")");
    }

    /**
     * Only some releases let plain messages wait for a recovery, have a table of snapshots for each thread, read in
     * batches, or can migrate their metadata store. Pulsar backports such changes one by one, so each is recognized by
     * something that came with it.
     */
    boolean isNeeded(ClassLoader pulsar) {
        return switch (this) {
            case SNAPSHOT_TABLE -> !hasTableForEachThread(pulsar);
            case SNAPSHOT_THREADS, SNAPSHOT_TABLE_OF_THREAD, READ_LATEST_SNAPSHOT -> hasTableForEachThread(pulsar);
            case STORE_WAITING_MESSAGE, SOURCE_STORE, TARGET_STORE -> hasClass(pulsar, owner);
            case BATCH_READS -> hasMethod(pulsar, Owner.LEDGER_CONFIG, "isBatchReadEnabled", 0);
            default -> true;
        };
    }

    private static boolean hasTableForEachThread(ClassLoader pulsar) {
        return hasMethod(pulsar, Owner.SNAPSHOT_SERVICE, "getTableView", 1);
    }

    private static boolean hasClass(ClassLoader pulsar, String name) {
        return pulsar.getResource(name.replace('.', '/') + ".class") != null;
    }

    private static boolean hasMethod(ClassLoader pulsar, String owner, String name, int parameters) {
        try {
            return Stream.of(Class.forName(owner, false, pulsar).getMethods())
                    .anyMatch(method -> method.getName().equals(name) && method.getParameterCount() == parameters);
        } catch (ClassNotFoundException | LinkageError missing) {
            return false;
        }
    }

    @Override
    public String toString() {
        int name = declaration.lastIndexOf(' ') + 1;
        String typed = isField()
                ? declaration.substring(0, name) + Declarations.unqualified(type.getTypeName()) + " "
                        + declaration.substring(name)
                : declaration;
        return "`" + typed + "` in `" + owner.substring(owner.lastIndexOf('.') + 1) + "`";
    }
}
