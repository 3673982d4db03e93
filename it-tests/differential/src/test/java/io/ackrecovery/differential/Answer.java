package io.ackrecovery.differential;

/** What a broker answered to an {@link Operation}. */
sealed interface Answer {

    Answer DONE = new Done();
    Answer REFUSED = new Refused();

    record Done() implements Answer {}

    /** A transaction conflict. */
    record Refused() implements Answer {}

    record Delivered(Messages messages) implements Answer {}

    /** @param messages all up to the new mark-delete position */
    record Skipped(Messages messages) implements Answer {}

    record Entries(long count) implements Answer {}

    record Pending(boolean pending) implements Answer {}

    /** An admin call has no statistics of the log. */
    record Unavailable(String reason) implements Answer {}

    /** Any other error, or no answer in time. The state is unknown afterwards, so the sequence ends. */
    record Failed(String reason) implements Answer {

        /** Since Pulsar 5.0, a cumulative acknowledgement behind the cursor is an error. It has no code of its own. */
        boolean isBehindCursor() {
            return reason.contains("MarkDeletingMarkedPosition");
        }
    }
}
