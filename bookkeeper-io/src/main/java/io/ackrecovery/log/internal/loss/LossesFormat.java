package io.ackrecovery.log.internal.loss;

import io.ackrecovery.log.internal.BitSetText;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored form of {@link Losses}: the version, and then a line for each fact. Entries are a {@link BitSetText}.
 *
 * <pre>
 * 1
 * gone 7 eJxjBgAABAAE
 * end 9 40
 * unread 12 eJxjBgAABAAE
 * snapshot-discarded
 * </pre>
 */
final class LossesFormat {

    /** Half of what ZooKeeper accepts. */
    private static final int MAX_BYTES = 512 * 1024;

    /** Enough for a ledger of 134 million entries. */
    private static final int MAX_BIT_SET_BYTES = 16 << 20;

    private static final String VERSION = "1";

    private LossesFormat() {}

    /** @throws IllegalArgumentException if the result would be too large */
    static byte[] write(Losses losses) {
        StringJoiner lines = new StringJoiner("\n").add(VERSION);
        new TreeMap<>(losses.gone()).forEach((ledger, entries) -> lines.add("gone " + ledger + " " + encode(entries)));
        new TreeMap<>(losses.ends()).forEach((ledger, first) -> lines.add("end " + ledger + " " + first));
        new TreeMap<>(losses.unread())
                .forEach((ledger, entries) -> lines.add("unread " + ledger + " " + encode(entries)));
        if (losses.snapshotDiscarded()) {
            lines.add("snapshot-discarded");
        }
        return BitSetText.within(MAX_BYTES, lines.toString().getBytes(StandardCharsets.US_ASCII));
    }

    /** @throws IllegalArgumentException if the bytes are not in this format */
    static Losses read(byte[] stored) {
        List<String> lines =
                new String(stored, StandardCharsets.US_ASCII).strip().lines().toList();
        if (lines.isEmpty() || !lines.get(0).equals(VERSION)) {
            throw new IllegalArgumentException("the first line must be the format version " + VERSION);
        }
        Map<Long, BitSet> gone = new HashMap<>();
        Map<Long, Long> ends = new HashMap<>();
        Map<Long, BitSet> unread = new HashMap<>();
        boolean snapshotDiscarded = false;
        for (int line = 1; line < lines.size(); line++) {
            String[] words = Arrays.copyOf(lines.get(line).split(" ", 3), 3);
            switch (words[0]) {
                case "gone" -> gone.put(Long.valueOf(words[1]), decode(words[2]));
                case "end" -> ends.put(Long.valueOf(words[1]), Long.valueOf(words[2]));
                case "unread" -> unread.put(Long.valueOf(words[1]), decode(words[2]));
                case "snapshot-discarded" -> snapshotDiscarded = true;
                default -> throw new IllegalArgumentException("line " + (line + 1) + " is unknown");
            }
        }
        return new Losses(gone, ends, unread, snapshotDiscarded);
    }

    private static String encode(BitSet entries) {
        return BitSetText.encode(entries, MAX_BIT_SET_BYTES);
    }

    private static BitSet decode(@Nullable String text) {
        return BitSetText.decode(Objects.requireNonNullElse(text, ""), MAX_BIT_SET_BYTES);
    }
}
