package io.ackrecovery.pulsar.pendingack;

import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns once of a defect that no guard can correct. While the handle has a cumulative acknowledgement, it ignores the
 * individual acknowledgements of transactions that end, and does not pass their commits to the store. Not thread-safe.
 */
final class MixedAcks {

    private static final Logger LOG = LoggerFactory.getLogger(MixedAcks.class);

    private final PendingAckHandleImpl handle;
    private final String log;
    private boolean hasWarned;

    MixedAcks(PendingAckHandleImpl handle, String log) {
        this.handle = handle;
        this.log = log;
    }

    void onEnd(AckType type) {
        if (type == AckType.Cumulative && !hasWarned && handle.getStats(false).ongoingTxnSize > 0) {
            hasWarned = true;
            LOG.warn(
                    "Transactions acknowledge both individually and cumulatively, so Pulsar can lose the individual"
                            + " acknowledgements. Use one kind per subscription: log={}",
                    log);
        }
    }
}
