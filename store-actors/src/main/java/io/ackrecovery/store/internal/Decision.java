package io.ackrecovery.store.internal;

import io.ackrecovery.store.record.CoordinatorRecord.Status;
import io.ackrecovery.store.record.TxnId;
import java.util.Locale;
import java.util.Optional;

/** How a transaction ends. */
public enum Decision {
    COMMIT,
    ABORT;

    /** The parent of each {@link #pathOf}. */
    public static final String ROOT = "/ack-recovery/decisions";

    /** What a coordinator has recorded with this status. */
    public static Optional<Decision> of(Status status) {
        return switch (status) {
            case OPEN -> Optional.empty();
            case COMMITTING, COMMITTED -> Optional.of(COMMIT);
            case ABORTING, ABORTED -> Optional.of(ABORT);
        };
    }

    /** The key in the local metadata store that has the {@link #name} of an operator's decision. */
    public static String pathOf(TxnId transaction) {
        return ROOT + "/" + transaction.mostBits() + "-" + transaction.leastBits();
    }

    /** The name in JSON and options. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
