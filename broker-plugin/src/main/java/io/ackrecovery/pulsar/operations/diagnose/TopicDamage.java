package io.ackrecovery.pulsar.operations.diagnose;

import io.ackrecovery.operations.bookies.CopyFacts;
import org.jspecify.annotations.Nullable;

/**
 * What keeps clients from a topic, outside its recoveries and cursors. Brokers exchange this as JSON.
 *
 * @param error Pulsar's own; empty if Pulsar was not asked
 * @param copies of the ledger that explains it
 * @param at the time of a failed load, in milliseconds since 1970
 */
record TopicDamage(Kind kind, String error, @Nullable CopyFacts copies, long at) {

    enum Kind {
        /** The last load has failed. A ledger that was deleted is one that deduplication must read. */
        LOAD,
        /** A version of the schema has no copy. If {@code copies} is null, the whole schema is missing. */
        SCHEMA,
        COMPACTED
    }

    boolean hasDeletedLedger() {
        return copies != null && copies.wasDeleted();
    }
}
