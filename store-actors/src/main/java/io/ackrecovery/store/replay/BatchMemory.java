package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.PendingAckLog;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.OptionalInt;

/**
 * Keeps the batches of one attempt within what their log can {@linkplain PendingAckLog#reserve reserve}. With too little
 * room, the attempt first stops reading ahead, and then reads smaller batches. It never waits for another replay.
 * Sizes are estimates in bytes, from the latest batch.
 */
final class BatchMemory {

    /** Besides the payload, in a JVM without compressed pointers. */
    private static final int ENTRY_BYTES = 96;

    private static final int RECORD_BYTES = 96;

    /** Small entries take the most heap for their payload, so a log is assumed to have them until its first batch. */
    private static final int SMALL_PAYLOAD = 48;

    private final PendingAckLog log;
    private final StoreSettings settings;

    /** The heap of each batch that is not applied yet, the oldest first. */
    private final Deque<Long> batches = new ArrayDeque<>();

    private long held;
    private long payloadPerEntry = SMALL_PAYLOAD;
    private long recordsPerEntry = 1;
    private boolean isMeasured;

    BatchMemory(PendingAckLog log, StoreSettings settings) {
        this.log = log;
        this.settings = settings;
    }

    /**
     * Returns the limit for the payloads of the next read. Empty if a batch must be decoded or applied first, and so never while
     * none is held.
     */
    OptionalInt reserveRead() {
        if (!isMeasured && !batches.isEmpty()) {
            return OptionalInt.empty();
        }
        long entries = Math.max(1, Math.min(settings.maxBatchEntries(), settings.maxBatchBytes() / payloadPerEntry));
        long fitting = (log.reserve(held + entries * heapPerEntry()) - held) / heapPerEntry();
        if (fitting >= entries) {
            return OptionalInt.of(settings.maxBatchBytes());
        }
        return batches.isEmpty() ? OptionalInt.of((int) Math.max(1, fitting * payloadPerEntry)) : OptionalInt.empty();
    }

    private long heapPerEntry() {
        return payloadPerEntry + ENTRY_BYTES + recordsPerEntry * RECORD_BYTES;
    }

    void onRead(LogBatch batch) {
        int entries = batch.entries().size();
        if (entries > 0) {
            long payloads = batch.entries().stream()
                    .mapToLong(entry -> entry.payload().length)
                    .sum();
            payloadPerEntry = Math.max(1, payloads / entries);
        }
        batches.add(entries * heapPerEntry());
        held += batches.getLast();
    }

    /** An entry that is decoded to a collection, as a coordinator's is, has that many records. */
    <R> DecodedBatch<R> onDecoded(DecodedBatch<R> batch) {
        if (!batch.records().isEmpty()) {
            long records = batch.records().stream()
                    .mapToLong(entry -> entry instanceof Collection<?> several ? several.size() : 1)
                    .sum();
            recordsPerEntry = records / batch.records().size();
            if (!isMeasured) {
                // The first batch is the only one, and was counted with one record for each entry.
                keep(0);
                onRead(batch.batch());
                isMeasured = true;
            }
        }
        return batch;
    }

    /** All but this many of the latest batches have been applied or dropped. */
    void keep(int count) {
        while (batches.size() > count) {
            held -= batches.remove();
        }
    }

    /** Returns to the budget what no batch uses. */
    void releaseUnused() {
        log.reserve(held);
    }
}
