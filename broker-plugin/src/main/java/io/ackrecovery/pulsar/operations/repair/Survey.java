package io.ackrecovery.pulsar.operations.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.Copies;
import io.ackrecovery.log.internal.loss.LedgerCopies;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.operations.bookies.SchemaLedgers;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.operations.survey.StoredLogs;
import io.ackrecovery.pulsar.operations.repair.Damage.Kind;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import io.ackrecovery.pulsar.operations.repair.LedgerLoss.End;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.store.internal.TransactionCounter;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.common.naming.NamespaceName;
import org.apache.pulsar.common.policies.data.Policies;
import org.apache.pulsar.common.policies.data.RetentionPolicies;
import org.apache.pulsar.compaction.Compactor;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionSequenceIdGenerator;

/**
 * Examines all ledgers that belong to a log. Loads and changes nothing, and waits on a thread of {@link Work}.
 *
 * @param choices see {@link RepairRequest#compacted}
 * @param transactional remembers {@link Trait#TRANSACTIONAL} by compacted ledger, because it takes a read of the topic
 */
record Survey(
        PulsarService broker,
        StoredMetadata stored,
        NamedBookies named,
        OtherLedgers others,
        Work work,
        Map<String, Long> choices,
        Map<Long, Boolean> transactional) {

    /** The counter of a coordinator begins at -1. */
    private static final long COUNTER_AFTER_LOSS = TransactionCounter.NUMBERS_OF_A_GAP - 1;

    MetadataStore store() {
        return broker.getLocalMetadataStore();
    }

    BookKeeper client() {
        return (BookKeeper) stored.client();
    }

    /** Remembers the snapshots that it reads, so each use needs a new one. */
    StoredLogs logs() {
        return new StoredLogs(store(), stored, work.reader());
    }

    /** Omits the logs that are unaffected. */
    List<Damage> of(List<FoundLog> logs) {
        return work
                .map(
                        "Examining logs",
                        logs,
                        log -> Optional.of(of(log))
                                .filter(damage -> damage.isAffected()
                                        || damage.is(Trait.MAY_BE_CUT)
                                        || !damage.candidates().isEmpty()
                                        || choices.containsKey(log.asTopic())))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }

    Damage of(FoundLog log) {
        String name = LogKind.managedLedgerOf(log.name());
        boolean isTopic = log.kind() == LogKind.TRANSACTION_BUFFER;
        List<String> cursorNames = cursors(name);
        Map<String, LedgerLoss> cursors = new ConcurrentSkipListMap<>();
        work.forEachPart(
                cursorNames,
                cursor -> Work.await(stored.cursorLedger(name, cursor))
                        .flatMap(this::ofLedger)
                        .filter(LedgerLoss::breaksCursor)
                        .ifPresent(loss -> cursors.put(cursor, loss)));

        List<Long> versions = isTopic ? Work.await(SchemaLedgers.of(store(), name)) : List.of();
        List<Long> schemas = ofEach(
                versions,
                version -> ofLedger(version)
                        .filter(loss -> loss.lastReadable() < 0)
                        .map(lost -> version));
        Damage parts = new Damage(log, List.of(), cursors, Optional.empty(), List.of(), schemas, Set.of());
        Damage damage = withEntries(
                        cursorNames.contains(Compactor.COMPACTION_SUBSCRIPTION)
                                ? new CompactionSurvey(this, parts).run()
                                : parts)
                .with(Trait.SEVERAL_SCHEMAS, versions.size() > 1)
                .with(
                        Trait.LOADED_AFTER_LOSS,
                        log.kind() == LogKind.COORDINATOR && counter(name) >= COUNTER_AFTER_LOSS);
        if (!damage.isAffected()) {
            return damage;
        }
        if (!isTopic) {
            return damage.withoutSkipped(Work.await(stored.approved(name)).ledgers());
        }
        return damage.with(
                        Trait.REPLICATED,
                        cursorNames.stream().anyMatch(cursor -> Topics.leadsToCluster(broker, cursor)))
                .with(
                        Trait.SHADOW,
                        Work.await(stored.properties(name)).containsKey(ManagedLedgerConfig.PROPERTY_SOURCE_TOPIC_KEY))
                .with(
                        Trait.OFFLOADED,
                        damage.hasLostCompacted()
                                && ledgers(name).stream()
                                        .anyMatch(ledger ->
                                                ledger.id() <= damage.horizon().ledgerId()
                                                        && ledger.offloaded().isPresent()))
                .with(Trait.TRANSACTIONAL, damage.needsMerge() && hasTransactions(damage))
                .with(Trait.EXPIRING, damage.kind() == Kind.TOPIC_POLICIES && expires(damage.namespace()));
    }

    /**
     * Examines a log again, and runs the change only if the log still needs this stage. Every change of ledgers, cursors,
     * compaction or schemas passes through here, so none reaches a log that has lost nothing.
     */
    void ifPermitted(Stage stage, FoundLog log, Consumer<Damage> change) {
        Damage damage = of(log);
        if (stage.mayChange(damage)) {
            named.requireNoneReturned();
            change.accept(damage);
        }
    }

    private boolean hasTransactions(Damage topic) {
        return transactional.computeIfAbsent(
                topic.compactedId().orElseThrow(), unread -> CompactedRepair.hasTransactions(this, topic));
    }

    StoredMetadata readerWith(ManagedLedgerConfig password) {
        return new StoredMetadata(stored.metaStore(), client(), password);
    }

    private long counter(String coordinator) {
        return Long.parseLong(Work.await(stored.properties(coordinator))
                .getOrDefault(MLTransactionSequenceIdGenerator.MAX_LOCAL_TXN_ID, "-1"));
    }

    /** Whether a broker would replay the log, as it does with every topic that may have lost its snapshot. */
    boolean isReplayed(StoredLogs logs, FoundLog log) {
        return Work.await(logs.mayHaveTransactions(log))
                || Work.await(new StoredLosses(store()).latest(LogKind.managedLedgerOf(log.name())))
                        .snapshotDiscarded();
    }

    boolean isReplicator(String cursor) {
        return cursor.startsWith(broker.getConfiguration().getReplicatorPrefix());
    }

    /** Adds what the log's own ledgers have lost. */
    private Damage withEntries(Damage damage) {
        List<Ledger> listed = ledgers(damage.managedLedger());
        Losses recorded = Work.await(new StoredLosses(store()).of(damage.managedLedger()))
                .from(listed.isEmpty() ? 0 : listed.get(0).id());
        List<LedgerLoss> found = ofListed(damage, listed, recorded);
        return damage.withLedgers(found, recorded)
                .with(
                        Trait.LOST_BEFORE_HORIZON,
                        damage.hasLostCompacted()
                                && listed.stream()
                                        .filter(ledger ->
                                                ledger.id() <= damage.horizon().ledgerId()
                                                        && ledger.offloaded().isEmpty())
                                        .anyMatch(ledger ->
                                                recorded.unread().containsKey(ledger.id()) || !exists(ledger.id())))
                .with(
                        Trait.NEEDS_LAST_ENTRY,
                        damage.log().kind() == LogKind.TRANSACTION_BUFFER
                                && !broker.getConfiguration()
                                        .getBrokerEntryMetadataInterceptors()
                                        .isEmpty()
                                && found.stream()
                                        .filter(loss -> loss.ledger()
                                                == listed.get(listed.size() - 1).id())
                                        .anyMatch(loss -> loss.lastReadable() < loss.lastEntry()
                                                || recorded.isGone(new LogPosition(loss.ledger(), loss.lastEntry()))));
    }

    /** Omits the ledgers that are offloaded or deleted, or have never used a named bookie. */
    List<LedgerLoss> ofListed(Damage damage, List<Ledger> listed, Losses recorded) {
        return ofEach(
                listed.stream().filter(ledger -> ledger.offloaded().isEmpty()).toList(),
                ledger -> ifNamed(ledger.id()).map(metadata -> ofListed(damage, metadata, ledger.entries(), recorded)));
    }

    private <T, R> List<R> ofEach(List<T> ledgers, Function<T, Optional<R>> examine) {
        return work.mapParts(ledgers, examine).stream()
                .flatMap(Optional::stream)
                .toList();
    }

    /** @param counted the entries that the managed ledger lists for it; 0 if that is unknown */
    LedgerLoss ofListed(Damage damage, LedgerMetadata ledger, long counted, Losses recorded) {
        LogPosition horizon = damage.horizon();
        LedgerLoss loss = new LedgerSurvey(copies(ledger), named, recorded, work::proceed)
                .run(counted, horizon.ledgerId() == ledger.getLedgerId() ? horizon.entryId() : -1);
        // A coordinator must not assign the numbers of the records that were cut off.
        return loss.end() == End.MAY_BE_CUT && damage.kind() == Kind.COORDINATOR && counted == 0
                ? loss.withEnd(End.LOST)
                : loss;
    }

    boolean exists(long ledger) {
        return Work.await(stored.ledgerMetadata(ledger)).isPresent();
    }

    /** Whether a topic without policies of its own would delete messages. Pulsar's own namespaces need no retention. */
    private boolean expires(String namespace) {
        if (NamespaceService.isSystemServiceNamespace(namespace)) {
            return false;
        }
        ServiceConfiguration conf = broker.getConfiguration();
        Optional<Policies> policies = Work.await(
                broker.getPulsarResources().getNamespaceResources().getPoliciesAsync(NamespaceName.get(namespace)));
        RetentionPolicies retention = policies.map(own -> own.retention_policies)
                .orElseGet(() -> new RetentionPolicies(
                        conf.getDefaultRetentionTimeInMinutes(), conf.getDefaultRetentionSizeInMB()));
        return retention.getRetentionTimeInMinutes() >= 0
                || retention.getRetentionSizeInMB() >= 0
                || policies.map(own -> own.message_ttl_in_seconds).orElseGet(conf::getTtlDurationDefaultInSeconds) > 0;
    }

    List<String> cursors(String managedLedger) {
        return Work.await(store().getChildren("/managed-ledgers/" + managedLedger));
    }

    /** Empty if the managed ledger was deleted meanwhile. */
    List<Ledger> ledgers(String managedLedger) {
        return Work.await(stored.ledgers(managedLedger)
                .exceptionallyCompose(
                        failure -> Causes.unwrap(failure) instanceof ManagedLedgerException.MetadataNotFoundException
                                ? completedFuture(List.of())
                                : failedFuture(failure)));
    }

    /** Empty if the ledger is deleted, or has never used a named bookie. */
    private Optional<LedgerMetadata> ifNamed(long id) {
        others.onKnown(id);
        return Work.await(stored.ledgerMetadata(id)).filter(named::areIn);
    }

    Optional<LedgerLoss> ofLedger(long id) {
        return ifNamed(id).map(this::ofLedger);
    }

    LedgerLoss ofLedger(LedgerMetadata ledger) {
        return new LedgerSurvey(copies(ledger), named, Losses.NONE, work::proceed).run(0, -1);
    }

    Copies copies(LedgerMetadata ledger) {
        return new LedgerCopies(client(), ledger);
    }
}
