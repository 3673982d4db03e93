package io.ackrecovery.log.internal;

import java.util.Collection;
import java.util.Comparator;

/**
 * The rule for whether an entry has a copy: a pure function of the replies of its bookies. Only a copy that matches its
 * digest counts. The other constants say why there is none, and leave less hope from one to the next.
 */
public enum Availability {
    READABLE,
    /** A bookie has not answered, and may only be slow. */
    UNDECIDED,
    /** A bookie cannot be reached, and may return with a copy. */
    AWAY,
    /** A bookie returns it corrupt, or fails to read it. */
    DAMAGED,
    /** No bookie has it, but one has lost a disk and cannot deny that it was written. */
    IN_LIMBO,
    /** Each bookie denies it. */
    ABSENT;

    /** Without any reply, nothing is known. */
    public static Availability of(Collection<Reply> replies) {
        return replies.stream()
                .map(Availability::of)
                .min(Comparator.naturalOrder())
                .orElse(UNDECIDED);
    }

    /** As far as one bookie is concerned. */
    public static Availability of(Reply reply) {
        return switch (reply) {
            case INTACT -> READABLE;
            case NONE -> UNDECIDED;
            case DISCONNECTED -> AWAY;
            case WRONG_DIGEST, READ_ERROR -> DAMAGED;
            case UNKNOWN -> IN_LIMBO;
            case NO_LEDGER, NO_ENTRY -> ABSENT;
        };
    }

    public boolean hasCopy() {
        return this == READABLE;
    }

    /** Whether no copy can be read now. False in case of doubt. */
    public boolean hasNoCopy() {
        return this != READABLE && this != UNDECIDED;
    }

    /** Whether the result depends on a bookie that has given no answer. */
    public boolean awaitsAnswer() {
        return this == UNDECIDED || this == AWAY;
    }
}
