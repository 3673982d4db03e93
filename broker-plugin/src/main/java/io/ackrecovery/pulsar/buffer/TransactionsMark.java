package io.ackrecovery.pulsar.buffer;

import static io.ackrecovery.log.bookkeeper.BufferSnapshots.HAD_TRANSACTIONS;

import io.ackrecovery.log.internal.writes.LogProperties;
import io.ackrecovery.pulsar.metadata.MetadataRequests;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Kind;
import io.ackrecovery.pulsar.metadata.MetadataRequests.Request;
import io.ackrecovery.pulsar.topics.Topics;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the property of a topic that has had transactions, and closes the topic if that write fences it. Either its
 * answer was lost, or it has met a termination, for which Pulsar 4.0.8 does not take the lock of the metadata. Pulsar closes
 * a fenced topic only when a client sends or subscribes. Until then, consumers get nothing and no transaction can end.
 */
record TransactionsMark(PersistentTopic topic) {
    private static final Logger LOG = LoggerFactory.getLogger(TransactionsMark.class);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final int MAX_ATTEMPTS = 20;

    private static final Duration LOOK_INTERVAL = Duration.ofMillis(100);

    /** A minute, which is Pulsar's default timeout for a managed ledger's metadata. */
    private static final int MAX_LOOKS = 600;

    /** Does not block. */
    void store() {
        write(1);
    }

    /**
     * A write that has failed may be stored, and the managed ledger then has an old version. The next attempt finds that
     * out. Otherwise Pulsar's next trim would fence the topic unnoticed.
     */
    private void write(int attempt) {
        Request request = new Request(
                Kind.WRITE, "/managed-ledgers/" + topic.getManagedLedger().getName());
        Future<?> unused = MetadataRequests.of(topic.getBrokerService().getPulsar())
                .watch(request, LogProperties.set(topic.getManagedLedger(), HAD_TRANSACTIONS, "true"))
                .whenComplete((none, failure) -> {
                    after(Duration.ZERO, () -> look(MAX_LOOKS));
                    if (failure != null) {
                        onFailed(attempt, failure);
                    }
                });
    }

    private void onFailed(int attempt, Throwable failure) {
        LOG.warn(
                "Cannot mark topic {} as one with transactions: if it loses its snapshot, that will not be noticed: {}",
                topic.getName(),
                Causes.text(failure));
        if (attempt < MAX_ATTEMPTS) {
            after(BACKOFF.step(attempt), () -> {
                if (Topics.isFenced(topic) || topic.getManagedLedger().isTerminated()) {
                    // A trim or termination has met the old version during the backoff.
                    look(MAX_LOOKS);
                } else if (!topic.isClosingOrDeleting()) {
                    write(attempt + 1);
                }
            });
        }
    }

    /** Leaves the next load to a client, except for {@link StoppedReplication}. */
    private void look(int looksLeft) {
        // Also if Pulsar is closing the topic, as when the fence has failed its load.
        new StoppedReplication(topic).resumeIfFenced();
        if (Topics.isFenced(topic)) {
            LOG.info("Closing topic {}, which was fenced when it was marked as one with transactions", topic.getName());
            // Pulsar logs a failure.
            Future<?> unused = topic.close(false);
        } else if (topic.getManagedLedger().isTerminated() && !topic.isClosingOrDeleting() && looksLeft > 1) {
            // The termination may still fail. A close before that could let it succeed without being stored.
            after(LOOK_INTERVAL, () -> look(looksLeft - 1));
        }
    }

    private void after(Duration delay, Runnable step) {
        Future<?> unused = topic.getBrokerService()
                .getPulsar()
                .getExecutor()
                .schedule(step, delay.toMillis(), TimeUnit.MILLISECONDS);
    }
}
