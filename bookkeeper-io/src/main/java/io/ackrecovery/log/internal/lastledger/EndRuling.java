package io.ackrecovery.log.internal.lastledger;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.LedgerCopies;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/**
 * Decides how to find the last entry of an open ledger whose bookies may have come back empty: a pure function. Such a
 * bookie answers "no such entry", and BookKeeper's recovery then closes the ledger too early. Only that answer counts:
 * a silent bookie is left to BookKeeper, whose recovery replaces it and so gives the last entries all their copies.
 *
 * @param younger see {@link LedgerCopies#isFormattedSince}
 * @param lastEntries the answers of the last ensemble, or of {@code younger} alone if none of those denies the ledger
 */
public record EndRuling(LedgerMetadata ledger, List<BookieId> younger, Map<BookieId, Copy> lastEntries) {

    public enum Verdict {
        /** The ledger is left to BookKeeper. */
        TRUSTED,
        /** The bookies without a sign of a lost disk have each confirmed entry, so their copies show the end. */
        FROM_COPIES,
        /** The ledger may lose its last entries. Waiting for a bookie would not prevent that. */
        DOUBTFUL,
        /** BookKeeper's recovery would drop entries that another bookie may still store. The last entry is not known yet. */
        WAIT
    }

    public Verdict verdict() {
        if (ledger.isClosed() || emptied().isEmpty()) {
            return Verdict.TRUSTED;
        }
        if (isComplete()) {
            return Verdict.FROM_COPIES;
        }
        if (hasConfirmedNothing()) {
            return Verdict.TRUSTED;
        }
        long misleading = emptied().stream().filter(this::isOriginal).count();
        return misleading > ledger.getWriteQuorumSize() - ledger.getAckQuorumSize()
                        && !lastEntries.keySet().stream().allMatch(this::denies)
                ? Verdict.WAIT
                : Verdict.DOUBTFUL;
    }

    /**
     * The first entry that may have been confirmed although no bookie shows it. Only for a ledger that is known to have
     * had an append. A bookie that has joined it later proves no loss, because it may simply be new.
     */
    public OptionalLong firstLost() {
        if (ledger.isClosed()) {
            return ledger.getLastEntryId() < 0 ? OptionalLong.of(0) : OptionalLong.empty();
        }
        return verdict() == Verdict.DOUBTFUL && emptied().stream().anyMatch(this::isOriginal)
                ? lastEntries.values().stream()
                        .mapToLong(last -> last.entry() + 1)
                        .max()
                : OptionalLong.empty();
    }

    /** Whether sound bookies show that the first entry of the last fragment has reached no ack quorum. */
    private boolean hasConfirmedNothing() {
        return Striping.bookiesOf(ledger, ledger.getAllEnsembles().lastKey()).stream()
                        .filter(bookie -> younger.contains(bookie) || !denies(bookie))
                        .count()
                < ledger.getAckQuorumSize();
    }

    /** Whether each ack quorum includes a sound bookie, and all sound bookies have answered. */
    private boolean isComplete() {
        return ledger.getEnsembleSize() - sound().size() < ledger.getAckQuorumSize()
                && sound().stream().map(this::lastOn).allMatch(EndRuling::tellsEnd);
    }

    /**
     * The first entry that a bookie must get when the ledger is closed from its copies. It leaves no gap after the bookie's
     * own entries, because BookKeeper's auditor looks only at the ends of a fragment.
     *
     * @param confirmed the highest last-add-confirmed of the fenced bookies
     */
    long firstToCopy(BookieId bookie, long confirmed) {
        long last = lastEntries.getOrDefault(bookie, Copy.none(Reply.NONE)).entry();
        if (last >= ledger.getAllEnsembles().lastKey()) {
            return Math.min(last, confirmed) + 1;
        }
        return confirmed + 1;
    }

    /** The younger bookies that have answered that they have no entry of the last fragment. */
    List<BookieId> emptied() {
        return younger.stream().filter(this::denies).toList();
    }

    /** The bookies without a sign of a lost disk. */
    List<BookieId> sound() {
        return lastEntries.keySet().stream()
                .filter(bookie -> !emptied().contains(bookie) && !lastOn(bookie).isUnknown())
                .toList();
    }

    static boolean tellsEnd(Copy copy) {
        return copy.exists() || copy.reply().isDenial();
    }

    private Copy lastOn(BookieId bookie) {
        return Objects.requireNonNull(lastEntries.get(bookie));
    }

    private boolean denies(BookieId bookie) {
        Copy last = lastOn(bookie);
        return !last.isUnknown() && last.endsBefore(ledger.getAllEnsembles().lastKey());
    }

    /** Whether the ledger began on this bookie. One that has joined it later may simply be new. */
    private boolean isOriginal(BookieId bookie) {
        return ledger.getEnsembleAt(0).contains(bookie);
    }
}
