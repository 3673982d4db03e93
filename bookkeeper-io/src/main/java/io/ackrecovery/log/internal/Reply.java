package io.ackrecovery.log.internal;

/** The result of asking one bookie for one entry. The later the constant, the more hope it leaves for the entry. */
public enum Reply {
    NO_LEDGER,
    NO_ENTRY,
    WRONG_DIGEST,
    /** The bookie is away, or the entry has broken the connection because it exceeds the frame size. */
    DISCONNECTED,
    /** The bookie has tried to read the entry, and has failed. */
    READ_ERROR,
    /** A timeout, a full queue, or any other failure that says nothing about the entry. */
    NONE,
    INTACT;

    /** Whether this reply, and not that of the other copy, decides what is reported about the entry. */
    public boolean outweighs(Reply other) {
        return compareTo(other) > 0;
    }
}
