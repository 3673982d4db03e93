package io.ackrecovery.log.internal.loss;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.internal.writes.ConditionalWrites;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerMetadataBuilder;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.versioning.Versioned;

/**
 * The range in which a ledger ends, and the two writes that close it without BookKeeper's recovery.
 *
 * @param confirmed the entries up to this one were written to an ack quorum
 * @param highest the highest entry that is known to exist; one between the two may never have been stored
 */
public record LedgerEnd(long confirmed, long highest) {

    /**
     * Finds the range from the last entries of the bookies in the last ensemble.
     *
     * @param counted the entries that a managed ledger lists for it; 0 if that is unknown
     */
    public static LedgerEnd of(LedgerMetadata ledger, long counted, Collection<Copy> lastEntries) {
        if (ledger.isClosed()) {
            return new LedgerEnd(ledger.getLastEntryId(), ledger.getLastEntryId());
        }
        long known = Math.max(counted, ledger.getAllEnsembles().lastKey()) - 1;
        return new LedgerEnd(
                lastEntries.stream().mapToLong(Copy::confirmed).reduce(known, Math::max),
                lastEntries.stream().mapToLong(Copy::entry).reduce(known, Math::max));
    }

    /** Keeps the writer from changing the ensemble, and returns the current metadata. Leaves a closed ledger alone. */
    public static CompletableFuture<Versioned<LedgerMetadata>> beginRecovery(BookKeeper client, long ledger) {
        return client.getLedgerManager()
                .readLedgerMetadata(ledger)
                .thenCompose(found -> found.getValue().getState() == LedgerMetadata.State.OPEN
                        ? write(
                                client,
                                found,
                                LedgerMetadataBuilder.from(found.getValue()).withInRecoveryState())
                        : completedFuture(found));
    }

    /** Closes a ledger whose bookies are fenced, with its length in bytes. Fails if it was changed in another way since. */
    public static CompletableFuture<Versioned<LedgerMetadata>> close(
            BookKeeper client, Versioned<LedgerMetadata> fenced, long lastEntry, long length) {
        return write(
                client,
                fenced,
                LedgerMetadataBuilder.from(fenced.getValue())
                        .withClosedState()
                        .withLastEntryId(lastEntry)
                        .withLength(length));
    }

    private static CompletableFuture<Versioned<LedgerMetadata>> write(
            BookKeeper client, Versioned<LedgerMetadata> before, LedgerMetadataBuilder after) {
        long id = before.getValue().getLedgerId();
        LedgerMetadata wanted = after.build();
        return ConditionalWrites.orStored(
                client.getLedgerManager().writeLedgerMetadata(id, wanted, before.getVersion()),
                () -> client.getLedgerManager().readLedgerMetadata(id),
                stored -> stored.getValue().getState() == wanted.getState()
                        && stored.getValue().getLastEntryId() == wanted.getLastEntryId()
                        && stored.getValue().getAllEnsembles().equals(wanted.getAllEnsembles()));
    }
}
