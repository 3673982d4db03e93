package io.ackrecovery.log;

import io.ackrecovery.log.internal.BitSetText;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * The stored form of {@link ApprovedGaps}, in ASCII. Version 1 lists entries, as in {@code 1 7 9:0,3}. Version 2 can also
 * pack those of a ledger into a {@link BitSetText}, as in {@code 2 7 9=eJzjBAAACgAK}. It is written only if needed, because
 * releases up to 1.2.0 ignore it.
 */
final class ApprovalsFormat {

    /** Releases that cannot read version 2 would not pass more entries either, at their default {@code max-gaps}. */
    private static final int PACKED_ABOVE = 1_000;

    /** Of all packed ledgers together, up to the last approved entry of each. */
    private static final int MAX_PACKED_ENTRIES = 8 << 20;

    private static final int MAX_PACKED_TEXT_BYTES = 256 << 10;

    /** Above the longest text that is written. */
    private static final int MAX_TEXT_BYTES = 1 << 20;

    private ApprovalsFormat() {}

    static String write(ApprovedGaps gaps) {
        NavigableMap<Long, EntrySet> partial = EntrySet.copyOf(gaps.entries()).byLedger();
        partial.keySet().removeAll(gaps.ledgers());
        NavigableMap<Long, String> parts = packed(partial);
        StringJoiner text = new StringJoiner(" ").add(parts.isEmpty() ? "1" : "2");
        partial.keySet().removeAll(parts.keySet());
        parts.putAll(partial.values().stream()
                .flatMap(Set::stream)
                .limit(ApprovedGaps.MAX_STORED)
                .collect(Collectors.groupingBy(
                        LogPosition::ledgerId,
                        Collectors.mapping(
                                entry -> Long.toString(entry.entryId()), Collectors.joining(",", ":", "")))));
        gaps.ledgers().stream().sorted().limit(ApprovedGaps.MAX_STORED).forEach(ledger -> parts.put(ledger, ""));
        parts.forEach((ledger, entries) -> text.add(ledger + entries));
        return text.toString();
    }

    /** Packs the ledgers that fit, unless all of them together have few entries. */
    private static NavigableMap<Long, String> packed(NavigableMap<Long, EntrySet> ledgers) {
        NavigableMap<Long, String> packed = new TreeMap<>();
        if (ledgers.values().stream().mapToLong(Set::size).sum() <= PACKED_ABOVE) {
            return packed;
        }
        long entriesLeft = MAX_PACKED_ENTRIES;
        int bytesLeft = MAX_PACKED_TEXT_BYTES;
        for (EntrySet entries : ledgers.values()) {
            LogGap span = entries.span();
            long last = span.resumeAt().entryId() - 1;
            // Two entries can stand for a fragment, which is a single gap in any release.
            if (span.entries() > 2 && span.first().entryId() >= 0 && last < entriesLeft) {
                String text = "=" + BitSetText.encode(entries.ids(), MAX_PACKED_ENTRIES / Byte.SIZE);
                bytesLeft -= (" " + span.first().ledgerId() + text).length();
                if (bytesLeft < 0) {
                    break;
                }
                packed.put(span.first().ledgerId(), text);
                entriesLeft -= last + 1;
            }
        }
        return packed;
    }

    static ApprovedGaps read(String text) {
        if (text.length() > MAX_TEXT_BYTES) {
            throw new IllegalArgumentException("longer than " + MAX_TEXT_BYTES + " bytes");
        }
        String[] parts = text.strip().split(" ", -1);
        if (!parts[0].equals(text.contains("=") ? "2" : "1")) {
            throw new IllegalArgumentException("unknown format version: must begin with 1, or with 2 if it is packed");
        }
        Set<Long> ledgers = new HashSet<>();
        List<LogPosition> listed = new ArrayList<>();
        Map<Long, BitSet> packed = new HashMap<>();
        int entriesLeft = MAX_PACKED_ENTRIES;
        for (int gap = 1; gap < parts.length; gap++) {
            String[] ledger = parts[gap].split("[:=]", 2);
            long id = id(ledger[0], gap);
            if (ledger.length == 1) {
                ledgers.add(id);
            } else if (parts[gap].charAt(ledger[0].length()) == '=') {
                BitSet entries = BitSetText.decode(ledger[1], (entriesLeft + Byte.SIZE - 1) / Byte.SIZE);
                entriesLeft -= entries.length();
                packed.put(id, entries);
            } else {
                for (String entry : ledger[1].split(",", -1)) {
                    listed.add(new LogPosition(id, id(entry, gap)));
                }
            }
        }
        return new ApprovedGaps(ledgers, EntrySet.of(packed).plus(EntrySet.copyOf(listed)));
    }

    /** Parses a number. The error is logged, so it does not repeat the text. */
    private static long id(String text, int gap) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException malformed) {
            throw new IllegalArgumentException("gap " + gap + " must be LEDGER or LEDGER:ENTRY,...", malformed);
        }
    }
}
