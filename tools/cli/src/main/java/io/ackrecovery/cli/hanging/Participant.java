package io.ackrecovery.cli.hanging;

import io.ackrecovery.log.TopicNames;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * A topic in which a transaction has sent, or a subscription in which it has acknowledged.
 *
 * @param topic the full name, with the partition
 */
record Participant(String topic, @Nullable String subscription) implements Comparable<Participant> {

    private static final Comparator<Participant> ORDER = Comparator.comparing(Participant::topic)
            .thenComparing(Participant::subscription, Comparator.nullsFirst(Comparator.naturalOrder()));

    /** A client may give its coordinator a short topic name, or the name of a topic that is not persistent. */
    static Participant named(String topic, @Nullable String subscription) {
        try {
            return new Participant(TopicNames.fullName(topic), subscription);
        } catch (IllegalArgumentException notPersistent) {
            return new Participant(topic, subscription);
        }
    }

    boolean isPersistent() {
        return topic.startsWith("persistent://");
    }

    @Override
    public int compareTo(Participant other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return subscription == null ? "topic " + topic : "subscription " + subscription + " of " + topic;
    }
}
