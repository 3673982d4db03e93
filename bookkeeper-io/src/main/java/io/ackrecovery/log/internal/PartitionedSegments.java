package io.ackrecovery.log.internal;

/** The cause of an unavailable snapshot whose segments are in a partitioned topic, which Pulsar cannot read. */
public final class PartitionedSegments extends Exception {
    private static final long serialVersionUID = 1L;

    public PartitionedSegments() {
        super(null, null, false, false);
    }
}
