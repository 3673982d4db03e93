package io.ackrecovery.pulsar.coordinator;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.DroppedLedgers;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.StaleNodes;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.internal.loss.UsedLedger;
import io.ackrecovery.log.internal.writes.LogProperties;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.pulsar.guard.GivenUpEnd;
import io.ackrecovery.pulsar.guard.Guard;
import io.ackrecovery.pulsar.guard.SkippedTopic;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.metadata.OwnNodes;
import io.ackrecovery.pulsar.runtime.BrokerSupervisions;
import io.ackrecovery.pulsar.topics.Cursors;
import io.ackrecovery.pulsar.transactions.ForgottenTransactions;
import io.ackrecovery.pulsar.transactions.StoredDecisions;
import io.ackrecovery.pulsar.transactions.StoredKeptIds;
import io.ackrecovery.store.CoordinatorTransactions;
import io.ackrecovery.store.CoordinatorTransactions.Unfinished;
import io.ackrecovery.store.internal.KeptIds;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.store.record.CoordinatorRecord;
import io.ackrecovery.store.record.CoordinatorRecord.Operation;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.policy.Ticker;
import io.netty.buffer.Unpooled;
import io.netty.util.Timer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionLogReplayCallback;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.TransactionRecoverTracker;
import org.apache.pulsar.transaction.coordinator.TransactionTimeoutTracker;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.InvalidTxnStatusException;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;
import org.apache.pulsar.transaction.coordinator.impl.TxnBatchedPositionImpl;
import org.apache.pulsar.transaction.coordinator.impl.TxnLogBufferedWriterConfig;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry;
import org.apache.pulsar.transaction.coordinator.proto.TransactionMetadataEntry.TransactionMetadataOp;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pulsar's own log and store of one transaction coordinator, except that the log is not replayed by itself: the store receives the {@link
 * CoordinatorTransactions} of a supervised replay. Used by one {@link CoordinatorLoadRequest}.
 */
final class CoordinatorStore extends MLTransactionLogImpl implements CoordinatorTransactions.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(CoordinatorStore.class);

    private static final String HIGHEST_ID = MLTransactionSequenceIdGenerator.MAX_LOCAL_TXN_ID;

    private final TransactionNumbers ids;
    private final TransactionStore store;
    private final StoredCommits commits;
    private final Tracker tracker;
    private final SkippedTopic topics;
    private final boolean guardsTopics;
    private final Optional<GivenUpEnd> givenUp;
    private final CoordinatorTransactions transactions = new CoordinatorTransactions(this);
    private volatile CoordinatorLoadRequest load;
    private volatile LogParts parts;
    private volatile TransactionLogReplayCallback replay;
    private volatile boolean released;
    private volatile Set<TxnId> inDoubt;
    private final ForgottenTransactions forgotten;
    private final StoredDecisions decisions;
    private final StoredKeptIds keptIds;
    private final UsedLedger usedLedger;
    private final FirstAppends firstAppends;
    private volatile Losses losses = Losses.NONE;
    private volatile boolean hadStaleLosses;
    private volatile KeptIds kept = KeptIds.NONE;
    private volatile long highestDecided = -1;
    private long highestAppended = -1;

    /** @param config the configuration with which the log must be opened */
    CoordinatorStore(
            PulsarService broker,
            TransactionCoordinatorID id,
            ManagedLedgerFactory factory,
            ManagedLedgerConfig config,
            TransactionTimeoutTracker timeouts,
            TransactionRecoverTracker recovered,
            long maxActive,
            TxnLogBufferedWriterConfig writer,
            Timer timer) {
        super(id, factory, config, writer, timer, StockInternals.coordinatorWriterMetrics());
        String log = LogKind.logOfCoordinator(id.getId());
        ids = new TransactionNumbers(log, new StoredLosses(OwnNodes.of(broker)));
        config.setManagedLedgerInterceptor(ids);
        decisions = StoredDecisions.of(broker);
        commits = new StoredCommits(decisions);
        keptIds = StoredKeptIds.of(broker, id.getId());
        usedLedger = new UsedLedger(OwnNodes.of(broker), log);
        firstAppends = new FirstAppends(
                log,
                usedLedger::replaceBy,
                () -> released,
                delay -> CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run));
        forgotten = new ForgottenTransactions(OwnNodes.of(broker), id.getId());
        tracker = new Tracker(recovered);
        Set<Guard> guards = BrokerSupervisions.guards(broker);
        Duration requestTimeout =
                Duration.ofMillis(broker.getConfiguration().getTransactionBufferClientOperationTimeoutInMills());
        givenUp = guards.contains(Guard.GIVEN_UP_END) && Guard.GIVEN_UP_END.hasProviders(broker.getConfiguration())
                ? Optional.of(new GivenUpEnd(requestTimeout, Ticker.system()))
                : Optional.empty();
        store = new TransactionStore(id, this, timeouts, ids, maxActive, commits, givenUp);
        topics = new SkippedTopic(broker, store);
        guardsTopics = guards.contains(Guard.SKIPPED_TOPIC);
    }

    TransactionNumbers numbers() {
        return ids;
    }

    UsedLedger usedLedger() {
        return usedLedger;
    }

    /** @param own those of the stored losses that are not stale */
    void onLosses(Losses stored, Losses own) {
        losses = own;
        if (!own.equals(stored)) {
            hadStaleLosses = true;
        }
    }

    /** See {@link StoredCommits#readAtEndOf}. */
    PendingAckLog withDecisions(PendingAckLog replayed) {
        return commits.readAtEndOf(
                replayed,
                transactions,
                this::syncAndReadIds,
                () -> keptIds.readAfterSync().thenAccept(stored -> kept = stored));
    }

    /** Returns the forgotten transactions. */
    private CompletableFuture<Set<TxnId>> syncAndReadIds() {
        return keptIds.sync()
                .thenAcceptBoth(
                        decisions.highestOf(keptIds.coordinator()), (synced, decided) -> highestDecided = decided)
                .thenCombine(forgotten.read(), (read, lost) -> lost);
    }

    /** Receives the replayed records. */
    CoordinatorTransactions transactions() {
        return transactions;
    }

    /**
     * The log is open. Completes when the store is ready, after {@link #publish}.
     *
     * @param request is told when the store asks for its replay, and when the broker closes the store
     */
    CompletableFuture<TransactionMetadataStore> open(LogParts opened, CoordinatorLoadRequest request) {
        parts = opened;
        load = request;
        return initialize().thenCompose(none -> {
            if (getManagedLedger() != opened.managedLedger()) {
                throw new IllegalStateException("the log was closed while it was opened");
            }
            // Only the generator with which the log was opened learns the last transaction number.
            if (getManagedLedger().getManagedLedgerInterceptor() != ids) {
                throw new IllegalStateException("the log was still open from an earlier load");
            }
            return store.init(tracker);
        });
    }

    @Override
    public void replayAsync(TransactionLogReplayCallback callback) {
        replay = callback;
        load.replayRequested();
    }

    /** The broker calls this before it sends the end-transaction requests to the topics, and again when they have succeeded. */
    @Override
    public CompletableFuture<Position> append(TransactionMetadataEntry record) {
        if (record.getMetadataOp() != TransactionMetadataOp.UPDATE) {
            return appendInOrder(record);
        }
        TxnID transaction = new TxnID(record.getTxnidMostBits(), record.getTxnidLeastBits());
        boolean commit = record.getNewStatus() == TxnStatus.COMMITTED;
        if (commit || record.getNewStatus() == TxnStatus.ABORTED) {
            return confirm(transaction, commit).thenCompose(confirmed -> appendInOrder(record));
        }
        if (guardsTopics) {
            topics.begin(transaction);
        }
        return appendInOrder(record);
    }

    /** A guard's repetition leaves out no topic, also if the guard {@code skipped-topic} was turned off. */
    private CompletableFuture<Void> confirm(TxnID transaction, boolean commit) {
        if (givenUp.isPresent() && givenUp.get().isRepeating(transaction) && !Guard.SKIPPED_TOPIC.isFixedInPulsar()) {
            return topics.confirmInAll(transaction, commit);
        }
        return guardsTopics ? topics.confirm(transaction, commit) : CompletableFuture.completedFuture(null);
    }

    /**
     * The next load takes the counter from the last record. One that has waited for its topics has an older counter,
     * with which the coordinator would assign numbers again, or undo a jump.
     */
    private synchronized CompletableFuture<Position> appendInOrder(TransactionMetadataEntry record) {
        highestAppended = Math.max(highestAppended, record.getMaxLocalTxnId());
        TxnId transaction = new TxnId(record.getTxnidMostBits(), record.getTxnidLeastBits());
        boolean ends = record.hasNewStatus()
                && (record.getNewStatus() == TxnStatus.COMMITTED || record.getNewStatus() == TxnStatus.ABORTED);
        return super.append(record.setMaxLocalTxnId(highestAppended)).thenApply(position -> {
            firstAppends.onAppended(position.getLedgerId());
            if (ends) {
                forgotten.onEnded(transaction);
            }
            return position;
        });
    }

    @Override
    public boolean isDeleted(CoordinatorRecord record) {
        Position entry = Positions.toManagedLedger(record.entry().position());
        long[] remaining = parts.cursor().getDeletedBatchIndexesAsLongArray(entry);
        return remaining != null && !BitSet.valueOf(remaining).get(record.index());
    }

    @Override
    public boolean isEntryDeleted(LogPosition entry) {
        return parts.cursor().isMessageDeleted(Positions.toManagedLedger(entry));
    }

    @Override
    public void delete(List<CoordinatorRecord> records) {
        deletePosition(records.stream().map(CoordinatorStore::position).toList());
    }

    /** If this fails, the entries are deleted after the next replay. */
    @Override
    public void deleteBefore(LogPosition entry) {
        Cursors.trim(parts.cursor(), getManagedLedger().getPreviousPosition(Positions.toManagedLedger(entry)));
    }

    private static Position position(CoordinatorRecord record) {
        long ledger = record.entry().position().ledgerId();
        long entry = record.entry().position().entryId();
        return record.count() == 1
                ? PositionFactory.create(ledger, entry)
                : new TxnBatchedPositionImpl(ledger, entry, record.count(), record.index());
    }

    /** See {@link LoadRequest#doubtful}. */
    List<TxnId> doubtful() {
        if (inDoubt == null) {
            return transactions.open();
        }
        if (store.getState() != MLTransactionMetadataStore.State.Ready) {
            return List.copyOf(inDoubt);
        }
        Set<Long> unfinished = store.unfinished().stream()
                .map(transaction -> transaction.id().getLeastSigBits())
                .collect(Collectors.toSet());
        return inDoubt.stream()
                .filter(transaction -> unfinished.contains(transaction.leastBits()))
                .toList();
    }

    /** Makes an attempt to end each transaction that {@link GivenUpEnd#check} returns. */
    void endGivenUp(Function<TxnMeta, CompletableFuture<Void>> attempt) {
        givenUp.ifPresent(guard -> guard.check(store.unfinished())
                .forEach(transaction -> ifReachable(
                        transaction, () -> guard.repeat(transaction.id(), () -> attempt.apply(transaction)))));
    }

    /** Otherwise a later check returns the transaction again. */
    private void ifReachable(TxnMeta transaction, Runnable repeat) {
        Future<?> unused = topics.findAway(transaction).whenComplete((away, failure) -> {
            if (failure != null) {
                LOG.warn(
                        "Waiting for a namespace whose policies cannot be read: transaction={} cause={}",
                        transaction.id(),
                        Causes.text(failure));
            } else if (away.isPresent()) {
                LOG.warn(
                        "Waiting for a namespace that has left this Pulsar cluster: transaction={} topic={}",
                        transaction.id(),
                        away.get());
            } else {
                repeat.run();
            }
        });
    }

    /** Gives the replayed transactions to the store, which becomes ready. */
    CompletableFuture<Void> publish(InstantSource clock) {
        DroppedLedgers.of(getManagedLedger()).forEach(transactions::onDropped);
        // A replay reports no gap before the log's first ledger.
        losses.ends().keySet().forEach(transactions::onDropped);
        List<Unfinished> unfinished = transactions.finish();
        inDoubt = unfinished.stream()
                .filter(transaction -> transaction.inDoubt() || isOverruled(transaction))
                .map(transaction -> transaction.records().get(0).txnId())
                .collect(Collectors.toCollection(LinkedHashSet::new));
        return reserveIds(clock)
                .thenCompose(reserved -> load.calls().run(() -> {
                    transactions.deleteGaps(unfinished);
                    unfinished.forEach(this::publish);
                    takeBack(unfinished);
                    store.ages().onLoaded(clock.millis());
                    replay.replayComplete();
                }));
    }

    /**
     * Makes sure that no transaction number is assigned twice. After a loss, the lost records may have had higher numbers than all that
     * are left. The reserved numbers, and those that participants must keep open, are durable before the coordinator is ready.
     */
    private CompletableFuture<Void> reserveIds(InstantSource clock) {
        long last = ids.last();
        ReservedIds replayed = new ReservedIds(
                new TransactionCounter(Math.max(last, transactions.highestId())),
                kept.upTo(getManagedLedger().getLedgersInfo().lastKey()));
        ReservedIds reserved = (transactions.isIncomplete() || hasDroppedNumbers(replayed.counter())
                        ? replayed.afterSkip()
                        : replayed)
                .keeping(transactions.lastGap())
                .beyond(highestDecided, clock.millis());
        // First, because a counter that has moved does not show which numbers it has passed.
        CompletableFuture<Void> stored = reserved.kept().equals(kept)
                ? CompletableFuture.completedFuture(null)
                : keptIds.update(reserved.kept()::withNumbersOf);
        long highest = reserved.counter().last();
        return highest == last
                ? stored
                : stored.thenCompose(none -> load.calls().call(() -> {
                    ids.moveTo(highest);
                    return LogProperties.set(getManagedLedger(), HIGHEST_ID, String.valueOf(highest));
                }));
    }

    /** A stock broker drops a last ledger that a repair has closed as empty, and leaves the counter behind its records. */
    private boolean hasDroppedNumbers(TransactionCounter counter) {
        return !losses.equals(Losses.NONE)
                && forgotten.lastRead().stream().anyMatch(lost -> !counter.hasPassed(lost.leastBits()));
    }

    /**
     * Whether the log lacks a commit that an operator has stored. The transaction then stays open and in doubt. It is not
     * committed here, because only {@code end-transaction} finds out whether its acknowledgements must be released.
     */
    private boolean isOverruled(Unfinished transaction) {
        return transaction.status() != CoordinatorRecord.Status.COMMITTING
                && commits.contains(transaction.records().get(0).txnId());
    }

    private void publish(Unfinished transaction) {
        boolean isOverruled = isOverruled(transaction);
        tracker.ignore = transaction.inDoubt() || isOverruled;
        List<CoordinatorRecord> records = transaction.records();
        if (records.get(0).operation() != Operation.NEW) {
            replay.handleMetadataEntry(
                    position(records.get(0)), lostBeginning(records.get(0).txnId()));
        }
        for (CoordinatorRecord record : records) {
            TransactionMetadataEntry entry = deserializeEntry(
                            Unpooled.wrappedBuffer(record.entry().payload()))
                    .get(record.index());
            if (isOverruled && record.operation() == Operation.UPDATE) {
                // Without partitions this has no effect, and the store still deletes the record with the others.
                entry.setMetadataOp(TransactionMetadataOp.ADD_PARTITION);
            }
            replay.handleMetadataEntry(position(record), entry);
        }
    }

    /** Puts those transactions in doubt that a repair has found open, and of which the log has no record. */
    private void takeBack(List<Unfinished> unfinished) {
        Set<TxnId> lost = new TreeSet<>(forgotten.lastRead());
        unfinished.forEach(known -> lost.remove(known.records().get(0).txnId()));
        TransactionCounter counter = new TransactionCounter(ids.last());
        boolean hasOnlyStaleLosses = hadStaleLosses && losses.equals(Losses.NONE);
        List<TxnId> stale = lost.stream()
                .filter(each -> ForgottenTransactions.isStale(each.leastBits(), counter, hasOnlyStaleLosses))
                .toList();
        if (!stale.isEmpty()) {
            // A later load would take them back, once the counter has reached them.
            StaleNodes.of(parts).remove("forgotten", () -> forgotten.remove(stale));
            stale.forEach(lost::remove);
        }
        tracker.ignore = true;
        // The store deletes this position when the transaction ends.
        lost.forEach(transaction ->
                replay.handleMetadataEntry(parts.cursor().getMarkDeletedPosition(), lostBeginning(transaction)));
        inDoubt = Stream.concat(inDoubt.stream(), lost.stream()).collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** When the transaction has begun is unknown, and does not matter without a time-out. */
    private static TransactionMetadataEntry lostBeginning(TxnId transaction) {
        return new TransactionMetadataEntry()
                .setTxnidMostBits(transaction.mostBits())
                .setTxnidLeastBits(transaction.leastBits())
                .setMetadataOp(TransactionMetadataOp.NEW)
                .setStartTime(0)
                .setTimeoutMs(0);
    }

    /** Called when the broker closes the store, and by {@link #release}. */
    @Override
    public CompletableFuture<Void> closeAsync() {
        return released ? super.closeAsync() : load.closeAsync();
    }

    /** Closes the store and the log, which must be open. */
    CompletableFuture<Void> release() {
        released = true;
        boolean closing = store.getState() == MLTransactionMetadataStore.State.Closing;
        return closing ? super.closeAsync() : store.closeAsync();
    }

    /** Keeps transactions in doubt from the broker, which would abort them when they time out. An operator ends them. */
    private static final class Tracker implements TransactionRecoverTracker {
        private final TransactionRecoverTracker broker;
        private boolean ignore;

        Tracker(TransactionRecoverTracker broker) {
            this.broker = broker;
        }

        @Override
        public void updateTransactionStatus(long id, TxnStatus status) throws InvalidTxnStatusException {
            broker.updateTransactionStatus(id, status);
        }

        @Override
        public void handleOpenStatusTransaction(long id, long timeout) {
            if (!ignore) {
                broker.handleOpenStatusTransaction(id, timeout);
            }
        }

        @Override
        public void appendOpenTransactionToTimeoutTracker() {
            broker.appendOpenTransactionToTimeoutTracker();
        }

        @Override
        public void handleCommittingAndAbortingTransaction() {
            broker.handleCommittingAndAbortingTransaction();
        }
    }
}
