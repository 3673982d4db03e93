package io.ackrecovery.pulsar.operations.repair;

import io.ackrecovery.log.LogPosition;
import java.time.Instant;
import java.util.Optional;

/**
 * A closed compacted ledger that names a topic, and to which the topic's compactor does not point. A crash, a truncation,
 * a deleted topic or another Pulsar cluster can have left it, so the name proves nothing.
 *
 * @param compactedTo the last message that its compaction meant to examine. Pulsar leaves it out if its key was deleted
 * @param lastMessage the message in its last entry; empty if it has none, or that cannot be read
 * @param isListed whether the topic lists the ledger of {@code compactedTo}
 */
record Candidate(
        LedgerLoss ledger,
        Instant created,
        LogPosition compactedTo,
        Optional<LogPosition> lastMessage,
        boolean isListed) {

    long id() {
        return ledger.ledger();
    }

    /** Whether stored ids show that it is complete, and belongs to this very topic. */
    boolean isProven() {
        return isListed && lastMessage.equals(Optional.of(compactedTo));
    }

    /** An unfinished compaction must not hide the messages that it has not reached. */
    Damage.Compacted adopted() {
        return new Damage.Compacted(ledger, lastMessage.orElse(compactedTo), true);
    }

    long readableEntries() {
        return ledger.lastEntry() + 1 - ledger.gone().cardinality();
    }

    @Override
    public String toString() {
        return "ledger " + id() + " (" + readableEntries() + " readable "
                + (readableEntries() == 1 ? "entry)" : "entries)");
    }
}
