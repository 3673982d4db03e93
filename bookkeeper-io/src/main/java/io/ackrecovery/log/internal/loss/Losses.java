package io.ackrecovery.log.internal.loss;

import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What operators have given up of one managed ledger. Immutable: the bit sets, whose indexes are entry ids, are never
 * changed. {@link StoredLosses} keeps it.
 *
 * @param gone by ledger, the entries that had no copy at a repair. No replay reads them, even if their bookies return
 * @param ends by ledger, the first entry that its writer may have added beyond those that a repair, or a coordinator's
 *     load, could find
 * @param unread by ledger, the entries that the recovery of a topic has skipped. A later replay may read them
 * @param snapshotDiscarded whether a repair has discarded snapshots, so that a missing one does not mean that the topic
 *     never had transactions
 */
public record Losses(
        Map<Long, BitSet> gone, Map<Long, Long> ends, Map<Long, BitSet> unread, boolean snapshotDiscarded) {

    public static final Losses NONE = new Losses(Map.of(), Map.of(), Map.of(), false);

    private static final BitSet NO_ENTRIES = new BitSet();

    public Losses {
        gone = withoutEmpty(gone);
        ends = Map.copyOf(ends);
        unread = withoutEmpty(unread);
    }

    private static Map<Long, BitSet> withoutEmpty(Map<Long, BitSet> ledgers) {
        return ledgers.entrySet().stream()
                .filter(ledger -> !ledger.getValue().isEmpty())
                .collect(Collectors.toUnmodifiableMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    public boolean isGone(LogPosition entry) {
        return contains(gone, entry);
    }

    /** Whether the topic's transaction buffer may know nothing of this entry. */
    public boolean isUnknown(LogPosition entry) {
        return contains(gone, entry) || contains(unread, entry);
    }

    private static boolean contains(Map<Long, BitSet> ledgers, LogPosition entry) {
        BitSet entries = ledgers.getOrDefault(entry.ledgerId(), NO_ENTRIES);
        return entry.entryId() >= 0 && entry.entryId() < entries.length() && entries.get((int) entry.entryId());
    }

    /** The first position at or after this one that is not gone. It need not exist. */
    public LogPosition skipGone(LogPosition from) {
        return isGone(from)
                ? new LogPosition(from.ledgerId(), goneIn(from.ledgerId()).nextClearBit(index(from.entryId())))
                : from;
    }

    /** The id of the next entry of the same ledger that is gone, or {@link Long#MAX_VALUE}. */
    public long nextGone(LogPosition from) {
        int next = goneIn(from.ledgerId()).nextSetBit(index(from.entryId()));
        return next < 0 ? Long.MAX_VALUE : next;
    }

    private BitSet goneIn(long ledger) {
        return gone.getOrDefault(ledger, NO_ENTRIES);
    }

    private static int index(long entry) {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, entry));
    }

    public Stream<LogPosition> goneEntries(long ledger) {
        return goneIn(ledger).stream().mapToObj(entry -> new LogPosition(ledger, entry));
    }

    /** Whether a repair has given up a part of this ledger. */
    public boolean concerns(long ledger) {
        return gone.containsKey(ledger) || ends.containsKey(ledger);
    }

    /**
     * The gaps of a replay, in order. The entries of one ledger form one gap, which can enclose others.
     *
     * @param firstLedger the lost ends of earlier ledgers no longer matter
     */
    public List<LogGap> gaps(long firstLedger, Predicate<LogPosition> isNeeded) {
        List<LogGap> gaps = new ArrayList<>();
        for (long ledger : gone.keySet()) {
            LongSummaryStatistics needed = goneEntries(ledger)
                    .filter(isNeeded)
                    .mapToLong(LogPosition::entryId)
                    .summaryStatistics();
            if (needed.getCount() > 0) {
                gaps.add(new LogGap(
                        new LogPosition(ledger, needed.getMin()),
                        new LogPosition(ledger, needed.getMax() + 1),
                        needed.getCount()));
            }
        }
        ends.forEach((ledger, first) -> {
            if (ledger >= firstLedger) {
                gaps.add(new LogGap(new LogPosition(ledger, first), new LogPosition(ledger + 1, 0), LogGap.UNKNOWN));
            }
        });
        gaps.sort(Comparator.comparing(LogGap::first));
        return gaps;
    }

    public Losses withGone(long ledger, BitSet entries) {
        Map<Long, BitSet> more = new HashMap<>(gone);
        BitSet all = (BitSet) entries.clone();
        all.or(goneIn(ledger));
        more.put(ledger, all);
        return new Losses(more, ends, unread, snapshotDiscarded);
    }

    public Losses withEnd(long ledger, long firstLost) {
        Map<Long, Long> more = new HashMap<>(ends);
        more.put(ledger, firstLost);
        return new Losses(gone, more, unread, snapshotDiscarded);
    }

    public Losses withSnapshotDiscarded() {
        return new Losses(gone, ends, unread, true);
    }

    /**
     * After a replay that has read all entries after {@code start}, except those of these gaps and those that are gone.
     * A replay without a snapshot clears nothing, because the next load may still find one that has passed a gap.
     */
    public Losses afterReplay(LogPosition start, List<LogGap> skipped) {
        Map<Long, BitSet> still = new HashMap<>();
        unread.forEach((ledger, entries) -> {
            if (ledger < start.ledgerId() || start.equals(LogPosition.EARLIEST)) {
                still.put(ledger, (BitSet) entries.clone());
            } else if (ledger == start.ledgerId()) {
                still.put(ledger, entries.get(0, index(start.entryId() + 1)));
            }
        });
        for (LogGap gap : skipped) {
            long first = gap.first().entryId();
            BitSet hidden = still.computeIfAbsent(gap.first().ledgerId(), ledger -> new BitSet());
            hidden.set(index(first), index(first + Math.max(0, gap.entries())));
            if (!gap.isWithinLedger()) {
                // The skip of a whole ledger can pass more than it counts. What was hidden there is still unread.
                unread.getOrDefault(gap.first().ledgerId(), NO_ENTRIES).stream()
                        .filter(entry -> entry >= first)
                        .forEach(hidden::set);
            }
        }
        return new Losses(gone, ends, still, snapshotDiscarded);
    }

    /** Without this ledger and the later ones. */
    public Losses before(long ledger) {
        return new Losses(
                new TreeMap<>(gone).headMap(ledger),
                new TreeMap<>(ends).headMap(ledger),
                new TreeMap<>(unread).headMap(ledger),
                snapshotDiscarded);
    }

    /** Without the ledgers before this one, which are trimmed. */
    public Losses from(long firstLedger) {
        return new Losses(
                new TreeMap<>(gone).tailMap(firstLedger),
                new TreeMap<>(ends).tailMap(firstLedger),
                new TreeMap<>(unread).tailMap(firstLedger),
                snapshotDiscarded);
    }
}
