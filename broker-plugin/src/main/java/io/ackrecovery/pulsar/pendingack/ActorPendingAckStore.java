package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.pulsar.checkpoint.CheckpointedLog;
import io.ackrecovery.pulsar.checkpoint.LogStorage;
import io.ackrecovery.pulsar.checkpoint.ManagedLogStorage;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.guard.Appends;
import io.ackrecovery.pulsar.guard.BypassedGuards;
import io.ackrecovery.pulsar.guard.GuardSettings;
import io.ackrecovery.pulsar.guard.GuardedSubscription;
import io.ackrecovery.pulsar.guard.HandleCallbacks;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.supervisor.policy.Ticker;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.commons.lang3.tuple.Pair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;
import org.jspecify.annotations.Nullable;

/**
 * Pulsar's own pending-ack store, except that an actor replays its log. Appends are refused until then. Afterwards they
 * pass the guards and the checkpoints on their way to Pulsar's writer. Thread-safe where Pulsar's store is.
 */
final class ActorPendingAckStore extends MLPendingAckStore {
    private final LogParts parts;
    private volatile Losses losses = Losses.NONE;
    private final ManagedCursor subscriptionCursor;
    private final LogTrimming trimming;
    private final SubscriptionLoadRequest load;

    /** This and the next are null until the replay is requested. */
    private volatile CheckpointedLog checkpoints;

    private volatile Appends guarded;

    /** The transaction whose cumulative acknowledgement was open at the end of the replay. */
    private volatile @Nullable TxnID restoredHolder;

    /** A handle that has failed still runs the requests that have waited, and a closed one still commits, although it knows only a part of the log. */
    private volatile boolean isReplayed;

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
        trimming = new LogTrimming(
                this, parts, subscriptionCursor, pulsar.getConfiguration().getTransactionPendingAckLogIndexMinLag());
        this.load = load;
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
        try {
            requestReplay(handle, executor);
        } catch (RuntimeException | LinkageError thrown) {
            load.stepFailed(handle, thrown);
            new ReplayCall(handle, new MLPendingAckReplyCallBack(handle), executor)
                    .fail(HandleExceptions.notReplayed(load.log()));
        }
    }

    private void requestReplay(PendingAckHandleImpl handle, ExecutorService executor) {
        int maxMessageSize = load.subscription().broker().getConfiguration().getMaxMessageSize();
        LogStorage storage = new ManagedLogStorage(
                parts,
                subscriptionCursor,
                maxMessageSize,
                StockInternals.trimIndex(this),
                trimming::beforeTrim,
                () -> losses);
        checkpoints = load.checkpoints()
                .newLog(storage, subscriptionCursor, new CheckpointedHandle(handle, subscriptionCursor), executor);
        guarded = guard(handle, executor);
        load.replayInto(handle, executor, this);
    }

    /** Opens the log for its replay. Checkpoints then leave out the same entries. */
    PendingAckLog read(Set<Long> abandoned, Losses givenUp) {
        losses = givenUp;
        return ManagedLedgerLog.asOfNow(parts, abandoned, givenUp, trimming::beforeTrim);
    }

    private Appends guard(PendingAckHandleImpl handle, ExecutorService executor) {
        GuardSettings settings = load.settings().guards();
        MixedAcks mixed = new MixedAcks(handle, load.log());
        GuardedSubscription subscription =
                new GuardedSubscription(load.subscription().subscription(), handle, executor, load.log());
        Predicate<TxnID> isRestored = txn -> txn.equals(restoredHolder);
        if (load.settings().replayOnly()) {
            return subscription.keepAcks(
                    subscription.commitRestored(new Writes(mixed, UnaryOperator.identity()), settings, isRestored));
        }
        HandleCallbacks callbacks = new HandleCallbacks(executor, () -> {
            BypassedGuards.report(load.subscription().broker(), settings);
            load.endCheckpoints();
        });
        Appends writes = subscription.commitRestored(new Writes(mixed, callbacks::deliver), settings, isRestored);
        return callbacks.inFrontOf(
                subscription.guard(writes, settings, Ticker.system(), checkpoints::repairsSeek),
                subscription.keepAcks(writes));
    }

    /** The replay has succeeded. */
    void continueFrom(HandleTarget replayed, PendingAckHandleImpl handle) {
        Pair<TxnID, Position> cumulative = StockInternals.cumulativeAck(handle);
        restoredHolder = cumulative == null ? null : cumulative.getKey();
        checkpoints.replayed(replayed.takeHighestBatches());
        trimming.continueFrom(replayed);
        isReplayed = true;
    }

    @Override
    public CompletableFuture<Void> appendIndividualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
        return isReplayed ? guarded.individualAck(txn, positions) : refuse();
    }

    @Override
    public CompletableFuture<Void> appendCumulativeAck(TxnID txn, Position position) {
        return isReplayed ? guarded.cumulativeAck(txn, position) : refuse();
    }

    @Override
    public CompletableFuture<Void> appendCommitMark(TxnID txn, AckType ackType) {
        return isReplayed ? guarded.commit(txn, ackType) : refuse();
    }

    @Override
    public CompletableFuture<Void> appendAbortMark(TxnID txn, AckType ackType) {
        return isReplayed ? guarded.abort(txn, ackType) : refuse();
    }

    private CompletableFuture<Void> refuse() {
        return CompletableFuture.failedFuture(HandleExceptions.notReplayed(load.log()));
    }

    CheckpointedLog checkpoints() {
        return checkpoints;
    }

    LogTrimming trimming() {
        return trimming;
    }

    /** Ends the replay, then closes the cursor, the managed ledger and the writer, even if one of them cannot be closed. Never fails. */
    @Override
    public CompletableFuture<Void> closeAsync() {
        return load.closeAsync();
    }

    CompletableFuture<Void> closeWriter() {
        return StockInternals.writer(this).close();
    }

    /** The appends that have passed the guards. */
    private final class Writes implements Appends {

        private final MixedAcks mixed;
        private final UnaryOperator<CompletableFuture<Void>> deliver;

        Writes(MixedAcks mixed, UnaryOperator<CompletableFuture<Void>> deliver) {
            this.mixed = mixed;
            this.deliver = deliver;
        }

        @Override
        public CompletableFuture<Void> individualAck(TxnID txn, List<MutablePair<Position, Integer>> positions) {
            for (MutablePair<Position, Integer> position : positions) {
                trimming.beforeAppend(position.getLeft());
            }
            return checkLogOnFailure(checkpoints.append(
                    () -> deliver.apply(ActorPendingAckStore.super.appendIndividualAck(txn, positions))));
        }

        @Override
        public CompletableFuture<Void> cumulativeAck(TxnID txn, Position position) {
            trimming.beforeAppend(position);
            return checkLogOnFailure(checkpoints.append(
                    () -> deliver.apply(ActorPendingAckStore.super.appendCumulativeAck(txn, position))));
        }

        @Override
        public CompletableFuture<Void> commit(TxnID txn, AckType type) {
            mixed.onEnd(type);
            return checkLogOnFailure(checkpoints.commit(
                    TxnIds.fromPulsar(txn),
                    () -> deliver.apply(ActorPendingAckStore.super.appendCommitMark(txn, type))));
        }

        @Override
        public CompletableFuture<Void> abort(TxnID txn, AckType type) {
            mixed.onEnd(type);
            LostRedeliveries.acknowledge(load.subscription().subscription());
            return checkLogOnFailure(
                    checkpoints.append(() -> deliver.apply(ActorPendingAckStore.super.appendAbortMark(txn, type))));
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
    }
}
