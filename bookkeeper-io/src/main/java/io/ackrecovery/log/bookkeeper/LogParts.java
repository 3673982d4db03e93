package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.client.api.BookKeeper;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.ManagedLedgerException.CursorAlreadyClosedException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.ManagedLedgerAlreadyClosedException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.ManagedLedgerFencedException;
import org.apache.bookkeeper.mledger.ManagedLedgerException.MetaStoreException;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl.State;
import org.apache.bookkeeper.mledger.impl.MetaStore;

/**
 * The parts of an open log.
 *
 * @param managedLedger open; its configuration has the digest type, password and offloader of the ledgers
 * @param cursor null for a topic; otherwise open and durable. Its mark-delete must not be throttled, otherwise a trim completes before it is
 *     durable
 * @param metaStore metadata store of the managed ledger
 * @param client reads the ledgers directly, bypassing the managed ledger and its cache
 * @param batches decides which ledgers are read in batches
 * @param early what was read during the open. Close it with the parts; otherwise it keeps its memory until it expires
 */
public record LogParts(
        ManagedLedger managedLedger,
        ManagedCursor cursor,
        MetaStore metaStore,
        BookKeeper client,
        BatchReads batches,
        EarlyReads early) {

    /** For a managed ledger that was open already. */
    public LogParts(
            ManagedLedger managedLedger,
            ManagedCursor cursor,
            MetaStore metaStore,
            BookKeeper client,
            BatchReads batches) {
        this(managedLedger, cursor, metaStore, client, batches, EarlyReads.none());
    }

    /** Why this process can no longer write to the log; empty if it can. Makes no remote call. */
    public Optional<Exception> closedReason() {
        State state = state();
        if (state.isFenced()) {
            return Optional.of(new ManagedLedgerFencedException("another owner has opened the log"));
        }
        if (state == State.Closed) {
            return Optional.of(new ManagedLedgerAlreadyClosedException("the managed ledger is closed"));
        }
        return cursor != null && cursor.isClosed()
                ? Optional.of(new CursorAlreadyClosedException("the cursor is closed"))
                : Optional.empty();
    }

    /** Fails with the {@link #closedReason}. */
    CompletableFuture<Void> confirmOpen() {
        return closedReason()
                .map(CompletableFuture::<Void>failedFuture)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** Reads the metadata. Fails if another owner has opened the log. */
    CompletableFuture<Void> confirmOwned() {
        return StoredMetadata.listed(metaStore, managedLedger.getName())
                .thenCompose(listing -> closedReason()
                        .or(() -> anotherOwner(listing.ledgers()))
                        .map(CompletableFuture::<Void>failedFuture)
                        .orElseGet(() -> CompletableFuture.completedFuture(null)));
    }

    private Optional<Exception> anotherOwner(List<Ledger> listed) {
        if (isLastOwner(managedLedger, listed)) {
            return Optional.empty();
        }
        return Optional.of(
                state() == State.CreatingLedger
                        ? new MetaStoreException("a new ledger is being created: retry")
                        : new ManagedLedgerFencedException(
                                "another owner has opened the log and created ledger " + lastLedger(listed)));
    }

    /**
     * Every owner adds a new ledger when it opens the log. If the last ledger is unknown here, another owner has
     * created it.
     */
    static boolean isLastOwner(ManagedLedger managedLedger, List<Ledger> listed) {
        return managedLedger.getLedgersInfo().containsKey(lastLedger(listed));
    }

    private static long lastLedger(List<Ledger> listed) {
        return listed.isEmpty() ? -1 : listed.get(listed.size() - 1).id();
    }

    private State state() {
        return managedLedger instanceof ManagedLedgerImpl implementation
                ? implementation.getState()
                : State.LedgerOpened;
    }

    LogPosition markDelete() {
        return Positions.fromManagedLedger(cursor.getMarkDeletedPosition());
    }

    @Override
    public String toString() {
        return "LogParts[" + managedLedger.getName() + "]";
    }
}
