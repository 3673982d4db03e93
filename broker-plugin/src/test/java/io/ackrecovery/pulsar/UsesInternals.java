package io.ackrecovery.pulsar;

import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;

/** For {@code LinkCheckTest}. Not nested there, because the check follows all classes of a nest. */
final class UsesInternals extends MLPendingAckStore {
    final Object notPublic = maxAckPosition;

    UsesInternals() {
        super(null, null, null, 0, null, null, null, null);
    }

    public void replayAsync(String withAnotherSignature) {}
}
