package io.ackrecovery.operations.survey;

/** What the metadata store has of a topic or subscription that takes part in a transaction. */
public sealed interface ParticipantLog {

    record Present(FoundLog log) implements ParticipantLog {}

    /** The outermost part that does not exist. */
    enum Missing implements ParticipantLog {
        NAMESPACE,
        TOPIC,
        SUBSCRIPTION,
        /** The participant exists, but shows no sign of transactions. */
        LOG
    }
}
