package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.checkpoint.CheckpointedLog;
import io.ackrecovery.pulsar.checkpoint.LogStorage;
import io.ackrecovery.pulsar.checkpoint.ManagedLogStorage;
import io.ackrecovery.pulsar.checkpoint.TopicPositions;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.compat.TxnIds;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.store.PendingAckTarget.Appended;
import io.ackrecovery.store.checkpoint.Checkpoint;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.supervisor.policy.Ticker;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.commons.lang3.ObjectUtils;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.buffer.impl.RecentAborts;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckMetadataEntry;
import org.apache.pulsar.broker.transaction.pendingack.proto.PendingAckOp;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriter;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulsar's own pending-ack store with ten differences: an actor replays the log, checkpoints shorten it, it is trimmed without waiting for the
 * next append, each accepted cumulative acknowledgement can commit, a repeated request cannot end the next transaction, a late one cannot open an
 * aborted one again, a transaction that has ended cannot keep out others, an abort cannot block a close, a close always completes, and nothing is
 * written unless the replay has succeeded. Thread-safe where Pulsar's is.
 */
final class ActorPendingAckStore extends MLPendingAckStore {
    private static final Logger LOG = LoggerFactory.getLogger(ActorPendingAckStore.class);

    private final Ticker ticker = Ticker.system();
    private final LogParts parts;
    private final ManagedCursor subscriptionCursor;
    private final RewindGuard rewindGuard;
    private final SubscriptionLoadRequest load;
    /** This and the next two are null until the replay is requested. */
    private volatile ExecutorService handleExecutor;

    private volatile CheckpointedHandle checkpointed;
    private volatile CheckpointedLog checkpoints;
    /** A handle that has failed still runs the requests that have waited, and a closed one still commits, although it knows only a part of the log. */
    private volatile boolean isReplayed;

    private volatile boolean endingCumulative;
    /** The last cumulative acknowledgement whose commit is in the log; null if there is none. */
    private volatile Pair<TxnID, Position> committed;

    private volatile long committedAt;
    private final RecentAborts aborts;
    /** The last transaction that has kept out another one; null if there is none. This and the next two belong to the handle's thread. */
    private TxnID conflicting;

    private long conflictCheckedAt;
    private boolean warnedOfMixing;
    private final AtomicBoolean askingCoordinator = new AtomicBoolean();
    private final AtomicReference<TopicPosition> highestAcked = new AtomicReference<>(TopicPosition.EARLIEST);

    ActorPendingAckStore(LogParts parts, SubscriptionLoadRequest load) {
        this(
                parts,
                load,
                load.subscription().broker(),
                load.subscription().subscription().getCursor());
    }

    private ActorPendingAckStore(
            LogParts parts, SubscriptionLoadRequest load, PulsarService pulsar, ManagedCursor subscriptionCursor) {
        super(
                parts.managedLedger(),
                parts.cursor(),
                subscriptionCursor,
                pulsar.getConfiguration().getTransactionPendingAckLogIndexMinLag(),
                writerConfig(pulsar.getConfiguration()),
                pulsar.getBrokerClientSharedTimer(),
                StockInternals.writerMetrics(),
                pulsar.getOrderedExecutor().chooseThread());
        // We do not read the log through the managed ledger, so its entries need not be cached.
        parts.cursor().setAlwaysInactive();
        this.parts = parts;
        this.subscriptionCursor = subscriptionCursor;
        rewindGuard = new RewindGuard(subscriptionCursor);
        this.load = load;
        aborts = RecentAborts.of(pulsar);
    }

    private static TxnLogBufferedWriterConfig writerConfig(ServiceConfiguration broker) {
        TxnLogBufferedWriterConfig config = new TxnLogBufferedWriterConfig();
        config.setBatchEnabled(broker.isTransactionPendingAckBatchedWriteEnabled());
        config.setBatchedWriteMaxRecords(broker.getTransactionPendingAckBatchedWriteMaxRecords());
        config.setBatchedWriteMaxSize(broker.getTransactionPendingAckBatchedWriteMaxSize());
        config.setBatchedWriteMaxDelayInMillis(broker.getTransactionPendingAckBatchedWriteMaxDelayInMillis());
        return config;
    }

    @Override
    public void replayAsync(PendingAckHandleImpl handle, ExecutorService executor) {
        handleExecutor = executor;
        checkpointed = new CheckpointedHandle(handle, subscriptionCursor);
        int maxMessageSize = load.subscription().broker().getConfiguration().getMaxMessageSize();
        LogStorage storage = new ManagedLogStorage(parts, subscriptionCursor, maxMessageSize, this::beforeTrim);
        checkpoints = load.checkpoints().newLog(storage, subscriptionCursor, checkpointed, executor);
        load.replayInto(handle, executor, this);
    }

    /**
     * Initializes the checkpoints and Pulsar's trim index after the replay. On each append the index may trim the log up to an entry, based on the highest
     * position acknowledged so far. If that ignored the replayed records, entries of open transactions would be trimmed.
     */
    void continueFrom(HandleTarget replayed) {
        checkpoints.replayed(replayed.takeHighestBatches());
        TopicPosition highest = replayed.highestAcked();
        updateHighestAcked(highest);
        Position position = PositionFactory.create(highest.ledgerId(), highest.entryId());
        if (position.compareTo(maxAckPosition) > 0) {
            maxAckPosition = position;
        }
        AtomicLong indexLag = StockInternals.indexLag(this);
        if (indexLag != null) {
            // Pulsar's replay would have indexed the others. Counting them would trim new entries earlier than it does.
            long minLag = load.subscription().broker().getConfiguration().getTransactionPendingAckLogIndexMinLag();
            indexLag.addAndGet(replayed.recordsApplied() % Math.max(1, minLag));
        }
        isReplayed = true;
    }

    /**
     * Until a transaction has acknowledged single messages, the handle reports aborts as done without its store. But the store must remember them, and
     * they must fail if the log was not replayed. So this acknowledges a message that does not exist, and aborts that. Call it on the handle's thread,
     * before the handle learns how its load has ended.
     */
    static void passAborts(PendingAckHandleImpl handle) {
        if (StockInternals.hadIndividualAcks(handle)) {
            return;
        }
        PendingAckMetadataEntry record = new PendingAckMetadataEntry()
                .setTxnidMostBits(Checkpoint.TRANSACTION.mostBits())
                .setTxnidLeastBits(Checkpoint.TRANSACTION.leastBits())
                .setAckType(AckType.Individual);
        record.addPendingAckMetadata()
                .setLedgerId(PositionFactory.LATEST.getLedgerId())
                .setEntryId(PositionFactory.LATEST.getEntryId())
                .setBatchSize(0);
        MLPendingAckReplyCallBack replayed = new MLPendingAckReplyCallBack(handle);
        replayed.handleMetadataEntry(record.setPendingAckOp(PendingAckOp.ACK));
        replayed.handleMetadataEntry(record.setPendingAckOp(PendingAckOp.ABORT));
    }

    @Override
    public CompletableFuture<Void> appendIndividualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        if (!isReplayed) {
            return refuse();
        }
        if (aborts.contains(txn)) {
            return releaseLate(txn);
        }
        positions.forEach(position -> updateHighestAcked(position.getLeft()));
        return releaseIfAborted(
                txn, checkLogOnFailure(checkpoints.append(() -> super.appendIndividualAck(txn, positions))));
    }

    @Override
    public CompletableFuture<Void> appendCumulativeAck(TxnID txn, Position position) {
        if (!isReplayed) {
            return refuse();
        }
        if (aborts.contains(txn)) {
            return releaseLate(txn);
        }
        if (isStoringMarkDelete()) {
            // The handle would refuse this one.
            return CompletableFuture.supplyAsync(
                            () -> appendCumulativeAck(txn, position),
                            CompletableFuture.delayedExecutor(100, TimeUnit.MILLISECONDS, handleExecutor))
                    .thenCompose(Function.identity());
        }
        releaseEnded(txn);
        if (checkpointed.refusesCumulative(txn, position, endingCumulative)) {
            // A replay with another cursor position could accept it, and keep out the real holder.
            return CompletableFuture.completedFuture(null);
        }
        updateHighestAcked(position);
        return releaseIfAborted(
                txn, checkLogOnFailure(checkpoints.append(() -> super.appendCumulativeAck(txn, position))));
    }

    /**
     * The handle refuses this transaction if another one has acknowledged cumulatively. In a log of a stock broker, that one may have ended long ago, and
     * its end may be missing or precede the acknowledgement. Then this aborts it again, and the next transaction is accepted. Called on the handle's thread.
     */
    private void releaseEnded(TxnID next) {
        Pair<TxnID, Position> held = StockInternals.cumulativeAck(checkpointed.handle());
        if (held == null
                || held.getKey().equals(next)
                || !isCheckDue(held.getKey())
                || !askingCoordinator.compareAndSet(false, true)) {
            return;
        }
        new CoordinatorQueries(load.subscription().broker())
                .hasEnded(held.getKey())
                .thenAcceptAsync(
                        ended -> {
                            if (ended && held == StockInternals.cumulativeAck(checkpointed.handle())) {
                                LOG.info(
                                        "Releasing what ended transaction {} has acknowledged: log={}",
                                        held.getKey(),
                                        load.log());
                                releaseLate(held.getKey());
                            }
                        },
                        handleExecutor)
                .whenComplete((none, failure) -> askingCoordinator.set(false));
    }

    /** Most conflicts end within moments, and each check occupies a web thread of the coordinator's broker. */
    private boolean isCheckDue(TxnID holder) {
        boolean known = holder.equals(conflicting);
        if (known
                && ticker.nanos() - conflictCheckedAt
                        < load.settings().conflictCheckInterval().toNanos()) {
            return false;
        }
        conflicting = holder;
        conflictCheckedAt = ticker.nanos();
        return known;
    }

    /** An abort during the append released nothing, because the handle holds the messages only after it. Then they are released now. */
    private CompletableFuture<Void> releaseIfAborted(TxnID txn, CompletableFuture<Void> appended) {
        appended.whenComplete((none, failure) -> {
            if (aborts.contains(txn)) {
                releaseLate(txn);
            }
        });
        return appended;
    }

    /**
     * Does not write an acknowledgement that arrived after the abort of its transaction. The handle holds the messages in any case, so this aborts the
     * transaction again. Called on the handle's thread, which does that after it has received the result.
     */
    private CompletableFuture<Void> releaseLate(TxnID txn) {
        long keepOthers = Long.MIN_VALUE;
        load.subscription()
                .subscription()
                .endTxn(txn.getMostSigBits(), txn.getLeastSigBits(), TxnAction.ABORT_VALUE, keepOthers);
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> appendCommitMark(TxnID txn, AckType ackType) {
        if (!isReplayed) {
            return refuse();
        }
        Supplier<CompletableFuture<Void>> append = () -> checkLogOnFailure(
                checkpoints.commit(TxnIds.fromPulsar(txn), () -> super.appendCommitMark(txn, ackType)));
        if (ackType != AckType.Cumulative) {
            return append.get();
        }
        return endOnce(
                () -> txn.equals(cumulativeHolder()) ? append.get().thenRun(this::commitCumulative) : repeatRequest());
    }

    /** The abort is remembered before the holder is checked, so an acknowledgement that completes meanwhile is seen here or in {@link #releaseIfAborted}. */
    @Override
    public CompletableFuture<Void> appendAbortMark(TxnID txn, AckType ackType) {
        if (!isReplayed) {
            return refuse();
        }
        Supplier<CompletableFuture<Void>> append = () ->
                checkLogOnFailure(checkpoints.abort(TxnIds.fromPulsar(txn), () -> super.appendAbortMark(txn, ackType)));
        if (ackType != AckType.Cumulative) {
            return handleLast(aborts.add(txn, () -> txn.equals(cumulativeHolder()) ? repeatRequest() : append.get()));
        }
        return endOnce(() -> aborts.add(txn, () -> cumulativeHolder() == null ? repeatRequest() : append.get()));
    }

    /**
     * The transaction that has acknowledged cumulatively; null if there is none. The handle chooses the type of a commit or abort by it, but without a
     * lock: an earlier append may have changed it on BookKeeper's thread since then.
     */
    private TxnID cumulativeHolder() {
        Pair<TxnID, Position> held = StockInternals.cumulativeAck(checkpointed.handle());
        return held == null ? null : held.getKey();
    }

    private CompletableFuture<Void> refuse() {
        return CompletableFuture.failedFuture(HandleExceptions.notReplayed(load.log()));
    }

    /** Coordinators repeat a request that fails in this way. */
    private static CompletableFuture<Void> repeatRequest() {
        return CompletableFuture.failedFuture(new ServiceUnitNotReadyException(
                "A cumulative acknowledgement is being written, committed or aborted: repeat the request"));
    }

    /**
     * After an abort, the handle locks itself, then the subscription, and then the dispatcher, which delivers the messages again. A new consumer and the
     * close of a topic lock them in the order below. With Pulsar's own store, both can wait for each other forever. The locks must surround the
     * handle's callback rather than the completion, because the handle may add the callback afterwards.
     */
    private CompletableFuture<Void> handleLast(CompletableFuture<Void> appended) {
        PersistentSubscription subscription = load.subscription().subscription();
        CompletableFuture<Void> answer = new CompletableFuture<>() {
            @Override
            public CompletableFuture<Void> thenAccept(Consumer<? super Void> callback) {
                return super.thenAccept(none -> {
                    synchronized (subscription) {
                        Dispatcher dispatcher = subscription.getDispatcher();
                        synchronized (dispatcher == null ? subscription : dispatcher) {
                            callback.accept(none);
                        }
                    }
                });
            }
        };
        Stages.forward(appended, answer);
        return answer;
    }

    /** The handle acknowledges the messages next. Since Pulsar 5.0, it keeps the acknowledgement until the mark-delete position is stored. */
    private void commitCumulative() {
        committed = StockInternals.cumulativeAck(checkpointed.handle());
        committedAt = ticker.nanos();
        checkpointed.prepareAcknowledgement(committed);
    }

    private boolean isStoringMarkDelete() {
        return committed != null
                && committed == StockInternals.cumulativeAck(checkpointed.handle())
                && ticker.nanos() - committedAt
                        < load.settings().markDeleteTimeout().toNanos();
    }

    /**
     * Coordinators repeat requests, so a transaction with a cumulative acknowledgement may be ended twice at the same time. The handle would then commit
     * or forget the acknowledgement of the next transaction, or throw an exception after which the coordinator never ends the transaction.
     * Called on the handle's thread.
     */
    private CompletableFuture<Void> endOnce(Supplier<CompletableFuture<Void>> end) {
        if (endingCumulative || isStoringMarkDelete()) {
            return repeatRequest();
        }
        endingCumulative = true;
        warnIfMixed();
        CompletableFuture<Void> answer = new CompletableFuture<>();
        CompletableFuture<Void> ended = end.get();
        ended.whenComplete((none, failure) -> {
            // In this order: the handle processes the answer before the next request may pass.
            Stages.forward(ended, answer);
            endingCumulative = false;
        });
        return answer;
    }

    /**
     * While the handle has a cumulative acknowledgement, it ignores the individual ones of transactions that end. The store cannot prevent that, because
     * it is not told of the commits of other transactions.
     */
    private void warnIfMixed() {
        if (!warnedOfMixing && checkpointed.handle().getStats(false).ongoingTxnSize > 0) {
            warnedOfMixing = true;
            LOG.warn(
                    "Transactions acknowledge both individually and cumulatively, so Pulsar can lose the individual"
                            + " acknowledgements. Use one kind per subscription: log={}",
                    load.log());
        }
    }

    /** A failed append may mean that the log was fenced: then every append fails until the log is loaded again. */
    private CompletableFuture<Void> checkLogOnFailure(CompletableFuture<Void> appended) {
        appended.whenComplete((none, failure) -> {
            if (failure != null) {
                load.checkLog();
            }
        });
        return appended;
    }

    CheckpointedLog checkpoints() {
        return checkpoints;
    }

    CheckpointedHandle checkpointed() {
        return checkpointed;
    }

    private void updateHighestAcked(Position position) {
        updateHighestAcked(TopicPositions.fromPulsar(position));
    }

    private void updateHighestAcked(TopicPosition position) {
        highestAcked.accumulateAndGet(position, (one, other) -> one.compareTo(other) > 0 ? one : other);
    }

    /**
     * The subscription's persistent mark-delete position. Empty while Pulsar could rewind the subscription: a stock
     * broker keeps the last entries of a log, and their replay restores the position.
     */
    Optional<TopicPosition> settled() {
        return Optional.ofNullable(subscriptionCursor.getPersistentMarkDeletedPosition())
                .map(TopicPositions::fromPulsar)
                // The log cannot restore more than it has acknowledged.
                .filter(position -> rewindGuard.isSafe(ObjectUtils.min(position, highestAcked.get())));
    }

    /**
     * Reads the last entry first and {@link #highestAcked} second. Appends update that position before they write, so it covers the last
     * entry.
     */
    Optional<Appended> appended() {
        Position last = parts.managedLedger().getLastConfirmedEntry();
        return last == null || last.getEntryId() < 0
                ? Optional.empty()
                : Optional.of(new Appended(Positions.fromManagedLedger(last), highestAcked.get()));
    }

    /** Removes positions from Pulsar's trim index that are about to be trimmed: otherwise its next trim would move backwards. */
    void beforeTrim(LogPosition upTo) {
        Position position = Positions.toManagedLedger(upTo);
        StockInternals.trimIndex(this).values().removeIf(indexed -> indexed.compareTo(position) <= 0);
    }

    /** Ends the replay, then closes the cursor, the managed ledger and the writer, even if one of them cannot be closed. Never fails. */
    @Override
    public CompletableFuture<Void> closeAsync() {
        return load.closeAsync();
    }

    CompletableFuture<Void> closeWriter() {
        TxnLogBufferedWriter<?> writer = StockInternals.writer(this);
        return writer == null ? CompletableFuture.completedFuture(null) : writer.close();
    }
}
