package io.ackrecovery.log.internal.loss;

import io.ackrecovery.log.internal.Availability;
import io.ackrecovery.log.internal.Reply;

/**
 * The reply of one bookie, with the header of the entry. The numbers are -1 without an entry.
 *
 * @param confirmed the last entry that was confirmed when this one was written
 * @param length the bytes of the ledger up to and including this entry
 */
public record Copy(Reply reply, long entry, long confirmed, long length) {

    /** A reply without an entry. */
    public static Copy none(Reply reply) {
        return new Copy(reply, -1, -1, -1);
    }

    public boolean isReadable() {
        return Availability.of(reply).hasCopy();
    }

    /** Whether the bookie has stored the entry. A corrupt one is no copy, but shows that the ledger does not end earlier. */
    public boolean exists() {
        return reply == Reply.INTACT || reply == Reply.WRONG_DIGEST;
    }

    /** Whether the bookie has answered that it lacks the entry, or with {@link Reply#UNKNOWN} after a lost disk. */
    public boolean isMissing() {
        return reply.isDenial() || isUnknown();
    }

    public boolean isUnknown() {
        return reply == Reply.UNKNOWN;
    }

    public boolean isReadError() {
        return reply == Reply.READ_ERROR;
    }

    public boolean isAnswer() {
        return !Availability.of(reply).awaitsAnswer();
    }

    /** Whether this answer to {@link Copies#last} shows no entry from {@code first} on. */
    public boolean endsBefore(long first) {
        return (isMissing() || exists()) && entry < first;
    }
}
