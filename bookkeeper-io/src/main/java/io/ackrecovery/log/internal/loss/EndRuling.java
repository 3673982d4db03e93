package io.ackrecovery.log.internal.loss;

import io.ackrecovery.log.internal.Reply;
import io.ackrecovery.log.internal.bookie.Striping;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/**
 * Decides how to find the last entry of a ledger whose bookies may have come back empty: a pure function. Such a
 * bookie answers "no such entry", and BookKeeper's recovery then closes the ledger too early.
 *
 * @param younger see {@link LedgerCopies#isFormattedSince}
 * @param lastEntries the answers of the last ensemble, or of {@code younger} alone if those are simply new
 */
public record EndRuling(LedgerMetadata ledger, List<BookieId> younger, Map<BookieId, Copy> lastEntries) {

    public enum Verdict {
        /** BookKeeper finds the right end, or fails. */
        TRUSTED,
        /** The bookies without a sign of a lost disk have each confirmed entry, so their copies show the end. */
        FROM_COPIES,
        /** The ledger may lose its last entries, or has lost them. Waiting for a bookie would not prevent that. */
        DOUBTFUL,
        /** BookKeeper's recovery would drop entries that another bookie may still store. The last entry is not known yet. */
        WAIT
    }

    public Verdict verdict() {
        if (ledger.isClosed()) {
            return ofClosed();
        }
        if (emptied().isEmpty()) {
            return Verdict.TRUSTED;
        }
        if (isComplete()) {
            // A bookie that is down denies nothing, and BookKeeper's recovery replaces it.
            return emptied().stream().allMatch(bookie -> lastOn(bookie).reply() == Reply.DISCONNECTED)
                    ? Verdict.TRUSTED
                    : Verdict.FROM_COPIES;
        }
        if (hasConfirmedNothing()) {
            return Verdict.TRUSTED;
        }
        long misleading =
                younger.stream().filter(this::denies).filter(this::isOriginal).count();
        return misleading > ledger.getWriteQuorumSize() - ledger.getAckQuorumSize()
                        && !lastEntries.keySet().stream().allMatch(this::denies)
                ? Verdict.WAIT
                : Verdict.DOUBTFUL;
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
     * Only a last-add-confirmed after the end proves a cut. Any other entry after the end can be a write that has failed
     * when the writer closed the ledger.
     */
    private Verdict ofClosed() {
        long end = ledger.getLastEntryId();
        if (lastEntries.values().stream().anyMatch(last -> last.isReadable() && last.confirmed() > end)) {
            return isComplete() ? Verdict.FROM_COPIES : Verdict.DOUBTFUL;
        }
        boolean hasLaterEntry = lastEntries.values().stream().anyMatch(last -> last.entry() > end);
        boolean isRotated = emptied().stream().allMatch(this::isReplacement)
                && lastEntries.values().stream().allMatch(EndRuling::tellsEnd);
        return emptied().isEmpty() || (!hasLaterEntry && (isComplete() || isRotated))
                ? Verdict.TRUSTED
                : Verdict.DOUBTFUL;
    }

    /**
     * Whether the bookie has never heard of the closed ledger, and needs none of its entries. A recovery fences the
     * bookies whose answers it uses, so one that has caused a cut knows the ledger.
     */
    private boolean isReplacement(BookieId bookie) {
        return lastOn(bookie).reply() == Reply.NO_LEDGER
                && Striping.firstOn(ledger, bookie, ledger.getAllEnsembles().lastKey())
                                .orElse(Long.MAX_VALUE)
                        > ledger.getLastEntryId();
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
        return (ledger.isClosed() ? ledger.getLastEntryId() : confirmed) + 1;
    }

    /** The younger bookies that deny entries of the last fragment, or may do so as soon as they answer. */
    List<BookieId> emptied() {
        return younger.stream()
                .filter(bookie -> denies(bookie)
                        || (isOriginal(bookie) && (!lastOn(bookie).isAnswer() || isBehind(bookie))))
                .toList();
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

    /** Whether another bookie has later entries. A recovery writes a few back to an empty bookie before it cuts. */
    private boolean isBehind(BookieId bookie) {
        long next = Striping.firstOn(ledger, bookie, lastOn(bookie).entry() + 1).orElse(Long.MAX_VALUE);
        return lastOn(bookie).exists() && lastEntries.values().stream().anyMatch(other -> other.entry() >= next);
    }

    private Copy lastOn(BookieId bookie) {
        return Objects.requireNonNull(lastEntries.get(bookie));
    }

    private boolean denies(BookieId bookie) {
        Copy last = lastOn(bookie);
        return !last.isUnknown() && last.endsBefore(ledger.getAllEnsembles().lastKey());
    }

    /** Whether the ledger began on this bookie. One that has joined it later may simply be new. */
    boolean isOriginal(BookieId bookie) {
        return ledger.getEnsembleAt(0).contains(bookie);
    }
}
