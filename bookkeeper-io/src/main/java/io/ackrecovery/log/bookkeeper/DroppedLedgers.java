package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;

/** A managed ledger removes a lost last ledger from its list. The approval of the skip is then the only trace of the loss. */
public final class DroppedLedgers {

    private DroppedLedgers() {}

    /** The skipped ledgers that an open log no longer lists. Makes no remote call. */
    public static List<Long> of(ManagedLedger log) {
        return of(log.getName(), log.getProperties(), log.getLedgersInfo().keySet());
    }

    /** The dropped ledgers of a log in the metadata store. */
    public static CompletableFuture<List<Long>> of(StoredMetadata stored, String log) {
        return stored.listing(log)
                .thenApply(listing -> of(
                        log,
                        listing.properties(),
                        listing.ledgers().stream().map(Ledger::id).toList()));
    }

    private static List<Long> of(String log, Map<String, String> properties, Collection<Long> listed) {
        return StoredApprovals.read(log, properties, LogPosition.EARLIEST).ledgers().stream()
                .filter(skipped -> !listed.contains(skipped))
                .toList();
    }
}
