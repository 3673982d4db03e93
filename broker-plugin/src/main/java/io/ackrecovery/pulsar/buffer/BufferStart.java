package io.ackrecovery.pulsar.buffer;

import org.apache.bookkeeper.mledger.Position;

/** Where the replay of a topic begins. The replay's state is valid only for this starting point. */
record BufferStart(Source source, Position after) {

    enum Source {
        SNAPSHOT,
        /** There is no snapshot, although the topic had transactions. */
        MISSING_SNAPSHOT,
        /** The snapshot cannot be read, because data is lost. The topic may never have had one. */
        LOST_SNAPSHOT,
        /** The snapshot is unavailable, and an operator has decided not to wait for it. */
        SKIPPED_SNAPSHOT,
        NO_TRANSACTIONS
    }
}
