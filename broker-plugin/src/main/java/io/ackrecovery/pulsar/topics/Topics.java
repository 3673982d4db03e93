package io.ackrecovery.pulsar.topics;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.log.bookkeeper.ManagedLedgerLog;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.writes.LogProperties;
import io.ackrecovery.supervisor.policy.Causes;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Facts about a loaded topic, and its reload. */
public final class Topics {

    private static final Logger LOG = LoggerFactory.getLogger(Topics.class);

    private Topics() {}

    /** Empty unless this is the id of a loaded topic's own recovery. */
    public static Optional<PersistentTopic> ofRecovery(BrokerService broker, String log) {
        return Optional.of(log)
                .filter(id -> LogKind.of(id) == LogKind.TRANSACTION_BUFFER)
                .flatMap(id -> TopicNames.topicOf(LogKind.topicOf(id)))
                .flatMap(broker::getTopicReference)
                .filter(PersistentTopic.class::isInstance)
                .map(PersistentTopic.class::cast);
    }

    /** Whether Pulsar has fenced the topic, and is not closing it. Takes no lock. */
    public static boolean isFenced(PersistentTopic topic) {
        return LogProperties.isFenced(topic.getManagedLedger()) && !topic.isClosingOrDeleting();
    }

    /** Whether the topic has the cursor of a replicator to another Pulsar cluster, which exists before that starts. */
    public static boolean isReplicated(PersistentTopic topic) {
        return cursors(topic)
                .anyMatch(cursor -> leadsToCluster(topic.getBrokerService().getPulsar(), cursor.getName()));
    }

    /** The replicator of a shadow topic has the same prefix, but a hyphen after it. */
    public static boolean leadsToCluster(PulsarService broker, String cursor) {
        return cursor.startsWith(broker.getConfiguration().getReplicatorPrefix() + ".");
    }

    public static boolean hasReplicator(PersistentTopic topic) {
        return cursors(topic).anyMatch(cursor -> isReplicator(topic, cursor));
    }

    private static Stream<ManagedCursor> cursors(PersistentTopic topic) {
        return StreamSupport.stream(topic.getManagedLedger().getCursors().spliterator(), false);
    }

    /** Also true for the replicator of a shadow topic. */
    public static boolean isReplicator(PersistentTopic topic, ManagedCursor cursor) {
        return cursor.getName()
                .startsWith(
                        topic.getBrokerService().getPulsar().getConfiguration().getReplicatorPrefix());
    }

    /** @param failure has a gap in this topic */
    public static SkipEffect effectOfSkip(PersistentTopic topic, LogException failure) {
        return SkipEffect.of(
                failure,
                ManagedLedgerLog.isOffloaded(
                        topic.getManagedLedger(), failure.gap().first().ledgerId()));
    }

    public static SkipEffect.Note noteOfSkip(PersistentTopic topic, SkipEffect effect) {
        return effect.note(isReplicated(topic), !topic.getShadowReplicators().isEmpty());
    }

    /**
     * Closes the topic, and loads it again if this broker still owns it. Takes locks of Pulsar, and only logs a failure.
     *
     * @param isForced whether to close the managed ledger before the clients are disconnected
     */
    public static void reload(PersistentTopic topic, boolean isForced) {
        Stages.call(() -> topic.close(isForced))
                .thenCompose(closed -> topic.getBrokerService().getTopic(topic.getName(), false))
                .exceptionally(failure -> {
                    LOG.warn("Failed to reload topic {}: {}", topic.getName(), Causes.text(failure));
                    return Optional.empty();
                });
    }
}
