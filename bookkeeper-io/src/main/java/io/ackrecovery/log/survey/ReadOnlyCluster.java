package io.ackrecovery.log.survey;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.RawCopy;
import io.ackrecovery.log.bookkeeper.ReadOnlyLogs;
import io.ackrecovery.log.bookkeeper.ReadSettings;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.bookkeeper.TopicApprovals;
import io.ackrecovery.log.survey.FoundLog.Subscription;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.common.util.OrderedExecutor;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.MetaStoreImpl;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;

/**
 * Read-only access to a running Pulsar cluster. Writes nothing, and neither fences nor recovers a ledger. Stages
 * complete on library threads and fail only with a {@link io.ackrecovery.log.LogException}, never wrapped.
 */
public final class ReadOnlyCluster implements AutoCloseable {

    /** Parallel reads of the metadata of topics. */
    private static final int MAX_PARALLEL = 64;

    private final MetadataStoreExtended store;
    private final BookKeeper client;
    private final boolean canBatch;
    private final Supplier<CompletableFuture<BookKeeper>> batchClient;
    private final OrderedExecutor executor;
    private final StoredMetadata stored;
    private final BufferSnapshots snapshots;
    private final List<AutoCloseable> parts;
    private final Queue<BatchReads> allBatches = new ConcurrentLinkedQueue<>();

    ReadOnlyCluster(
            MetadataStoreExtended store,
            BookKeeper client,
            boolean canBatch,
            Supplier<CompletableFuture<BookKeeper>> batchClient,
            ManagedLedgerConfig config,
            List<AutoCloseable> parts) {
        this.store = store;
        this.client = client;
        this.canBatch = canBatch;
        this.batchClient = batchClient;
        this.parts = List.copyOf(parts);
        executor = OrderedExecutor.newBuilder()
                .name("ack-recovery-metadata")
                .numThreads(1)
                .build();
        stored = new StoredMetadata(new MetaStoreImpl(store, executor), client, config);
        snapshots = new BufferSnapshots(stored);
    }

    /**
     * Connects to the metadata store and creates a BookKeeper client. Fails with {@link
     * io.ackrecovery.log.LogUnavailable} if the metadata store does not answer in time, and with {@link
     * io.ackrecovery.log.LogRefused} if it does not belong to a Pulsar cluster.
     */
    public static CompletionStage<ReadOnlyCluster> connect(ClusterAddress address) {
        return ClusterConnection.to(address);
    }

    /**
     * Opens the logs of this Pulsar cluster through {@link ReadOnlyLogs}.
     *
     * @param reads how to read; batch reads are disabled if the client settings do not allow them
     */
    public PendingAckLogs logs(ReadSettings reads) {
        ReadSettings allowed = canBatch ? reads : reads.withoutBatches();
        BatchReads batches = new BatchReads(allowed, batchClient);
        allBatches.add(batches);
        PendingAckLogs logs = new ReadOnlyLogs(stored, batches, snapshots);
        TopicApprovals approvals = new TopicApprovals(store);
        return (name, abandoned) -> LogKind.of(name) == LogKind.TRANSACTION_BUFFER
                ? Stages.classified(
                        logs.open(name, abandoned).thenCompose(topic -> approvals.confirmed(topic, stored.metaStore())),
                        FailureContext.of(name, "open"))
                : logs.open(name, abandoned);
    }

    /** All matching logs of these kinds, ordered by name. Omits topics that never had a transaction. */
    public CompletionStage<List<FoundLog>> find(LogFilter filter, Set<LogKind> kinds) {
        return Stages.classified(
                Stages.call(() -> new LogDirectory(store, filter).find(kinds))
                        .thenCompose(found -> Stages.forEach(found, MAX_PARALLEL, this::isUsed)
                                .thenApply(used -> IntStream.range(0, found.size())
                                        .filter(used::get)
                                        .mapToObj(found::get)
                                        .toList())),
                new FailureContext("cannot list the managed ledgers", null, null));
    }

    private CompletableFuture<Boolean> isUsed(FoundLog log) {
        return log.kind() == LogKind.TRANSACTION_BUFFER
                ? snapshots.hasTransactions(LogKind.topicOf(log.name()))
                : CompletableFuture.completedFuture(true);
    }

    /** The log with this name; empty if there is none. */
    public CompletionStage<Optional<FoundLog>> find(String log) {
        return Stages.classified(
                Stages.call(() -> new LogDirectory(store, LogFilter.ALL).find(log)),
                FailureContext.of(log, "find its managed ledger"));
    }

    /**
     * The possible names of a subscription's pending-ack log: the one that brokers since Pulsar 4.2 choose, and the one
     * that Pulsar 4.0 chooses if it is different. That depends on the characters in the subscription's name.
     *
     * @throws IllegalArgumentException if the topic name is invalid
     */
    public static List<String> logNames(String topic, String subscription) {
        return LogDirectory.names(topic, subscription);
    }

    /**
     * The name of the log with the transactions in a topic.
     *
     * @throws IllegalArgumentException if the topic name is invalid
     */
    public static String logName(String topic) {
        return LogKind.bufferOf(TopicName.get(topic).getPersistenceNamingEncoding());
    }

    /**
     * Reads the metadata of one log. Also fails with {@link io.ackrecovery.log.LogUnavailable} if the log does not
     * exist.
     */
    public CompletionStage<LogSurvey> survey(String log, Optional<Subscription> subscription) {
        return Stages.classified(
                Stages.call(() -> new Surveyor(stored).survey(log, subscription)),
                FailureContext.of(log, "read its metadata"));
    }

    /** Reads one entry of any ledger. */
    public CompletionStage<LogEntry> entry(LogPosition position) {
        LogGap entry = new LogGap(position, position.next(), 1);
        return Stages.classified(
                Stages.call(() -> stored.entry(position)), new FailureContext("cannot read " + entry, entry, entry));
    }

    /**
     * Reads one entry from each of its bookies. The bytes include the header and digest of BookKeeper, both unchecked.
     */
    public CompletionStage<List<RawCopy>> copies(LogPosition position) {
        return Stages.classified(
                Stages.call(() -> RawCopy.of(client, position)),
                new FailureContext("cannot read the copies of entry " + position, null, null));
    }

    /** May block for several seconds. */
    @Override
    public void close() {
        allBatches.forEach(Stages::closeQuietly);
        Stages.closeQuietly(client);
        parts.forEach(Stages::closeQuietly);
        Stages.closeQuietly(executor::shutdownNow);
    }
}
