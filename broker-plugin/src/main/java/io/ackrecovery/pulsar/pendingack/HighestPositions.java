package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.store.record.TopicPosition;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The highest distinct positions of those that were added. Takes 16 bytes for each, a fifth of what a sorted set does,
 * because each running replay has one. Fastest for ascending positions. Not thread-safe.
 */
final class HighestPositions {

    private static final long[] NONE = {};

    /** How many positions are added between two copies of the array. */
    private static final int STEP = 64;

    private final int limit;

    /** Ledger ids at the even indexes, each followed by its entry id. In ascending order. */
    private long[] ids = NONE;

    private int size;

    HighestPositions(int limit) {
        this.limit = limit;
    }

    void add(long ledgerId, long entryId) {
        int index = countBelow(ledgerId, entryId);
        if (index < size && compareAt(index, ledgerId, entryId) == 0) {
            return;
        }
        if (2 * size == ids.length) {
            ids = Arrays.copyOf(ids, 2 * (size + STEP));
        }
        System.arraycopy(ids, 2 * index, ids, 2 * index + 2, 2 * (size - index));
        ids[2 * index] = ledgerId;
        ids[2 * index + 1] = entryId;
        if (++size == limit + STEP) {
            System.arraycopy(ids, 2 * STEP, ids, 0, 2 * limit);
            size = limit;
        }
    }

    private int countBelow(long ledgerId, long entryId) {
        int low = size > 1 && compareAt(size - 2, ledgerId, entryId) < 0 ? size - 1 : 0;
        int high = size;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (compareAt(middle, ledgerId, entryId) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private int compareAt(int index, long ledgerId, long entryId) {
        int byLedger = Long.compare(ids[2 * index], ledgerId);
        return byLedger != 0 ? byLedger : Long.compare(ids[2 * index + 1], entryId);
    }

    /** Returns them in ascending order, and forgets them. */
    List<TopicPosition> take() {
        List<TopicPosition> highest = IntStream.range(Math.max(0, size - limit), size)
                .mapToObj(index -> new TopicPosition(ids[2 * index], ids[2 * index + 1]))
                .toList();
        ids = NONE;
        size = 0;
        return highest;
    }
}
