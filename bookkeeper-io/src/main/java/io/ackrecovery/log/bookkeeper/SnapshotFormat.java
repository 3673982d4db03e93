package io.ackrecovery.log.bookkeeper;

/** How brokers store the snapshots of transaction buffers: {@code transactionBufferSegmentedSnapshotEnabled}. */
public enum SnapshotFormat {
    SINGLE,
    /** A topic without an index falls back to its single snapshot. */
    SEGMENTED,
    /** The later snapshot of a topic counts, and so does damage in either format. */
    UNKNOWN;

    public static SnapshotFormat of(boolean segmented) {
        return segmented ? SEGMENTED : SINGLE;
    }
}
