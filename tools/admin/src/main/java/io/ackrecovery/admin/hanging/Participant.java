package io.ackrecovery.admin.hanging;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A topic or subscription of a transaction.
 *
 * @param subscription null for the messages that the transaction has sent to the topic
 * @param state for people: what it holds back, or why it does not end the transaction
 * @param deleted whether the topic no longer exists, or is not persistent
 * @param terminated whether the topic can store no marker
 * @param holds whether the transaction is known to hold back its messages or acknowledgements
 * @param unserved whether its namespace has left the Pulsar cluster
 */
public record Participant(
        String topic,
        @Nullable String subscription,
        String state,
        boolean deleted,
        boolean terminated,
        boolean holds,
        boolean unserved) {

    public Participant(String topic, @Nullable String subscription, String state, boolean deleted, boolean terminated) {
        this(topic, subscription, state, deleted, terminated, false, false);
    }

    public Participant(String topic, @Nullable String subscription, String state, boolean deleted) {
        this(topic, subscription, state, deleted, false);
    }

    public Participant holding() {
        return new Participant(topic, subscription, state, deleted, terminated, true, unserved);
    }

    /** Whether the transaction can end only without this participant. */
    public boolean cannotEnd() {
        return deleted || terminated;
    }

    public boolean hasNameOf(Participant other) {
        return topic.equals(other.topic) && Objects.equals(subscription, other.subscription);
    }
}
