package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.Optional;

/**
 * Decides whether a replay may still give commits to the cursor. Nothing is appended during a replay, so a seek comes
 * after all commits in the log. It has acknowledged the messages before its target, and has undone the rest.
 *
 * <p>Ask after the cursor was found to lack the messages, since a seek may be the reason. Use this on the owner's thread.
 */
public final class ReplayedCommits {
    private final SeekWatch seeks;
    private final HeldAcks held;
    private final boolean isOn;

    /** @param isOn false if a seek gets no checkpoint, so that the next load would undo it anyway */
    ReplayedCommits(SeekWatch seeks, HeldAcks held, boolean isOn) {
        this.seeks = seeks;
        this.held = held;
        this.isOn = isOn;
    }

    /** Whether the cursor has lost an acknowledgement since the subscription was loaded. Only a seek does that. */
    public boolean areUndone() {
        if (!isOn) {
            return false;
        }
        seeks.check();
        return seeks.hasNoticedAny();
    }

    /** Call this after the cursor has received a commit, with its highest entry. */
    public void applied(TopicPosition highest) {
        if (isOn) {
            seeks.watch(highest);
        }
    }

    /** Commits a transaction of the handle. Returns false, and does nothing, if commits {@link #areUndone}. */
    public boolean apply(TxnId transaction, Runnable commit) {
        if (!isOn) {
            commit.run();
            return true;
        }
        if (held.cumulativeHolder().isPresent()) {
            seeks.watchWholeEntriesOnly();
        }
        if (areUndone()) {
            return false;
        }
        Optional<AckedPosition> highest = held.highestOf(transaction);
        commit.run();
        highest.map(AckedPosition::position).ifPresent(this::applied);
        return true;
    }
}
