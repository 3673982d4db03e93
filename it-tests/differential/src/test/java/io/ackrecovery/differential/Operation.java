package io.ackrecovery.differential;

/**
 * One step of an application or an operator. Transactions are numbered within their sequence and begin with their
 * first use, so a sequence stays valid if steps are left out.
 */
sealed interface Operation {

    /** One request for messages of one partition: an entry, a part of a batch, or a list of these. */
    record Ack(Messages messages) implements Operation {}

    record AckUpTo(int message) implements Operation {}

    record TxnAck(int transaction, Messages messages) implements Operation {}

    record TxnAckUpTo(int transaction, int message) implements Operation {}

    record End(int transaction, Ending ending) implements Operation {}

    /**
     * If a {@link Kill} is next, it comes at once, usually before the seek's checkpoint.
     *
     * @param message the first of an entry
     */
    record Seek(int message, Seeker by) implements Operation {}

    record Skip(int partition, int entries) implements Operation {}

    record ClearBacklog(int partition) implements Operation {}

    /** @param message the last of an entry */
    record ExpireUpTo(int message) implements Operation {}

    /** If the entry is delivered: has it redelivered, publishes a dead letter, and acknowledges the entry. */
    record DeadLetter(Messages entry) implements Operation {}

    /** Commits enough empty transactions to make a checkpoint due, and leaves the log idle for it. */
    record Checkpoint() implements Operation {}

    /** A new consumer receives all that it can. */
    record Receive() implements Operation {}

    record Backlog() implements Operation {}

    /** Makes the {@code transactions} admin calls. The answer is whether this entry is pending. */
    record Stats(Messages entry) implements Operation {}

    /** The next operation that needs the topic loads it again. */
    sealed interface Reload extends Operation {}

    record Unload() implements Reload {}

    record Kill(Cursor cursor) implements Reload {}

    /** Unloads the topic and continues on a broker without the plug-in. */
    record ReturnToStock() implements Reload {}

    enum Seeker {
        CONSUMER,
        ADMIN,
        /** If the topic is not loaded, the seek loads it, and ends before the replay begins. */
        ADMIN_AT_LOAD
    }

    enum Ending {
        COMMIT,
        ABORT,
        ADMIN_ABORT,
        TIMEOUT
    }

    /** What a kill leaves of the subscription's cursor. */
    enum Cursor {
        /** It was written after the last acknowledgement. */
        CURRENT,
        /** What the rate limit has let through. */
        AS_WRITTEN,
        LEDGER_LOST
    }
}
