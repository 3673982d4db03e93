package io.ackrecovery.log.internal;

import com.fasterxml.jackson.annotation.JsonProperty;

/**
 * The result of asking one bookie for one entry. The later the constant, the more hope it leaves for the entry. Brokers
 * of different versions exchange the annotated names.
 */
public enum Reply {
    @JsonProperty("EMPTY")
    NO_LEDGER,
    @JsonProperty("MISSING")
    NO_ENTRY,
    WRONG_DIGEST,
    /** The bookie is away, or the entry has broken the connection because it exceeds the frame size. */
    @JsonProperty("DOWN")
    DISCONNECTED,
    /** The bookie has tried to read the entry, and has failed. */
    @JsonProperty("FAULTY")
    READ_ERROR,
    /**
     * The bookie has lost a disk while the ledger was open, and its data integrity check forbids it to deny an entry.
     * BookKeeper calls this state limbo. It lasts until the ledger is closed.
     */
    UNKNOWN,
    /** A timeout, a full queue, or any other failure that says nothing about the entry. */
    @JsonProperty("SILENT")
    NONE,
    @JsonProperty("STORED")
    INTACT;

    /** Whether BookKeeper takes this reply as proof that the bookie has never stored the entry. */
    public boolean isDenial() {
        return this == NO_LEDGER || this == NO_ENTRY;
    }

    /** Whether this reply, and not that of the other copy, decides what is reported about the entry. */
    public boolean outweighs(Reply other) {
        return compareTo(other) > 0;
    }
}
