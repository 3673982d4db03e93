package io.ackrecovery.log.bookkeeper;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BKException;

/** Adds the ledger and its bookies to a failure of BookKeeper, which names neither. */
final class LedgerUnavailable extends IOException {
    private static final long serialVersionUID = 1L;
    private static final long LOOKUP_SECONDS = 1;

    private final long ledger;
    private final long entry;

    private LedgerUnavailable(LogPosition where, String bookies, BKException cause) {
        super("ledger " + where.ledgerId() + bookies + ": " + FailureClassifier.describe(cause), cause);
        ledger = where.ledgerId();
        entry = where.entryId();
    }

    /**
     * Always fails. Passes the failure on unchanged unless bookies can have caused it.
     *
     * @param where see {@link LogUnavailable#where}
     */
    static <T> CompletableFuture<T> named(Throwable failure, StoredMetadata stored, LogPosition where) {
        if (!(FailureClassifier.unwrap(failure) instanceof BKException cause)
                || FailureClassifier.kindOf(cause) != FailureKind.UNAVAILABLE
                || cause.getCode() == BKException.Code.ZKException
                || cause.getCode() == BKException.Code.MetaStoreException) {
            return failedFuture(failure);
        }
        long fragment = where.entryId() < 0 ? Long.MAX_VALUE : where.entryId();
        return stored.ledgerMetadata(where.ledgerId())
                .thenApply(found -> " on bookies "
                        + found.orElseThrow()
                                .getAllEnsembles()
                                .floorEntry(fragment)
                                .getValue())
                .orTimeout(LOOKUP_SECONDS, TimeUnit.SECONDS)
                .exceptionally(unknown -> "")
                .thenCompose(bookies -> failedFuture(new LedgerUnavailable(where, bookies, cause)));
    }

    LogUnavailable in(FailureContext context) {
        return new LogUnavailable(context.what() + ": " + getMessage(), getCause()).at(new LogPosition(ledger, entry));
    }
}
