package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.internal.bookie.Striping;
import io.ackrecovery.log.internal.loss.Copies;
import io.ackrecovery.log.internal.loss.Copy;
import io.ackrecovery.log.internal.loss.LedgerEnd;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.pulsar.operations.repair.LedgerLoss.End;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.proto.BookieProtocol;

/**
 * Finds out which entries of one ledger have no copy left. An entry is gone only if each of its bookies was asked, or is
 * named and down. Changes nothing. Used once, on a thread of {@link Work}.
 */
final class LedgerSurvey {

    /** All threads together then load a bookie like one replay of a stock broker. */
    private static final int ENTRIES_AT_ONCE = 8;

    private final Copies copies;
    private final LedgerMetadata ledger;
    private final NamedBookies named;
    private final Losses recorded;
    private final Runnable proceed;
    private final Map<BookieId, Copy> lastEntries = new HashMap<>();
    private final BitSet gone = new BitSet();
    private long lastEntry;

    /** The entries up to this one were written to an ack quorum. */
    private long confirmed;

    /** @param proceed throws if the repair must stop */
    LedgerSurvey(Copies copies, NamedBookies named, Losses recorded, Runnable proceed) {
        this.copies = copies;
        this.ledger = copies.ledger();
        this.named = named;
        this.recorded = recorded;
        this.proceed = proceed;
    }

    /**
     * Asks the bookies.
     *
     * @param counted the entries that a managed ledger lists for it; 0 if that is unknown
     * @param compacted the last of its entries that a compaction has read, or -1. If the ledger ended earlier, Pulsar would
     *     move the horizon back, and hide the copies in the compacted ledger
     */
    LedgerLoss run(long counted, long compacted) {
        findLastEntry(Math.max(counted, compacted + 1));
        ledger.getAllEnsembles().keySet().forEach(this::examineFragment);
        gone.clear(Math.toIntExact(lastEntry + 1), Integer.MAX_VALUE);
        return new LedgerLoss(
                ledger.getLedgerId(),
                gone,
                lastEntry,
                ledger.isClosed() ? endOfClosedLedger() : endOfOpenLedger(counted));
    }

    private long lastFragment() {
        return ledger.getAllEnsembles().lastKey();
    }

    private void findLastEntry(long counted) {
        if (!ledger.isClosed()) {
            for (BookieId bookie : ledger.getEnsembleAt(lastFragment())) {
                if (lastOn(bookie).isReadError()) {
                    throw new RepairStopped("Bookie " + bookie + " cannot read its last entry of the open ledger "
                            + ledger.getLedgerId()
                            + ", but may have the others. If the topic or coordinator that writes this ledger is loaded,"
                            + " unload it, which closes the ledger, and repeat the repair. Otherwise repair that disk."
                            + " Stop the bookie only if you give up all its data.");
                }
            }
        }
        LedgerEnd end = LedgerEnd.of(ledger, counted, lastEntries.values());
        lastEntry = end.highest();
        confirmed = end.confirmed();
    }

    private Copy lastOn(BookieId bookie) {
        return lastEntries.computeIfAbsent(
                bookie,
                unasked ->
                        ask(bookie, List.of(BookieProtocol.LAST_ADD_CONFIRMED)).get(0));
    }

    private List<Copy> ask(BookieId bookie, List<Long> entries) {
        return named.ask(bookie, ledger.getLedgerId(), entries, entry -> copies.of(bookie, entry));
    }

    private int stripes() {
        return Striping.stripes(ledger);
    }

    private void examineFragment(long start) {
        Long next = ledger.getAllEnsembles().higherKey(start);
        long end = next == null ? lastEntry : Math.min(lastEntry, next - 1);
        for (long first = start; first < start + stripes() && first <= end; first++) {
            examineStripe(first, end - (end - first) % stripes());
        }
    }

    private void examineStripe(long first, long last) {
        List<BookieId> bookies = Striping.bookiesOf(ledger, first);
        if (bookies.stream().noneMatch(named::contains)) {
            return;
        }
        List<Long> needed = LongStream.iterate(first, entry -> entry <= last, entry -> entry + stripes())
                .filter(entry -> !recorded.isGone(new LogPosition(ledger.getLedgerId(), entry)))
                .boxed()
                .toList();
        if (needed.size() <= (last - first) / stripes()) {
            bookies.forEach(named::onLacking);
        }
        if (needed.isEmpty()
                || bookies.stream()
                                .filter(bookie -> hasBothEnds(bookie, needed))
                                .count()
                        >= copies.witnesses()) {
            return;
        }
        List<BookieId> candidates = bookies.stream()
                .filter(bookie -> lastOn(bookie).isAnswer() && !lastOn(bookie).endsBefore(first))
                .toList();
        for (int from = 0; from < needed.size(); from += ENTRIES_AT_ONCE) {
            proceed.run();
            withoutCopy(candidates, needed.subList(from, Math.min(needed.size(), from + ENTRIES_AT_ONCE)))
                    .forEach((entry, isCorrupt) -> onNoCopy(entry, bookies, isCorrupt));
        }
    }

    /** A lost disk takes the oldest entries of a bookie, and a lost journal the newest. */
    private boolean hasBothEnds(BookieId bookie, List<Long> entries) {
        List<Copy> ends = ask(bookie, List.of(entries.get(0), entries.get(entries.size() - 1)));
        // With fewer acknowledgements than copies, a healthy bookie can lack single entries.
        boolean isEmpty = ends.stream().noneMatch(Copy::exists);
        if (!ends.get(0).exists() && entries.get(0) <= confirmed && (isEmpty || copies.witnesses() == 1)) {
            named.onLacking(bookie);
        }
        return ends.stream().allMatch(Copy::isReadable);
    }

    /** Returns each entry without a copy, in order, with whether a bookie has stored it corrupt. */
    private Map<Long, Boolean> withoutCopy(List<BookieId> bookies, List<Long> entries) {
        Map<Long, Boolean> missing = new TreeMap<>();
        entries.forEach(entry -> missing.put(entry, false));
        for (BookieId bookie : bookies) {
            List<Long> asked = List.copyOf(missing.keySet());
            List<Copy> answers = ask(bookie, asked);
            for (int i = 0; i < asked.size(); i++) {
                if (answers.get(i).isReadable()) {
                    missing.remove(asked.get(i));
                } else if (answers.get(i).exists()) {
                    missing.put(asked.get(i), true);
                }
            }
        }
        return missing;
    }

    private void onNoCopy(long entry, List<BookieId> bookies, boolean isCorrupt) {
        List<BookieId> others =
                bookies.stream().filter(bookie -> !named.contains(bookie)).toList();
        if (others.size() < (isCorrupt ? 1 : copies.witnesses())) {
            gone.set(Math.toIntExact(entry));
            bookies.forEach(named::onLacking);
        } else if (entry > confirmed && !isCorrupt) {
            // This entry was never confirmed, so no later entry was.
            lastEntry = Math.min(lastEntry, entry - 1);
        } else {
            throw new RepairStopped(
                    "Entry " + ledger.getLedgerId() + ":" + entry + " is also " + (isCorrupt ? "corrupt or " : "")
                            + "missing on " + others + ". Restore that data, or name the bookie that has lost it too.");
        }
    }

    /** A ledger that was closed too early has an empty last fragment, or a bookie has confirmed entries after its end. */
    private End endOfClosedLedger() {
        List<BookieId> ensemble = ledger.getEnsembleAt(lastFragment());
        boolean mayBeCut = !recorded.concerns(ledger.getLedgerId())
                && ensemble.stream()
                                .filter(bookie ->
                                        named.running().contains(bookie) && Work.await(copies.isYounger(bookie)))
                                .count()
                        >= copies.witnesses()
                && (lastEntry < lastFragment()
                        || ensemble.stream().anyMatch(bookie -> lastOn(bookie).confirmed() > lastEntry));
        return mayBeCut ? End.MAY_BE_CUT : End.SAFE;
    }

    /** BookKeeper closes a ledger when {@link Copies#witnesses} bookies of each stripe answer, and believes them. */
    private End endOfOpenLedger(long counted) {
        List<BookieId> ensemble = ledger.getEnsembleAt(lastFragment());
        // A bookie that answers "unknown" has lost its disk, and BookKeeper counts it as one that gives no answer.
        List<BookieId> mute = ensemble.stream()
                .filter(bookie -> !lastOn(bookie).isAnswer() || lastOn(bookie).isUnknown())
                .toList();
        List<BookieId> emptied = ensemble.stream().filter(this::isEmptied).toList();
        emptied.forEach(named::onLacking);
        mute.forEach(named::onLacking);
        long next = lastEntry + 1;
        if (counted == 0 && copiesOn(mute, next) + copiesOn(emptied, next) >= ledger.getAckQuorumSize()) {
            mute.stream().filter(bookie -> !named.contains(bookie)).findFirst().ifPresent(bookie -> {
                throw new RepairStopped("Bookie " + bookie + " has lost a disk, but is not named. Name it too.");
            });
            return End.LOST;
        }
        boolean hasEntries = lastEntry >= lastFragment();
        return LongStream.range(next, next + stripes())
                        .anyMatch(entry -> copiesOn(mute, entry) >= ledger.getAckQuorumSize()
                                || (hasEntries && copiesOn(emptied, entry) >= copies.witnesses()))
                ? End.UNRECOVERABLE
                : End.SAFE;
    }

    private long copiesOn(List<BookieId> bookies, long entry) {
        return Striping.bookiesOf(ledger, entry).stream()
                .filter(bookies::contains)
                .count();
    }

    /** A bookie without an entry of the last fragment may also never have received one. */
    private boolean isEmptied(BookieId bookie) {
        return named.contains(bookie)
                && !lastOn(bookie).isUnknown()
                && lastOn(bookie).endsBefore(lastFragment())
                && (confirmed >= lastFragment() + stripes() - 1 || Work.await(copies.isYounger(bookie)));
    }
}
