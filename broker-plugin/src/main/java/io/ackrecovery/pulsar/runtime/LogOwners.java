package io.ackrecovery.pulsar.runtime;

import io.ackrecovery.admin.SubscriptionNames.Kind;
import io.ackrecovery.admin.SubscriptionNames.Name;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.log.LogNaming;
import io.ackrecovery.log.TopicNames;
import io.ackrecovery.pulsar.subscriptions.LogUsers;
import io.ackrecovery.pulsar.subscriptions.SubscriptionName;
import java.util.List;
import java.util.Optional;
import org.apache.pulsar.broker.service.BrokerService;

/** Names the subscription, coordinator or topic to which a log of this broker belongs. */
public final class LogOwners {

    private LogOwners() {}

    static Kind kind(String log) {
        return switch (LogKind.of(log)) {
            case PENDING_ACKS -> Kind.SUBSCRIPTION;
            case COORDINATOR -> Kind.TRANSACTION_COORDINATOR;
            case TRANSACTION_BUFFER -> Kind.TRANSACTION_BUFFER;
        };
    }

    public static Optional<Name> name(BrokerService broker, LogUsers users, String log) {
        Kind kind = kind(log);
        return switch (kind) {
            case SUBSCRIPTION ->
                users.user(log).or(() -> find(broker, log)).map(user -> new Name(user.topic(), user.subscription()));
            case TRANSACTION_COORDINATOR -> Optional.of(new Name(kind, LogNaming.coordinatorTopic(log), null));
            case TRANSACTION_BUFFER ->
                TopicNames.topicOf(LogKind.topicOf(log)).map(topic -> new Name(kind, topic, null));
        };
    }

    /** A log that only one subscription can have keeps its name after an unload, for the history. */
    private static Optional<SubscriptionName> find(BrokerService broker, String log) {
        List<SubscriptionName> possible = SubscriptionName.withLog(log);
        return possible.stream()
                .filter(name -> possible.size() == 1 || isLoaded(broker, name))
                .findFirst();
    }

    private static boolean isLoaded(BrokerService broker, SubscriptionName name) {
        return broker.getTopicReference(name.topic())
                .filter(topic -> topic.getSubscription(name.subscription()) != null)
                .isPresent();
    }
}
