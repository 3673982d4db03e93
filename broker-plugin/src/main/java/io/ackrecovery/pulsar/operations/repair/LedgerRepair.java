package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.LedgerEnd;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.internal.writes.ConditionalWrites;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.operations.bookies.SchemaLedgers;
import io.ackrecovery.operations.survey.FoundLog;
import io.ackrecovery.pulsar.operations.repair.Damage.Compacted;
import io.ackrecovery.pulsar.operations.repair.Damage.Trait;
import io.ackrecovery.pulsar.operations.repair.LedgerLoss.End;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.WriteHandle;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.versioning.Versioned;
import org.apache.pulsar.compaction.Compactor;
import org.apache.pulsar.metadata.api.GetResult;

/**
 * Gives up the lost entries of a managed ledger, so that it opens again. It deletes no ledger with data. One that BookKeeper
 * cannot recover is fenced and closed after the last entry that any bookie has. Each write is conditional, and the loss
 * is recorded before the ledger is closed, so the repair can end anywhere and be repeated.
 */
record LedgerRepair(Survey survey, AllBrokers brokers, RepairJournal journal) {

    static final String SAVED = "/ack-recovery/saved-ledgers/";

    /** The property in which Pulsar's interceptor stores the index of a topic's last message. */
    private static final String INDEX = "index";

    /** More messages than a ledger can have. */
    private static final long INDEXES_OF_A_LEDGER = 1L << 32;

    /** Examines the log again first. Its topic should be unloaded, because a writer knows the end of its ledgers. */
    void giveUp(Stage stage, FoundLog log) {
        // The cursors come first, because a broker can open the log as soon as its last ledger is closed.
        survey.ifPermitted(stage, log, damage -> {
            mendCursors(damage);
            if (damage.cursors().containsKey(Compactor.COMPACTION_SUBSCRIPTION)) {
                // The compaction horizon may have been unreadable until this cursor was repaired.
                survey.ifPermitted(stage, log, this::giveUpUnlessNeeded);
            } else {
                giveUpUnlessNeeded(damage);
            }
        });
    }

    private void mendCursors(Damage damage) {
        damage.compacted()
                .filter(Compacted::isUnlinked)
                .ifPresent(compacted -> new CompactedRepair(survey, brokers, journal)
                        .link(damage, compacted.ledger().ledger(), compacted.horizon()));
        // A later stage replaces the compactor's cursor together with a lost compacted ledger. The topic of snapshot
        // segments needs its cursor now, because Pulsar must load that topic to delete it.
        boolean isReplaced = damage.isUnlinked() || (damage.hasLostCompacted() && !damage.hasSegments());
        damage.cursors().forEach((cursor, loss) -> {
            Damage part = Damage.none(damage.log()).withCursor(cursor, loss);
            if (isReplaced && cursor.equals(Compactor.COMPACTION_SUBSCRIPTION)) {
                journal.gaveUp(part, "gave up the state of cursor " + cursor);
            } else {
                rewindCursor(damage, cursor, loss.ledger());
                journal.gaveUp(part, "returned cursor " + cursor + " to its last state with a copy");
            }
        });
    }

    /** Leaves a snapshot topic damaged until the snapshot stage, and topic policies while retention or TTL can delete messages. */
    private void giveUpUnlessNeeded(Damage damage) {
        if (!damage.hasLostSnapshots() && !Unrepaired.of(damage).equals(Optional.of(Unrepaired.POLICIES))) {
            giveUpEntries(damage);
        }
    }

    void giveUpEntries(Damage damage) {
        List<Ledger> listed = survey.ledgers(damage.managedLedger());
        for (LedgerLoss loss : damage.entries()) {
            listed.stream()
                    .filter(ledger -> ledger.id() == loss.ledger())
                    .forEach(ledger -> giveUpLedger(
                            damage, loss, ledger.entries(), listed.get(0).id()));
        }
        if (damage.is(Trait.NEEDS_LAST_ENTRY)) {
            rollOver(damage, listed.get(listed.size() - 1));
        }
    }

    private void giveUpLedger(Damage damage, LedgerLoss seen, long counted, long firstLedger) {
        if (!seen.needsClosing()) {
            record(damage, seen, firstLedger);
            return;
        }
        Versioned<LedgerMetadata> fenced = fence(seen.ledger());
        LedgerLoss loss = examine(damage, fenced.getValue(), counted);
        // BookKeeper may have closed the ledger meanwhile, too early, because an emptied bookie reported no entries.
        record(
                damage,
                seen.end() == End.LOST && loss.lastEntry() <= seen.lastEntry() ? loss.withEnd(End.LOST) : loss,
                firstLedger);
        if (loss.needsClosing() && !fenced.getValue().isClosed()) {
            close(damage, fenced, loss.lastEntry());
        }
    }

    private LedgerLoss examine(Damage damage, LedgerMetadata ledger, long counted) {
        return survey.ofListed(damage, ledger, counted, Work.await(losses().latest(damage.managedLedger())));
    }

    /**
     * Appends an empty ledger, because Pulsar's entry metadata interceptor reads the last ledger's last entry at each load.
     * Also raises the stored message index, so that no index of a lost message is used again.
     */
    private void rollOver(Damage damage, Ledger last) {
        Versioned<LedgerMetadata> fenced = fence(last.id());
        LedgerMetadata closed = fenced.getValue().isClosed()
                ? fenced.getValue()
                : close(
                        damage,
                        fenced,
                        examine(damage, fenced.getValue(), last.entries()).lastEntry());
        StoredMetadata stored = survey.stored();
        WriteHandle empty = CompactedRepair.create(survey, stored.config(), closed.getCustomMetadata());
        Work.await(empty.closeAsync());
        Map<String, String> properties = new HashMap<>(Work.await(stored.properties(damage.managedLedger())));
        properties.computeIfPresent(INDEX, (key, index) -> String.valueOf(Long.parseLong(index) + INDEXES_OF_A_LEDGER));
        Ledger counted = new Ledger(
                last.id(),
                closed.getLastEntryId() + 1,
                closed.getLength(),
                stored.config().getClock().millis(),
                Optional.empty());
        Work.await(ConditionalWrites.checked(
                stored.format()
                        .rollOver(stored.metaStore(), damage.managedLedger(), counted, empty.getId(), properties),
                () -> stored.ledgers(damage.managedLedger()),
                listed -> listed.stream().anyMatch(ledger -> ledger.id() == empty.getId())));
        journal.did(damage, "appended the empty ledger " + empty.getId());
    }

    /** Returns a cursor to its last state that has a copy, in its ledger or else in the metadata store. */
    private void rewindCursor(Damage damage, String cursor, long ledger) {
        Versioned<LedgerMetadata> fenced = fence(ledger);
        LedgerLoss loss = survey.ofLedger(fenced.getValue());
        if (loss.lastReadable() < 0) {
            StoredMetadata stored = survey.stored();
            Work.await(ConditionalWrites.checked(
                    stored.format().forgetLedger(stored.metaStore(), damage.managedLedger(), cursor, ledger),
                    () -> stored.cursorLedger(damage.managedLedger(), cursor),
                    Optional::isEmpty));
        } else if (loss.breaksCursor()) {
            close(damage, fenced, loss.lastReadable());
        }
    }

    /** Drops those versions of the topic's schema that are gone. */
    void dropSchemas(Damage damage) {
        Damage lost = Damage.none(damage.log())
                .withSchemas(damage.schemas())
                .with(Trait.SEVERAL_SCHEMAS, damage.is(Trait.SEVERAL_SCHEMAS) && damage.isUserTopic());

        lost.schemas().forEach(this::save);
        Work.await(SchemaLedgers.drop(survey.store(), lost.managedLedger(), lost.schemas()));
        journal.gaveUp(lost, "dropped the versions of the schema in the ledgers " + lost.schemas());
        lost.schemas().forEach(ledger -> delete(survey, ledger));
    }

    static void delete(Survey survey, long ledger) {
        Work.await(ConditionalWrites.checked(
                survey.client().newDeleteLedgerOp().withLedgerId(ledger).execute(),
                () -> survey.stored().ledgerMetadata(ledger),
                Optional::isEmpty));
    }

    private StoredLosses losses() {
        return new StoredLosses(survey.store());
    }

    private void record(Damage damage, LedgerLoss loss, long firstLedger) {
        if (damage.kind().isSystemTopic()) {
            // Its entries stay missing until a new compacted ledger replaces them.
            journal.gaveUp(damage.log(), new LedgerLoss(loss.ledger(), new BitSet(), loss.lastEntry(), loss.end()));
            return;
        }
        if (!loss.losesEntries()) {
            return;
        }
        Work.await(losses().update(damage.managedLedger(), before -> {
            Losses after = before.from(firstLedger).withGone(loss.ledger(), loss.gone());
            return loss.end() == End.LOST ? after.withEnd(loss.ledger(), loss.lastEntry() + 1) : after;
        }));
        journal.gaveUp(damage.log(), loss);
    }

    /** Afterwards a writer can neither change the ensemble nor add to a running bookie. */
    private Versioned<LedgerMetadata> fence(long id) {
        save(id);
        Versioned<LedgerMetadata> found = Work.await(LedgerEnd.beginRecovery(survey.client(), id));
        LedgerMetadata ledger = found.getValue();
        if (ledger.isClosed()) {
            return found;
        }

        for (BookieId bookie : ledger.getAllEnsembles().lastEntry().getValue()) {
            survey.named()
                    .ask(
                            bookie,
                            id,
                            List.of(BookieProtocol.LAST_ADD_CONFIRMED),
                            last -> survey.copies(ledger).fence(bookie));
        }
        return found;
    }

    private LedgerMetadata close(Damage damage, Versioned<LedgerMetadata> fenced, long lastEntry) {
        LedgerMetadata ledger = fenced.getValue();
        Versioned<LedgerMetadata> closed =
                Work.await(LedgerEnd.close(survey.client(), fenced, lastEntry, lengthUpTo(ledger, lastEntry)));
        journal.did(damage, "closed ledger " + ledger.getLedgerId() + " with " + (lastEntry + 1) + " entries");
        return closed.getValue();
    }

    /** In bytes; 0 if that entry is gone. */
    private long lengthUpTo(LedgerMetadata ledger, long entry) {
        return entry < 0
                ? 0
                : Striping.bookiesOf(ledger, entry).stream()
                        .flatMap(bookie -> survey
                                .named()
                                .ask(
                                        bookie,
                                        ledger.getLedgerId(),
                                        List.of(entry),
                                        same -> survey.copies(ledger).of(bookie, entry))
                                .stream())
                        .filter(Copy::exists)
                        .mapToLong(Copy::length)
                        .findFirst()
                        .orElse(0);
    }

    /** Keeps the metadata of a ledger as the first repair has found it, in BookKeeper's own format. */
    void save(long id) {
        Optional<GetResult> saved = Work.await(survey.store().get(SAVED + id));
        Work.await(survey.stored().ledgerMetadata(id))
                .filter(ledger ->
                        saved.isEmpty() || SavedLedger.isOfAnother(saved.get().getValue(), ledger))
                .ifPresent(
                        ledger -> Work.await(survey.store().put(SAVED + id, SavedLedger.of(ledger), Optional.empty())));
    }
}
