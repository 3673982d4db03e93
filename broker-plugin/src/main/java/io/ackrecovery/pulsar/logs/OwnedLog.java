package io.ackrecovery.pulsar.logs;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import java.util.concurrent.CompletionStage;

/** A log whose writes leave the thread of the replay, because they take locks of its cursor and managed ledger. */
final class OwnedLog extends ForwardingLog {

    private final OwnerCalls calls;

    OwnedLog(PendingAckLog log, OwnerCalls calls) {
        super(log);
        this.calls = calls;
    }

    @Override
    public CompletionStage<Void> approve(ApprovedGaps gaps) {
        return calls.call(() -> log.approve(gaps));
    }

    @Override
    public CompletionStage<Void> trim(LogPosition upTo) {
        return calls.call(() -> log.trim(upTo));
    }
}
