package io.ackrecovery.differential;

import java.util.List;

/**
 * One step of a producer, an operator or the storage. Transactions are numbered within their sequence and begin with
 * their first use, so a sequence stays valid if steps are left out.
 */
sealed interface TopicOperation {

    /** At the same time, so that batched writes put their records into one entry. */
    record Begin(List<Integer> transactions) implements TopicOperation {}

    /** One pipeline. */
    record Send(List<Message> messages) implements TopicOperation {}

    /** Sends the confirmed messages of the last pipeline again, as after lost receipts. */
    record Resend() implements TopicOperation {}

    record End(int transaction, Operation.Ending ending) implements TopicOperation {}

    /** The coordinator logs its decision, and is unloaded before it tells the topic. The next one has to finish. */
    record Decide(int transaction, boolean commit) implements TopicOperation {}

    /** A new reader receives all that it can, from the last acknowledged message on. */
    record Receive(boolean acknowledge) implements TopicOperation {}

    record ListTransactions() implements TopicOperation {}

    record Snapshot() implements TopicOperation {}

    /** Retention deletes the acknowledged ledgers. */
    record Trim() implements TopicOperation {}

    /** Takes a snapshot, unloads the topic, and deletes its first ledger if that is only retained. */
    record LoseRetainedLedger() implements TopicOperation {}

    record Unload(Log log) implements TopicOperation {}

    record Kill() implements TopicOperation {}

    /** Unloads a log, and begins to load it while parts of the storage are unavailable. Does not wait for them. */
    record Outage(Log log, List<Fault> faults) implements TopicOperation {}

    record Message(int number, int transaction) {

        static final int ORDINARY = -1;

        boolean isTransactional() {
            return transaction != ORDINARY;
        }

        @Override
        public String toString() {
            return number + (isTransactional() ? " in " + transaction : "");
        }
    }

    /**
     * @param ledger the index of the affected one, modulo the number of the log's ledgers
     * @param millis from the first request until the part returns
     * @param failAfterMillis a request fails if it has waited so long
     */
    record Fault(Part part, int ledger, int millis, int failAfterMillis) {}

    enum Log {
        TOPIC,
        COORDINATOR
    }

    enum Part {
        /** The readers of the namespace's snapshots and their indexes. */
        SNAPSHOTS,
        /** The ledgers with the segments of snapshots. */
        SEGMENTS,
        LEDGER,
        LEDGER_METADATA,
        /** The list of ledgers and the cursors. Only a read of the list can fail; other requests wait. */
        LOG_METADATA
    }
}
