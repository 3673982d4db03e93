package io.ackrecovery.pulsar.transactions;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.bookkeeper.LogParts;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Positions;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.logs.BrokerLog;
import io.ackrecovery.pulsar.logs.BrokerLogs;
import io.ackrecovery.pulsar.logs.LoadRequest;
import io.ackrecovery.pulsar.store.BrokerSupervision;
import io.ackrecovery.pulsar.store.TxnIds;
import io.ackrecovery.store.BufferTransactions;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.TransactionRecovery;
import io.ackrecovery.store.record.TxnId;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.service.BrokerService;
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

    private static final int PROBE_BYTES = 1;

    /** Where the transactions come from. */
    private enum Source {
        SNAPSHOT,
        WHOLE_TOPIC,
        /** The topic never had one. */
        NONE
    }

    private final PersistentTopic topic;
    private final BufferRecovery recovery;
    private final SupervisedTransactionBuffer buffer;
    private final BrokerSupervision supervision;
    private final String log;
    private final BufferTransactions transactions;
    private volatile Position snapshot;
    private volatile Source source = Source.SNAPSHOT;

    /** @param snapshot null if it has to be read again */
    BufferLoadRequest(
            PersistentTopic topic,
            BufferRecovery recovery,
            SupervisedTransactionBuffer buffer,
            BrokerSupervision supervision,
            Position snapshot) {
        this.topic = topic;
        this.recovery = recovery;
        this.buffer = buffer;
        this.supervision = supervision;
        this.snapshot = snapshot;
        log = LogKind.bufferOf(TopicName.get(topic.getName()).getPersistenceNamingEncoding());
        transactions =
                new BufferTransactions(transaction -> recovery.checkAbortedTransaction(TxnIds.toPulsar(transaction)));
    }

    void start() {
        buffer.resume();
        supervision.failOnEnd(log, this, buffer.getTransactionBufferFuture());
        supervision.logs().tell(new BrokerLogs.Load(log, this));
    }

    private void tell(BrokerLog.Command message) {
        supervision.logs().tell(new BrokerLogs.ToLog(log, message));
    }

    @Override
    public Optional<Exception> closedReason() {
        return topic.isClosingOrDeleting() || isReplaced()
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
        BrokerService broker = topic.getBrokerService();
        ManagedLedger managedLedger = topic.getManagedLedger();
        return broker.getManagedLedgerFactoryForTopic(
                                TopicName.get(topic.getName()),
                                managedLedger.getConfig().getStorageClassName())
                        instanceof ManagedLedgerFactoryImpl factory
                ? factory.getBookKeeper().thenApply(client -> {
                    OpenTopic open = new OpenTopic(
                            new LogParts(managedLedger, null, factory.getMetaStore(), client, supervision.batches()));
                    return Optional.of(abandoned -> CompletableFuture.completedFuture(open));
                })
                : CompletableFuture.failedFuture(new IllegalStateException("topic " + topic.getName()
                        + " is not stored in BookKeeper: remove transactionBufferProviderClassName"));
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
    public void recovered() {
        transactions
                .aborted()
                .forEach((transaction, marker) -> recovery.putAbortedTxnAndPosition(
                        TxnIds.toPulsar(transaction), Positions.toManagedLedger(marker)));
        Map<TxnID, Position> open = new LinkedHashMap<>();
        transactions
                .open()
                .forEach((transaction, first) ->
                        open.put(TxnIds.toPulsar(transaction), Positions.toManagedLedger(first)));
        buffer.recovered(
                open, transactions.inDoubt().stream().map(TxnIds::toPulsar).collect(Collectors.toSet()));
        if (source == Source.WHOLE_TOPIC && !transactions.foundAny() && !recovery.hadTransactions()) {
            source = Source.NONE;
        }
        switch (source) {
            case SNAPSHOT -> recovery.complete();
            case WHOLE_TOPIC -> recovery.completeWithNewSnapshot();
            case NONE -> recovery.completeWithoutTransactions();
        }
    }

    @Override
    public void stopped(Throwable cause) {
        buffer.stop("The transactions of topic " + topic.getName() + " cannot be recovered: " + Causes.text(cause));
    }

    /** The topic is closed, and loaded again when a client connects. */
    @Override
    public void failed(Throwable failure) {
        recovery.fail(failure);
    }

    @Override
    public List<TxnId> doubtful() {
        return buffer.getTransactionBufferFuture().isDone()
                ? buffer.inDoubt().stream().map(TxnIds::fromPulsar).sorted().toList()
                : List.copyOf(transactions.open().keySet());
    }

    @Override
    public CompletionStage<Void> end(TxnId transaction, boolean commit) {
        return doubtful().contains(transaction)
                ? buffer.decide(TxnIds.toPulsar(transaction), commit)
                : LoadRequest.super.end(transaction, commit);
    }

    /** Starts over, with the same buffer. */
    @Override
    public void reload() {
        recovery.load(null, supervision);
    }

    void close() {
        if (!supervision.hasEnded()) {
            tell(new BrokerLog.Unload(this, new CompletableFuture<>()));
        }
    }

    private final class OpenTopic implements OpenLog {
        private final LogParts parts;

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
            return findStart()
                    .handle((after, unreadable) -> unreadable == null
                            ? ManagedLedgerLog.ofTopic(parts, after, abandoned)
                            : withUnreadableSnapshot(abandoned, unreadable))
                    .thenCompose(opened -> opened);
        }

        /** The position after which the replay starts. Fails if the snapshot cannot be read. */
        private CompletableFuture<LogPosition> findStart() {
            if (snapshot != null) {
                return CompletableFuture.completedFuture(Positions.fromManagedLedger(snapshot));
            }
            return Stages.withTimeout(
                            supervision.settings().store().openTimeout().dividedBy(2),
                            recovery.readSnapshot(),
                            TimeoutException::new)
                    .thenApply(position -> {
                        snapshot = position;
                        return position == null ? withMissingSnapshot() : Positions.fromManagedLedger(position);
                    });
        }

        /** If an earlier attempt has begun to read the whole topic, it may have found transactions. */
        private LogPosition withMissingSnapshot() {
            if (recovery.hadTransactions() || source == Source.WHOLE_TOPIC) {
                useWholeTopic();
                return LogPosition.EARLIEST;
            }
            source = Source.NONE;
            snapshot = topic.getManagedLedger().getLastConfirmedEntry();
            return Positions.fromManagedLedger(snapshot);
        }

        private void useWholeTopic() {
            LOG.warn(
                    "The transaction buffer of topic {} has no readable snapshot: reading the whole topic instead",
                    topic.getName());
            source = Source.WHOLE_TOPIC;
        }

        /** If the topic itself cannot be read either, the snapshot may be readable again when it can. */
        private CompletableFuture<PendingAckLog> withUnreadableSnapshot(Set<Long> abandoned, Throwable unreadable) {
            return ManagedLedgerLog.ofTopic(parts, LogPosition.EARLIEST, abandoned)
                    .thenCompose(whole -> whole.read(whole.first(), 1, PROBE_BYTES)
                            .handle((batch, failure) -> {
                                if (failure != null && !(Causes.unwrap(failure) instanceof LogLoss)) {
                                    whole.close();
                                    throw new CompletionException(Causes.unwrap(failure));
                                }
                                LOG.debug("Cannot read the snapshot of topic {}", topic.getName(), unreadable);
                                useWholeTopic();
                                return whole;
                            }));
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
