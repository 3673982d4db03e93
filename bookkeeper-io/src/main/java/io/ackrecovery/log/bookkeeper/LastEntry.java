package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerEntries;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.ManagedLedgerException.TooManyRequestsException;

/**
 * Finds the last entry of a ledger that may still be written to, without fencing it. Entries in flight are not confirmed
 * yet, but an owner that recovers the ledger finds them. So the search continues after the last confirmed entry, in
 * steps that double while entries exist and then halve.
 */
final class LastEntry {

    /** More entries than a writer can have in flight. If the writer outruns us, the lookup fails and is retried. */
    private static final int MAX_UNCONFIRMED = 65_536;

    private static final int MAX_STEP = 256;

    /** How long a read may take before the bookies are asked one by one. */
    private static final long SLOW_MILLIS = 250;

    private final ReadHandle handle;
    private final LongFunction<CompletableFuture<Boolean>> neverAcknowledged;

    private LastEntry(ReadHandle handle, LongFunction<CompletableFuture<Boolean>> neverAcknowledged) {
        this.handle = handle;
        this.neverAcknowledged = neverAcknowledged;
    }

    /** The id of the last entry; -1 if there is none. */
    static CompletableFuture<Long> of(org.apache.bookkeeper.client.api.BookKeeper anyClient, ReadHandle handle) {
        return of(
                handle,
                entry -> anyClient instanceof BookKeeper client
                        ? Bookies.neverAcknowledged(
                                client, handle.getLedgerMetadata(), new LogPosition(handle.getId(), entry))
                        : CompletableFuture.completedFuture(false));
    }

    /** @param neverAcknowledged see {@link Bookies#neverAcknowledged} */
    static CompletableFuture<Long> of(ReadHandle handle, LongFunction<CompletableFuture<Boolean>> neverAcknowledged) {
        return handle.isClosed()
                ? CompletableFuture.completedFuture(handle.getLastAddConfirmed())
                : Stages.call(handle::readLastAddConfirmedAsync)
                        .thenCompose(confirmed -> new LastEntry(handle, neverAcknowledged)
                                .search(confirmed, confirmed + MAX_UNCONFIRMED, 1, true));
    }

    private CompletableFuture<Long> search(long last, long bound, int step, boolean growing) {
        if (last >= bound) {
            return CompletableFuture.failedFuture(new TooManyRequestsException("ledger " + handle.getId()
                    + " has more than " + MAX_UNCONFIRMED + " unconfirmed entries: retry later"));
        }
        return exists(last + 1, last + step).thenCompose(exists -> {
            if (exists) {
                int next = growing ? Math.min(step * 2, MAX_STEP) : step;
                return search(last + step, bound, next, growing);
            }
            return step == 1 ? CompletableFuture.completedFuture(last) : search(last, bound, step / 2, false);
        });
    }

    /**
     * A ledger handle calls an entry missing only if all its bookies say so. The recovery of a ledger needs fewer, so
     * their answers are counted here if a bookie fails or is slow.
     */
    private CompletableFuture<Boolean> exists(long first, long last) {
        // A range that fails may have a hole before its last entry. Smaller steps find that hole.
        CompletableFuture<Boolean> read = Stages.orElse(read(first, last), failure -> first < last, false);
        return read.handle((exists, failure) -> failure == null)
                .completeOnTimeout(false, SLOW_MILLIS, TimeUnit.MILLISECONDS)
                .thenCompose(answered -> answered
                        ? read
                        : neverAcknowledged
                                .apply(last)
                                .thenCompose(missing -> missing ? CompletableFuture.completedFuture(false) : read));
    }

    /** A damaged entry counts as existing. The replay reports the damage. */
    private CompletableFuture<Boolean> read(long first, long last) {
        return Stages.call(() -> handle.readUnconfirmedAsync(first, last))
                .thenApply(LastEntry::release)
                .exceptionallyCompose(failure -> {
                    FailureKind kind = FailureClassifier.kindOf(failure);
                    if (kind == FailureKind.ENTRY_LOST || kind == FailureKind.LEDGER_LOST) {
                        return CompletableFuture.completedFuture(false);
                    }
                    return kind == FailureKind.DIGEST_MISMATCH
                            ? CompletableFuture.completedFuture(true)
                            : CompletableFuture.failedFuture(failure);
                });
    }

    private static boolean release(LedgerEntries entries) {
        entries.close();
        return true;
    }
}
