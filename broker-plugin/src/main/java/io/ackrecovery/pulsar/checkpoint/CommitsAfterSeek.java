package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the handle held for each transaction that has committed between a seek and its repair. The log also has their
 * refused acknowledgements, and the repair may remove the reason. Thread-safe.
 */
final class CommitsAfterSeek {
    /** The approximate heap of a transaction, and of a position without its ack set. */
    private static final int OBJECT_BYTES = 80;

    private final Map<TxnId, List<AckedPosition>> held = new HashMap<>();
    private final AtomicLong brokerBytes;
    private final long maxBrokerBytes;
    private long bytes;
    private boolean isReleased;

    /** @param brokerBytes the heap that all instances take */
    CommitsAfterSeek(AtomicLong brokerBytes, long maxBrokerBytes) {
        this.brokerBytes = brokerBytes;
        this.maxBrokerBytes = maxBrokerBytes;
    }

    /** Call this when the commit is in the log, before the handle applies it. Releases everything at the limit. */
    synchronized void add(TxnId transaction, List<AckedPosition> positions) {
        if (isReleased) {
            return;
        }
        held.merge(transaction, positions, CommitsAfterSeek::union);
        long more = OBJECT_BYTES
                + positions.stream()
                        .mapToLong(position -> OBJECT_BYTES + (long) Long.BYTES * position.ackSet().length)
                        .sum();
        bytes += more;
        if (brokerBytes.addAndGet(more) > maxBrokerBytes) {
            release();
        }
    }

    /** A repeated commit applies the acknowledgements that came too late for the first. */
    private static List<AckedPosition> union(List<AckedPosition> first, List<AckedPosition> repeated) {
        return List.copyOf(Stream.concat(first.stream(), repeated.stream())
                .distinct()
                .collect(Collectors.toMap(AckedPosition::position, Function.identity(), AckedPosition::and))
                .values());
    }

    /** Empty if no commit was added, or after the release. */
    synchronized Optional<List<AckedPosition>> heldBy(TxnId transaction) {
        return Optional.ofNullable(held.get(transaction));
    }

    /** Forgets all commits, also later commits. The seek can then get no repair. */
    synchronized void release() {
        isReleased = true;
        held.clear();
        brokerBytes.addAndGet(-bytes);
        bytes = 0;
    }

    synchronized boolean isReleased() {
        return isReleased;
    }
}
