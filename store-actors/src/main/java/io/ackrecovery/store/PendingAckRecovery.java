package io.ackrecovery.store;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.StoreSettings;
import java.util.Objects;

/**
 * A request to replay one pending-ack log into a target.
 *
 * @param logName the name of the managed ledger
 * @param target receives the entries; must not be shared with another recovery
 * @param approved gaps that may be skipped without asking, in addition to those stored with the log
 */
public record PendingAckRecovery(String logName, PendingAckTarget target, ApprovedGaps approved)
        implements LogRecovery {
    public PendingAckRecovery {
        Objects.requireNonNull(logName, "logName");
        Objects.requireNonNull(target, "target");
        Objects.requireNonNull(approved, "approved");
    }

    /** A request without additional approvals. */
    public PendingAckRecovery(String logName, PendingAckTarget target) {
        this(logName, target, ApprovedGaps.NONE);
    }

    @Override
    public RecordHandler<?> records(StoreSettings settings) {
        return new PendingAckHandler(target, new TrimIndex(settings.trimIndexSize()));
    }
}
