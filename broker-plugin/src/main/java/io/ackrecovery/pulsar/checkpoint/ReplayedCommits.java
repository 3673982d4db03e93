package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a replay may still give commits to the cursor. Nothing is appended during a replay, so a seek comes
 * after all commits in the log. It has acknowledged the messages before its target, and has undone the rest.
 *
 * <p>Ask after the cursor was found to lack the messages, since a seek may be the reason. Use this on the owner's thread.
 */
public final class ReplayedCommits {
    /** For a log without checkpoints: each commit is applied. */
    public static final ReplayedCommits ALL = new ReplayedCommits(null);

    private record Watched(SeekWatch seeks, HeldAcks held) {}

    private final @Nullable Watched watched;

    /** @param isOn false if a seek gets no checkpoint, so that the next load would undo it anyway */
    ReplayedCommits(SeekWatch seeks, HeldAcks held, boolean isOn) {
        this(isOn ? new Watched(seeks, held) : null);
    }

    private ReplayedCommits(@Nullable Watched watched) {
        this.watched = watched;
    }

    /** Whether the cursor has lost an acknowledgement since the subscription was loaded. Only a seek does that. */
    public boolean areUndone() {
        if (watched == null) {
            return false;
        }
        watched.seeks().check();
        return watched.seeks().hasNoticedAny();
    }

    /** Call this after the cursor has received a commit, with its highest entry. */
    public void applied(TopicPosition highest) {
        if (watched != null) {
            watched.seeks().watch(highest);
        }
    }

    /** Commits a transaction of the handle. Returns false, and does nothing, if commits {@link #areUndone}. */
    public boolean apply(TxnId transaction, Runnable commit) {
        if (watched == null) {
            commit.run();
            return true;
        }
        if (watched.held().cumulativeHolder().isPresent()) {
            watched.seeks().watchWholeEntriesOnly();
        }
        if (areUndone()) {
            return false;
        }
        Optional<AckedPosition> highest = watched.held().highestOf(transaction);
        commit.run();
        highest.map(AckedPosition::position).ifPresent(this::applied);
        return true;
    }
}
