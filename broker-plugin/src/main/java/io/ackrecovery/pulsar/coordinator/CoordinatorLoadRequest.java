package io.ackrecovery.pulsar.coordinator;

import com.google.common.collect.Streams;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StaleNodes;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.lastledger.EndRuling;
import io.ackrecovery.log.internal.lastledger.EndRuling.Verdict;
import io.ackrecovery.log.internal.lastledger.LastLedgerRecovery;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.pulsar.logs.BrokerLog;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.logs.LoadRequest.LogOpener;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.pulsar.logs.LogCloser;
import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.TransactionRecovery;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.CoordinatorNotFoundException;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link LoadRequest} of a transaction coordinator. The broker makes one when a client connects to a coordinator that is not loaded,
 * and lets further clients wait until it is answered. Thread-safe.
 */
final class CoordinatorLoadRequest implements LoadRequest {
    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorLoadRequest.class);

    private final PulsarService broker;
    private final BrokerSupervision supervision;
    private final TransactionCoordinatorID id;
    private final CoordinatorSettings first;
    private final CoordinatorStore store;
    private final Supplier<CompletableFuture<TransactionMetadataStore>> stock;
    private final String log;
    private final OwnerCalls calls;
    private final BooleanSupplier wasUnloaded;
    private final AtomicBoolean checksGivenUp = new AtomicBoolean();
    private final CompletableFuture<TransactionMetadataStore> answer = new CompletableFuture<>();
    /** The attempt that is opening the managed ledger, or has opened it. */
    private final AtomicReference<Object> opening = new AtomicReference<>();

    private volatile Exception notOwned;

    /** The log that the store has got. */
    private volatile OpenCoordinatorLog opened;

    private volatile CompletableFuture<Void> closing = CompletableFuture.completedFuture(null);

    /** The ledgers that count as lost if they are missing: those that were skipped or used, or that an attempt has seen. */
    private final Set<Long> used = ConcurrentHashMap.newKeySet();

    /**
     * @param first what the broker has looked up for this load, and the store was created with
     * @param stock creates the store with Pulsar's own provider, for logs that are not in BookKeeper
     */
    CoordinatorLoadRequest(
            PulsarService broker,
            BrokerSupervision supervision,
            TransactionCoordinatorID id,
            CoordinatorSettings first,
            CoordinatorStore store,
            Supplier<CompletableFuture<TransactionMetadataStore>> stock,
            BundleUnloads unloads) {
        this.broker = broker;
        this.supervision = supervision;
        this.id = id;
        this.first = first;
        this.store = store;
        this.stock = stock;
        log = MLTransactionLogImpl.getMLTransactionLogName(id).getPersistenceNamingEncoding();
        calls = supervision.newCalls(log);
        wasUnloaded = unloads.watch(broker, partition(), calls);
    }

    /** Asks the log's actor to load the log. Completes when the coordinator is ready. */
    CompletableFuture<TransactionMetadataStore> start() {
        supervision.load(log, this, answer);
        return answer;
    }

    @Override
    public OwnerCalls calls() {
        return calls;
    }

    private void tell(BrokerLog.Command message) {
        supervision.tell(log, message);
    }

    /** Brokers can only ask asynchronously whether they own a coordinator, so this may return the result of the previous call. */
    @Override
    public Optional<Exception> closedReason() {
        boolean hasLoaded = answer.isDone() && !answer.isCompletedExceptionally();
        if (!hasLoaded && wasUnloaded.getAsBoolean()) {
            return Optional.of(new CoordinatorNotFoundException(
                    "The bundle of transaction coordinator " + id.getId() + " was unloaded"));
        }
        confirmOwner()
                .whenComplete(
                        (owned, failure) -> notOwned = Causes.unwrap(failure) instanceof ServiceUnitNotReadyException
                                ? new CoordinatorNotFoundException(
                                        "This broker does not own transaction coordinator " + id.getId())
                                : null);
        return Optional.ofNullable(notOwned);
    }

    @Override
    public boolean isReplaced() {
        return false;
    }

    @Override
    public CompletableFuture<Void> confirmOwner() {
        return Stages.call(() ->
                broker.getBrokerService().checkTopicNsOwnership(partition().toString()));
    }

    /** The owner of this topic owns the coordinator. */
    private TopicName partition() {
        return SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.getPartition((int) id.getId());
    }

    @Override
    public CompletionStage<Optional<LogOpener>> prepare() {
        return opener(first);
    }

    @Override
    public CompletionStage<Optional<LogOpener>> prepareAgain() {
        return CoordinatorSettings.lookUp(broker, id, store.numbers()).thenCompose(this::opener);
    }

    /** The store cannot change its factory, so another storage class needs a new load. */
    private CompletableFuture<Optional<LogOpener>> opener(CoordinatorSettings settings) {
        return settings.factory() instanceof ManagedLedgerFactoryImpl storage && storage == first.factory()
                ? storage.getBookKeeper().thenApply(client -> {
                    ManagedLedgerLogs logs = new ManagedLedgerLogs(
                            storage,
                            client,
                            name -> settings.config(),
                            supervision.batches(),
                            () -> confirmOwner().thenApply(owned -> true));
                    StoredMetadata stored = new StoredMetadata(storage.getMetaStore(), client, settings.config());
                    return Optional.of(abandoned -> open(logs, stored, client, abandoned)
                            .thenApply(parts -> new OpenCoordinatorLog(parts, settings)));
                })
                : CompletableFuture.completedFuture(Optional.empty());
    }

    /** One managed ledger at a time: each sets the store's transaction number as it opens, however late that is. */
    private CompletionStage<LogParts> open(
            ManagedLedgerLogs logs, StoredMetadata stored, BookKeeper client, Set<Long> abandoned) {
        Object attempt = new Object();
        // Shares the round trip of the used ledger. The check of the last ledger reports a failure.
        CompletableFuture<Optional<Long>> likelyLast = Stages.call(() -> stored.ledgers(log))
                .thenApply(all -> Streams.findLast(all.stream()).map(Ledger::id))
                .exceptionally(unknown -> Optional.empty());
        return Stages.classified(store.usedLedger().read(), FailureContext.of(log, "open"))
                .thenCompose(appended -> {
                    used.addAll(appended);
                    return likelyLast.thenCompose(likely -> logs.openParts(
                            log,
                            abandoned,
                            used,
                            likely,
                            last -> checkLastLedger(client, last, appended.contains(last.getLedgerId())),
                            () -> beginOpen(attempt)));
                })
                .whenComplete((parts, failure) -> {
                    if (failure != null) {
                        opening.compareAndSet(attempt, null);
                    }
                });
    }

    private boolean beginOpen(Object attempt) {
        boolean isOnly = !answer.isDone() && opening.compareAndSet(null, attempt);
        if (isOnly) {
            store.numbers().beforeOpen();
        }
        return isOnly;
    }

    private CompletableFuture<Void> checkLastLedger(BookKeeper client, LedgerMetadata last, boolean hadAppend) {
        if (last.getState() == LedgerMetadata.State.IN_RECOVERY || last.getLastEntryId() >= 0) {
            // Any other ledger may be one whose creation has failed, and which its broker is about to delete.
            used.add(last.getLedgerId());
        }
        store.numbers().expect(last.getLedgerId());
        LastLedgerRecovery recovery = new LastLedgerRecovery(client, log);
        CompletableFuture<EndRuling> examined = recovery.examine(last)
                .thenCompose(ruling -> hadAppend ? storeLostEnd(ruling) : CompletableFuture.completedFuture(ruling));
        return examined.thenCompose(ruling -> {
            if (ruling.verdict() == Verdict.TRUSTED || answer.isDone()) {
                return CompletableFuture.completedFuture(null);
            }
            store.numbers().distrustEnd(true);
            return recovery.recover(ruling)
                    .thenRun(() -> store.numbers().distrustEnd(ruling.verdict() == Verdict.DOUBTFUL));
        });
    }

    /** The lost records may have been commits. Once the log is open, nothing else shows that they have existed. */
    private CompletableFuture<EndRuling> storeLostEnd(EndRuling ruling) {
        long ledger = ruling.ledger().getLedgerId();
        OptionalLong first = ruling.firstLost();
        return first.isEmpty() || answer.isDone()
                ? CompletableFuture.completedFuture(ruling)
                : new StoredLosses(OwnNodes.of(broker))
                        .update(
                                log,
                                known -> known.ends().containsKey(ledger)
                                        ? known
                                        : known.withEnd(ledger, first.getAsLong()))
                        .thenApply(stored -> ruling);
    }

    @Override
    public LogRecovery recovery(ApprovedGaps approved) {
        used.addAll(approved.ledgers());
        return new TransactionRecovery(log, new CoordinatorRecords(store.transactions(), calls), approved);
    }

    /** A coordinator is never loaded again with the same store. */
    @Override
    public boolean isUntouched() {
        return false;
    }

    @Override
    public void useStockStore() {
        Stages.forward(Stages.call(stock), answer);
    }

    void replayRequested() {
        tell(new BrokerLog.ReplayRequested(this));
    }

    @Override
    public boolean isInLastStep() {
        return !answer.isDone();
    }

    @Override
    public void recovered() {
        Stages.call(() -> store.publish(supervision.clock())).exceptionally(failure -> {
            fail(failure);
            return null;
        });
    }

    private void fail(Throwable failure) {
        failed(failure);
        // Without a client, nothing else would load the coordinator and end its transactions.
        tell(new BrokerLog.StepFailed(this, failure));
        closeAsync();
    }

    /** Clients retry this exception until they time out, and then report its message. They connect once the coordinator is loaded. */
    @Override
    public void stopped(Throwable cause) {
        failed(cause);
    }

    @Override
    public void failed(Throwable failure) {
        answer.completeExceptionally(new CoordinatorNotFoundException(
                "Transaction coordinator " + id.getId() + " cannot be loaded: " + Causes.text(failure)));
    }

    @Override
    public List<TxnId> doubtful() {
        return store.doubtful();
    }

    @Override
    public CompletionStage<Void> end(TxnId transaction, boolean commit) {
        if (!store.doubtful().contains(transaction)) {
            return LoadRequest.super.end(transaction, commit);
        }
        return end(TxnIds.toPulsar(transaction), commit);
    }

    private CompletableFuture<Void> end(TxnID transaction, boolean commit) {
        return broker.getTransactionMetadataStoreService()
                .endTransaction(transaction, commit ? TxnAction.COMMIT_VALUE : TxnAction.ABORT_VALUE, false);
    }

    /** The broker logs why an attempt fails. */
    @Override
    public void endGivenUp() {
        if (answer.isDone() && !checksGivenUp.getAndSet(true)) {
            calls.run(() -> store.endGivenUp(this::endAgain)).whenComplete((none, logged) -> checksGivenUp.set(false));
        }
    }

    private CompletableFuture<Void> endAgain(TxnMeta transaction) {
        TxnStatus status = transaction.status();
        if (status == TxnStatus.COMMITTED || status == TxnStatus.ABORTED) {
            // A slow attempt has ended it since the check.
            return CompletableFuture.completedFuture(null);
        }
        LOG.info("Ending transaction {} again, which the broker had given up", transaction.id());
        return status == TxnStatus.OPEN
                ? broker.getTransactionMetadataStoreService()
                        .endTransaction(transaction.id(), TxnAction.ABORT_VALUE, true)
                : end(transaction.id(), status == TxnStatus.COMMITTING);
    }

    /** Unloads the coordinator if it is loaded, and loads it without waiting for a client. */
    @Override
    public void reload() {
        // The broker refuses a removal until it has processed the failure of a load.
        loadAfter(() -> answer.isCompletedExceptionally() ? CompletableFuture.completedFuture(null) : remove());
    }

    /** Leaves alone a coordinator that a client has loaded since. */
    @Override
    public void reloadAfterCrash() {
        TransactionMetadataStore loaded =
                broker.getTransactionMetadataStoreService().getStores().get(id);
        if (loaded == null && answer.isCompletedExceptionally()) {
            loadAfter(() -> closing);
        }
    }

    private CompletableFuture<Void> remove() {
        return broker.getTransactionMetadataStoreService().removeTransactionMetadataStore(id);
    }

    private void loadAfter(Supplier<CompletableFuture<Void>> unload) {
        Stages.call(unload)
                .thenCompose(
                        unloaded -> broker.getTransactionMetadataStoreService().handleTcClientConnect(id))
                .exceptionally(failure -> {
                    LOG.warn("Failed to reload transaction coordinator {}: {}", id.getId(), Causes.text(failure));
                    return null;
                });
    }

    /** Ends the load and closes the log, even if the log's actor has ended. Never fails. */
    CompletableFuture<Void> closeAsync() {
        CompletableFuture<Void> closed = supervision
                .unload(log, this)
                .thenCompose(unloaded -> opened == null ? CompletableFuture.completedFuture(null) : opened.close());
        closing = closed;
        return closed;
    }

    private final class OpenCoordinatorLog implements OpenLog {
        private final LogParts parts;
        private final CoordinatorSettings settings;
        private final CompletableFuture<LogPosition> firstBatch = new CompletableFuture<>();
        private final AtomicReference<CompletableFuture<Void>> closed = new AtomicReference<>();

        OpenCoordinatorLog(LogParts parts, CoordinatorSettings settings) {
            this.parts = parts;
            this.settings = settings;
        }

        @Override
        public void provideStore() {
            opened = this;
            // Only now: the writer may batch only if the cursor of this very attempt can delete parts of a batch.
            first.writer().setBatchEnabled(settings.writer().isBatchEnabled());
            store.open(parts, CoordinatorLoadRequest.this).whenComplete((ready, failure) -> {
                if (failure == null) {
                    answer.complete(ready);
                } else {
                    fail(failure);
                }
            });
        }

        @Override
        public boolean isSameAs(OpenLog other) {
            return other instanceof OpenCoordinatorLog log && log.parts.managedLedger() == parts.managedLedger();
        }

        @Override
        public CompletionStage<PendingAckLog> read(Set<Long> abandoned) {
            StoredLosses stored = new StoredLosses(OwnNodes.of(broker));
            return stored.of(log)
                    .thenCompose(found -> calls.supply(() -> {
                        StaleNodes stale = StaleNodes.of(parts);
                        stale.removeFrom(store.usedLedger());
                        Losses losses = stale.removeFrom(stored, found);
                        store.onLosses(found, losses);
                        return new CoordinatorLog(parts, abandoned, losses, firstBatch);
                    }))
                    .thenApply(store::withDecisions);
        }

        @Override
        public boolean isFenced() {
            return parts.closedReason().isPresent();
        }

        @Override
        public CompletableFuture<Void> close() {
            CompletableFuture<Void> done = new CompletableFuture<>();
            if (closed.compareAndSet(null, done)) {
                release().whenComplete((none, failure) -> {
                    if (failure != null) {
                        LOG.warn("Failed to close log {}: {}", log, Causes.text(failure));
                    }
                    done.complete(null);
                });
            }
            return closed.get().copy();
        }

        /** A log that was opened too late has no store that would close it. The store may still be on its way. */
        private CompletableFuture<Void> release() {
            Duration timeout = supervision.settings().store().closeTimeout();
            return calls.within(
                    timeout,
                    () -> opened == this && store.getManagedLedger() != null
                            ? store.release()
                            : new LogCloser(parts, calls, timeout)
                                    .close(() -> CompletableFuture.completedFuture(null)));
        }
    }
}
