package io.ackrecovery.store.hanging;

import io.ackrecovery.store.record.CoordinatorRecord.Status;
import java.util.Locale;
import java.util.Optional;

/** How a transaction ends. */
public enum Decision {
    COMMIT,
    ABORT;

    /** What a coordinator has recorded with this status. */
    public static Optional<Decision> of(Status status) {
        return switch (status) {
            case OPEN -> Optional.empty();
            case COMMITTING, COMMITTED -> Optional.of(COMMIT);
            case ABORTING, ABORTED -> Optional.of(ABORT);
        };
    }

    /** The name in JSON and options. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
