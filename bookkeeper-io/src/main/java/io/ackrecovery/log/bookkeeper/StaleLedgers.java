package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.List;

/**
 * The ledger ids in which a log has never had an entry. Stored data that names one is left from a deleted Pulsar cluster,
 * whose ids have restarted. The proof ends when the log reaches that id.
 *
 * <p>It needs ledger ids to rise, as Pulsar does: a managed ledger orders its entries by them.
 *
 * @param first the lowest of these ids
 */
record StaleLedgers(long first) {

    static final StaleLedgers NONE = new StaleLedgers(Long.MAX_VALUE);

    /**
     * A last ledger without counted entries is the newest that the log has created. A counted one proves nothing: Pulsar
     * drops a missing or empty ledger after it, and adds no other while the log is terminated or has too few bookies.
     */
    static StaleLedgers of(List<Ledger> listed) {
        if (listed.isEmpty()) {
            return NONE;
        }
        Ledger last = listed.get(listed.size() - 1);
        return last.entries() == 0 ? new StaleLedgers(last.id() + 1) : NONE;
    }

    /** Only the owner knows that its open ledger is still empty. */
    static StaleLedgers ofOwner(List<Ledger> listed, LogPosition lastConfirmed) {
        StaleLedgers beyond = of(listed);
        long open = beyond.first - 1;
        return beyond.equals(NONE) || lastConfirmed.isAfter(new LogPosition(open, -1))
                ? beyond
                : new StaleLedgers(open);
    }

    /** Whether no later owner has opened the log, and used ledgers that this one does not know. */
    static boolean isLastOwner(List<Ledger> ofOwner, List<Ledger> stored) {
        StaleLedgers beyond = of(stored);
        return !beyond.equals(NONE) && ofOwner.stream().anyMatch(known -> known.id() == beyond.first - 1);
    }

    boolean contains(long ledger) {
        return ledger >= first;
    }

    /**
     * Keeps the rest, even if some are stale: a repair may have added real losses before the first load. Also keeps a
     * discarded snapshot, which names no ledger.
     */
    Losses removeFrom(Losses stored) {
        return stored.before(first);
    }
}
