package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.SubscriptionCursor.Acknowledged;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TopicPosition;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices a seek, for which brokers have no event. The log then acknowledges messages that must be delivered again.
 * A seek undoes all acknowledgements from its target on, so it is enough to watch the highest committed one.
 * Thread-safe.
 */
final class SeekWatch {
    /**
     * @param number counts the seeks of this subscription
     * @param logEnd commits after this entry came after the seek
     */
    record Seek(long number, LogPosition logEnd, Acknowledged left, CommitsAfterSeek commits) {}

    private final SubscriptionCursor subscription;
    private final Supplier<LogPosition> logEnd;
    private final Supplier<CommitsAfterSeek> newCommits;
    private TopicPosition watched = TopicPosition.EARLIEST;
    private int progress = SubscriptionCursor.NOTHING;
    private long seeks;
    private @Nullable Seek unrepaired;
    private boolean isClosed;

    SeekWatch(SubscriptionCursor subscription, Supplier<LogPosition> logEnd, Supplier<CommitsAfterSeek> newCommits) {
        this.subscription = subscription;
        this.logEnd = logEnd;
        this.newCommits = newCommits;
    }

    /** Watches what the cursor had earlier, to notice a seek since then. Call this before the other methods. */
    synchronized void startFrom(AckedPosition highest) {
        watched = highest.position();
        progress = SubscriptionCursor.progressOf(highest);
    }

    /** Watches what the cursor has of this entry, unless a higher one is watched. */
    synchronized void watch(TopicPosition entry) {
        int reached = subscription.progress(entry);
        check();
        if (reached != SubscriptionCursor.NOTHING && entry.compareTo(watched) >= 0) {
            watched = entry;
            progress = reached;
        }
    }

    boolean isApplied(AckedPosition committed) {
        return subscription.progress(committed.position()) >= SubscriptionCursor.progressOf(committed);
    }

    /** Call this after the cursor has received the acknowledgement. A seek may have come right before or after that. */
    synchronized void committed(AckedPosition highest) {
        watch(highest.position());
        // The cursor refuses positions after the end of the topic.
        if (!isApplied(highest) && highest.position().compareTo(subscription.topicEnd()) <= 0) {
            // There may be another reason, so all that the cursor has must stay.
            onSeek(subscription::acknowledged);
        }
    }

    /** For a cumulative acknowledgement, the cursor forgets parts of batches a moment before it moves past them. */
    synchronized void watchWholeEntriesOnly() {
        TopicPosition whole = subscription.highestAcknowledged();
        check();
        if (progress != SubscriptionCursor.WHOLE_ENTRY) {
            watched = whole;
            progress = SubscriptionCursor.WHOLE_ENTRY;
        }
    }

    /**
     * Returns the last seek if the log still needs its repair. Call this periodically, and before each commit, which
     * could acknowledge the same messages again and so hide a seek.
     */
    synchronized Optional<Seek> check() {
        if (subscription.progress(watched) < progress) {
            onSeek(subscription.upToFirstGap());
        }
        return unrepaired();
    }

    synchronized boolean hasNoticedAny() {
        return seeks > 0;
    }

    private Optional<Seek> unrepaired() {
        return Optional.ofNullable(unrepaired);
    }

    private void onSeek(Acknowledged left) {
        if (isClosed || subscription.cursor().isClosed()) {
            return; // The cursor has refused a commit, which only the log has now.
        }
        unrepaired().ifPresent(this::forget);
        unrepaired = new Seek(++seeks, logEnd.get(), left, newCommits.get());
        watched = subscription.highestAcknowledged();
        progress = SubscriptionCursor.WHOLE_ENTRY;
    }

    /**
     * A checkpoint has repeated commits up to this entry, and a seek during its write may have undone them.
     *
     * @param repaired the seek whose undone commits the checkpoint has left out
     */
    synchronized void repeatedUpTo(LogPosition entry, Optional<Seek> repaired) {
        check().filter(seek -> entry.isAfter(seek.logEnd())
                        && !repaired.map(Seek::number).equals(Optional.of(seek.number())))
                .ifPresent(seek -> unrepaired = new Seek(seek.number(), entry, seek.left(), seek.commits()));
    }

    /** The repair of this seek is done or impossible. Has no effect after a later seek. */
    synchronized void forget(Seek seek) {
        if (seek.number() == seeks) {
            seek.commits().release();
            unrepaired = null;
        }
    }

    /** Releases the memory of a seek without a repair, and notices no further one. */
    synchronized void close() {
        isClosed = true;
        unrepaired().ifPresent(this::forget);
    }
}
