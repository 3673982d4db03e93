package io.ackrecovery.store.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import java.util.BitSet;

/**
 * The highest acknowledgement that a log has committed. A seek undoes all acknowledgements from its target on, so it has undone one of the log
 * only if it has undone this one. Thread-safe.
 */
final class HighestCommitted {

    private final CheckpointedSubscription subscription;
    private AckedPosition highest = whole(TopicPosition.EARLIEST);
    private boolean undone;

    HighestCommitted(CheckpointedSubscription subscription) {
        this.subscription = subscription;
    }

    static AckedPosition whole(TopicPosition entry) {
        return new AckedPosition(entry.ledgerId(), entry.entryId());
    }

    /** Call this only after the subscription has received the acknowledgement. A seek may have come right before or after that. */
    synchronized void add(AckedPosition committed) {
        check();
        int order = committed.position().compareTo(highest.position());
        if (!isAcknowledged(committed)) {
            undone = true;
        } else if (order >= 0) {
            highest = order == 0 ? highest.and(committed) : committed;
        }
    }

    /** Call this before each commit, which could acknowledge the same messages again and so hide a seek. */
    synchronized void check() {
        if (!isAcknowledged(highest)) {
            undone = true;
            highest = whole(subscription.highestAcknowledged());
        }
    }

    /** Like {@link #check}. For a cumulative acknowledgement, the cursor forgets the parts of batches a moment before it moves past them. */
    synchronized void checkAndForgetParts() {
        AckedPosition whole = whole(subscription.highestAcknowledged());
        check();
        if (!highest.isWholeEntry()) {
            highest = whole;
        }
    }

    /** Since the last call. */
    synchronized boolean wasUndone() {
        check();
        boolean result = undone;
        undone = false;
        return result;
    }

    /** Reads the batch first: the cursor forgets it after it has acknowledged the whole entry. */
    boolean isAcknowledged(AckedPosition position) {
        long[] left = subscription.ackSet(position.position());
        if (left == null) {
            return subscription.isAcknowledged(position.position());
        }
        BitSet missing = BitSet.valueOf(left);
        missing.andNot(BitSet.valueOf(position.ackSet()));
        return missing.isEmpty() || subscription.isAcknowledged(position.position());
    }
}
