package io.ackrecovery.pulsar.checkpoint;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.store.record.TopicPosition;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** The storage of an open log, as its checkpoints need it. Thread-safe; no method blocks. */
public interface LogStorage {
    String name();

    /** The number of entries that a replay would read. */
    long entries();

    /** Entries up to this position are trimmed, perhaps not durably yet. */
    LogPosition markDelete();

    /** The last confirmed entry. */
    LogPosition last();

    /** The largest entry that a checkpoint may write; far below what the bookies accept. */
    int maxEntryBytes();

    /** The entries that are confirmed now. The caller closes it. */
    PendingAckLog reader();

    /** Entries get the order of these calls and of the owner's appends. After a failure, the entry may be stored. */
    CompletableFuture<LogPosition> append(byte[] entry);

    /**
     * The entries in Pulsar's trim index. Pulsar trims up to a mark once the subscription has passed all that the log
     * acknowledges up to there. It sets a mark before it confirms the next entry.
     */
    Set<LogPosition> trimMarks();

    /** Removes no mark, because their number decides where Pulsar sets the next. */
    void moveTrimMarks(UnaryOperator<LogPosition> move);

    /** Durable when completed. Can be repeated. */
    CompletionStage<Void> trim(LogPosition upTo);

    /** Where Pulsar puts the subscription if its cursor ledger is lost. Reads the metadata store. */
    CompletableFuture<TopicPosition> rewindPosition();
}
