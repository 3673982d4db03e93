package io.ackrecovery.store;

import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.StoreSettings;
import java.util.Objects;

/** The same request, without the entries up to a position. */
record LaterRecovery(LogRecovery whole, LogPosition applied) implements LogRecovery {

    LaterRecovery {
        Objects.requireNonNull(applied, "applied; pass LogPosition.EARLIEST for the whole log");
    }

    @Override
    public String logName() {
        return whole.logName();
    }

    @Override
    public ApprovedGaps approved() {
        return whole.approved();
    }

    @Override
    public ApprovedGaps approvedIfLost() {
        return whole.approvedIfLost();
    }

    /** The factory asks {@link #whole}. Any other caller would replay the log from its beginning. */
    @Override
    public RecordHandler<?> records(StoreSettings settings) {
        throw new IllegalStateException(
                "log " + logName() + ": a request with a position cannot be wrapped; call after() last");
    }

    @Override
    public LogRecovery after(LogPosition other) {
        return whole.after(other);
    }
}
