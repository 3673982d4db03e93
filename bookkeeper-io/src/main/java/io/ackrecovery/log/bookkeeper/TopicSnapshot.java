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
 * @param lostLedgers the ledgers with the snapshot's position or its aborts that a load of the topic has found missing
 * @param hasLostMarkers whether one of them had the marker of an abort, which Pulsar's own buffer then forgets
 */
public record TopicSnapshot(
        Optional<LogPosition> position,
        boolean marked,
        boolean terminated,
        List<SnapshotDamage> damage,
        List<Long> lostLedgers,
        boolean hasLostMarkers) {

    public TopicSnapshot {
        damage = List.copyOf(damage);
        lostLedgers = List.copyOf(lostLedgers);
    }

    /** The position after which a broker replays the topic. */
    LogPosition replayedAfter() {
        return position.orElse(LogPosition.EARLIEST);
    }

    /** False if the plug-in takes the topic for one that never had a transaction. */
    public boolean isReplayed() {
        return position.isPresent()
                || marked
                || damage.stream().anyMatch(lost -> lost.part() != SnapshotDamage.Part.LAST_LEDGER);
    }
}
