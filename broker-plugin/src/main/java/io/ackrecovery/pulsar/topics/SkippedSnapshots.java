package io.ackrecovery.pulsar.topics;

import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;

/** Shows which loaded topics did without their snapshot, because it was lost or an operator skipped it. */
public final class SkippedSnapshots {
    /** A transaction buffer of the plug-in. */
    public interface Buffer {
        AtomicBoolean snapshotSkipped();
    }

    private SkippedSnapshots() {}

    public static boolean includes(PersistentTopic topic) {
        return topic.getTransactionBuffer() instanceof Buffer buffer
                && buffer.snapshotSkipped().get();
    }

    /** For a topic whose snapshot topics can be read again. */
    public static void remove(PersistentTopic topic) {
        if (topic.getTransactionBuffer() instanceof Buffer buffer) {
            buffer.snapshotSkipped().set(false);
        }
    }
}
