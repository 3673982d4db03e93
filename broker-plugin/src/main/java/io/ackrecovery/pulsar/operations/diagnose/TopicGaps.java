package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.bookkeeper.StoredMetadata;
import io.ackrecovery.log.internal.loss.Losses;
import io.ackrecovery.log.metadata.ManagedLedgerMetadata.Ledger;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;

/**
 * The entries of a loaded topic that are known to have been unreadable. Only a read shows whether they still are.
 *
 * @param losses what repairs and skips have stored
 * @param deleted ledgers that the topic lists, and BookKeeper does not
 */
record TopicGaps(Losses losses, List<Ledger> deleted) {

    static final TopicGaps NONE = new TopicGaps(Losses.NONE, List.of());

    /** The ledgers of one topic that {@link #search} looks up. */
    static final int MAX_LEDGERS = 128;

    static CompletableFuture<TopicGaps> stored(LedgerChecks checks, ManagedLedger log) {
        return LedgerChecks.within(LedgerChecks.TIMEOUT, () -> checks.losses(log.getName()))
                .thenApply(losses -> new TopicGaps(losses, List.of()));
    }

    /** Also finds deleted ledgers that no recovery has met, first among those from the given one on. */
    static CompletableFuture<TopicGaps> search(LedgerChecks checks, ManagedLedger log, long firstNeeded) {
        return LedgerChecks.within(
                        LedgerChecks.TIMEOUT,
                        () -> checks.transactions().storage().thenCompose(stored -> deleted(stored, log, firstNeeded)))
                .thenCombine(stored(checks, log), (deleted, known) -> new TopicGaps(known.losses(), deleted));
    }

    private static CompletableFuture<List<Ledger>> deleted(StoredMetadata stored, ManagedLedger log, long firstNeeded) {
        List<Ledger> onBookies = stored.format().ledgers(log).stream()
                .filter(each -> each.entries() > 0 && each.offloaded().isEmpty())
                .sorted(Comparator.comparing(each -> each.id() < firstNeeded))
                .limit(MAX_LEDGERS)
                .toList();
        return Stages.forEach(
                        onBookies,
                        MAX_LEDGERS,
                        each -> stored.ledgerMetadata(each.id())
                                .thenApply(found -> found.isPresent() ? Optional.<Ledger>empty() : Optional.of(each)))
                .thenApply(all -> all.stream().flatMap(Optional::stream).toList());
    }

    /** Without the ledgers that are trimmed. */
    boolean concerns(ManagedLedger log) {
        return ledgers().anyMatch(log.getLedgersInfo()::containsKey);
    }

    private Stream<Long> ledgers() {
        return Stream.of(
                        losses.gone().keySet().stream(),
                        losses.unread().keySet().stream(),
                        deleted.stream().map(Ledger::id))
                .flatMap(ids -> ids)
                .distinct()
                .sorted();
    }

    /**
     * The first needed entry in the gaps of each ledger, in order.
     *
     * @param passesGone is asked once for a ledger, with an entry that is given up
     */
    List<Position> from(Position start, Predicate<Position> passesGone, Predicate<Position> isNeeded) {
        return ledgers()
                .filter(ledger -> ledger >= start.getLedgerId())
                .flatMap(ledger -> entries(ledger, passesGone).stream()
                        .mapToObj(entry -> PositionFactory.create(ledger, entry))
                        .filter(entry -> entry.compareTo(start) >= 0 && isNeeded.test(entry))
                        .findFirst()
                        .stream())
                .toList();
    }

    private BitSet entries(long ledger, Predicate<Position> passesGone) {
        BitSet entries = new BitSet();
        entries.or(losses.unread().getOrDefault(ledger, new BitSet()));
        deleted.stream()
                .filter(each -> each.id() == ledger)
                .forEach(each -> entries.set(0, (int) Math.min(Integer.MAX_VALUE, each.entries())));
        BitSet gone = losses.gone().get(ledger);
        if (gone != null && passesGone.test(PositionFactory.create(ledger, gone.nextSetBit(0)))) {
            entries.andNot(gone);
        } else if (gone != null) {
            entries.or(gone);
        }
        return entries;
    }
}
