package io.ackrecovery.pulsar.subscriptions;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.log.bookkeeper.BatchReads;
import io.ackrecovery.log.bookkeeper.BufferSnapshots;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLogs;
import io.ackrecovery.log.bookkeeper.ReadOnlyLogs;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.lastledger.EndRuling.Verdict;
import io.ackrecovery.log.internal.lastledger.LastLedgerRecovery;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.pulsar.compat.StockInternals;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactory;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.common.naming.TopicName;

/**
 * Where the pending-ack log of one subscription is stored, and how to open it. Keeps no resources open.
 *
 * @param topic the topic of the subscription
 * @param logTopic the log's name as a topic name, as Pulsar's policies see it
 * @param name the name of the managed ledger
 * @param known the configuration, if the log was found to exist
 * @param lastLedger the answer to {@link #listAhead}, which may be outdated
 */
public record TopicLog(
        BrokerService broker,
        TopicName topic,
        TopicName logTopic,
        String name,
        Optional<ManagedLedgerConfig> known,
        CompletableFuture<Optional<Long>> lastLedger) {

    TopicLog(
            BrokerService broker,
            TopicName topic,
            TopicName logTopic,
            String name,
            Optional<ManagedLedgerConfig> known) {
        this(broker, topic, logTopic, name, known, CompletableFuture.completedFuture(Optional.empty()));
    }

    public static TopicLog of(BrokerService broker, String topic, String subscription) {
        String log = MLPendingAckStore.getTransactionPendingAckStoreSuffix(topic, subscription);
        TopicName logTopic = TopicName.get(log);
        return new TopicLog(
                broker, TopicName.get(topic), logTopic, logTopic.getPersistenceNamingEncoding(), Optional.empty());
    }

    /** @param log the name of an existing managed ledger */
    public static TopicLog of(BrokerService broker, String log) {
        TopicName logTopic = TopicName.get(TopicName.fromPersistenceNamingEncoding(log));
        return new TopicLog(broker, logTopic, logTopic, log, Optional.empty());
    }

    /** Opens the broker's pending-ack logs read-only: does not fence the owner or write anything. */
    public static PendingAckLogs readOnly(BrokerService broker, BatchReads batches) {
        StoredLosses losses = new StoredLosses(broker.getPulsar().getLocalMetadataStore());
        return (name, abandoned) -> Stages.call(() -> of(broker, name).ledgers())
                .thenCompose(found -> found.map(
                                ledgers -> ledgers.readOnly(batches, losses).open(name, abandoned))
                        .orElseGet(() -> CompletableFuture.failedFuture(new LogRefused(
                                "log " + name + " cannot be read: it is not stored in BookKeeper", null))));
    }

    /**
     * Looks up the log and its configuration; empty if the log does not exist yet. Repeat this only after a failure: on a JVM with one or
     * two processors, each lookup runs on two new threads.
     */
    public CompletableFuture<Optional<TopicLog>> find() {
        return broker.getManagedLedgerConfig(logTopic)
                .thenCompose(config -> storage(logTopic, config)
                        .asyncExists(name)
                        .thenApply(exists -> exists ? Optional.of(openedWith(config)) : Optional.empty()));
    }

    /** The same log, whose ledgers are now being listed. Call this only while the load waits for something else. */
    public TopicLog listAhead() {
        // The store caches the list of cursors, for which the managed ledger would otherwise wait as it opens.
        Stages.call(() -> broker.getPulsar().getLocalMetadataStore().getChildren("/managed-ledgers/" + name));
        CompletableFuture<Optional<Long>> last = Stages.call(this::ledgers)
                .thenCompose(found -> found.orElseThrow().stored().ledgers(name))
                .thenApply(all -> Optional.of(all.get(all.size() - 1).id()))
                // The check of the last ledger reports what matters.
                .exceptionally(unknown -> Optional.empty());
        return new TopicLog(broker, topic, logTopic, name, known, last);
    }

    /** Empty unless {@link #listAhead} has its answer. */
    public Optional<Long> likelyLastLedger() {
        return lastLedger.getNow(Optional.empty());
    }

    /**
     * Whether a replay would find no acknowledgement, as usual if the subscription has been idle. False in case of doubt.
     *
     * @param isNeeded false if the subscription has stored all acknowledgements in the log, so that they may be deleted
     */
    public CompletableFuture<Boolean> trimIfIdle(RecoverySettings settings, BatchReads batches, boolean isNeeded) {
        // After a timeout the log is opened, so a late answer must not trim it.
        AtomicBoolean answered = new AtomicBoolean();
        Predicate<LogEntry> harmless = entry -> !answered.get() && acknowledgesNothing(entry);
        return Stages.withTimeout(
                        settings.store().readTimeout(),
                        ledgers()
                                .thenCompose(found -> found.map(ledgers -> logs(batches, ledgers)
                                                .trimIfIdle(name, isNeeded, harmless)
                                                .thenCompose(idle -> idle
                                                        ? hasTrustedEnd(ledgers)
                                                        : CompletableFuture.completedFuture(false)))
                                        .orElseGet(() -> CompletableFuture.completedFuture(false))),
                        TimeoutException::new)
                .exceptionally(doubt -> false)
                .whenComplete((idle, never) -> answered.set(true));
    }

    /** False if an emptied bookie denies the open ledger, which can then look shorter than it is. */
    private CompletableFuture<Boolean> hasTrustedEnd(Ledgers ledgers) {
        return ledgers.stored()
                .ledgers(name)
                .thenCompose(all -> ledgers.client()
                        .getLedgerMetadata(all.get(all.size() - 1).id()))
                .thenCompose(new LastLedgerRecovery(ledgers.client(), name)::examine)
                .thenApply(ruling -> ruling.verdict() == Verdict.TRUSTED);
    }

    private static boolean acknowledgesNothing(LogEntry entry) {
        try {
            return PendingAckRecordFormat.decode(entry.payload()).stream()
                    .allMatch(record ->
                            record instanceof PendingAckRecord.Commit || record instanceof PendingAckRecord.Abort);
        } catch (MalformedRecord unreadable) {
            return false;
        }
    }

    private TopicLog openedWith(ManagedLedgerConfig config) {
        return new TopicLog(broker, topic, logTopic, name, Optional.of(config));
    }

    /** The same log, for which each use looks up the configuration again. */
    public TopicLog withoutConfig() {
        return new TopicLog(broker, topic, logTopic, name, Optional.empty());
    }

    private ManagedLedgerFactory storage(TopicName name, ManagedLedgerConfig config) {
        return broker.getManagedLedgerFactoryForTopic(name, config.getStorageClassName());
    }

    /**
     * Passes on what opens this log, with the client of its storage; empty if it is not stored in BookKeeper.
     *
     * @param ofTopic looks up the configuration of the topic, if the log does not exist
     * @param adjust changes the configuration that was found
     */
    public <T> CompletableFuture<Optional<T>> logs(
            BatchReads batches,
            Supplier<CompletableFuture<ManagedLedgerConfig>> ofTopic,
            Consumer<ManagedLedgerConfig> adjust,
            BiFunction<ManagedLedgerLogs, BookKeeper, T> use) {
        return ledgers(ofTopic)
                .thenApply(found -> found.map(ledgers -> {
                    adjust.accept(ledgers.config());
                    return use.apply(logs(batches, ledgers), ledgers.client());
                }));
    }

    private ManagedLedgerLogs logs(BatchReads batches, Ledgers ledgers) {
        return new ManagedLedgerLogs(
                ledgers.factory(),
                ledgers.client(),
                log -> ledgers.config(),
                batches,
                () -> broker.isTopicNsOwnedByBrokerAsync(topic));
    }

    /** What is needed to open the log's ledgers. */
    private record Ledgers(ManagedLedgerFactoryImpl factory, BookKeeper client, ManagedLedgerConfig config) {

        StoredMetadata stored() {
            return new StoredMetadata(factory.getMetaStore(), client, config);
        }

        ReadOnlyLogs readOnly(BatchReads batches, StoredLosses losses) {
            StoredMetadata stored = stored();
            return new ReadOnlyLogs(stored, batches, new BufferSnapshots(stored), losses);
        }
    }

    private CompletableFuture<Optional<Ledgers>> ledgers() {
        return ledgers(this::configOfTopic);
    }

    /** If the topic has an offload policy, each call creates an offloader that nothing closes. */
    public CompletableFuture<ManagedLedgerConfig> configOfTopic() {
        return broker.getManagedLedgerConfig(topic);
    }

    /** As in Pulsar, a new log gets the configuration of its topic, and an existing one that of its namespace. */
    private CompletableFuture<Optional<Ledgers>> ledgers(Supplier<CompletableFuture<ManagedLedgerConfig>> ofTopic) {
        CompletableFuture<Optional<TopicLog>> found =
                known.isPresent() ? CompletableFuture.completedFuture(Optional.of(this)) : find();
        return found.thenCompose(log -> log.flatMap(TopicLog::known)
                .map(config -> ledgers(logTopic, config))
                .orElseGet(() -> ofTopic.get().thenCompose(config -> ledgers(topic, config))));
    }

    private CompletableFuture<Optional<Ledgers>> ledgers(TopicName name, ManagedLedgerConfig config) {
        StockInternals.storesNoMessages(config);
        return storage(name, config) instanceof ManagedLedgerFactoryImpl factory
                ? factory.getBookKeeper().thenApply(client -> Optional.of(new Ledgers(factory, client, config)))
                : CompletableFuture.completedFuture(Optional.empty());
    }
}
