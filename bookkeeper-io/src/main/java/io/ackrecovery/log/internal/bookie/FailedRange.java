package io.ackrecovery.log.internal.bookie;

import io.ackrecovery.log.EntryLost;
import io.ackrecovery.log.LedgerLost;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.LogPosition;
import java.util.function.LongSupplier;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Decides how far the failure of a read reaches. A ledger consists of fragments, each on its own bookies.
 *
 * @param rest from the first entry of the read to the end of its ledger
 * @param ledger null if the ledger is not open, or is not read from bookies
 * @param lastHole the highest entry that a bookie with this ledger has failed to return
 */
public record FailedRange(LogGap rest, @Nullable LedgerMetadata ledger, LongSupplier lastHole) {

    public static FailedRange whole(LogGap rest) {
        return new FailedRange(rest, null, () -> -1);
    }

    /** See {@link io.ackrecovery.log.ReadState#unavailableFrom}. */
    public LogGap unavailable() {
        if (ledger == null) {
            return rest;
        }
        return Striping.isStriped(ledger)
                        || lastHole.getAsLong() >= rest.first().entryId()
                ? first(1)
                : fragment(ledger);
    }

    /** Narrows the answer of some bookies that they do not have the ledger. */
    public LogLoss narrow(LedgerLost lost, int requested) {
        if (ledger == null) {
            return lost;
        }
        String message = lost.getMessage() + " on bookies "
                + ledger.getEnsembleAt(rest.first().entryId());
        LogGap fragment = fragment(ledger);
        return Striping.isStriped(ledger)
                ? new EntryLost(message, first(Math.min(requested, fragment.entries())), lost.getCause())
                : new LedgerLost(message, fragment, lost.getCause());
    }

    private LogGap fragment(LedgerMetadata metadata) {
        if (metadata.getAllEnsembles().size() == 1) {
            return rest;
        }
        long from = rest.first().entryId();
        Long next = metadata.getAllEnsembles().higherKey(from);
        return first(next == null ? rest.entries() : Math.min(rest.entries(), next - from));
    }

    private LogGap first(long entries) {
        LogPosition from = rest.first();
        return new LogGap(from, new LogPosition(from.ledgerId(), from.entryId() + entries), entries);
    }
}
