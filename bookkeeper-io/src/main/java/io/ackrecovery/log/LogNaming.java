package io.ackrecovery.log;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maps topic and subscription to their pending-ack log and back. Pulsar joins the two with a dash, and stores the log
 * like a topic of that name.
 */
public enum LogNaming {

    /** Since Pulsar 4.2, the subscription is URL-encoded before it is joined. */
    ENCODED,

    /** Pulsar 4.0 joins the subscription as it is, so its first slash adds a level to the name of the log. */
    PLAIN;

    /** The property of a log in which the plug-in stores the topic of the subscription that uses it. */
    public static final String OWNER_PROPERTY = "ackRecoveryTopic";

    public static final String SUFFIX = "__transaction_pending_ack";

    /**
     * A subscription.
     *
     * @param topic the full name, with the partition
     */
    public record Owner(String topic, String subscription) {

        /** The name of its cursor in the managed ledger of the topic. */
        public String cursor() {
            return TopicNames.encode(subscription);
        }

        /**
         * Exists in the metadata store if the subscription exists and is durable. ZooKeeper refuses the path if a name
         * is {@code .} or {@code ..}.
         */
        public String cursorPath() {
            return "/managed-ledgers/" + TopicNames.managedLedgerOf(topic) + "/" + cursor();
        }
    }

    /**
     * The name of the log's managed ledger.
     *
     * @throws IllegalArgumentException if the topic name is invalid
     */
    public String log(String topic, String subscription) {
        String joined = this == ENCODED ? TopicNames.encode(subscription) : subscription;
        return TopicNames.managedLedgerOf(TopicNames.fullName(topic) + "-" + joined + SUFFIX);
    }

    /** All subscriptions that would have this log. There can be several, because both names may contain dashes. */
    public List<Owner> owners(String log) {
        Optional<String> asTopic = TopicNames.topicOf(log).filter(name -> name.endsWith(SUFFIX));
        if (asTopic.isEmpty()) {
            return List.of();
        }
        String joined = asTopic.get().substring(0, asTopic.get().length() - SUFFIX.length());
        List<Owner> owners = new ArrayList<>();
        for (int dash = joined.indexOf('-'); dash >= 0; dash = joined.indexOf('-', dash + 1)) {
            String topic = joined.substring(0, dash);
            String rest = joined.substring(dash + 1);
            (this == ENCODED ? TopicNames.decode(rest) : Optional.of(rest))
                    .map(subscription -> new Owner(topic, subscription))
                    .filter(owner -> canOwn(owner, log))
                    .ifPresent(owners::add);
        }
        return owners;
    }

    private boolean canOwn(Owner owner, String log) {
        try {
            return !owner.subscription().isEmpty()
                    && log(owner.topic(), owner.subscription()).equals(log);
        } catch (IllegalArgumentException noTopic) {
            return false;
        }
    }

    /** Like {@link #log}, if the Pulsar line is unknown. The name of the latest line is first. */
    public static List<String> possibleLogs(String topic, String subscription) {
        return Stream.of(values())
                .map(naming -> naming.log(topic, subscription))
                .distinct()
                .toList();
    }

    /** Like {@link #owners}, if the Pulsar line is unknown. */
    public static List<Owner> possibleOwners(String log) {
        return Stream.of(values())
                .flatMap(naming -> naming.owners(log).stream())
                .distinct()
                .toList();
    }

    /** The partition whose owner runs the coordinator with this log. The admin API shows it as its topic. */
    public static String coordinatorTopic(String log) {
        return "persistent://pulsar/system/transaction_coordinator_assign-partition-"
                + log.substring(log.lastIndexOf('_') + 1);
    }
}
