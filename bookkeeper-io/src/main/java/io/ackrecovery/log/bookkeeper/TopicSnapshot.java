package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogPosition;
import java.util.List;
import java.util.Optional;

/**
 * What a broker finds when it looks for the snapshot of a topic.
 *
 * @param position after which the topic is replayed; empty if it has no readable snapshot
 * @param marked whether the topic has {@link BufferSnapshots#HAD_TRANSACTIONS}
 * @param damage the losses that may include a snapshot of this topic
 */
public record TopicSnapshot(
        Optional<LogPosition> position, boolean marked, boolean terminated, List<SnapshotDamage> damage) {

    public TopicSnapshot {
        damage = List.copyOf(damage);
    }

    /** False if the plug-in takes the topic for one that never had a transaction. */
    public boolean isReplayed() {
        return position.isPresent()
                || marked
                || damage.stream().anyMatch(lost -> lost.part() != SnapshotDamage.Part.LAST_LEDGER);
    }
}
