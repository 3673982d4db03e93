package io.ackrecovery.pulsar.subscriptions;

import io.ackrecovery.log.LogNaming;
import java.util.List;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;

/** @param topic the full name, with the partition */
public record SubscriptionName(String topic, String subscription) {

    /** Asks the broker's own code, because a patch release can change the naming. */
    private static final LogNaming NAMING = MLPendingAckStore.getTransactionPendingAckStoreSuffix("topic", "a b")
                    .contains("a b")
            ? LogNaming.PLAIN
            : LogNaming.ENCODED;

    public static SubscriptionName of(PersistentSubscription subscription) {
        return new SubscriptionName(subscription.getTopic().getName(), subscription.getName());
    }

    /** All subscriptions that would have this log in this broker. */
    public static List<SubscriptionName> withLog(String log) {
        return NAMING.owners(log).stream()
                .map(owner -> new SubscriptionName(owner.topic(), owner.subscription()))
                .toList();
    }

    /** The name of the managed ledger of its pending-ack log. */
    public String log() {
        return NAMING.log(topic, subscription);
    }

    /** Exists in the metadata store if the subscription exists and is durable. */
    public String cursorPath() {
        return new LogNaming.Owner(topic, subscription).cursorPath();
    }

    /** The other names with the same log. */
    public List<SubscriptionName> withSameLog() {
        return withLog(log()).stream().filter(other -> !equals(other)).toList();
    }

    @Override
    public String toString() {
        return "subscription " + subscription + " of topic " + topic;
    }
}
