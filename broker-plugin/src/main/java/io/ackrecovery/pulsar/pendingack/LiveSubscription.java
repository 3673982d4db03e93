package io.ackrecovery.pulsar.pendingack;

import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.pulsar.subscriptions.AwaitingStore;
import io.ackrecovery.pulsar.subscriptions.TopicLog;
import io.ackrecovery.pulsar.topics.Topics;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.common.naming.TopicDomain;
import org.apache.pulsar.common.naming.TopicName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A subscription object of this broker. Checks whether the broker still uses it, and reloads its topic. */
record LiveSubscription(PersistentSubscription subscription) implements AwaitingStore {
    private static final Logger LOG = LoggerFactory.getLogger(LiveSubscription.class);

    PersistentTopic topic() {
        return (PersistentTopic) subscription.getTopic();
    }

    /** Whether the pending acknowledgements are in a log, as for every {@code persistent://} topic. */
    boolean hasLog() {
        return TopicName.get(topic().getName()).getDomain() == TopicDomain.persistent;
    }

    TopicLog log() {
        return TopicLog.of(brokerService(), topic().getName(), subscription.getName());
    }

    BrokerService brokerService() {
        return topic().getBrokerService();
    }

    PulsarService broker() {
        return brokerService().getPulsar();
    }

    /** Whether it is being constructed, with a cursor that no earlier subscription object has used. */
    boolean isFirstLoad() {
        return topic().getSubscription(subscription.getName()) == null;
    }

    /** Whether the subscription has acknowledged all messages of its topic, and this is in the metadata store. Valid right after a load. */
    boolean hasStoredAll() {
        ManagedCursor cursor = subscription.getCursor();
        Position stored = cursor.getPersistentMarkDeletedPosition();
        return stored != null
                && stored.compareTo(cursor.getManagedLedger().getLastConfirmedEntry()) >= 0
                && !RewindGuard.hasRecoveredLedger(cursor);
    }

    /** Null while the broker is still creating the subscription. */
    PendingAckHandleImpl handle() {
        return subscription.getPendingAckHandle() instanceof PendingAckHandleImpl handle ? handle : null;
    }

    /**
     * Why this subscription is no longer in use; empty while it is. Reads only local state. A closed handle is also passed to
     * {@link FailedDeletion}, because its state no longer shows the close once its load has failed.
     */
    Optional<Exception> closedReason() {
        PendingAckHandleImpl handle = handle();
        String reason = null;
        if (isTopicClosed()) {
            reason = "Topic " + topic().getName() + " is closing or closed";
        } else if (isReplaced()) {
            reason = "Subscription " + subscription.getName() + " of topic " + topic().getName() + " was replaced";
        } else if ((handle != null && handle.checkIfClose()) || FailedDeletion.isRemoved(this)) {
            FailedDeletion.watchIfClosed(this);
            reason = "Subscription " + subscription.getName() + " of topic " + topic().getName() + " is closed";
        }
        return reason == null ? Optional.empty() : Optional.of(new ServiceUnitNotReadyException(reason));
    }

    @Override
    public boolean answerIfClosed() {
        Optional<Exception> reason = closedReason();
        reason.ifPresent(closed -> handle().pendingAckHandleFuture().completeExceptionally(closed));
        return reason.isPresent();
    }

    /** Whether an open topic of the broker lists this subscription object. */
    boolean isCurrent() {
        return !isTopicClosed() && !isReplaced() && topic().getSubscription(subscription.getName()) == subscription;
    }

    /** Pulsar resumes a topic whose deletion fails, but never opens a closed transaction buffer again. */
    private boolean isTopicClosed() {
        return topic().isClosingOrDeleting()
                && (!(topic().getTransactionBuffer() instanceof TopicTransactionBuffer buffer)
                        || buffer.checkIfClosed());
    }

    /** Whether the broker now uses another topic or subscription object of the same name. A new subscription is not in the topic's map yet. */
    boolean isReplaced() {
        PersistentTopic topic = topic();
        Topic currentTopic = brokerService().getTopicReference(topic.getName()).orElse(topic);
        PersistentSubscription current = topic.getSubscription(subscription.getName());
        return currentTopic != topic
                || current != null && current != subscription && CreationOrder.isNewer(current, subscription);
    }

    /**
     * Closes the topic, as an unload does, and loads it again if this broker still owns it. Its subscriptions get new handles and its clients
     * reconnect.
     */
    void reloadTopic() {
        LOG.info("Reloading topic {} to recover its pending acknowledgements", topic().getName());
        Topics.reload(topic(), false);
    }

    /**
     * Completes if the subscription is in use and this broker owns its topic. Otherwise fails with a {@link ServiceUnitNotReadyException}, or
     * with the cause if the broker could not check its ownership.
     */
    CompletableFuture<Void> confirmOwner() {
        return closedReason()
                .<CompletableFuture<Void>>map(CompletableFuture::failedFuture)
                .orElseGet(() -> Stages.call(() -> brokerService().checkTopicNsOwnership(topic().getName())));
    }
}
