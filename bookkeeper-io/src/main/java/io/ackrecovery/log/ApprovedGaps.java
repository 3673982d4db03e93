package io.ackrecovery.log;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * Parts of one log that a replay may skip if they cannot be read. Immutable.
 *
 * @param ledgers skipped from the first entry that cannot be read to the end of the ledger
 * @param entries individual entries of other ledgers
 */
public record ApprovedGaps(Set<Long> ledgers, Set<LogPosition> entries) {

    public static final ApprovedGaps NONE = new ApprovedGaps(Set.of(), Set.of());

    /**
     * Limits the ledgers and the entries in {@link #toText()}, which shares a ZooKeeper record of at most 1 MiB with
     * other data.
     */
    static final int MAX_STORED = 10_000;

    /** Above the longest result of {@link #toText()}, which is ASCII. */
    private static final int MAX_TEXT_BYTES = 1024 * 1024;

    private static final String VERSION = "1";

    public ApprovedGaps {
        ledgers = Set.copyOf(ledgers);
        entries = Set.copyOf(entries);
    }

    /**
     * The gap of this failure. {@link #NONE} if it has no gap, or if the bad entry within the gap has not been found
     * yet.
     */
    public static ApprovedGaps of(LogException failure) {
        LogGap gap = failure.gap();
        if (gap == null) {
            return NONE;
        }
        if (failure instanceof LedgerLost || failure instanceof LogUnavailable) {
            return ofRange(gap);
        }
        return gap.isSingleEntry() ? new ApprovedGaps(Set.of(), Set.of(gap.first())) : NONE;
    }

    /**
     * For a gap of which no entry can be read. The first and the last entry stand for a part of a ledger, so that the
     * approval does not cover a later outage of its other parts.
     */
    public static ApprovedGaps ofRange(LogGap gap) {
        long ledger = gap.first().ledgerId();
        if (!gap.isWithinLedger()) {
            return new ApprovedGaps(Set.of(ledger), Set.of());
        }
        LogPosition last = new LogPosition(ledger, gap.resumeAt().entryId() - 1);
        return new ApprovedGaps(Set.of(), Set.copyOf(List.of(gap.first(), last)));
    }

    public boolean isEmpty() {
        return ledgers.isEmpty() && entries.isEmpty();
    }

    /** Whether this contains every gap of {@code other}. A ledger covers its entries. */
    public boolean covers(ApprovedGaps other) {
        return ledgers.containsAll(other.ledgers)
                && other.entries.stream()
                        .allMatch(entry -> entries.contains(entry) || ledgers.contains(entry.ledgerId()));
    }

    public ApprovedGaps and(ApprovedGaps other) {
        if (covers(other)) {
            return this;
        }
        Set<Long> allLedgers = new HashSet<>(ledgers);
        allLedgers.addAll(other.ledgers);
        Set<LogPosition> allEntries = new HashSet<>(entries);
        allEntries.addAll(other.entries);
        return new ApprovedGaps(allLedgers, allEntries);
    }

    /** Removes the gaps at or before the mark-delete position. */
    public ApprovedGaps after(LogPosition markDelete) {
        return new ApprovedGaps(
                ledgers.stream()
                        .filter(ledger -> ledger >= markDelete.ledgerId())
                        .collect(Collectors.toSet()),
                entries.stream().filter(entry -> entry.isAfter(markDelete)).collect(Collectors.toSet()));
    }

    /**
     * The stored format: a version, then each ledger with its approved entries, or without entries if the whole ledger
     * is approved, as in {@code 1 7 9:0,3}. Beyond {@link #MAX_STORED} ledgers or entries the last ones are omitted; a
     * replay stops there again.
     */
    public String toText() {
        TreeMap<Long, TreeSet<Long>> byLedger = new TreeMap<>();
        entries.stream()
                .filter(entry -> !ledgers.contains(entry.ledgerId()))
                .sorted()
                .limit(MAX_STORED)
                .forEach(entry -> byLedger.computeIfAbsent(entry.ledgerId(), id -> new TreeSet<>())
                        .add(entry.entryId()));
        ledgers.stream().sorted().limit(MAX_STORED).forEach(ledger -> byLedger.put(ledger, new TreeSet<>()));
        StringBuilder text = new StringBuilder(VERSION);
        byLedger.forEach((ledger, named) -> text.append(' ')
                .append(ledger)
                .append(named.isEmpty() ? "" : ":")
                .append(named.stream().map(String::valueOf).collect(Collectors.joining(","))));
        return text.toString();
    }

    /** @throws IllegalArgumentException if the text is not in the format of {@link #toText()} */
    public static ApprovedGaps parse(String text) {
        if (text.length() > MAX_TEXT_BYTES) {
            throw new IllegalArgumentException("longer than " + MAX_TEXT_BYTES + " bytes");
        }
        String[] parts = text.strip().split(" ");
        if (!parts[0].equals(VERSION)) {
            throw new IllegalArgumentException("unknown format version: must begin with " + VERSION);
        }
        Set<Long> ledgers = new HashSet<>();
        Set<LogPosition> entries = new HashSet<>();
        for (int i = 1; i < parts.length; i++) {
            String[] ledger = parts[i].split(":", 2);
            long id = id(ledger[0], i);
            if (ledger.length == 1) {
                ledgers.add(id);
            } else {
                for (String entry : ledger[1].split(",", -1)) {
                    entries.add(new LogPosition(id, id(entry, i)));
                }
            }
        }
        return new ApprovedGaps(ledgers, entries);
    }

    /** The message is logged, so it does not repeat the text. */
    private static long id(String text, int gap) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException("gap " + gap + " must be LEDGER or LEDGER:ENTRY,...", malformed);
        }
    }
}
