package io.ackrecovery.pulsar.compat;

import static io.ackrecovery.pulsar.compat.Feature.BUFFER_RECOVERY;
import static io.ackrecovery.pulsar.compat.Feature.CHECKPOINTS;
import static io.ackrecovery.pulsar.compat.Feature.COORDINATOR_METRICS;
import static io.ackrecovery.pulsar.compat.Feature.COORDINATOR_RECOVERY;
import static io.ackrecovery.pulsar.compat.Feature.DISPATCHER_DIAGNOSIS;
import static io.ackrecovery.pulsar.compat.Feature.GATHERING;
import static io.ackrecovery.pulsar.compat.Feature.PENDING_ACK_METRICS;
import static io.ackrecovery.pulsar.compat.Feature.PENDING_ACK_RECOVERY;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.client.admin.PulsarAdminBuilder;
import org.apache.pulsar.client.admin.internal.http.AsyncHttpConnector;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterMetricsStats;

/** The members of Pulsar that the plug-in uses and that are not public, or whose type differs between the lines. */
enum Member {
    CUMULATIVE_ACK(PENDING_ACK_RECOVERY, Owner.HANDLE, "Pair<TxnID, Position> cumulativeAckOfTransaction", Pair.class),
    WRITER(
            PENDING_ACK_RECOVERY,
            Owner.STORE,
            "TxnLogBufferedWriter<PendingAckMetadataEntry> bufferedWriter",
            TxnLogBufferedWriter.class),
    TRIM_INDEX(
            PENDING_ACK_RECOVERY,
            Owner.STORE,
            "ConcurrentSkipListMap<Position, Position> pendingAckLogIndex",
            Map.class),
    INDEX_LAG(PENDING_ACK_RECOVERY, Owner.STORE, "AtomicLong currentIndexLag", AtomicLong.class),
    MAX_INDEX_LAG(PENDING_ACK_RECOVERY, Owner.STORE, "long maxIndexLag", long.class),
    MAX_ACK_POSITION(PENDING_ACK_RECOVERY, Owner.STORE, "Position maxAckPosition", Position.class),
    INDIVIDUAL_ACKS(
            CHECKPOINTS,
            Owner.HANDLE,
            "LinkedMap<TxnID, HashMap<Position, Position>> individualAckOfTransaction",
            Map.class),
    WRITER_METRICS(
            PENDING_ACK_METRICS,
            Owner.STORE_PROVIDER,
            "static TxnLogBufferedWriterMetricsStats bufferedWriterMetrics",
            TxnLogBufferedWriterMetricsStats.class),

    ADMIN_BUILDER(GATHERING, Owner.BROKER, "getCreateAdminClientBuilder()", PulsarAdminBuilder.class),
    ADMIN_CONNECTOR(GATHERING, Owner.ADMIN, "AsyncHttpConnector asyncHttpConnector", AsyncHttpConnector.class),

    DISPATCHER(DISPATCHER_DIAGNOSIS, Owner.SUBSCRIPTION, "Dispatcher dispatcher", Dispatcher.class),

    COORDINATORS(
            COORDINATOR_RECOVERY,
            Owner.TRACKER,
            "TransactionMetadataStoreService transactionMetadataStoreService",
            TransactionMetadataStoreService.class),
    BROKER(COORDINATOR_RECOVERY, Owner.COORDINATORS, "PulsarService pulsarService", PulsarService.class),
    COORDINATOR_WRITER_METRICS(
            COORDINATOR_METRICS,
            Owner.COORDINATOR_PROVIDER,
            "static TxnLogBufferedWriterMetricsStats bufferedWriterMetrics",
            TxnLogBufferedWriterMetricsStats.class),

    ONGOING_TRANSACTIONS(BUFFER_RECOVERY, Owner.BUFFER, "LinkedMap<TxnID, Position> ongoingTxns", Map.class),
    CHANGES_SINCE_SNAPSHOT(BUFFER_RECOVERY, Owner.BUFFER, "AtomicLong changeMaxReadPositionCount", AtomicLong.class),
    WAITING_MESSAGES(
            BUFFER_RECOVERY,
            Owner.BUFFER,
            "LinkedList<PendingAppendingTxnBufferTask> pendingAppendingTxnBufferTasks",
            Queue.class),
    FAIL_WAITING_MESSAGE(BUFFER_RECOVERY, Owner.WAITING_MESSAGE, "fail(Throwable)", void.class),
    BUFFER_CONSTRUCTOR(
            BUFFER_RECOVERY,
            Owner.BUFFER,
            "TopicTransactionBuffer(PersistentTopic, AbortedTxnProcessor, SnapshotType)",
            void.class),
    UPDATE_MAX_READ_POSITION(BUFFER_RECOVERY, Owner.BUFFER, "updateMaxReadPosition(Position, boolean)", void.class),
    APPEND_TO_BUFFER(
            BUFFER_RECOVERY, Owner.BUFFER, "internalAppendBufferToTxn(TxnID, ByteBuf, long)", CompletableFuture.class);

    private static final class Owner {
        static final String BROKER = "org.apache.pulsar.broker.PulsarService";
        static final String ADMIN = "org.apache.pulsar.client.admin.internal.PulsarAdminImpl";
        static final String TRANSACTION = "org.apache.pulsar.broker.transaction.";
        static final String HANDLE = TRANSACTION + "pendingack.impl.PendingAckHandleImpl";
        static final String STORE = TRANSACTION + "pendingack.impl.MLPendingAckStore";
        static final String STORE_PROVIDER = STORE + "Provider";
        static final String TRACKER = TRANSACTION + "recover.TransactionRecoverTrackerImpl";
        static final String BUFFER = TRANSACTION + "buffer.impl.TopicTransactionBuffer";
        static final String WAITING_MESSAGE = BUFFER + "$PendingAppendingTxnBufferTask";
        static final String SUBSCRIPTION = "org.apache.pulsar.broker.service.persistent.PersistentSubscription";
        static final String COORDINATORS = "org.apache.pulsar.broker.TransactionMetadataStoreService";
        static final String COORDINATOR_PROVIDER =
                "org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStoreProvider";

        private Owner() {}
    }

    final Feature feature;
    final String owner;

    /** As in Pulsar's source, without packages, access modifier and return type. */
    final String declaration;

    /** To which the plug-in casts the value or result. */
    final Class<?> type;

    Member(Feature feature, String owner, String declaration, Class<?> type) {
        this.feature = feature;
        this.owner = owner;
        this.declaration = declaration;
        this.type = type;
    }

    /** Whether our class in Pulsar's package calls it without reflection, so that it must not be private. */
    boolean isLinked() {
        return this == BUFFER_CONSTRUCTOR || this == UPDATE_MAX_READ_POSITION || this == APPEND_TO_BUFFER;
    }

    @Override
    public String toString() {
        return "`" + declaration + "` in `" + owner.substring(owner.lastIndexOf('.') + 1) + "`";
    }
}
