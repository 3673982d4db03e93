package io.ackrecovery.log;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An open pending-ack log, readable from its mark-delete position to the end it had when it was opened.
 *
 * <p><b>Threading.</b> Methods never block and may be called from any thread. Stages complete on a thread of the
 * implementation, so a callback should only pass the result to another thread. Keep at most one {@link #read} and one
 * {@link #trim} outstanding; overlapping reads complete in any order.
 *
 * <p><b>Ordering.</b> Each read names its position. The caller keeps track of it; the log does not.
 *
 * <p><b>Failures.</b> A stage fails only with a {@link LogException}, never wrapped. No method throws. A stage may
 * never complete, so the caller needs a timeout.
 */
public interface PendingAckLog {

    /** What one instance of a log has to replay, for a later instance of the same kind. Immutable. */
    interface Scope {}

    /** The name that the log was opened with. */
    String name();

    /** The first entry after the durable mark-delete position when the log was opened. */
    LogPosition first();

    /**
     * The position after which this log was opened, if its owner has chosen one. Empty if the log begins where it was
     * trimmed. A replay cannot continue in a log with another starting point.
     */
    default Optional<LogPosition> startingPoint() {
        return Optional.empty();
    }

    /**
     * Whether entries that the owner trims during a replay are no longer needed, as in the logs of a broker. Otherwise
     * they are lost.
     */
    default boolean followsTrims() {
        return false;
    }

    /**
     * For a reader that does not own the log: the position before which this instance has found all entries trimmed.
     * Otherwise {@link LogPosition#EARLIEST}. Makes no remote call.
     */
    default LogPosition trimmedBefore() {
        return LogPosition.EARLIEST;
    }

    /** Empty if a later instance needs to know nothing of this one. Makes no remote call. */
    default Optional<Scope> scope() {
        return Optional.empty();
    }

    /**
     * Continues the replay of an earlier instance, so that reads do not leave out what the owner has deleted since. Can
     * move {@link #first()} and {@link #end()} back. Call this while no read is outstanding. Makes no remote call.
     */
    default void resume(Scope earlier) {}

    /**
     * Whether a replay reads every readable entry of a ledger that is approved as a whole. Otherwise it skips from the
     * first failed read to the end of that ledger.
     */
    default boolean skipsOnlyUnreadable() {
        return false;
    }

    /**
     * The last confirmed entry when the log was opened. A replay is complete when it has applied this entry. Before
     * {@link #first()} if there is nothing to replay. Entries appended later are not included.
     */
    LogPosition end();

    /** The number of entries from {@link #first()} to {@link #end()}, both inclusive, according to the metadata. */
    long size();

    /**
     * Reads entries in order, from {@code from} up to {@link #end()}. Returns at least one entry unless the end is
     * reached; fewer than {@code maxEntries} is normal. A ledger that was trimmed after the log was opened fails with
     * {@link LedgerLost}, unless the log {@link #followsTrims} or this instance has trimmed it.
     *
     * <p>A read changes nothing. It can be retried, even while an earlier read is outstanding. It never fences the
     * log's current ledger.
     *
     * <p>Return a {@link LogRead} to say what the read waits for, and which entries share its failure.
     *
     * @param from a position from {@link #first()}, {@link LogBatch#next()} or {@link LogGap#resumeAt()}
     * @param maxEntries at least 1
     * @param maxBytes approximate limit for the payloads; the first entry is returned even if it is larger
     */
    CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes);

    /**
     * Reserves heap for the entries that the caller holds or is about to read, from a budget that the logs of this process
     * share. Replaces the previous reservation, so 0 releases it, as does {@link #close}. The caller's own reads do not depend on it.
     * Makes no remote call.
     *
     * @return how many of the bytes are reserved
     */
    default long reserve(long bytes) {
        return bytes;
    }

    /**
     * Completes if this instance still owns the log. Fails with {@link LogFenced} if another owner has opened it since:
     * the entries read so far are valid, but the other owner may have appended more.
     */
    CompletionStage<Void> confirmOwned();

    /**
     * Looks for evidence that this entry alone cannot be read, although its bookies work. Returns the evidence as text
     * for operators; empty if there is none, or in case of doubt. Every copy must have been asked for the entry, and
     * a timeout is no answer. With evidence, reading can resume at {@code position.next()}.
     *
     * <p>Call this only for an entry whose reads keep failing, and while no read is outstanding: it reads metadata, the
     * entry and another one. Fails with {@link LogUnavailable} if a bookie does not answer, or cannot read the other
     * entry either; treat that as a failed read.
     *
     * @param position of an entry of this log; the result is empty for any other position
     */
    default CompletionStage<Optional<String>> evidenceAgainst(LogPosition position) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * The gap from this position to the end of its ledger, which is lost if the ledger is skipped. Makes no remote call.
     * Null if the log has no such ledger.
     */
    default LogGap restOfLedger(LogPosition from) {
        return null;
    }

    /**
     * Finds the entries that share the fate of one whose read has failed, although readable ones may lie between them.
     * They are all in its ledger, and none is before it. Empty if unknown. Call this while no read is outstanding;
     * the next read ends it. Can return a {@link LogRead}.
     *
     * @param orUnavailable false for only those entries that each of their servers has denied
     * @param patience after which a silent server counts as unavailable
     */
    default CompletionStage<Set<LogPosition>> unreadableFrom(
            LogPosition entry, boolean orUnavailable, Duration patience) {
        return CompletableFuture.completedFuture(Set.of());
    }

    /**
     * Lets later reads of this instance pass these entries of {@link #unreadableFrom} without a failure. Stores nothing.
     */
    default void omit(Set<LogPosition> entries) {}

    /**
     * The entries that an operator has given up for good, in order. Reads leave them out without a failure. Such a gap
     * can enclose other entries, which it does not count. Makes no remote call.
     */
    default List<LogGap> givenUp() {
        return List.of();
    }

    /**
     * The ids of ledgers that were missing while they were the log's last, in order. Reads leave them out without a
     * failure, because such a ledger may never have been used. Makes no remote call.
     */
    default List<Long> missingLedgers() {
        return List.of();
    }

    /** The gaps that replays of this log may skip, without those that are already trimmed. Makes no remote call. */
    default ApprovedGaps approved() {
        return ApprovedGaps.NONE;
    }

    /**
     * Adds gaps to {@link #approved()} for this and every later owner, until the log is trimmed past them. Durable when
     * the stage completes. Can be retried. Do not call this while a trim or another approval is outstanding. A
     * read-only log completes the stage and stores nothing.
     */
    default CompletionStage<Void> approve(ApprovedGaps gaps) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Marks every entry up to and including {@code upTo} as no longer needed. Durable when the stage completes; the
     * ledgers are deleted later. Can be retried; a position before an earlier one is ignored.
     */
    CompletionStage<Void> trim(LogPosition upTo);

    /**
     * Releases everything that {@code open} acquired. Closes every part even if one fails, then fails with the first
     * failure. Can be called more than once, and while a read is outstanding; ignore the result of that read.
     */
    CompletionStage<Void> close();
}
