package io.ackrecovery.pulsar.buffer;

import com.google.common.collect.Streams;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.supervisor.policy.Backoff;
import io.ackrecovery.supervisor.policy.Causes;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.common.naming.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Loads a replicated topic again that is closed because a write of ours has fenced it. Other topics wait for a client,
 * but replication needs none.
 */
record StoppedReplication(PersistentTopic topic) {
    private static final Logger LOG = LoggerFactory.getLogger(StoppedReplication.class);

    /** A former owner gets the same failure. The first pause lets it notice its loss, or it would fence the new one. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(1));

    private static final int MAX_ATTEMPTS = 20;

    /** The caller sees that a fenced topic is closed. Does not block. */
    void resumeIfFenced() {
        if (topic.getManagedLedger() instanceof ManagedLedgerImpl log
                && log.getState() == ManagedLedgerImpl.State.Fenced
                && isReplicated()) {
            loadLater(1);
        }
    }

    /** A topic that is still loading, or closed, has no replicators, but it has their cursors. */
    private boolean isReplicated() {
        return Streams.stream(topic.getManagedLedger().getCursors())
                .anyMatch(cursor -> cursor.getName().startsWith(topic.getReplicatorPrefix()));
    }

    private void loadLater(int attempt) {
        Future<?> unused = topic.getBrokerService()
                .getPulsar()
                .getExecutor()
                .schedule(() -> load(attempt), BACKOFF.step(attempt).toMillis(), TimeUnit.MILLISECONDS);
    }

    private void load(int attempt) {
        Future<?> unused = Stages.call(this::loadIfOwned).whenComplete((isDone, failure) -> {
            if (failure != null) {
                LOG.warn("Failed to reload topic {}: {}", topic.getName(), Causes.text(failure));
            }
            if ((failure != null || !isDone) && attempt < MAX_ATTEMPTS) {
                loadLater(attempt + 1);
            }
        });
    }

    /** False while the broker still has the fenced topic. */
    @SuppressWarnings("ReferenceEquality")
    private CompletableFuture<Boolean> loadIfOwned() {
        BrokerService broker = topic.getBrokerService();
        return broker.isTopicNsOwnedByBrokerAsync(TopicName.get(topic.getName()))
                .thenCompose(isOwned -> isOwned
                        ? broker.getTopic(topic.getName(), false)
                        : CompletableFuture.completedFuture(Optional.empty()))
                .thenApply(loaded -> loaded.filter(found -> found == topic).isEmpty());
    }
}
