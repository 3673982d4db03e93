package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * What the handle held for each transaction that has committed between a seek and its repair. The log also has their
 * refused acknowledgements, and the repair may remove the reason. Thread-safe.
 */
final class CommitsAfterSeek {
    private static final int MAX_BYTES = 256 * 1024;
    /** The approximate heap of a transaction, and of a position without its ack set. */
    private static final int OBJECT_BYTES = 80;

    private final Map<TxnId, List<AckedPosition>> held = new HashMap<>();
    /** Those whose repeated commit has applied a late acknowledgement. */
    private final Set<TxnId> changed = new HashSet<>();

    private long bytes;

    /** Call this when the commit is in the log, before the handle applies it. */
    synchronized void add(TxnId transaction, List<AckedPosition> positions) {
        if (held.containsKey(transaction)) {
            if (!positions.isEmpty() && !positions.equals(held.get(transaction))) {
                changed.add(transaction);
            }
            return;
        }
        bytes += OBJECT_BYTES
                + positions.stream()
                        .mapToLong(position -> OBJECT_BYTES + (long) Long.BYTES * position.ackSet().length)
                        .sum();
        if (bytes <= MAX_BYTES) {
            held.put(transaction, positions);
        }
    }

    /** Empty if it is not known. All acknowledgements then count as accepted: the Java client commits no others. */
    synchronized Optional<List<AckedPosition>> heldBy(TxnId transaction) {
        return changed.contains(transaction) ? Optional.empty() : Optional.ofNullable(held.get(transaction));
    }
}
