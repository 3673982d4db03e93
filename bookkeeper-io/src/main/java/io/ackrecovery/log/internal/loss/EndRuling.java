package io.ackrecovery.log.internal.loss;

import io.ackrecovery.log.internal.bookie.Striping;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/**
 * Decides who may find the end of a ledger whose bookies may have come back empty: a pure function. BookKeeper's
 * recovery believes such a bookie that the ledger has no more entries.
 *
 * @param younger see {@link LedgerCopies#isFormattedSince}
 * @param lastEntries the answers of the last ensemble, or of {@code younger} alone if those are simply new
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
        return Striping.bookiesOf(ledger, ledger.getAllEnsembles().lastKey()).stream()
                        .filter(bookie -> younger.contains(bookie) || !denies(bookie))
                        .count()
                < ledger.getAckQuorumSize();
    }

    /**
     * Rules on entries after the end. They can also be those that a writer had in flight when it closed the ledger.
     * Keeping these is safe, because a crash of the writer would have kept them too.
     */
    private Verdict ofClosed(List<Copy> sound) {
        long end = ledger.getLastEntryId();
        if (sound.stream().allMatch(last -> last.entry() <= end)) {
            return Verdict.TRUSTED;
        }
        return younger.stream().anyMatch(bookie -> denies(bookie) || isBehind(bookie))
                        || sound.stream().anyMatch(last -> last.confirmed() > end)
                ? Verdict.FROM_COPIES
                : Verdict.DOUBTFUL;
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
