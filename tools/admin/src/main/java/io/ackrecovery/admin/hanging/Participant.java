package io.ackrecovery.admin.hanging;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A topic or subscription of a transaction.
 *
 * @param subscription null for the messages that the transaction has sent to the topic
 * @param state for people: what it holds back, or why it does not end the transaction
 * @param deleted whether the topic no longer exists
 */
public record Participant(String topic, @Nullable String subscription, String state, boolean deleted) {

    public boolean hasNameOf(Participant other) {
        return topic.equals(other.topic) && Objects.equals(subscription, other.subscription);
    }
}
