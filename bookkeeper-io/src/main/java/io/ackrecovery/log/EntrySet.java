package io.ackrecovery.log;

import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Entries of a log in their order, at about a byte each if they lie close together. Immutable. */
public final class EntrySet extends AbstractSet<LogPosition> {

    public static final EntrySet EMPTY = new EntrySet(new TreeMap<>());

    /** Each word has the bits of 64 entries, and the first of those as its key. No word is 0. */
    private final NavigableMap<LogPosition, Long> words;

    private EntrySet(NavigableMap<LogPosition, Long> words) {
        words.values().removeIf(word -> word == 0);
        this.words = words;
    }

    public static EntrySet copyOf(Collection<LogPosition> entries) {
        if (entries instanceof EntrySet same) {
            return same;
        }
        NavigableMap<LogPosition, Long> words = new TreeMap<>();
        entries.forEach(entry -> words.merge(keyOf(entry), bitOf(entry), (one, other) -> one | other));
        return new EntrySet(words);
    }

    /** Takes the entry ids of each ledger. */
    public static EntrySet of(Map<Long, BitSet> ledgers) {
        NavigableMap<LogPosition, Long> words = new TreeMap<>();
        ledgers.forEach((ledger, ids) -> {
            long[] bits = ids.toLongArray();
            for (int index = 0; index < bits.length; index++) {
                words.put(new LogPosition(ledger, (long) index * Long.SIZE), bits[index]);
            }
        });
        return new EntrySet(words);
    }

    private static LogPosition keyOf(LogPosition entry) {
        return new LogPosition(entry.ledgerId(), entry.entryId() & -Long.SIZE);
    }

    private static long bitOf(LogPosition entry) {
        return 1L << Math.floorMod(entry.entryId(), Long.SIZE);
    }

    public EntrySet plus(Set<LogPosition> other) {
        NavigableMap<LogPosition, Long> all = new TreeMap<>(words);
        copyOf(other).words.forEach((key, word) -> all.merge(key, word, (one, more) -> one | more));
        return new EntrySet(all);
    }

    /** The entries that these approvals cover. */
    public EntrySet coveredBy(ApprovedGaps approved) {
        Map<LogPosition, Long> listed = copyOf(approved.entries()).words;
        NavigableMap<LogPosition, Long> covered = new TreeMap<>(words);
        covered.replaceAll((key, word) ->
                approved.ledgers().contains(key.ledgerId()) ? word : word & listed.getOrDefault(key, 0L));
        return new EntrySet(covered);
    }

    public EntrySet after(LogPosition position) {
        NavigableMap<LogPosition, Long> later = new TreeMap<>(words.tailMap(keyOf(position), true));
        later.computeIfPresent(keyOf(position), (key, word) -> word & (-bitOf(position) << 1));
        return new EntrySet(later);
    }

    public NavigableMap<Long, EntrySet> byLedger() {
        NavigableMap<Long, EntrySet> ledgers = new TreeMap<>();
        words.forEach((key, word) -> ledgers.computeIfAbsent(key.ledgerId(), id -> new EntrySet(new TreeMap<>()))
                .words
                .put(key, word));
        return ledgers;
    }

    /** The entry ids, whichever their ledger. Each must be a valid index. */
    public BitSet ids() {
        BitSet ids = new BitSet();
        forEach(entry -> ids.set(Math.toIntExact(entry.entryId())));
        return ids;
    }

    /** One gap from the first entry to the last, which counts only these entries. The set must not be empty. */
    public LogGap span() {
        LogPosition key = words.lastKey();
        long end = key.entryId()
                + Long.SIZE
                - Long.numberOfLeadingZeros(words.lastEntry().getValue());
        return new LogGap(iterator().next(), new LogPosition(key.ledgerId(), end), size());
    }

    /** One gap for each run of consecutive entries. */
    public List<LogGap> runs() {
        List<LogGap> runs = new ArrayList<>();
        for (LogPosition entry : this) {
            int last = runs.size() - 1;
            if (last >= 0 && runs.get(last).resumeAt().equals(entry)) {
                runs.set(
                        last,
                        new LogGap(
                                runs.get(last).first(),
                                entry.next(),
                                runs.get(last).entries() + 1));
            } else {
                runs.add(new LogGap(entry, entry.next(), 1));
            }
        }
        return runs;
    }

    @Override
    public boolean contains(@Nullable Object other) {
        return other instanceof LogPosition entry && (words.getOrDefault(keyOf(entry), 0L) & bitOf(entry)) != 0;
    }

    @Override
    public Iterator<LogPosition> iterator() {
        return words.entrySet().stream()
                .flatMap(word -> BitSet.valueOf(new long[] {word.getValue()}).stream()
                        .mapToObj(bit -> new LogPosition(
                                word.getKey().ledgerId(), word.getKey().entryId() + bit)))
                .iterator();
    }

    @Override
    public int size() {
        return words.values().stream().mapToInt(Long::bitCount).sum();
    }
}
