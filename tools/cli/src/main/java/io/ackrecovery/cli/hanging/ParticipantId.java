package io.ackrecovery.cli.hanging;

import io.ackrecovery.log.TopicNames;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A topic in which a transaction has sent, or a subscription in which it has acknowledged.
 *
 * @param topic the full name, with the partition
 */
record ParticipantId(String topic, @Nullable String subscription) implements Comparable<ParticipantId> {

    private static final Comparator<ParticipantId> ORDER = Comparator.comparing(ParticipantId::topic)
            .thenComparing(ParticipantId::subscription, Comparator.nullsFirst(Comparator.naturalOrder()));

    /** A client may give its coordinator a short topic name, or the name of a topic that is not persistent. */
    static ParticipantId named(String topic, @Nullable String subscription) {
        try {
            return new ParticipantId(TopicNames.fullName(topic), subscription);
        } catch (IllegalArgumentException notPersistent) {
            return new ParticipantId(topic, subscription);
        }
    }

    boolean isPersistent() {
        return topic.startsWith("persistent://");
    }

    @Override
    public int compareTo(ParticipantId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return subscription == null ? "topic " + topic : "subscription " + subscription + " of " + topic;
    }
}
