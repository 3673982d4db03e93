package io.ackrecovery.pulsar.repair;

import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.LedgerCopies;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.internal.loss.StoredLosses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.survey.FoundLog;
import io.ackrecovery.pulsar.repair.LedgerLoss.End;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerMetadataSerDe;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.bookkeeper.versioning.Versioned;

/**
 * Gives up the lost entries of a managed ledger, so that it opens again. It deletes no ledger. One that BookKeeper
 * cannot recover is fenced and closed after the last entry that any bookie has. Each write is conditional, and the loss
 * is recorded before the ledger is closed, so the repair can end anywhere and be repeated.
 */
record LedgerRepair(Survey survey, Operator operator) {

    private static final String SAVED = "/ack-recovery/saved-ledgers/";

    /** Examines the log again first. Its topic should be unloaded, because a writer knows the end of its ledgers. */
    void giveUp(FoundLog log) {
        Damage damage = survey.of(log);
        survey.named().requireNoneReturned();
        // The cursors come first, because a broker can open the log as soon as its last ledger is closed.
        damage.cursors().forEach((cursor, loss) -> rewindCursor(damage, cursor, loss.ledger()));
        if (damage.breaksSnapshots()) {
            // The damage must stay visible until the snapshot topic is replaced.
            return;
        }
        List<Ledger> listed = survey.ledgers(damage.managedLedger());
        for (LedgerLoss loss : damage.entries()) {
            listed.stream()
                    .filter(ledger -> ledger.id() == loss.ledger())
                    .forEach(ledger ->
                            giveUp(damage, loss, ledger.entries(), listed.get(0).id()));
        }
    }

    private void giveUp(Damage damage, LedgerLoss seen, long counted, long firstLedger) {
        if (seen.end() == End.SAFE) {
            record(damage, seen, firstLedger);
            return;
        }
        Versioned<LedgerMetadata> fenced = fence(seen.ledger());
        LedgerLoss loss =
                survey.ofLedger(fenced.getValue(), counted, Work.await(losses().latest(damage.managedLedger())));
        // BookKeeper may have closed it, on the word of an empty bookie.
        record(
                damage,
                seen.end() == End.LOST && loss.lastEntry() <= seen.lastEntry() ? loss.withLostEnd() : loss,
                firstLedger);
        if (loss.end() != End.SAFE) {
            close(damage, fenced, loss.lastEntry());
        }
    }

    /** To its last state that has a copy, in its ledger or else in the metadata store. */
    private void rewindCursor(Damage damage, String cursor, long ledger) {
        Versioned<LedgerMetadata> fenced = fence(ledger);
        LedgerLoss loss = survey.ofLedger(fenced.getValue(), 0, Losses.NONE);
        if (loss.lastReadable() < 0) {
            StoredMetadata stored = survey.stored();
            Work.await(stored.format().forgetLedger(stored.metaStore(), damage.managedLedger(), cursor, ledger));
            operator.did(damage, "returned cursor " + cursor + " to its state before ledger " + ledger);
        } else if (loss.breaksCursor()) {
            close(damage, fenced, loss.lastReadable());
        }
    }

    private StoredLosses losses() {
        return new StoredLosses(survey.store());
    }

    private void record(Damage damage, LedgerLoss loss, long firstLedger) {
        // Pulsar reads its system topics itself, so their entries stay missing, and the next repair must find that
        // again.
        if (damage.kind() == Damage.Kind.TOPIC_POLICIES
                || damage.kind() == Damage.Kind.SNAPSHOTS
                || (loss.gone().isEmpty() && loss.end() != End.LOST)) {
            return;
        }
        Work.await(losses().update(damage.managedLedger(), before -> {
            Losses after = before.from(firstLedger).withGone(loss.ledger(), loss.gone());
            return loss.end() == End.LOST ? after.withEnd(loss.ledger(), loss.lastEntry() + 1) : after;
        }));
        operator.did(
                damage,
                "gave up " + loss.gone().cardinality() + " entries of ledger " + loss.ledger()
                        + (loss.end() == End.LOST ? ", and any after entry " + loss.lastEntry() : ""));
    }

    /** Afterwards a writer can neither change the ensemble nor add to a running bookie. */
    private Versioned<LedgerMetadata> fence(long id) {
        save(id);
        Versioned<LedgerMetadata> found =
                Work.await(survey.client().getLedgerManager().readLedgerMetadata(id));
        LedgerMetadata ledger = found.getValue();
        if (ledger.isClosed()) {
            return found;
        }
        Versioned<LedgerMetadata> inRecovery =
                write(found, LedgerMetadataBuilder.from(ledger).withInRecoveryState());
        for (BookieId bookie : ledger.getAllEnsembles().lastEntry().getValue()) {
            survey.named()
                    .ask(
                            bookie,
                            id,
                            List.of(BookieProtocol.LAST_ADD_CONFIRMED),
                            last -> survey.copies(ledger).fence(bookie));
        }
        return inRecovery;
    }

    private void close(Damage damage, Versioned<LedgerMetadata> fenced, long lastEntry) {
        LedgerMetadata ledger = fenced.getValue();
        write(
                fenced,
                LedgerMetadataBuilder.from(ledger)
                        .withClosedState()
                        .withLastEntryId(lastEntry)
                        .withLength(lengthUpTo(ledger, lastEntry)));
        operator.did(damage, "closed ledger " + ledger.getLedgerId() + " with " + (lastEntry + 1) + " entries");
    }

    /** In bytes; 0 if that entry is gone. */
    private long lengthUpTo(LedgerMetadata ledger, long entry) {
        return entry < 0
                ? 0
                : LedgerCopies.bookiesOf(ledger, entry).stream()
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

    private Versioned<LedgerMetadata> write(Versioned<LedgerMetadata> before, LedgerMetadataBuilder after) {
        return Work.await(survey.client()
                .getLedgerManager()
                .writeLedgerMetadata(before.getValue().getLedgerId(), after.build(), before.getVersion()));
    }

    /** Keeps the metadata of a ledger as the first repair has found it, in BookKeeper's own format. */
    void save(long id) {
        if (Work.await(survey.store().get(SAVED + id)).isEmpty()) {
            Work.await(survey.stored().ledgerMetadata(id))
                    .ifPresent(
                            ledger -> Work.await(survey.store().put(SAVED + id, serialize(ledger), Optional.empty())));
        }
    }

    private static byte[] serialize(LedgerMetadata ledger) {
        try {
            return new LedgerMetadataSerDe().serialize(ledger);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }
}
