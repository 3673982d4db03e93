package io.ackrecovery.admin.history;

import io.ackrecovery.supervisor.status.GapTimes;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** The records of all brokers, which outlast them. Thread-safe; no method blocks or throws. */
public interface StoredHistory {

    /**
     * @param records the latest first
     * @param problems a sentence for each reason why records may be missing
     * @param dropped a sentence for each kind of record of which only the latest are kept
     */
    record Found(List<HistoryRecord> records, List<String> problems, List<String> dropped) {}

    /**
     * Stores the record in the background. It replaces one that differs only in its detail and account, so a caller
     * stores what it knows at once, and the rest later.
     */
    void put(HistoryRecord record);

    /** Like {@link #put}, once for a skip that has taken effect without a replay. */
    void putSkipped(HistoryRecord record);

    /**
     * Call this before a skip of the recovery's last failure is sent. The record is stored when a replay has left out
     * entries for it, with those gaps, or has ended without. Returns what to call if the skip is rejected.
     *
     * @param times of that failure's gap
     * @param preview the account without gaps
     */
    Runnable putOnceSkipped(
            HistoryRecord record, CompletionStage<Optional<GapTimes>> times, CompletionStage<Account> preview);

    /** Never fails, and completes before a request times out. */
    CompletionStage<Found> read(HistoryQuery query);

    /** What this broker knows of a transaction that is about to end. Never fails. */
    CompletionStage<Account> describe(String transaction);
}
