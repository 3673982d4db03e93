package io.ackrecovery.differential;

import java.util.List;

/**
 * An answer that the model does not allow.
 *
 * @param exact whether each of the messages has the symptom. A refusal or a count only shows that one of them has it.
 */
record Deviation(Symptom symptom, Messages messages, boolean exact) {

    enum Symptom {
        /** The broker treats a message as acknowledged or pending that is neither. */
        WITHHELD,
        /** The broker has forgotten that a message is acknowledged or pending. */
        FORGOTTEN,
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
