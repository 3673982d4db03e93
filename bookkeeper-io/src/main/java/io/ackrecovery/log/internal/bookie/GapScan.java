package io.ackrecovery.log.internal.bookie;

import io.ackrecovery.log.internal.Availability;
import io.ackrecovery.log.internal.Reply;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.stream.LongStream;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.net.BookieId;

/**
 * Finds the entries of a ledger that have no copy. It asks each bookie for one entry, which usually shows whether the
 * bookie has all of its entries or none. Only entries that this leaves open are requested themselves. Used once; its
 * steps run one after the other, on any thread.
 */
public final class GapScan {

    /** Asks single bookies about the ledger. */
    public interface Questions {
        /**
         * Returns the reply for each entry id; {@link Reply#NONE} if there is none.
         *
         * @param entries ascending, and less than {@link EntrySource#MAX_SINGLE_READS} apart from the first
         */
        CompletableFuture<LongFunction<Reply>> ask(BookieId bookie, List<Long> entries);
    }

    private final LedgerMetadata ledger;
    private final LongPredicate isNeeded;
    private final boolean orUnavailable;
    private final Questions questions;

    /** The reply of each bookie for its first entry. */
    private final Map<BookieId, Reply> states = new ConcurrentHashMap<>();

    private final BitSet unreadable = new BitSet();

    /** With {@code orUnavailable}, a copy on a bookie that gives no answer counts as none. */
    public GapScan(LedgerMetadata ledger, LongPredicate isNeeded, boolean orUnavailable, Questions questions) {
        this.ledger = ledger;
        this.isNeeded = isNeeded;
        this.orUnavailable = orUnavailable;
        this.questions = questions;
    }

    /**
     * Returns the ids of the unreadable entries from {@code first} on, and before {@code end}. If a bookie stops answering
     * or is too busy, returns those that were found until then.
     */
    public CompletableFuture<BitSet> run(long first, long end) {
        // Without stripes, each further fragment is a gap with its own approval.
        Long next = Striping.isStriped(ledger) ? null : ledger.getAllEnsembles().higherKey(first);
        long until = next == null ? end : Math.min(end, next);
        Map<BookieId, List<Long>> probes = new HashMap<>();
        LongStream.range(first, until)
                .filter(isNeeded)
                .forEach(entry -> bookiesOf(entry).forEach(bookie -> probes.putIfAbsent(bookie, List.of(entry))));
        CompletableFuture<Void> scanned = askAll(probes, (bookie, entry, reply) -> states.put(bookie, reply));
        for (long from = first; from < until; from += EntrySource.MAX_SINGLE_READS) {
            long start = from;
            scanned = scanned.thenCompose(before -> scan(start, Math.min(until, start + EntrySource.MAX_SINGLE_READS)));
        }
        return scanned.handle((all, failure) -> unreadable);
    }

    private CompletableFuture<Void> scan(long first, long end) {
        Set<Long> lacking = ConcurrentHashMap.newKeySet();
        LongStream.range(first, end).filter(isNeeded).filter(this::mayLackCopy).forEach(lacking::add);
        Map<BookieId, List<Long>> open = new HashMap<>();
        lacking.stream()
                .sorted()
                .forEach(entry -> bookiesOf(entry).stream()
                        .filter(bookie -> !holdsForAll(stateOf(bookie)))
                        .forEach(bookie -> open.computeIfAbsent(bookie, none -> new ArrayList<>())
                                .add(entry)));
        return askAll(open, (bookie, entry, reply) -> {
                    if (isSilence(reply)) {
                        throw new RejectedExecutionException("bookie " + bookie + " has stopped answering");
                    }
                    // A damaged entry is a gap of its own, with another cause and approval.
                    if (Availability.of(reply) != Availability.ABSENT) {
                        lacking.remove(entry);
                    }
                })
                .thenRun(() -> lacking.forEach(entry -> unreadable.set(Math.toIntExact(entry))));
    }

    /** False if more bookies serve the entry's stripe than its ack quorum can have left out. */
    private boolean mayLackCopy(long entry) {
        List<Reply> copies = bookiesOf(entry).stream().map(this::stateOf).toList();
        return Collections.frequency(copies, Reply.INTACT) <= ledger.getWriteQuorumSize() - ledger.getAckQuorumSize()
                && (orUnavailable || copies.stream().noneMatch(GapScan::isSilence));
    }

    private static boolean holdsForAll(Reply reply) {
        return reply == Reply.NO_LEDGER || isSilence(reply);
    }

    private static boolean isSilence(Reply reply) {
        return Availability.of(reply).awaitsAnswer();
    }

    private Reply stateOf(BookieId bookie) {
        return states.getOrDefault(bookie, Reply.NO_ENTRY);
    }

    private List<BookieId> bookiesOf(long entry) {
        return Striping.bookiesOf(ledger, entry);
    }

    private interface Listener {
        void onReply(BookieId bookie, long entry, Reply reply);
    }

    private CompletableFuture<Void> askAll(Map<BookieId, List<Long>> wanted, Listener listener) {
        List<CompletableFuture<Void>> answers = new ArrayList<>();
        wanted.forEach((bookie, entries) -> answers.add(questions
                .ask(bookie, entries)
                .thenAccept(
                        replies -> entries.forEach(entry -> listener.onReply(bookie, entry, replies.apply(entry))))));
        return CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new));
    }
}
