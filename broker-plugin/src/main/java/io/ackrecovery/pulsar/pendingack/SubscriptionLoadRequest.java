package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StaleNodes;
import io.ackrecovery.log.internal.lastledger.LastLedgerRecovery;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.pulsar.checkpoint.CheckpointSchedule;
import io.ackrecovery.pulsar.checkpoint.LoadedCursors;
import io.ackrecovery.pulsar.checkpoint.ReplayedCommits;
import io.ackrecovery.pulsar.guard.Guard;
import io.ackrecovery.pulsar.logs.BrokerLog;
import io.ackrecovery.pulsar.logs.HandleExceptions;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.logs.LoadRequest.LogOpener;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.pulsar.logs.LogCloser;
import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.pulsar.runtime.BrokerSettings;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.supervisor.policy.Ticker;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckStore;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckReplyCallBack;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;

/** The {@link LoadRequest} of a pending-ack handle in this broker. Holds the log once it is open. Thread-safe. */
final class SubscriptionLoadRequest implements LoadRequest {
    /** An unload takes at most this many steps of up to {@code close-timeout} each. */
    private static final int UNLOAD_STEPS = 5;

    private final LiveSubscription subscription;
    private final TopicLog log;
    private final BrokerSupervision recovery;
    private final OwnerCalls calls;
    private final RunningCalls running;
    private final NewLogConfig newLogConfig;
    private final AtomicBoolean awaitsReload = new AtomicBoolean();
    private final Supplier<CompletableFuture<PendingAckStore>> stock;
    private final HandleTarget target = new HandleTarget(Ticker.system());
    private final CompletableFuture<PendingAckStore> answer = new CompletableFuture<>();
    private volatile OpenPendingAckLog opened;
    private volatile ReplayCall replay;
    private volatile ReplayedHandle replayed;
    private volatile DeferredAcks deferred;
    private volatile boolean isClosing;
    private volatile boolean isHandedOver;
    private volatile ApprovedGaps approved = ApprovedGaps.NONE;

    /** @param stock creates the store with Pulsar's own provider, for logs that are not in BookKeeper */
    SubscriptionLoadRequest(
            LiveSubscription subscription,
            TopicLog log,
            BrokerSupervision recovery,
            RunningCalls running,
            Supplier<CompletableFuture<PendingAckStore>> stock) {
        this.subscription = subscription;
        this.log = log;
        this.recovery = recovery;
        this.running = running;
        this.stock = stock;
        calls = recovery.newCalls(log.name());
        newLogConfig = new NewLogConfig(subscription.topic(), log);
    }

    String log() {
        return log.name();
    }

    LiveSubscription subscription() {
        return subscription;
    }

    /** Asks the log's actor to load the log, and returns {@link #answer}. */
    CompletableFuture<PendingAckStore> start() {
        recovery.load(log(), this, answer);
        return answer;
    }

    @Override
    public OwnerCalls calls() {
        return calls;
    }

    private void tell(BrokerLog.Command message) {
        recovery.tell(log(), message);
    }

    /** Completes with the handle's store when the log is open, or with the failure that the handle receives. */
    CompletableFuture<PendingAckStore> answer() {
        return answer;
    }

    @Override
    public Optional<Exception> closedReason() {
        return subscription.closedReason();
    }

    @Override
    public boolean isReplaced() {
        return subscription.isReplaced();
    }

    @Override
    public boolean isAutoSkipEnabled() {
        return subscription.broker().getConfiguration().isAutoSkipNonRecoverableData();
    }

    @Override
    public CompletionStage<Optional<LogOpener>> prepare() {
        return opener(log, log::configOfTopic);
    }

    @Override
    public CompletionStage<Optional<LogOpener>> prepareAgain() {
        return opener(log.withoutConfig(), newLogConfig::lookUpIfChanged);
    }

    private CompletionStage<Optional<LogOpener>> opener(
            TopicLog found, Supplier<CompletableFuture<ManagedLedgerConfig>> ofTopic) {
        return found.logs(
                recovery.batches(),
                ofTopic,
                config -> LogClaims.claim(subscription.subscription(), config),
                (logs, client) -> abandoned -> logs.openParts(
                                log(),
                                abandoned,
                                approved.ledgers(),
                                found.likelyLastLedger(),
                                last -> recoverEnd(client, last),
                                this::awaitsLog)
                        .thenApply(OpenPendingAckLog::new));
    }

    private CompletableFuture<Void> recoverEnd(BookKeeper client, LedgerMetadata last) {
        LastLedgerRecovery end = new LastLedgerRecovery(client, log());
        return end.examine(last)
                .thenCompose(ruling -> awaitsLog() ? end.recover(ruling) : CompletableFuture.completedFuture(null));
    }

    private boolean awaitsLog() {
        return !answer.isDone() && closedReason().isEmpty();
    }

    @Override
    public CompletionStage<Void> confirmOwner() {
        return subscription.confirmOwner();
    }

    /** Called by the handle's store when the handle requests the replay. */
    void replayInto(PendingAckHandleImpl handle, Executor ofHandle, ActorPendingAckStore store) {
        Executor executor = running.into(subscription.topic(), ofHandle);
        MLPendingAckReplyCallBack callBack = new MLPendingAckReplyCallBack(handle);
        ManagedCursor cursor = subscription.subscription().getCursor();
        ReplayedCommits commits = store.checkpoints().beginReplay(LoadedCursors.highestOf(subscription.subscription()));
        replayed = new ReplayedHandle(handle, callBack, cursor, commits);
        deferred = new DeferredAcks(replayed, commits, subscription.subscription());
        target.attach(
                deferred::apply,
                deferred::acknowledge,
                store.trimming().replayedEntries(),
                cursor::getMarkDeletedPosition,
                executor,
                store.trimming()::settledAfterLoad,
                store.trimming()::appended);
        replay = new ReplayCall(handle, callBack, executor);
        tell(new BrokerLog.ReplayRequested(this));
    }

    @Override
    public LogRecovery recovery(ApprovedGaps approved) {
        this.approved = approved;
        return new PendingAckRecovery(log(), target, approved);
    }

    @Override
    public boolean isUntouched() {
        return target.isUntouched();
    }

    @Override
    public void useStockStore() {
        Stages.forward(Stages.call(stock), answer);
    }

    @Override
    public boolean isInLastStep() {
        return !isHandedOver;
    }

    @Override
    public void recovered() {
        replay.complete(
                () -> {
                    target.finish();
                    deferred.finish();
                    replayed.finish();
                    if (settings().guards().isOn(Guard.LATE_ACK)) {
                        ReplayedHandle.passAborts(replay.handle());
                    }
                    opened.store.continueFrom(target, replay.handle());
                    recovery.checkpoints().add(opened.store.checkpoints());
                    if (isClosing) {
                        endCheckpoints();
                    }
                },
                thrown -> {
                    stepFailed(replay.handle(), thrown);
                    closeAsync();
                },
                () -> isHandedOver = true);
    }

    /** Has the topic reloaded, and the clients of the handle ask again. */
    void stepFailed(PendingAckHandleImpl handle, Throwable thrown) {
        if (!(thrown instanceof RejectedExecutionException)) {
            OwnerCalls.report(log(), thrown);
        }
        tell(new BrokerLog.StepFailed(this, thrown));
        handle.pendingAckHandleFuture().completeExceptionally(HandleExceptions.notReplayed(log()));
    }

    @Override
    public void stopped(Throwable cause) {
        if (replay != null) {
            replay.stop(cause);
        } else {
            HandleExceptions.failHandle(subscription.handle(), cause);
            answer.completeExceptionally(HandleExceptions.notOpened(log(), cause));
        }
    }

    @Override
    public void failed(Throwable failure) {
        if (replay != null) {
            replay.fail(failure);
        } else {
            answer.completeExceptionally(failure);
        }
    }

    /** Leaves the topic open while the replay of any of its subscriptions is stuck in it. */
    @Override
    public void reload() {
        if (!awaitsReload.getAndSet(true)) {
            running.whenReturned(subscription.topic()).thenRun(() -> calls.run(this::reloadIfInUse));
        }
    }

    private void reloadIfInUse() {
        awaitsReload.set(false);
        if (closedReason().isEmpty()) {
            subscription.reloadTopic();
        }
    }

    CheckpointSchedule checkpoints() {
        return recovery.checkpoints();
    }

    BrokerSettings settings() {
        return recovery.brokerSettings();
    }

    /** Checks whether the log was fenced. */
    void checkLog() {
        tell(new BrokerLog.Check());
    }

    /** Ends the load and closes the log, even if the log's actor has ended or does not answer. Never fails. */
    CompletableFuture<Void> closeAsync() {
        isClosing = true;
        if (!isHandedOver) {
            FailedDeletion.watchIfClosed(subscription);
        }
        return replay == null ? unload() : endCheckpoints().thenCompose(removed -> unload());
    }

    /** Call this only after the replay was requested. Never fails. */
    CompletableFuture<Void> endCheckpoints() {
        return recovery.checkpoints().remove(opened.store.checkpoints(), closeTimeout());
    }

    private CompletableFuture<Void> unload() {
        PendingAckHandleImpl handle = replay == null ? subscription.handle() : null;
        if (handle != null) {
            // Since Pulsar 4.0.14, a handle that is closed before it has its store never requests the replay, and never
            // answers its clients.
            handle.pendingAckHandleFuture().completeExceptionally(HandleExceptions.closedUnderReplay(log()));
        }
        CompletableFuture<Void> unloaded = recovery.unload(log(), this);
        return Stages.withTimeout(closeTimeout().multipliedBy(UNLOAD_STEPS), unloaded, TimeoutException::new)
                .exceptionally(late -> null)
                .thenCompose(none -> opened == null ? CompletableFuture.completedFuture(null) : opened.close());
    }

    private Duration closeTimeout() {
        return recovery.settings().store().closeTimeout();
    }

    /** The open log, and the handle's store that writes to it. */
    private final class OpenPendingAckLog implements OpenLog {
        private final LogParts parts;
        private final AtomicReference<CompletableFuture<Void>> closed = new AtomicReference<>();
        private volatile ActorPendingAckStore store;

        OpenPendingAckLog(LogParts parts) {
            this.parts = parts;
        }

        @Override
        public void provideStore() {
            store = new ActorPendingAckStore(parts, SubscriptionLoadRequest.this);
            opened = this;
            answer.complete(store);
        }

        @Override
        public boolean isSameAs(OpenLog other) {
            return other instanceof OpenPendingAckLog log && log.parts.managedLedger() == parts.managedLedger();
        }

        @Override
        public CompletionStage<PendingAckLog> read(Set<Long> abandoned) {
            StoredLosses stored = new StoredLosses(OwnNodes.of(subscription.broker()));
            return stored.of(parts.managedLedger().getName())
                    .thenCompose(found -> calls.supply(
                            () -> store.read(abandoned, StaleNodes.of(parts).removeFrom(stored, found))));
        }

        @Override
        public boolean isFenced() {
            return parts.closedReason().isPresent();
        }

        @Override
        public CompletableFuture<Void> close() {
            CompletableFuture<Void> done = new CompletableFuture<>();
            if (closed.compareAndSet(null, done)) {
                new LogCloser(parts, calls, closeTimeout())
                        .close(() -> store == null ? CompletableFuture.completedFuture(null) : store.closeWriter())
                        .thenCompose(none -> OrphanLog.deleteIfLeftBy(subscription))
                        .whenComplete((none, failure) -> done.complete(null));
            }
            return closed.get().copy();
        }
    }
}
