package io.ackrecovery.store;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;

/**
 * Receives the replayed entries, such as a broker's pending-ack handle or a {@link FoldingTarget}. One target belongs to one
 * recovery.
 */
public interface PendingAckTarget {

    /**
     * Applies entries. They arrive in log order, each only once in the lifetime of this target, even across failed attempts; only
     * withdrawn entries arrive again. The next call follows after the stage has completed or the rest of the batch was withdrawn.
     * Called from any thread, and the stage may complete on any thread. Must not block.
     *
     * <p>If the stage fails, or the method throws or returns null, the target's state is unknown: the replay ends with {@link
     * ReplayTargetFailed} and cannot be repeated with this target. If the stage does not complete within {@code
     * ack-recovery.store.apply-timeout} and {@link #withdraw} succeeds, the replay is retried. Otherwise it stops, and a retry
     * waits for that stage. To resume after failures of your own, see {@link io.ackrecovery.store.replay.RecordHandler#apply}.
     *
     * @param entries at least one, at most {@code ack-recovery.store.max-batch-entries}; immutable
     */
    CompletionStage<Void> apply(List<PendingAckEntry> entries);

    /**
     * Withdraws the entries of the current batch that have not been applied, because the target took too long or the attempt was
     * cancelled. The target must not apply them afterwards, and the stage of the batch is ignored. A later {@link #apply} delivers
     * them again. Called from any thread while a batch is outstanding; must not block.
     *
     * @return how many entries of the batch have been applied; empty if the target is applying an entry right now, so that its
     *     state is unknown, or does not support this
     */
    default OptionalInt withdraw() {
        return OptionalInt.empty();
    }

    /** See {@link io.ackrecovery.store.replay.RecordHandler#onOvertaken}. Called between two batches. */
    default void onOvertaken() {}

    /**
     * The durable mark-delete position of the subscription on the topic; empty if it is unknown. The replay trims log entries
     * that only acknowledge positions up to it. Called from any thread, periodically after the replay has ended; must not block.
     * The position never moves back.
     */
    default Optional<TopicPosition> settled() {
        return Optional.empty();
    }

    /**
     * The current mark-delete position of the subscription, which need not be durable; empty if it is unknown. Nothing is trimmed
     * by it. While {@link #settled} is empty, it shows whether all entries of the log are still needed. Called like that method.
     */
    default Optional<TopicPosition> markDeleted() {
        return Optional.empty();
    }

    /**
     * Describes the entries that the owner of the target has appended to the log since the replay, so that they can be trimmed
     * too; empty if there are none or they are unknown. Called like {@link #settled}.
     */
    default Optional<Appended> appended() {
        return Optional.empty();
    }

    /**
     * Describes appended entries.
     *
     * @param upTo the last appended entry, or one before it
     * @param highestAcked no log entry up to {@code upTo} acknowledges a position after this one
     */
    record Appended(LogPosition upTo, TopicPosition highestAcked) {}
}
