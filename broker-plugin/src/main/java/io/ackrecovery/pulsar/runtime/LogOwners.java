package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.SubscriptionNames.Kind;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.pulsar.pendingack.LogClaims;
import java.util.Optional;
import org.apache.pulsar.broker.service.BrokerService;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;

/** Names the subscription, coordinator or topic to which a log of this broker belongs. */
final class LogOwners {

    private LogOwners() {}

    static Kind kind(String log) {
        return switch (LogKind.of(log)) {
            case PENDING_ACKS -> Kind.SUBSCRIPTION;
            case COORDINATOR -> Kind.TRANSACTION_COORDINATOR;
            case TRANSACTION_BUFFER -> Kind.TRANSACTION_BUFFER;
        };
    }

    static Optional<Name> name(BrokerService broker, LogClaims claims, String log) {
        Kind kind = kind(log);
        return switch (kind) {
            case SUBSCRIPTION ->
                claims.user(log)
                        .map(user -> new Name(user.topic(), user.subscription()))
                        .or(() -> find(broker, log));
            case TRANSACTION_COORDINATOR -> {
                String number = log.substring(log.lastIndexOf('_') + 1);
                String topic = SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN
                        .getPartition(Integer.parseInt(number))
                        .toString();
                yield Optional.of(new Name(kind, topic, null));
            }
            case TRANSACTION_BUFFER ->
                Optional.of(new Name(kind, TopicName.fromPersistenceNamingEncoding(LogKind.topicOf(log)), null));
        };
    }

    /**
     * Finds the subscription that owns a log. The log name joins topic and subscription with a dash, and both may
     * contain dashes, so this checks which combination exists in the topics that are loaded.
     */
    private static Optional<Name> find(BrokerService broker, String log) {
        String name = TopicName.fromPersistenceNamingEncoding(log);
        int end = name.length() - SystemTopicNames.PENDING_ACK_STORE_SUFFIX.length();
        for (int dash = name.indexOf('-'); dash >= 0 && dash < end; dash = name.indexOf('-', dash + 1)) {
            String topic = name.substring(0, dash);
            String subscription = name.substring(dash + 1, end);
            if (broker.getTopicReference(topic)
                    .filter(loaded -> loaded.getSubscription(subscription) != null)
                    .isPresent()) {
                return Optional.of(new Name(topic, subscription));
            }
        }
        return Optional.empty();
    }
}
