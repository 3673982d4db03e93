package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.SnapshotDamage;
import io.ackrecovery.log.bookkeeper.SnapshotFormat;
import io.ackrecovery.log.bookkeeper.SnapshotTopics;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.internal.offload.TieredStorage;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Offloaded;
import io.ackrecovery.operations.advice.Problem;
import io.ackrecovery.operations.bookies.CopyChecks;
import io.ackrecovery.operations.bookies.CopyFacts;
import io.ackrecovery.pulsar.operations.hanging.evidence.TransactionLookup;
import io.ackrecovery.pulsar.topics.BrokerPartitioning;
import io.ackrecovery.pulsar.topics.SnapshotScans;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.naming.TopicName;
import org.jspecify.annotations.Nullable;

/** Asks the bookies about the ledgers behind a symptom, in the default storage. Stages complete on any thread. */
record LedgerChecks(PulsarService broker, TransactionLookup transactions, UnfinishedRecoveries unfinished) {
    private static final Duration BOOKIE_TIMEOUT = Duration.ofSeconds(2);

    /** For one check with its metadata, well below the time for which another broker waits for the answer. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** More than the findings that one diagnosis shows. */
    static final int MAX_RECOVERIES = 32;

    private static final int MAX_LEDGERS = 128;
    private static final String DEDUPLICATION = "pulsar.dedup";

    /**
     * Why the snapshots of a namespace cannot be read.
     *
     * @param damage null if they may return
     */
    record Snapshots(
            String error,
            @Nullable SnapshotDamage damage,
            @Nullable CopyFacts copies) {}

    CopyChecks copies() {
        return new CopyChecks(broker.getBookKeeperClient(), broker.getLocalMetadataStore(), BOOKIE_TIMEOUT);
    }

    CompletableFuture<Losses> losses(String managedLedger) {
        return new StoredLosses(broker.getLocalMetadataStore()).of(managedLedger);
    }

    static <T> CompletableFuture<T> within(Duration timeout, Supplier<CompletableFuture<T>> check) {
        return Stages.withTimeout(
                timeout,
                Stages.call(check),
                () -> new TimeoutException("no answer within " + timeout.toSeconds() + " s"));
    }

    private <T> CompletableFuture<T> withStorage(Function<StoredMetadata, CompletableFuture<T>> check) {
        return within(TIMEOUT, () -> transactions.storage().thenCompose(check));
    }

    /** Adds the copies to the recoveries that a diagnosis can show. Never fails. */
    CompletableFuture<BrokerFacts> withCopies(BrokerFacts facts) {
        List<RecoveryFacts> coordinators = facts.coordinators().stream()
                .sorted(Comparator.comparing(RecoveryFacts::log))
                .toList();
        return withCopies(coordinators, MAX_RECOVERIES)
                .thenCombine(
                        Stages.forEach(
                                facts.groups(),
                                MAX_RECOVERIES,
                                group -> withCopies(group.listed(), MAX_RECOVERIES)
                                        .thenApply(group::with)),
                        facts::with);
    }

    /** Asks about the first {@code max} recoveries that have failed at their storage. Never fails. */
    CompletableFuture<List<RecoveryFacts>> withCopies(List<RecoveryFacts> recoveries, int max) {
        List<RecoveryFacts> asked = recoveries.stream()
                .filter(each -> each.failure() != null
                        && each.failure().tieredStorage() == null
                        && !each.failure().inPolicies()
                        && Set.of(Problem.LOST, Problem.UNAVAILABLE)
                                .contains(each.failure().problem()))
                .limit(max)
                .toList();
        return Stages.forEach(
                recoveries, recoveries.size(), each -> asked.contains(each) ? withCopies(each) : completedFuture(each));
    }

    private CompletableFuture<RecoveryFacts> withCopies(RecoveryFacts recovery) {
        return unfinished
                .failure(recovery.log())
                .map(failure -> withStorage(stored -> copies().explain(failure, stored, recovery.log()))
                        .thenApply(found -> found.map(recovery::with).orElse(recovery))
                        .exceptionally(unknown -> recovery))
                .orElse(completedFuture(recovery));
    }

    /** The tiered storage from which the topic reads this ledger; empty if it reads the bookies. */
    CompletableFuture<Optional<String>> tieredStorage(ManagedLedger topic, long ledger) {
        return transactions
                .storage()
                .thenApply(stored -> stored.format().ledgers(topic).stream()
                        .filter(each -> each.id() == ledger)
                        .findFirst()
                        .flatMap(found -> TieredStorage.preferredCopy(found, topic.getConfig()))
                        .map(TieredStorage::nameOf));
    }

    CompletableFuture<Optional<CopyFacts>> obstacleToLoad(String topic) {
        return withStorage(stored -> copies().obstacleToOpen(stored, TopicNames.managedLedgerOf(topic)));
    }

    /** The first deleted ledger after the snapshot of deduplication, which reads those ledgers during each load. */
    CompletableFuture<Optional<CopyFacts>> obstacleToDeduplication(String topic) {
        String log = TopicNames.managedLedgerOf(topic);
        return withStorage(stored -> stored.markDelete(log, DEDUPLICATION)
                .thenCompose(snapshot -> snapshot.equals(LogPosition.EARLIEST)
                        ? completedFuture(Optional.empty())
                        : firstDeleted(stored, log, snapshot.ledgerId())));
    }

    private static CompletableFuture<Optional<CopyFacts>> firstDeleted(StoredMetadata stored, String log, long from) {
        return stored.ledgers(log)
                .thenCompose(all -> Stages.forEach(
                        all.stream()
                                .filter(each -> each.id() >= from
                                        && each.offloaded()
                                                .filter(Offloaded::only)
                                                .isEmpty())
                                .limit(MAX_LEDGERS)
                                .toList(),
                        MAX_LEDGERS,
                        each -> stored.ledgerMetadata(each.id())
                                .thenApply(found -> found.isPresent() ? Stream.<Long>empty() : Stream.of(each.id()))))
                .thenApply(deleted -> deleted.stream()
                        .flatMap(ids -> ids)
                        .findFirst()
                        .map(ledger -> new CopyFacts(ledger, new TreeMap<>())));
    }

    /** Reads the snapshot topics of the topic's namespace with their schemas. Fails if no ledger explains a failure. */
    CompletableFuture<Optional<Snapshots>> snapshots(String topic, SnapshotScans scans, Duration timeout) {
        return scans.findNow(
                        TopicName.get(topic).getNamespace(),
                        timeout,
                        onEntry -> scan(TopicNames.managedLedgerOf(topic), onEntry))
                .thenCompose(damage -> damage.isEmpty()
                        ? completedFuture(Optional.empty())
                        : explain(damage.get().loss(), damage.get()))
                .exceptionallyCompose(failure -> Causes.unwrap(failure) instanceof LogUnavailable unavailable
                                && unavailable.where().isPresent()
                        ? explain(unavailable, null)
                        : failedFuture(failure));
    }

    private CompletableFuture<Optional<Snapshots>> explain(Throwable failure, @Nullable SnapshotDamage damage) {
        return within(TIMEOUT, () -> copies().at(failure))
                .exceptionally(unknown -> Optional.empty())
                .thenApply(found -> Optional.of(new Snapshots(Causes.text(failure), damage, found.orElse(null))));
    }

    private CompletableFuture<Optional<SnapshotDamage>> scan(String topic, Runnable onEntry) {
        SnapshotFormat format =
                SnapshotFormat.of(broker.getConfiguration().isTransactionBufferSegmentedSnapshotEnabled());
        return Stages.classified(
                copies().requireSnapshotSchemas(topic, format)
                        .thenCompose(readable -> transactions.storage())
                        .thenCompose(storage -> new SnapshotTopics(
                                        storage,
                                        broker.getBookKeeperClient(),
                                        format,
                                        new BrokerPartitioning(broker.getBrokerService()))
                                .findDamage(topic, onEntry)),
                new FailureContext("cannot read the snapshots", null, null));
    }
}
