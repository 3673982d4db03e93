package io.ackrecovery.pulsar.pendingack;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.util.Codec;

/** @param topic the full name, with the partition */
public record SubscriptionName(String topic, String subscription) {
    /** Nothing can be stored under these names, and ZooKeeper refuses to look them up. */
    private static final Set<String> INVALID = Set.of("", ".", "..");

    static SubscriptionName of(PersistentSubscription subscription) {
        return new SubscriptionName(subscription.getTopic().getName(), subscription.getName());
    }

    /** The name of the managed ledger of its pending-ack log. */
    String log() {
        return TopicName.get(logTopic()).getPersistenceNamingEncoding();
    }

    private String logTopic() {
        return MLPendingAckStore.getTransactionPendingAckStoreSuffix(topic, subscription);
    }

    /** Exists in the metadata store if the subscription exists and is durable. */
    String cursorPath() {
        return "/managed-ledgers/" + TopicName.get(topic).getPersistenceNamingEncoding() + "/"
                + Codec.encode(subscription);
    }

    /** The other names with the same log: Pulsar joins topic and subscription with a dash, which both may contain. */
    List<SubscriptionName> withSameLog() {
        String joined = logTopic();
        int localName = topic.length() - TopicName.get(topic).getLocalName().length();
        List<SubscriptionName> others = new ArrayList<>();
        for (int dash = joined.indexOf('-', localName); dash >= 0; dash = joined.indexOf('-', dash + 1)) {
            int at = dash;
            if (at != topic.length()) {
                // Pulsar 4.0 does not encode the subscription.
                split(joined, at, UnaryOperator.identity())
                        .or(() -> split(joined, at, Codec::decode))
                        .ifPresent(others::add);
            }
        }
        return others;
    }

    private static Optional<SubscriptionName> split(String joined, int dash, UnaryOperator<String> decode) {
        int end = joined.length() - SystemTopicNames.PENDING_ACK_STORE_SUFFIX.length();
        try {
            return Optional.of(new SubscriptionName(
                            joined.substring(0, dash), decode.apply(joined.substring(dash + 1, end))))
                    .filter(name -> name.isValid() && name.logTopic().equals(joined));
        } catch (IllegalArgumentException invalid) {
            return Optional.empty();
        }
    }

    private boolean isValid() {
        return !INVALID.contains(subscription) && !INVALID.contains(topic.substring(topic.lastIndexOf('/') + 1));
    }

    @Override
    public String toString() {
        return "subscription " + subscription + " of topic " + topic;
    }
}
