package io.ackrecovery.admin.hanging;

import java.util.List;

/**
 * The body of a command for a transaction; openapi.json explains the fields.
 *
 * @param facts what other brokers and a search have found
 * @param messagesOnly whether to leave the subscriptions to a second request
 */
public record TransactionRequest(
        List<String> topics, List<Participant> unlisted, boolean giveUp, List<String> facts, boolean messagesOnly) {

    public TransactionRequest {
        topics = List.copyOf(topics);
        unlisted = List.copyOf(unlisted);
        facts = List.copyOf(facts);
    }
}
