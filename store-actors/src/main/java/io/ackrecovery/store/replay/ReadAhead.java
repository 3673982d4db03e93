package io.ackrecovery.store.replay;

import com.google.common.collect.Iterables;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;

/**
 * Reads ahead for one attempt: one read at a time and a bounded number of batches that wait to be applied. Checks each batch
 * against the contract of the log, so that no entry is applied twice.
 */
final class ReadAhead<R> {

    private final Replay replay;
    private final StoreSettings settings;
    private final Function<LogBatch, DecodedBatch<R>> decode;
    private final Deque<LogBatch> undecoded = new ArrayDeque<>();
    private final Deque<DecodedBatch<R>> waiting = new ArrayDeque<>();

    private LogPosition from;
    private LogPosition last;
    private int requested;
    private boolean reading;
    private boolean exhausted;
    private boolean discarded;

    ReadAhead(Replay replay, StoreSettings settings, Function<LogBatch, DecodedBatch<R>> decode) {
        this.decode = decode;
        this.replay = replay;
        this.settings = settings;
        this.from = replay.next();
        this.last = replay.lastApplied();
    }

    boolean wantsMore() {
        return !reading && !atEnd() && size() < settings.readAhead();
    }

    boolean atEnd() {
        return exhausted || from.isAfter(replay.end()) || !replay.end().isAfter(last);
    }

    /** Begins a read from {@link #from()} and returns how many entries to request. */
    int beginRead() {
        reading = true;
        requested = replay.singleReadsUntil().isAfter(from) ? 1 : settings.maxBatchEntries();
        return requested;
    }

    LogPosition from() {
        return from;
    }

    /** How many entries the latest read requested. */
    int requested() {
        return requested;
    }

    boolean isReading() {
        return reading;
    }

    void endRead() {
        reading = false;
    }

    /**
     * Adds the result of a read.
     *
     * @throws IllegalStateException if the result breaks the contract of the log
     */
    void add(LogBatch batch) {
        if (discarded) {
            return;
        }
        LogPosition before = last;
        for (LogEntry entry : batch.entries()) {
            require(entry.position().isAfter(before) && !from.isAfter(entry.position()), entry.position(), before);
            before = entry.position();
        }
        if (batch.entries().size() > requested) {
            throw new IllegalStateException("read of " + requested + " entries returned "
                    + batch.entries().size());
        }
        if (batch.entries().isEmpty()) {
            exhausted = !batch.next().isAfter(from);
        } else {
            require(batch.next().isAfter(before), batch.next(), before);
        }
        last = before;
        from = exhausted ? from : batch.next();
        undecoded.add(batch);
    }

    /** Decodes the waiting batches while the target is busy, so that it does not have to wait for that. */
    void decode() {
        while (!undecoded.isEmpty()) {
            waiting.add(decode.apply(undecoded.poll()));
        }
    }

    /** The next batch to apply, or null. */
    DecodedBatch<R> poll() {
        decode();
        return waiting.poll();
    }

    @SuppressWarnings("ReferenceEquality") // Equal batches take their memory twice.
    boolean holds(LogBatch batch) {
        return Iterables.any(undecoded, each -> each == batch) || Iterables.any(waiting, each -> each.batch() == batch);
    }

    /** The number of waiting batches. */
    int size() {
        return undecoded.size() + waiting.size();
    }

    boolean isEmpty() {
        return undecoded.isEmpty() && waiting.isEmpty();
    }

    /** Drops the waiting batches and the result of a running read. */
    void discard() {
        undecoded.clear();
        waiting.clear();
        discarded = true;
    }

    private void require(boolean condition, LogPosition returned, LogPosition after) {
        if (!condition) {
            throw new IllegalStateException("read from " + from + " returned " + returned + " after " + after);
        }
    }
}
