package io.ackrecovery.store.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * The positions that the records of a log acknowledge, as far as the subscription may forget them in a crash. Takes about one bit for each
 * entry of the topic. Thread-safe.
 */
final class LoggedPositions {

    /** For each ledger of the topic, the entries that were acknowledged completely. */
    private final TreeMap<Long, BitSet> entries = new TreeMap<>();

    /** Entries of which parts were acknowledged, with all of these parts. */
    private final TreeMap<TopicPosition, AckedPosition> batches = new TreeMap<>();

    synchronized void add(AckedPosition position) {
        if (position.isWholeEntry()) {
            add(position.ledgerId(), position.entryId());
        } else {
            AckedPosition all = batches.merge(position.position(), position, AckedPosition::and);
            BitSet whole = entries.get(position.ledgerId());
            if (whole != null && whole.get((int) position.entryId())) {
                batches.put(position.position(), completely(all));
            }
        }
    }

    synchronized void add(long ledgerId, long entryId) {
        entries.computeIfAbsent(ledgerId, ledger -> new BitSet()).set((int) entryId);
        if (!batches.isEmpty()) {
            batches.computeIfPresent(new TopicPosition(ledgerId, entryId), (position, batch) -> completely(batch));
        }
    }

    private static AckedPosition completely(AckedPosition batch) {
        return new AckedPosition(batch.ledgerId(), batch.entryId(), batch.batchSize(), new long[0]);
    }

    /** Removes positions that the subscription has stored and can no longer forget. */
    synchronized void removeUpTo(TopicPosition stored) {
        entries.headMap(stored.ledgerId()).clear();
        BitSet whole = entries.get(stored.ledgerId());
        if (whole != null) {
            whole.clear(0, (int) stored.entryId() + 1);
            if (whole.isEmpty()) {
                entries.remove(stored.ledgerId());
            }
        }
        batches.headMap(stored, true).clear();
    }

    synchronized boolean isEmpty() {
        return entries.isEmpty() && batches.isEmpty();
    }

    /** @param next where the next part begins; empty if this is the last one */
    record Part(List<AckedPosition> positions, Optional<TopicPosition> next) {}

    /**
     * Some of the positions, in topic order.
     *
     * @param max the approximate number of positions
     * @param current returns what of a position is acknowledged now, in separate parts. Must not block.
     */
    synchronized Part part(TopicPosition after, int max, Function<AckedPosition, List<AckedPosition>> current) {
        List<AckedPosition> positions = new ArrayList<>();
        TopicPosition last = after;
        for (int visited = 0; visited < max && positions.size() < max; visited++) {
            AckedPosition next = next(last);
            if (next == null) {
                return new Part(positions, Optional.empty());
            }
            positions.addAll(current.apply(next));
            last = next.position();
        }
        return new Part(positions, Optional.of(last));
    }

    /** What is acknowledged now of the highest batch after this position that has such parts. See {@link #part}. */
    synchronized List<AckedPosition> lastBatch(
            TopicPosition after, Function<AckedPosition, List<AckedPosition>> current) {
        return batches.tailMap(after, false).descendingMap().values().stream()
                .map(current)
                .filter(parts -> !parts.isEmpty())
                .findFirst()
                .orElse(List.of());
    }

    /** The first position after this one; null if there is none. */
    private AckedPosition next(TopicPosition after) {
        AckedPosition whole = nextWhole(after);
        Map.Entry<TopicPosition, AckedPosition> batch = batches.higherEntry(after);
        return batch == null || whole != null && whole.position().compareTo(batch.getKey()) < 0
                ? whole
                : batch.getValue();
    }

    private AckedPosition nextWhole(TopicPosition after) {
        int from = (int) after.entryId() + 1;
        for (Map.Entry<Long, BitSet> ledger :
                entries.tailMap(after.ledgerId(), true).entrySet()) {
            int entry = ledger.getValue().nextSetBit(ledger.getKey() == after.ledgerId() ? from : 0);
            if (entry >= 0) {
                return new AckedPosition(ledger.getKey(), entry);
            }
        }
        return null;
    }
}
