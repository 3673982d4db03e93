package io.ackrecovery.pulsar.buffer;

import io.ackrecovery.pulsar.logs.Topics;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads a topic that the write of our property has fenced. Either its answer was lost, or it has met a termination,
 * for which Pulsar 4 does not take the lock of the metadata. Pulsar closes a fenced topic only when a client sends or
 * subscribes. Until then, consumers get nothing and no transaction can end.
 */
record FenceWatch(PersistentTopic topic) {
    private static final Logger LOG = LoggerFactory.getLogger(FenceWatch.class);

    private static final long INTERVAL_MILLIS = 100;

    /** A minute, which is Pulsar's default timeout for a managed ledger's metadata. */
    private static final int MAX_LOOKS = 600;

    /** Call this when the write has ended, also with success. Does not block. */
    void start() {
        lookAfter(0, MAX_LOOKS);
    }

    private void lookAfter(long millis, int looksLeft) {
        Future<?> unused = topic.getBrokerService()
                .getPulsar()
                .getExecutor()
                .schedule(() -> look(looksLeft), millis, TimeUnit.MILLISECONDS);
    }

    private void look(int looksLeft) {
        if (Topics.isFenced(topic)) {
            LOG.info(
                    "Reloading topic {}, which was fenced when it was marked as one with transactions",
                    topic.getName());
            Topics.reload(topic, false);
        } else if (topic.getManagedLedger().isTerminated() && !topic.isClosingOrDeleting() && looksLeft > 1) {
            // The termination may still fail. A close before that could let it succeed without being stored.
            lookAfter(INTERVAL_MILLIS, looksLeft - 1);
        }
    }
}
