package io.ackrecovery.pulsar;

import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;

/** {@code LinkCheckTest} must not refer to this class, because the check follows all references of that test. */
final class UsesInternals extends MLPendingAckStore {
    final Object notPublic = maxAckPosition;

    UsesInternals() {
        super(null, null, null, 0, null, null, null, null);
    }

    public void replayAsync(String withAnotherSignature) {}
}
