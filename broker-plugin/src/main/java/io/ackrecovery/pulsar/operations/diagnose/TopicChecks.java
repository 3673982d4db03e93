package io.ackrecovery.pulsar.operations.diagnose;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.operations.bookies.SchemaLedgers;
import io.ackrecovery.pulsar.operations.diagnose.TopicDamage.Kind;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.Entry;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.service.schema.BookkeeperSchemaStorage;
import org.apache.pulsar.compaction.Compactor;

/** Checks the schema and the compacted ledger of a loaded topic. Stages complete on any thread. */
record TopicChecks(LedgerChecks checks, PersistentTopic topic) {

    private static final int MAX_VERSIONS = 32;

    /** Checks the newest versions. Never asks Pulsar's registry, which deletes a schema that it cannot read. */
    CompletableFuture<Optional<TopicDamage>> schema() {
        if (!(checks.broker().getSchemaStorage() instanceof BookkeeperSchemaStorage)
                || topic.getShadowSourceTopic().isPresent()) {
            return completedFuture(Optional.empty());
        }
        return LedgerChecks.within(
                LedgerChecks.TIMEOUT,
                () -> SchemaLedgers.of(
                                checks.broker().getLocalMetadataStore(),
                                topic.getManagedLedger().getName())
                        .thenCompose(ledgers -> ledgers.isEmpty() ? missingSchema() : unreadableSchema(ledgers)));
    }

    private CompletableFuture<Optional<TopicDamage>> unreadableSchema(List<Long> ledgers) {
        return Stages.forEach(
                        ledgers.subList(Math.max(0, ledgers.size() - MAX_VERSIONS), ledgers.size()),
                        MAX_VERSIONS,
                        ledger -> checks.copies().entry(new LogPosition(ledger, 0)))
                .thenApply(all -> all.stream()
                        .filter(copies -> copies.wasDeleted() || copies.hasNoCopy())
                        .findFirst()
                        .map(copies -> new TopicDamage(Kind.SCHEMA, "", copies, 0)));
    }

    /** Reads the first and the last entry, because either can be a marker, which names no schema. */
    private CompletableFuture<Optional<TopicDamage>> missingSchema() {
        ManagedLedger log = topic.getManagedLedger();
        Position last = log.getLastConfirmedEntry();
        List<Position> ends = Stream.ofNullable(log.getFirstPosition())
                .flatMap(before -> Stream.of(log.getNextValidPosition(before), last))
                .filter(each -> each.getEntryId() >= 0 && each.compareTo(last) <= 0)
                .toList();
        return Stages.forEach(ends, 2, each -> EntryReads.namesSchema(log, each))
                .thenApply(named -> named.contains(true)
                        ? Optional.of(new TopicDamage(Kind.SCHEMA, "", null, 0))
                        : Optional.empty());
    }

    /** Reads one entry as a consumer with {@code readCompacted} would. Never fails. */
    CompletableFuture<Optional<TopicDamage>> compacted() {
        Optional<Long> ledger = compactedLedger();
        if (ledger.isEmpty()) {
            return completedFuture(Optional.empty());
        }
        return LedgerChecks.within(
                        EntryReads.TIMEOUT,
                        () -> topic.getTopicCompactionService()
                                .readCompactedEntries(PositionFactory.EARLIEST, 1)
                                .thenAccept(entries -> entries.forEach(Entry::release)))
                .thenApply(read -> Optional.<TopicDamage>empty())
                .exceptionallyCompose(failure -> explain(ledger.get(), Causes.text(failure)))
                // A compaction deletes the ledger that it replaces.
                .thenApply(found -> found.filter(any -> compactedLedger().equals(ledger)));
    }

    private CompletableFuture<Optional<TopicDamage>> explain(long ledger, String error) {
        return LedgerChecks.within(LedgerChecks.TIMEOUT, () -> checks.copies().entries(new LogPosition(ledger, 0), -1))
                .handle((copies, unknown) -> Optional.of(new TopicDamage(Kind.COMPACTED, error, copies, 0)));
    }

    Optional<Long> compactedLedger() {
        return Optional.ofNullable(topic.getSubscription(Compactor.COMPACTION_SUBSCRIPTION))
                .map(compactor -> compactor.getCursor().getProperties().get(Compactor.COMPACTED_TOPIC_LEDGER_PROPERTY));
    }
}
