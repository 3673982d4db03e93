package io.ackrecovery.store;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import java.util.List;

/** @deprecated use {@link PendingAckEntry} */
@Deprecated
public final class ReplayEntry {

    private final PendingAckEntry entry;

    ReplayEntry(PendingAckEntry entry) {
        this.entry = entry;
    }

    public ReplayEntry(LogPosition position, List<PendingAckRecord> records) {
        this(new PendingAckEntry(position, records));
    }

    public LogPosition position() {
        return entry.position();
    }

    public byte[] payload() {
        return entry.payload();
    }

    public List<PendingAckRecord> records() {
        return entry.records();
    }
}
