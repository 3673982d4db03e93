package io.ackrecovery.log;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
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

    public ApprovedGaps {
        ledgers = Set.copyOf(ledgers);
        entries = EntrySet.copyOf(entries);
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
        if (!failure.scattered().isEmpty()) {
            return new ApprovedGaps(Set.of(), failure.scattered());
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
                && EntrySet.copyOf(other.entries).coveredBy(this).size() == other.entries.size();
    }

    public ApprovedGaps and(ApprovedGaps other) {
        if (covers(other)) {
            return this;
        }
        Set<Long> allLedgers = new HashSet<>(ledgers);
        allLedgers.addAll(other.ledgers);
        return new ApprovedGaps(allLedgers, EntrySet.copyOf(entries).plus(other.entries));
    }

    /** Removes the gaps at or before the mark-delete position. */
    public ApprovedGaps after(LogPosition markDelete) {
        return new ApprovedGaps(
                ledgers.stream()
                        .filter(ledger -> ledger >= markDelete.ledgerId())
                        .collect(Collectors.toSet()),
                EntrySet.copyOf(entries).after(markDelete));
    }

    /**
     * The stored format: a version, then each ledger with its approved entries, or without entries if the whole ledger
     * is approved, as in {@code 1 7 9:0,3}. Version 2 packs many entries into bit sets. Beyond {@link #MAX_STORED}
     * ledgers or unpacked entries the last ones are omitted; a replay stops there again.
     */
    public String toText() {
        return ApprovalsFormat.write(this);
    }

    /** @throws IllegalArgumentException if the text is not in the format of {@link #toText()} */
    public static ApprovedGaps parse(String text) {
        return ApprovalsFormat.read(text);
    }
}
