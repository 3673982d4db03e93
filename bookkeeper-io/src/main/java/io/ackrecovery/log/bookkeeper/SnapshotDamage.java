package io.ackrecovery.log.bookkeeper;

import io.ackrecovery.log.LogLoss;
import io.ackrecovery.log.TopicNames;

/**
 * The first loss in a system topic with snapshots of transaction buffers.
 *
 * @param managedLedger of the system topic, or of its partition
 */
public record SnapshotDamage(String managedLedger, Part part, LogLoss loss) {

    /** What is lost. */
    public enum Part {
        /** Messages, compacted or not. Pulsar's reader waits for them until it times out, at every load of a topic. */
        MESSAGES,
        /** Pulsar drops a missing last ledger when it loads the system topic, and does not miss its snapshots. */
        LAST_LEDGER,
        /** A segment of the snapshot of one topic. */
        SEGMENT
    }

    /** The full name of the system topic, or of its partition. */
    public String topic() {
        return TopicNames.topicOf(managedLedger).orElse(managedLedger);
    }

    public long ledger() {
        return loss.gap().first().ledgerId();
    }

    /** Whether topics that have the index of a segmented snapshot load without the damaged system topic. */
    public boolean sparesIndexed(SnapshotFormat format) {
        return format == SnapshotFormat.SEGMENTED && managedLedger.endsWith(SnapshotTopics.SINGLE);
    }
}
