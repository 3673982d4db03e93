package io.ackrecovery.differential;

import java.util.List;

/**
 * An answer that the model does not allow.
 *
 * @param exact whether each of the messages has the symptom. A refusal or a count only shows that one of them has it.
 */
record Deviation(Symptom symptom, Messages messages, boolean exact) {

    enum Symptom {
        /** The broker treats a message as acknowledged, pending or aborted that is not. */
        WITHHELD,
        /** The broker has forgotten that a message is acknowledged or pending. */
        FORGOTTEN,
        /** A message is delivered although its transaction, or that of an earlier message, does not allow it. */
        EXPOSED,
        DUPLICATED,
        /** Of deliveries, or of the answers to a producer. */
        REORDERED,
        REFUSED,
        /** A coordinator has a transaction that has ended. The numbers are those of transactions. */
        REOPENED,
        /** A coordinator lacks an open transaction. The numbers are those of transactions. */
        DROPPED,
        UNANSWERED
    }

    static final Deviation UNANSWERED = new Deviation(Symptom.UNANSWERED, Messages.NONE, false);

    static List<Deviation> eachOf(Symptom symptom, Messages messages) {
        return messages.isEmpty() ? List.of() : List.of(new Deviation(symptom, messages, true));
    }

    static List<Deviation> oneOf(Symptom symptom, Messages messages) {
        return messages.isEmpty() ? List.of() : List.of(new Deviation(symptom, messages, false));
    }

    /** Whether it needs no further cause if these messages have the symptom. */
    boolean followsFrom(Messages affected) {
        return exact ? affected.containsAll(messages) : affected.intersects(messages);
    }

    @Override
    public String toString() {
        return symptom + (messages.isEmpty() ? "" : (exact ? " " : " one of ") + messages);
    }
}
