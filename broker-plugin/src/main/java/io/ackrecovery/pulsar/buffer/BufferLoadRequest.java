package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.pulsar.buffer.BufferStart.Source;
import io.ackrecovery.pulsar.compat.Provider;
import io.ackrecovery.pulsar.logs.BrokerLog;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.logs.LoadRequest.LogOpener;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.pulsar.logs.OwnerCalls;
import io.ackrecovery.pulsar.runtime.BrokerSupervision;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.pulsar.transactions.TxnIds;
import io.ackrecovery.store.BufferTransactions;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.TransactionRecovery;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.store.replay.LogReplay;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.SupervisedTransactionBuffer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The {@link LoadRequest} of a topic's transaction buffer. The topic is open, so this only reads it. Thread-safe. */
final class BufferLoadRequest implements LoadRequest {
    private static final Logger LOG = LoggerFactory.getLogger(BufferLoadRequest.class);

    private final PersistentTopic topic;
    private final BufferRecovery recovery;
    private final SupervisedTransactionBuffer buffer;
    private final BrokerSupervision supervision;
    private final String log;
    private final OwnerCalls calls;
    private final BufferTransactions transactions;
    private final boolean hasKafka;
    private volatile boolean hasStopped;

    /**
     * Whether the topic was terminated in an empty ledger. Pulsar then forgets its open transactions. No marker can end
     * them, so keeping them would hold back for good what a stock broker delivers.
     */
    private final boolean endsWithEmptyLedger;

    /** Whether an operator has chosen to commit. The marker of a command that has timed out can still be stored. */
    private final Map<TxnId, Boolean> decisions = new ConcurrentHashMap<>();

    /** Completes once, so that all attempts add to {@link #transactions} from the same starting point. */
    private final CompletableFuture<BufferStart> start = new CompletableFuture<>();

    /** Ends after {@link #start} is complete, or fails. Used only through {@link #calls}. */
    private CompletableFuture<Void> reading = CompletableFuture.completedFuture(null);

    /** @param from empty if the snapshot has to be read again */
    BufferLoadRequest(
            PersistentTopic topic,
            BufferRecovery recovery,
            SupervisedTransactionBuffer buffer,
            BrokerSupervision supervision,
            Optional<CompletableFuture<BufferStart>> from) {
        this.topic = topic;
        this.recovery = recovery;
        this.buffer = buffer;
        this.supervision = supervision;
        endsWithEmptyLedger = topic.getManagedLedger().isTerminated()
                && topic.getLastPosition().getEntryId() < 0;
        from.ifPresent(this::follow);
        log = LogKind.bufferOf(TopicName.get(topic.getName()).getPersistenceNamingEncoding());
        calls = supervision.newCalls(log);
        hasKafka = Provider.hasKafka(topic.getBrokerService().getPulsar().getConfiguration());
        // Pulsar sees a Kafka transaction only in a replay from a snapshot. In a whole read, one abort would hide
        // all that its producer commits. An open one would hold back the topic, as its marker bypasses the buffer.
        transactions = new BufferTransactions(
                transaction -> recovery.checkAbortedTransaction(TxnIds.toPulsar(transaction)),
                () -> hasKafka && snapshot().isEmpty());
    }

    void start() {
        buffer.resume();
        supervision.load(log, this, buffer.getTransactionBufferFuture());
    }

    private void follow(CompletableFuture<BufferStart> read) {
        reading = read.thenAccept(this::startAt).exceptionallyCompose(failure -> {
            String what = "cannot read the snapshot of topic " + topic.getName() + ": " + Causes.text(failure);
            return CompletableFuture.failedFuture(new LogUnavailable(what, Causes.unwrap(failure)));
        });
    }

    private void startAt(BufferStart from) {
        if (start.complete(from) && from.source() != Source.SNAPSHOT && from.source() != Source.NO_TRANSACTIONS) {
            recovery.snapshotSkipped.set(from.source() != Source.MISSING_SNAPSHOT);
            LOG.warn(
                    "The transaction buffer of topic {} has no readable snapshot: reading the whole topic instead",
                    topic.getName());
        }
    }

    @Override
    public boolean awaitsSnapshot() {
        return !start.isDone() && !recovery.hasEnded();
    }

    @Override
    public void skipSnapshot() {
        follow(recovery.skipSnapshot());
    }

    /** The starting point, if it is a snapshot. */
    private Optional<BufferStart> snapshot() {
        return Optional.ofNullable(start.getNow(null)).filter(from -> from.source() == Source.SNAPSHOT);
    }

    @Override
    public OwnerCalls calls() {
        return calls;
    }

    private void tell(BrokerLog.Command message) {
        supervision.tell(log, message);
    }

    /** Asks the buffer, because Pulsar resumes a topic whose deletion fails. */
    @Override
    public Optional<Exception> closedReason() {
        return buffer.checkIfClosed() || isReplaced()
                ? Optional.of(new ServiceUnitNotReadyException("Topic " + topic.getName() + " is closing or closed"))
                : Optional.empty();
    }

    /** A topic that is being created is not known to the broker yet. */
    @Override
    public boolean isReplaced() {
        return topic.getBrokerService().getTopicReference(topic.getName()).orElse(topic) != topic;
    }

    @Override
    public CompletionStage<Void> confirmOwner() {
        return closedReason()
                .<CompletionStage<Void>>map(CompletableFuture::failedStage)
                .orElseGet(() -> CompletableFuture.completedStage(null));
    }

    @Override
    public CompletionStage<Optional<LogOpener>> prepare() {
        ManagedLedgerFactoryImpl factory = BufferProvider.storage(topic).orElseThrow();
        return factory.getBookKeeper().thenApply(client -> {
            OpenTopic open = new OpenTopic(new LogParts(
                    topic.getManagedLedger(), null, factory.getMetaStore(), client, supervision.batches()));
            return Optional.of(abandoned -> CompletableFuture.completedFuture(open));
        });
    }

    @Override
    public LogRecovery recovery(ApprovedGaps approved) {
        return new TransactionRecovery(log, transactions, approved);
    }

    /** The buffer receives the transactions only at the end. */
    @Override
    public boolean isUntouched() {
        return false;
    }

    @Override
    public void useStockStore() {
        throw new IllegalStateException("a transaction buffer has no store");
    }

    @Override
    public boolean isInLastStep() {
        return !recovery.hasEnded();
    }

    @Override
    public void recovered() {
        if (recovery.hasEnded()) {
            return;
        }
        Optional<Exception> closed = closedReason();
        if (closed.isPresent()) {
            failed(closed.get());
            return;
        }
        if (wasOvertakenByRetention()) {
            reload();
            return;
        }
        // As in Pulsar's replay: statistics read the processor under this lock.
        synchronized (buffer) {
            transactions
                    .aborted()
                    .forEach((transaction, marker) -> recovery.putAbortedTxnAndPosition(
                            TxnIds.toPulsar(transaction), Positions.toManagedLedger(marker)));
        }
        Map<TxnID, Position> open = new LinkedHashMap<>();
        transactions
                .open()
                .forEach((transaction, first) ->
                        open.put(TxnIds.toPulsar(transaction), Positions.toManagedLedger(first)));
        if (endsWithEmptyLedger) {
            buffer.recovered(Map.of(), Set.of());
        } else {
            buffer.recovered(
                    open, transactions.inDoubt().stream().map(TxnIds::toPulsar).collect(Collectors.toSet()));
        }
        buffer.replayed(transactions.advances());
        // A broker still remembers the snapshots that a repair has deleted.
        if (snapshot().isPresent() && !recovery.losses().isSnapshotDiscarded()) {
            recovery.complete();
        } else if ((transactions.foundAny() || recovery.hadTransactions()) && !staysWithoutSnapshot()) {
            recovery.completeWithNewSnapshot();
        } else {
            recovery.completeWithoutTransactions();
        }
    }

    /**
     * A snapshot would make the next load apply Kafka aborts, which hides committed messages. A stock broker has none until
     * the next Pulsar transaction, so we wait for that too. Only a buffer with a snapshot holds back open transactions, and
     * a stopped one may have stored some.
     */
    private boolean staysWithoutSnapshot() {
        return hasKafka
                && start.thenApply(from -> from.source() == Source.MISSING_SNAPSHOT)
                        .getNow(false)
                && !recovery.losses().isSnapshotDiscarded()
                && transactions.open().isEmpty()
                && !hasStopped;
    }

    /** If the first message of an open transaction was trimmed after it was read, its marker may be gone unread. */
    private boolean wasOvertakenByRetention() {
        Set<Long> ledgers = topic.getManagedLedger().getLedgersInfo().keySet();
        return transactions.open().values().stream().anyMatch(first -> !ledgers.contains(first.ledgerId()));
    }

    @Override
    public void stopped(Throwable cause) {
        hasStopped = true;
        buffer.stop("The transactions of topic " + topic.getName() + " cannot be recovered: " + Causes.text(cause));
        if (snapshot().isPresent() || recovery.hadTransactions()) {
            buffer.storeWhileStopped();
        }
    }

    @Override
    public boolean isTrimmed(LogGap gap) {
        return !topic.getManagedLedger()
                .getLedgersInfo()
                .containsKey(gap.first().ledgerId());
    }

    /** The topic is closed, and loaded again when a client connects. */
    @Override
    public void failed(Throwable failure) {
        recovery.fail(failure);
    }

    @Override
    public List<Gap> earlierGaps() {
        return recovery.losses().listedGaps().stream().map(LogReplay::describe).toList();
    }

    @Override
    public Optional<List<TxnId>> openSoFar() {
        return Optional.of(transactions.openSoFar());
    }

    @Override
    public List<TxnId> doubtful() {
        return buffer.getTransactionBufferFuture().isDone()
                ? buffer.inDoubt().stream().map(TxnIds::fromPulsar).sorted().toList()
                : List.copyOf(transactions.open().keySet());
    }

    @Override
    public CompletionStage<Void> end(TxnId transaction, boolean commit) {
        if (!doubtful().contains(transaction)) {
            return LoadRequest.super.end(transaction, commit);
        }
        if (decisions.computeIfAbsent(transaction, undecided -> commit) != commit) {
            return CompletableFuture.failedFuture(
                    new IllegalStateException("an earlier command to " + (commit ? "abort" : "commit")
                            + " the transaction can still take effect; repeat that command, or unload the topic"));
        }
        return buffer.decide(TxnIds.toPulsar(transaction), commit);
    }

    /** Starts over, with the same buffer. */
    @Override
    public void reload() {
        recovery.load(snapshot().map(CompletableFuture::completedFuture), supervision);
    }

    /** A buffer that has not recovered needs a new topic. */
    @Override
    public void reloadAfterCrash() {
        CompletableFuture<Void> ready = buffer.getTransactionBufferFuture();
        boolean hasRecovered = ready.isDone() && !ready.isCompletedExceptionally();
        if (isReplaced() || topic.isTransferring() || hasRecovered) {
            return;
        }
        // Joins the close with which Pulsar answers a failed recovery.
        Topics.reload(topic, true);
    }

    /** Never throws, which would leave the topic half closed. */
    void close() {
        try {
            // After a stop nothing else completes it, and the supervision keeps the topic until then.
            buffer.getTransactionBufferFuture()
                    .completeExceptionally(new ServiceUnitNotReadyException("Topic " + topic.getName() + " is closed"));
        } catch (RuntimeException | LinkageError thrown) {
            OwnerCalls.report(log, thrown);
        }
        supervision.unload(log, this);
    }

    private final class OpenTopic implements OpenLog {
        private final LogParts parts;
        private boolean wakesAtStart;
        private CompletableFuture<Void> wakesAtFailureOf;

        /** Whether the latest attempt has found its read of the snapshot queued behind those of other topics. */
        private boolean deferred;

        OpenTopic(LogParts parts) {
            this.parts = parts;
        }

        @Override
        public void provideStore() {
            tell(new BrokerLog.ReplayRequested(BufferLoadRequest.this));
        }

        @Override
        public boolean isSameAs(OpenLog other) {
            return other instanceof OpenTopic;
        }

        @Override
        public CompletionStage<PendingAckLog> read(Set<Long> abandoned) {
            // The next attempt after a deferred one reports the failure of its read, before that is repeated.
            boolean reportsFailure = deferred && reading.isCompletedExceptionally();
            if (reading.isDone() && !start.isDone() && !reportsFailure) {
                follow(recovery.readSnapshot());
            }
            deferred = !reportsFailure && recovery.isSnapshotQueued();
            if (!wakesAtStart && !start.isDone()) {
                // The read of the snapshot can outlast this attempt.
                wakesAtStart = true;
                start.thenRun(() -> supervision.endBackoff(log));
            }
            if (deferred) {
                return defer();
            }
            return reading.thenCompose(read -> start)
                    .thenCompose(from -> ManagedLedgerLog.ofTopic(
                            parts,
                            Positions.fromManagedLedger(from.after()),
                            abandoned,
                            recovery.losses().current()))
                    .thenCompose(opened -> BufferProvider.approvals(topic)
                            .confirmed(
                                    opened,
                                    new StoredMetadata(
                                            parts.metaStore(),
                                            parts.client(),
                                            parts.managedLedger().getConfig())))
                    .thenApply(opened -> recovery.losses().recordingGaps(opened, transactions::gaps));
        }

        /** Otherwise the topics of one namespace could hold all retry permits, only to wait for each other. */
        private CompletionStage<PendingAckLog> defer() {
            if (wakesAtFailureOf != reading) {
                wakesAtFailureOf = reading;
                reading.exceptionally(failure -> {
                    supervision.endBackoff(log);
                    return null;
                });
            }
            String what = "cannot read the snapshot of topic " + topic.getName() + " before those of other topics";
            return CompletableFuture.failedStage(new LogUnavailable(what, new AttemptGivenUp(what)));
        }

        /** The topic notices itself that it was fenced. */
        @Override
        public boolean isFenced() {
            return false;
        }

        @Override
        public CompletionStage<Void> close() {
            return CompletableFuture.completedStage(null);
        }
    }
}
