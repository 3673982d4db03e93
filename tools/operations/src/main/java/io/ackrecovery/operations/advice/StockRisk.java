package io.ackrecovery.operations.advice;

/** What a stock broker does worse with a log that the plug-in loads, and the advice before a removal. */
public enum StockRisk {
    GAP("reads the skipped gap in an endless loop", "Clear the gap, see docs/removal.md"),
    GAP_AT_END(
            "reads the skipped gap in an endless loop",
            "The log ends with it, so first let a consumer acknowledge one more message in a transaction. Then clear the"
                    + " gap, see docs/removal.md"),
    SHARED_LOG(
            "lets two subscriptions replay and trim this log, and can block a replay thread for good",
            "Rename one of them, see docs/operations.md#subscriptions-with-the-same-log-name"),
    WIDENED_ACK(
            "widens a cumulative acknowledgement to its whole batch, and loses the rest of that batch",
            "Let the consumers acknowledge the rest of the batch, then stop them"),
    REFUSED_ACK(
            "can commit a cumulative acknowledgement that was refused, and lose the messages before it, or drop the"
                    + " accepted one",
            "Let the consumers acknowledge their backlog, then stop them"),
    PART_OF_HELD_BATCH(
            "fails to replay the acknowledgement of a part of a batch that another one holds whole",
            "Let the open transactions end and the consumers acknowledge their backlog, then stop them"),
    NO_SNAPSHOT(
            "finds no snapshot, and delivers aborted and uncommitted messages",
            "Load the topic on a broker with the plug-in, and wait for its next snapshot"),
    HIDDEN_ENTRIES(
            "does not know which entries of this topic were given up, and can deliver their aborted and uncommitted"
                    + " messages",
            "Consume the topic, and wait until its retention has removed those ledgers"),
    LOST_MARKERS(
            "forgets the aborts whose markers were in a lost ledger of this topic, and delivers their messages",
            "Consume the topic, and wait until its retention has removed the ledgers before the lost one"),
    TERMINATED(
            "skips the replay of this terminated topic, and delivers the messages that were aborted since its snapshot",
            "Consume and delete the topic"),
    IN_DOUBT(
            "aborts the transactions in doubt at their timeout, even committed ones",
            "End them, see docs/hanging.md#transactions-in-doubt"),
    BATCHED_BEGINNING(
            "can open a committed transaction again and abort it, because its first record shares an entry with others",
            "Stop the transactional clients, and let their transactions end. If this remains, unload the namespace"
                    + " pulsar/system and connect a client with transactions");

    private final String effect;
    private final String remedy;

    StockRisk(String effect, String remedy) {
        this.effect = effect;
        this.remedy = remedy;
    }

    /** The effect and the remedy, as sentences. */
    public String text() {
        return "A stock broker " + effect + ". " + remedy + ".";
    }
}
