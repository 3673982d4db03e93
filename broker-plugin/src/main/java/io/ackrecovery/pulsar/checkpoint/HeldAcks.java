package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Optional;

/** What the open transactions hold in a pending-ack handle. Thread-safe. */
public interface HeldAcks {
    boolean contains(TxnId transaction);

    /** A snapshot, with all parts of a batch in one ack set. */
    List<AckedPosition> of(TxnId transaction);

    /** The transaction whose cumulative acknowledgement was accepted. */
    Optional<TxnId> cumulativeHolder();

    /** The highest position that a commit would acknowledge in the cursor; empty if there is none. */
    Optional<AckedPosition> highestOf(TxnId transaction);
}
