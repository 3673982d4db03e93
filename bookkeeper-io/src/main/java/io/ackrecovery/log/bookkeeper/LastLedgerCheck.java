package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Listing;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the last ledger of a log before the log is opened. If that ledger is missing, the managed ledger silently
 * removes it from its list on opening, and its loss can no longer be detected.
 *
 * @param knownLost ledgers that had entries, even if the bookies have collected them since
 * @param ifExists a further check
 */
record LastLedgerCheck(
        StoredMetadata stored, Set<Long> knownLost, Function<LedgerMetadata, CompletableFuture<Void>> ifExists) {

    private static final Logger LOG = LoggerFactory.getLogger(LastLedgerCheck.class);

    /**
     * @param ledgers as listed
     * @param last the metadata of the last ledger, if that was checked and exists
     * @param missing the last ledger, if it is missing and cannot be told from an unused one
     */
    record Checked(List<Ledger> ledgers, @Nullable LedgerMetadata last, Optional<Long> missing) {}

    LastLedgerCheck(StoredMetadata stored) {
        this(stored, Set.of());
    }

    LastLedgerCheck(StoredMetadata stored, Set<Long> knownLost) {
        this(stored, knownLost, exists -> CompletableFuture.completedFuture(null));
    }

    /**
     * Fails with {@link io.ackrecovery.log.LedgerLost} if the last ledger is missing and may contain entries that are
     * still needed. Returns its id if it is missing, and cannot be told from an unused one.
     */
    CompletableFuture<Optional<Long>> check(String log, Set<Long> abandoned) {
        return check(log, abandoned, Optional.empty()).thenApply(Checked::missing);
    }

    /** @param likelyLast is read together with the list, which saves a round trip if it is the last ledger */
    CompletableFuture<Checked> check(String log, Set<Long> abandoned, Optional<Long> likelyLast) {
        CompletableFuture<Listing> listed = stored.listing(log);
        Optional<CompletableFuture<Optional<LedgerMetadata>>> ofLikely = likelyLast.map(this::metadata);
        return listed.thenApply(Listing::ledgers).thenCompose(ledgers -> {
            Ledger last = ledgers.isEmpty() ? null : ledgers.get(ledgers.size() - 1);
            if (last == null
                    || abandoned.contains(last.id())
                    || last.offloaded().isPresent()) {
                return CompletableFuture.completedFuture(new Checked(ledgers, null, Optional.empty()));
            }
            return ofLikely.filter(read -> likelyLast.equals(Optional.of(last.id())))
                    .orElseGet(() -> metadata(last.id()))
                    .thenCompose(found -> checkExisting(log, last, found)
                            .thenApply(passed -> new Checked(ledgers, found.orElse(null), Optional.empty())))
                    .exceptionallyCompose(failure -> FailureClassifier.kindOf(failure) == FailureKind.LEDGER_LOST
                            ? checkNotNeeded(log, last, failure).thenApply(id -> new Checked(ledgers, null, id))
                            : CompletableFuture.failedFuture(failure));
        });
    }

    /** Empty with a mock of BookKeeper, as in Pulsar's own tests. */
    private CompletableFuture<Optional<LedgerMetadata>> metadata(long ledger) {
        try {
            return stored.client().getLedgerMetadata(ledger).thenApply(Optional::of);
        } catch (NullPointerException | UnsupportedOperationException unsupported) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private CompletableFuture<Void> checkExisting(String log, Ledger ledger, Optional<LedgerMetadata> found) {
        return found.map(
                        metadata -> checkPassword(log, ledger, metadata).thenCompose(right -> ifExists.apply(metadata)))
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    /** BookKeeper reports a wrong password with the code of a failed authentication, which can be transient. */
    private CompletableFuture<Void> checkPassword(String log, Ledger ledger, LedgerMetadata metadata) {
        byte[] configured = stored.config().getPassword();
        return !metadata.hasPassword() || Arrays.equals(metadata.getPassword(), configured)
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(new LogRefused(
                        "log " + log + ": cannot open ledger " + ledger.id()
                                + ": the configured ledger password (managedLedgerPassword) is wrong",
                        null));
    }

    private CompletableFuture<Optional<Long>> checkNotNeeded(String log, Ledger ledger, Throwable cause) {
        return stored.storedMarkDelete(log, LogKind.of(log).cursor()).thenCompose(markDelete -> {
            if (isPassed(ledger, markDelete)) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            boolean isCounted = ledger.entries() > 0;
            Exception lost = ledgerLost(log, ledger, markDelete, cause);
            return isCounted || knownLost.contains(ledger.id()) || !new LogPosition(ledger.id(), 0).isAfter(markDelete)
                    ? CompletableFuture.failedFuture(lost)
                    : checkUnused(log, ledger, lost).thenApply(unproven -> Optional.of(ledger.id()));
        });
    }

    /** Whether the ledger's entries were counted, and none of them is needed. */
    static boolean isPassed(Ledger ledger, LogPosition markDelete) {
        return ledger.entries() > 0 && !LedgerChain.hasEntriesAfter(ledger, markDelete);
    }

    /**
     * The metadata does not distinguish a deleted ledger from one whose creation failed: if the response to the update
     * of the ledger list is lost, the managed ledger deletes the new ledger although it is listed. The bookies still
     * have the entries of a deleted ledger until their garbage collection runs.
     */
    private CompletableFuture<Void> checkUnused(String log, Ledger ledger, Exception lost) {
        if (!(stored.client() instanceof BookKeeper bookKeeper)) {
            return CompletableFuture.completedFuture(null);
        }
        return Bookies.copies(bookKeeper, new LogPosition(ledger.id(), 0)).thenCompose(copies -> {
            if (copies.containsValue(Reply.INTACT)) {
                return CompletableFuture.failedFuture(lost);
            }
            copies.values().removeIf(Reply::isDenial);
            // The ack quorum of an entry may consist of bookies that did not answer.
            if (copies.size() >= stored.config().getAckQuorumSize()) {
                return CompletableFuture.failedFuture(new LogUnavailable(
                        "log " + log + ": cannot open ledger " + ledger.id() + ": it has no metadata, and bookies "
                                + copies.keySet()
                                + " did not answer whether they have entries of it",
                        lost.getCause()));
            }
            LOG.warn(
                    "Last ledger is missing, and no bookie has entries of it. It was never used, or its records are lost:"
                            + " log={} ledger={}",
                    log,
                    ledger.id());
            return CompletableFuture.completedFuture(null);
        });
    }

    private static Exception ledgerLost(String log, Ledger ledger, LogPosition markDelete, Throwable cause) {
        LogPosition first = new LogPosition(ledger.id(), 0);
        LogPosition from = markDelete.ledgerId() == ledger.id() ? markDelete.next() : first;
        LogGap gap = new LogGap(from, new LogPosition(ledger.id() + 1, 0), LogGap.UNKNOWN);
        return FailureClassifier.classify(cause, FailureContext.openingLedger(log, gap));
    }
}
