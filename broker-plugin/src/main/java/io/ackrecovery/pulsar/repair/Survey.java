package io.ackrecovery.pulsar.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.LedgerCopies;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.SchemaLedgers;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.log.survey.StoredLogs;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.mledger.ManagedLedgerException;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.compaction.Compactor;
import org.apache.pulsar.metadata.api.MetadataStore;

/**
 * Examines all ledgers that belong to a log. Loads and changes nothing, and waits on a thread of {@link Work}.
 *
 * @param replicatorPrefix how the cursors of replicators begin
 */
record Survey(MetadataStore store, StoredMetadata stored, NamedBookies named, String replicatorPrefix, Work work) {

    BookKeeper client() {
        return (BookKeeper) stored.client();
    }

    /** Remembers the snapshots that it reads, so each use needs a new one. */
    StoredLogs logs() {
        return new StoredLogs(store, stored, work.reader());
    }

    /** Omits the logs that are unaffected. */
    List<Damage> of(List<FoundLog> logs) {
        return work.map("Examining logs", logs, this::of).stream()
                .filter(damage -> damage.isAny() || damage.wasRepaired())
                .toList();
    }

    Damage of(FoundLog log) {
        String name = LogKind.managedLedgerOf(log.name());
        boolean isTopic = log.kind() == LogKind.TRANSACTION_BUFFER;
        List<String> cursorNames = cursors(name);
        Map<String, LedgerLoss> cursors = new TreeMap<>();
        cursorNames.forEach(cursor -> Work.await(stored.cursorLedger(name, cursor))
                .flatMap(this::ofLedger)
                .filter(LedgerLoss::breaksCursor)
                .ifPresent(loss -> cursors.put(cursor, loss)));
        boolean knowsCompaction = cursorNames.contains(Compactor.COMPACTION_SUBSCRIPTION)
                && !cursors.containsKey(Compactor.COMPACTION_SUBSCRIPTION);
        Optional<Long> compacted = knowsCompaction ? Work.await(stored.compactedLedger(name)) : Optional.empty();

        Losses recorded = Work.await(new StoredLosses(store).of(name));
        List<LedgerLoss> entries = ledgers(name).stream()
                .filter(ledger -> ledger.offloaded().isEmpty())
                .flatMap(ledger -> ofLedger(ledger.id(), ledger.entries(), recorded)
                        .map(loss -> log.kind() == LogKind.COORDINATOR && mayBeCutShort(ledger, recorded)
                                ? loss.withLostEnd()
                                : loss)
                        .stream())
                .toList();
        if (compacted.isPresent() && Damage.Kind.of(log) != Damage.Kind.TOPIC) {
            forgetCompacted(name, entries);
        }
        List<Long> versions = isTopic ? Work.await(SchemaLedgers.of(store, name)) : List.of();
        List<LedgerLoss> schemas = versions.stream()
                .flatMap(version -> ofLedger(version).stream())
                .filter(loss -> loss.lastReadable() < 0)
                .toList();
        return new Damage(
                log,
                entries.stream().filter(LedgerLoss::isAny).toList(),
                cursors,
                compacted.flatMap(ledger -> ofCompacted(name, ledger)).filter(LedgerLoss::isAny),
                schemas,
                schemas.size() < versions.size(),
                cursorNames.stream().anyMatch(cursor -> cursor.startsWith(replicatorPrefix)),
                entries.stream().anyMatch(loss -> recorded.concerns(loss.ledger())));
    }

    /** Whether BookKeeper's autorecovery can have closed this last ledger on the word of an empty bookie. */
    private boolean mayBeCutShort(Ledger listed, Losses recorded) {
        return listed.entries() == 0
                && !recorded.concerns(listed.id())
                && Work.await(stored.ledgerMetadata(listed.id()))
                        .filter(ledger -> ledger.isClosed()
                                && ledger.getLastEntryId()
                                        < ledger.getAllEnsembles().lastKey())
                        .filter(ledger ->
                                Work.await(copies(ledger).emptied()).stream().anyMatch(named::contains))
                        .isPresent();
    }

    /** A cursor that has returned to an earlier state can name a ledger that a later compaction has deleted. */
    private Optional<LedgerLoss> ofCompacted(String topic, long ledger) {
        boolean isDeleted = Work.await(stored.ledgerMetadata(ledger)).isEmpty()
                && Work.await(stored.compactedLedger(topic)).equals(Optional.of(ledger));
        return isDeleted
                ? Optional.of(new LedgerLoss(ledger, new BitSet(), -1, LedgerLoss.End.LOST))
                : ofLedger(ledger);
    }

    /** Brokers read system topics through their compacted ledger, so they miss no entry that it replaces. */
    private void forgetCompacted(String systemTopic, List<LedgerLoss> ledgers) {
        if (TopicNames.withoutPartition(systemTopic).endsWith(SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS)) {
            // Segments are read by their position.
            return;
        }
        LogPosition horizon = Work.await(stored.markDelete(systemTopic, Compactor.COMPACTION_SUBSCRIPTION));
        for (LedgerLoss loss : ledgers) {
            if (loss.ledger() <= horizon.ledgerId()) {
                // The next compaction begins at the horizon.
                loss.gone()
                        .clear(
                                0,
                                loss.ledger() < horizon.ledgerId()
                                        ? Integer.MAX_VALUE
                                        : Math.toIntExact(Math.max(0, horizon.entryId())));
            }
        }
    }

    List<String> cursors(String managedLedger) {
        return Work.await(store.getChildren("/managed-ledgers/" + managedLedger));
    }

    /** Empty if the managed ledger was deleted meanwhile. */
    List<Ledger> ledgers(String managedLedger) {
        return Work.await(stored.ledgers(managedLedger)
                .exceptionallyCompose(
                        failure -> Causes.unwrap(failure) instanceof ManagedLedgerException.MetadataNotFoundException
                                ? completedFuture(List.of())
                                : failedFuture(failure)));
    }

    private Optional<LedgerLoss> ofLedger(long id) {
        return ofLedger(id, 0, Losses.NONE);
    }

    /** Empty if the ledger is deleted, or has never used a named bookie. */
    private Optional<LedgerLoss> ofLedger(long id, long counted, Losses recorded) {
        return Work.await(stored.ledgerMetadata(id))
                .filter(named::areIn)
                .map(ledger -> ofLedger(ledger, counted, recorded));
    }

    LedgerLoss ofLedger(LedgerMetadata ledger, long counted, Losses recorded) {
        return new LedgerSurvey(copies(ledger), named, recorded, work).run(counted);
    }

    LedgerCopies copies(LedgerMetadata ledger) {
        return new LedgerCopies(client(), store, ledger);
    }
}
