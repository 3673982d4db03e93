package io.ackrecovery.store.replay;

import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.internal.budget.Budgeted;
import io.ackrecovery.log.internal.budget.ReadBudget;
import io.ackrecovery.log.internal.budget.ReplayMemory;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import java.time.Duration;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.OptionalInt;

/**
 * Keeps the batches of one attempt within the node's {@link ReadBudget}. It sizes each read by the latest batch, and
 * reports what the batches really take. With too little room, the attempt first stops reading ahead, and then reads
 * smaller batches. If not even one entry fits, the log's read waits.
 */
final class BatchMemory {

    /** Small entries take the most heap for their payload, so a log is assumed to have them until its first batch. */
    private static final int SMALL_PAYLOAD = 48;

    /** How long a target may keep an overdraft that others wait for. It gets this much more after each withdrawal. */
    private static final Duration PATIENCE = Duration.ofSeconds(1);

    /** The pause after a withdrawal doubles this often. */
    private static final int MAX_DOUBLINGS = 5;

    private final Setup setup;
    private final Replay replay;
    private final ReplayMemory memory;

    /** The heap of each batch that is not applied yet, in bytes. */
    private final IdentityHashMap<LogBatch, Long> batches = new IdentityHashMap<>(4);

    private long payloadPerEntry = SMALL_PAYLOAD;
    private long recordsPerEntry = 1;
    private boolean isMeasured;

    BatchMemory(Setup setup, Replay replay) {
        this.setup = setup;
        this.replay = replay;
        PendingAckLog log = replay.slot().log();
        memory = ReplayMemory.beginAttempt(Budgeted.accountOf(log), log::reserve);
    }

    /**
     * Returns the limit for the payloads of the next read, which must follow. Empty if a batch must be decoded or applied
     * first, and so never while none is held.
     */
    OptionalInt reserveRead() {
        if (!isMeasured && !batches.isEmpty()) {
            return OptionalInt.empty();
        }
        StoreSettings settings = setup.settings();
        long entries = Math.max(1, Math.min(settings.maxBatchEntries(), settings.maxBatchBytes() / payloadPerEntry));
        long each = payloadPerEntry + ReadBudget.ENTRY_BYTES + (recordsPerEntry - 1) * ReadBudget.RECORD_BYTES;
        long held = held();
        long fitting = (memory.reserve(held + entries * each) - held) / each;
        if (fitting < entries && !batches.isEmpty()) {
            return OptionalInt.empty();
        }
        memory.beginRead();
        return OptionalInt.of(
                fitting >= entries ? settings.maxBatchBytes() : (int) Math.max(1, fitting * payloadPerEntry));
    }

    void onRead(LogBatch batch) {
        long entries = batch.entries().size();
        long payloads = 0;
        for (LogEntry entry : batch.entries()) {
            payloads += entry.payload().length;
        }
        if (entries > 0) {
            payloadPerEntry = Math.max(1, payloads / entries);
        }
        batches.put(batch, payloads + entries * ReadBudget.ENTRY_BYTES);
    }

    /** An entry that is decoded to a collection, as a coordinator's is, has that many records. */
    <R> DecodedBatch<R> onDecoded(DecodedBatch<R> batch) {
        int entries = batch.records().size();
        if (entries > 0) {
            long records = 0;
            for (R entry : batch.records()) {
                records += entry instanceof Collection<?> several ? several.size() : 1;
            }
            recordsPerEntry = records / entries;
            isMeasured = true;
            batches.merge(batch.batch(), (records - entries) * ReadBudget.RECORD_BYTES, Long::sum);
        }
        return batch;
    }

    /** Forgets the batches that neither of these has any more. */
    void keep(ReadAhead<?> reads, CurrentBatch<?> target) {
        batches.keySet().removeIf(batch -> !target.holds(batch) && !reads.holds(batch));
        memory.hold(held(), reads.isReading());
    }

    private long held() {
        long bytes = 0;
        for (long ofBatch : batches.values()) {
            bytes += ofBatch;
        }
        return bytes;
    }

    /** Returns to the budget what no batch uses. */
    void releaseUnused() {
        memory.reserve(held());
    }

    void endAttempt() {
        memory.endAttempt();
    }

    /** Other logs can use the room of a read that takes long. Its answer must then find new room. */
    void onWait(ReadDeadline.Wait wait) {
        if (wait != ReadDeadline.Wait.SHORT) {
            releaseUnused();
        }
        if (wait == ReadDeadline.Wait.PARKED) {
            memory.park();
        }
    }

    /** While the target has a batch. A blocked thread must not keep the logs of other threads from their large entries. */
    void watchOverdraft() {
        if (memory.isOverdrawn() && !setup.timers().isTimerActive(Message.Awaited.OVERDRAFT)) {
            setup.startDeadline(Message.Awaited.OVERDRAFT, PATIENCE.multipliedBy(1L + replay.yields()));
        }
    }

    boolean blocksOthers() {
        return memory.blocksOthers();
    }

    /** The batch was withdrawn for other replays. Returns why the attempt ends, which is no failure. */
    AttemptGivenUp yieldToOthers() {
        memory.yieldFor(PATIENCE.multipliedBy(1L << Math.min(MAX_DOUBLINGS, replay.yields())));
        replay.onYielded();
        String why = "the target of log " + setup.logName() + " is busy, and other replays need its memory";
        AttemptGivenUp cause = new AttemptGivenUp(why);
        cause.initCause(new ReplayTargetBusy(why));
        return cause;
    }
}
