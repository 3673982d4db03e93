package io.ackrecovery.admin.history;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** The records of all brokers, which outlast them. Thread-safe; no method blocks or throws. */
public interface StoredHistory {

    /**
     * @param records in any order
     * @param problems a sentence for each reason why records may be missing
     */
    record Found(List<HistoryRecord> records, List<String> problems) {}

    /**
     * Stores the record in the background. It replaces one that differs only in its detail and account, so a caller
     * stores what it knows at once, and the rest later.
     */
    void put(HistoryRecord record);

    /** Never fails, and completes before a request times out. */
    CompletionStage<Found> read();

    /** What this broker knows of a transaction that is about to end. Never fails. */
    CompletionStage<Account> describe(String transaction);
}
