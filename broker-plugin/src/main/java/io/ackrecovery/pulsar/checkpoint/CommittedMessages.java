package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** What the transactions of a log have committed individually. Not thread-safe. */
final class CommittedMessages {
    /** The approximate heap of a map entry, without an ack set. */
    private static final int MAPPING_BYTES = 130;

    private final Map<TopicPosition, AckedPosition> parts = new HashMap<>();
    /** One bit per whole entry. No {@code BitSet}, because a client can acknowledge any entry id. */
    private final Map<TopicPosition, Long> words = new HashMap<>();

    private long ackSetBytes;

    void add(AckedPosition position) {
        TopicPosition entry = position.position();
        if (position.isWholeEntry()) {
            words.merge(wordOf(entry), bitOf(entry), (one, other) -> one | other);
        } else {
            if (!parts.containsKey(entry)) {
                ackSetBytes += position.batchSize() / Byte.SIZE;
            }
            parts.merge(entry, position, AckedPosition::and);
        }
    }

    Optional<AckedPosition> of(TopicPosition entry) {
        return (words.getOrDefault(wordOf(entry), 0L) & bitOf(entry)) == 0
                ? Optional.ofNullable(parts.get(entry))
                : Optional.of(new AckedPosition(entry.ledgerId(), entry.entryId()));
    }

    /** The approximate heap that this takes. */
    long bytes() {
        return (long) MAPPING_BYTES * (parts.size() + words.size()) + ackSetBytes;
    }

    private static TopicPosition wordOf(TopicPosition entry) {
        return new TopicPosition(entry.ledgerId(), Math.floorDiv(entry.entryId(), Long.SIZE));
    }

    private static long bitOf(TopicPosition entry) {
        return 1L << Math.floorMod(entry.entryId(), Long.SIZE);
    }
}
