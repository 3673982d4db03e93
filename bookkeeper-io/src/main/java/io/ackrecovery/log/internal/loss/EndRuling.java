package io.ackrecovery.log.internal.loss;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/**
 * Decides who may find the end of a ledger whose bookies may have come back empty: a pure function. BookKeeper's
 * recovery believes such a bookie that the ledger has no more entries.
 *
 * @param younger see {@link Copies#isYounger}
 * @param lastEntries the answers of the last ensemble; those of {@code younger} suffice for {@link #emptied}
 */
public record EndRuling(LedgerMetadata ledger, List<BookieId> younger, Map<BookieId, Copy> lastEntries) {

    public enum Verdict {
        /** BookKeeper finds the right end, or fails. */
        TRUSTED,
        /** Each confirmed entry is on a sound bookie, and the ledger must end where they say, even if it is closed. */
        FROM_COPIES,
        /** Entries may be cut off, and waiting would not save them. */
        DOUBTFUL,
        /** BookKeeper would cut off entries that may have a copy, and the end is not known. */
        WAIT
    }

    public Verdict verdict() {
        if (emptied().isEmpty()) {
            return Verdict.TRUSTED;
        }
        List<Copy> sound = sound().stream().map(lastEntries::get).toList();
        boolean isComplete = ledger.getEnsembleSize() - sound.size() < ledger.getAckQuorumSize()
                && sound.stream().allMatch(EndRuling::tellsEnd);
        if (ledger.isClosed()) {
            return isComplete ? ofClosed(sound) : Verdict.DOUBTFUL;
        }
        if (isComplete) {
            return Verdict.FROM_COPIES;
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
        return LedgerCopies.bookiesOf(ledger, ledger.getAllEnsembles().lastKey()).stream()
                        .filter(bookie -> younger.contains(bookie) || !denies(bookie))
                        .count()
                < ledger.getAckQuorumSize();
    }

    /** Tells a cut by BookKeeper's autorecovery from entries that a writer had in flight when it closed the ledger. */
    private Verdict ofClosed(List<Copy> sound) {
        long end = ledger.getLastEntryId();
        if (sound.stream().allMatch(last -> last.entry() <= end)) {
            return Verdict.TRUSTED;
        }
        return younger.stream().anyMatch(this::denies) || sound.stream().anyMatch(last -> last.confirmed() > end)
                ? Verdict.FROM_COPIES
                : Verdict.DOUBTFUL;
    }

    /** The younger bookies that deny the last fragment, or may do so as soon as they answer. */
    List<BookieId> emptied() {
        return younger.stream()
                .filter(bookie ->
                        denies(bookie) || (isOriginal(bookie) && !lastOn(bookie).isAnswer()))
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
