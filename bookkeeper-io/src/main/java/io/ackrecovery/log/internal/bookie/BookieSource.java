package io.ackrecovery.log.internal.bookie;

import static io.ackrecovery.log.internal.bookie.Striping.isStriped;
import static io.ackrecovery.log.internal.bookie.Striping.stripes;

import io.ackrecovery.log.internal.Read;
import io.ackrecovery.log.internal.ReadWindows;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.BookiesHealthInfo;
import org.apache.bookkeeper.client.DistributionSchedule.WriteSet;
import org.apache.bookkeeper.client.RoundRobinDistributionSchedule;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.net.BookieId;

/**
 * Reads a ledger from single bookies, so that the windows know which one has each request, and can choose the copy. The
 * handle provides only the current metadata.
 */
public final class BookieSource implements EntrySource {
    /** The windows know the health of the bookies. The placement policy adds their regions and registrations. */
    private static final BookiesHealthInfo NO_HISTORY = new BookiesHealthInfo() {
        @Override
        public long getBookieFailureHistory(BookieId bookie) {
            return -1;
        }

        @Override
        public long getBookiePendingRequests(BookieId bookie) {
            return 0;
        }
    };

    /** The entries whose ids leave this remainder in this ensemble. A ledger that is not striped has one stripe. */
    private record Stripe(List<BookieId> ensemble, int index) {}

    private final ReadHandle handle;
    private final BookieLedger.OfClient ledger;
    private final ToIntFunction<ByteBuf> keptBytes;
    private final boolean keepsHeaders;

    private final Map<Stripe, List<BookieId>> policyOrder = new ConcurrentHashMap<>();

    /** The bookie that has answered last comes first: it has read ahead, and it has the entries. */
    private final Map<Stripe, List<BookieId>> copies = new ConcurrentHashMap<>();

    /**
     * A batch ends at the first entry that its bookie lacks, so each such hole costs round trips. From a hole on, the
     * ledger is read entry by entry, until a whole range has none.
     */
    private volatile boolean hasHoles;

    private volatile boolean hadHole;

    private volatile LongPredicate isOmitted = entry -> false;

    /**
     * @param keptBytes how many bytes of a payload are needed
     * @param keepsHeaders whether those are only the headers of a message
     */
    public BookieSource(
            ReadHandle handle, BookieLedger.OfClient ledger, ToIntFunction<ByteBuf> keptBytes, boolean keepsHeaders) {
        this.keepsHeaders = keepsHeaders;
        this.handle = handle;
        this.ledger = ledger;
        this.keptBytes = keptBytes;
    }

    @Override
    public int entriesPerRead(long first, ReadWindows windows) {
        LedgerMetadata metadata = handle.getLedgerMetadata();
        List<BookieId> bookies = copies(metadata, stripe(metadata, first));
        metadata.getEnsembleAt(first).forEach(ledger::probe);
        int fitting = windows.entriesPerRead(BookieRange.names(bookies)) * stripes(metadata);
        return inEnsemble(metadata, first, readsBatch(first) ? fitting : Math.min(fitting, MAX_SINGLE_READS));
    }

    @Override
    public boolean readsBatch(long first) {
        LedgerMetadata metadata = handle.getLedgerMetadata();
        return !hasHoles
                && !isStriped(metadata)
                && first <= handle.getLastAddConfirmed()
                && ledger.supportsBatches(
                        copies(metadata, stripe(metadata, first)).get(0));
    }

    private static int inEnsemble(LedgerMetadata metadata, long first, int count) {
        Long next = metadata.getAllEnsembles().higherKey(first);
        return next == null ? count : (int) Math.min(count, next - first);
    }

    @Override
    public boolean gainsFromLargerReads() {
        return keepsHeaders;
    }

    @Override
    public Range range(long first, int wanted, int maxBatchBytes, long averageBytes, IntPredicate takeRoom) {
        LedgerMetadata metadata = handle.getLedgerMetadata();
        boolean mayBatch = maxBatchBytes > 0 && !hasHoles && first + wanted - 1 <= handle.getLastAddConfirmed();
        int count = inEnsemble(
                metadata, first, mayBatch && !isStriped(metadata) ? wanted : Math.min(wanted, MAX_SINGLE_READS));
        BookieRange range = new BookieRange(
                ledger,
                EntryCopy.within(keptBytes, takeRoom),
                first,
                count,
                mayBatch ? maxBatchBytes : 0,
                averageBytes);
        if (isStriped(metadata)) {
            range.omit(isOmitted);
        }
        int width = mayBatch ? runLength(metadata, first) : 1;
        int step = width * stripes(metadata);
        for (int start = 0; start < Math.min(count, step); start += width) {
            List<Stripe> stripes = LongStream.range(first + start, first + Math.min(count, start + width))
                    .mapToObj(entry -> stripe(metadata, entry))
                    .toList();
            range.addPart(
                    new Stripes(
                            start,
                            step,
                            stripes.stream().map(each -> copies(metadata, each)).toList()),
                    bookie -> onServed(range, stripes, bookie),
                    () -> !handle.getLedgerMetadata().getAllEnsembles().equals(metadata.getAllEnsembles()));
        }
        return range;
    }

    /**
     * How many neighbouring stripes are read together, from the bookie that has them all. Such runs leave no choice of
     * the copy, so they end at the first hole, or if the placement policy prefers a copy.
     */
    private int runLength(LedgerMetadata metadata, long first) {
        if (!isStriped(metadata) || !metadata.getEnsembleAt(first).stream().allMatch(ledger::supportsBatches)) {
            return 1;
        }
        List<BookieId> ensemble = metadata.getEnsembleAt(first);
        boolean prefersCopy = IntStream.range(0, ensemble.size())
                .anyMatch(index ->
                        !ofPolicy(metadata, new Stripe(ensemble, index)).get(0).equals(ensemble.get(index)));
        return hadHole || prefersCopy
                ? 1
                : Stripes.runLength(metadata.getEnsembleSize(), metadata.getWriteQuorumSize());
    }

    /** Only in a striped ledger, where reads that ended at each lost entry would have a few entries each. */
    @Override
    public boolean omit(LongPredicate entries) {
        isOmitted = entries;
        return isStriped(handle.getLedgerMetadata());
    }

    @Override
    public Optional<GapScan.Questions> questions(long averageBytes, Function<Read, CompletableFuture<Void>> send) {
        return Optional.of((bookie, entries) -> {
            BookieRange range =
                    new BookieRange(ledger, payload -> new byte[0], entries.get(0), MAX_SINGLE_READS, 0, averageBytes);
            range.omit(entry -> Collections.binarySearch(entries, entry) < 0);
            range.addPart(new Stripes(0, 1, List.of(List.of(bookie))), served -> {}, () -> false);
            return send.apply(range.parts().get(0)).thenApply(ended -> range::replyFor);
        });
    }

    private static Stripe stripe(LedgerMetadata metadata, long entry) {
        return new Stripe(metadata.getEnsembleAt(entry), (int) (entry % stripes(metadata)));
    }

    private List<BookieId> copies(LedgerMetadata metadata, Stripe stripe) {
        return copies.computeIfAbsent(stripe, unknown -> ofPolicy(metadata, stripe));
    }

    private List<BookieId> ofPolicy(LedgerMetadata metadata, Stripe stripe) {
        return policyOrder.computeIfAbsent(stripe, unknown -> inOrderOfPolicy(metadata, stripe));
    }

    private List<BookieId> inOrderOfPolicy(LedgerMetadata metadata, Stripe stripe) {
        WriteSet written = new RoundRobinDistributionSchedule(
                        metadata.getWriteQuorumSize(), metadata.getAckQuorumSize(), metadata.getEnsembleSize())
                .getWriteSet(stripe.index());
        WriteSet ordered = ledger.client()
                .getClientCtx()
                .getPlacementPolicy()
                .reorderReadSequence(stripe.ensemble(), NO_HISTORY, written);
        return IntStream.range(0, ordered.size())
                .mapToObj(position -> stripe.ensemble().get(ordered.get(position)))
                .distinct()
                .toList();
    }

    private void onServed(BookieRange range, List<Stripe> stripes, BookieId bookie) {
        hasHoles = range.hasMetHole() || (hasHoles && !range.hasLastEntry());
        if (range.hasMetHole()) {
            hadHole = true;
        }
        stripes.forEach(stripe -> prefer(stripe, bookie));
    }

    private void prefer(Stripe stripe, BookieId bookie) {
        copies.computeIfPresent(stripe, (same, before) -> {
            if (before.indexOf(bookie) <= 0) {
                return before;
            }
            List<BookieId> after = new ArrayList<>(before);
            after.remove(bookie);
            after.add(0, bookie);
            return after;
        });
    }

    @Override
    public LongSupplier lastHole() {
        return ledger.lastHole()::get;
    }
}
