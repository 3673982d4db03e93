package io.ackrecovery.operations.survey;

import io.ackrecovery.log.bookkeeper.SnapshotFormat;

/**
 * The settings of brokers that decide whether a log loads, and that its metadata does not record.
 *
 * @param ackQuorum assumed for a ledger that has lost its metadata
 */
public record BrokerStorage(SnapshotFormat snapshots, int ackQuorum) {

    /** Without a {@code broker.conf}. Has Pulsar's default quorum. */
    public static final BrokerStorage UNKNOWN = new BrokerStorage(SnapshotFormat.UNKNOWN, 2);
}
