package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogGap;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.store.record.MalformedRecord;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Decodes and applies the records of one kind of log for a {@link LogReplay}. Implement it to replay another kind of log.
 *
 * <p>One handler belongs to one recovery and outlives its attempts. Only the replay's actor calls it, so it must not block.
 *
 * @param <R> a decoded entry
 */
public interface RecordHandler<R> {

    interface Decoder<R> {

        /**
         * Decodes one entry.
         *
         * @throws MalformedRecord if the entry cannot be decoded: the attempt fails with a {@link
         *     io.ackrecovery.log.MalformedEntry}. An unchecked exception is reported unchanged.
         */
        R decode(LogEntry entry) throws MalformedRecord;
    }

    interface Applier<R> {

        /** Applies one record. It may block only in a {@link #blocking} handler. If this throws an exception, the record must have had no effect. */
        void apply(R record) throws Exception;
    }

    /** Returns a handler that applies one record after the other. A restart resumes at the record that has failed. */
    static <R> RecordHandler<R> of(Decoder<R> decoder, Applier<R> applier) {
        return new OneByOne<>(decoder, applier);
    }

    /**
     * Like {@link #of}, for an applier that blocks. It runs on the executor, in order and one batch at a time, however
     * many threads that has. {@code apply-timeout} then limits the time in which no record is applied. Once a close has completed, or after
     * that timeout, only the record that has begun can still take effect; a retry goes on after it. The decoder must not block.
     */
    static <R> RecordHandler<R> blocking(Decoder<R> decoder, Applier<R> applier, Executor executor) {
        return new BlockingHandler<>(decoder, applier, Objects.requireNonNull(executor, "executor"));
    }

    /** Creates a decoder for one attempt. It decodes one entry after another and may reuse its buffers. */
    Decoder<R> decoder();

    /**
     * Applies a batch to the target. Batches arrive in log order and contain each record once, even across failed attempts; only
     * withdrawn records arrive again. The next call follows after the stage has completed or the rest of the batch was withdrawn.
     * The stage may complete on any thread.
     *
     * <p>If the stage fails or the method throws, the rule for the class of that failure applies; for a class without a
     * row, that of {@link ReplayTargetFailed}. Wrap the failure in {@link PartlyApplied}, which withdraws the rest of
     * the batch. Otherwise the target's state is unknown, and the recovery cannot resume.
     *
     * <p>If the stage outlasts {@code apply-timeout} and nothing can be withdrawn, the attempt fails with {@link
     * ReplayTargetFailed}. The next one waits for the stage.
     *
     * @param records at least one, immutable
     */
    CompletionStage<Void> apply(List<R> records);

    /**
     * Withdraws the records of the current batch that the target has not applied yet; they are decoded and applied again later.
     *
     * @return how many records of the batch have been applied; empty if that is unknown or the target cannot withdraw records
     */
    default OptionalInt withdraw() {
        return OptionalInt.empty();
    }

    /** The target has applied these records: a whole batch, or its first records if the rest was withdrawn. */
    default void onApplied(List<R> records) {}

    /** The replay continues without this part of the log. All earlier entries that are readable have been or will be applied. */
    default void onSkipped(LogGap gap) {}

    /** Like {@link #onSkipped(LogGap)}, for a handler that must know whether the entries are only unavailable. */
    default void onSkipped(LogGap gap, boolean mayReturn) {
        onSkipped(gap);
    }

    /**
     * Only for tools that read a running broker's log: the broker has trimmed all applied records, and perhaps later
     * ones that were not read. The replay goes on where the log begins now, so forget what those records have left open.
     */
    default void onOvertaken() {}

    /**
     * Returns the last position that is no longer needed. Called when the replay has ended and periodically after that, as long as
     * the log is open. If it throws, nothing is trimmed until the next call.
     */
    default Optional<LogPosition> trimmable() {
        return Optional.empty();
    }

    /** Whether the last call of {@link #trimmable} has found that the log has entries and all of them are still needed. */
    default boolean isTrimBlocked() {
        return false;
    }

    /** The log was trimmed up to this position, which {@link #trimmable} returned. */
    default void onTrimmed(LogPosition upTo) {}

    /** The log was closed after the replay; {@link #trimmable} is not called again. */
    default void onLogReleased() {}
}
