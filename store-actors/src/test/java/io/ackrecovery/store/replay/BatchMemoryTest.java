package io.ackrecovery.store.replay;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.ForwardingLog;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogRead;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.ReadState;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The actor with a log that has little room for its batches. */
class BatchMemoryTest {

    private static final int ENTRIES = 100;

    private final List<Integer> batchSizes = new ArrayList<>();
    private final List<LogPosition> applied = new ArrayList<>();
    private final CompletableFuture<Void> targetWorks = new CompletableFuture<>();
    private final StoreDriver store = StoreDriver.create(
            "max-batch-entries = 10",
            new Target(),
            logs -> (name, abandoned) -> logs.open(name, abandoned).thenApply(Budgeted::new));

    private long room = Long.MAX_VALUE;
    private long reserved;
    private int recordsPerEntry = 1;

    private static final ReadState AT_SILENT_BOOKIE = new ReadState() {
        @Override
        public Optional<String> awaitedStorage() {
            return Optional.of("silent bookie");
        }
    };

    private final class Budgeted extends ForwardingLog {
        Budgeted(PendingAckLog log) {
            super(log);
        }

        @Override
        public long reserve(long bytes) {
            reserved = Math.min(room, bytes);
            return reserved;
        }

        @Override
        public CompletionStage<LogBatch> read(LogPosition from, int maxEntries, int maxBytes) {
            return LogRead.of(log.read(from, maxEntries, maxBytes), AT_SILENT_BOOKIE)
                    .thenApply(batch -> {
                        batchSizes.add(batch.entries().size());
                        return batch;
                    });
        }
    }

    private final class Target implements RecordHandler<List<LogPosition>> {
        @Override
        public Decoder<List<LogPosition>> decoder() {
            return entry -> Collections.nCopies(recordsPerEntry, entry.position());
        }

        @Override
        public CompletionStage<Void> apply(List<List<LogPosition>> entries) {
            entries.forEach(records -> applied.add(records.get(0)));
            return targetWorks;
        }
    }

    @BeforeEach
    void writeLog() {
        IntStream.range(0, ENTRIES).forEach(entry -> store.write(new byte[1_000]));
    }

    @ParameterizedTest(name = "{0} bytes, {1} records per entry")
    @CsvSource({
        "1000000, 1, 3, 10",
        "30000, 1, 2, 10",
        "15000, 1, 1, 10",
        "6000, 1, 1, 5",
        "30000, 60, 1, 4",
        "0, 1, 1, 1"
    })
    void holdsWhatFitsAndAlwaysReachesTheEnd(long bytes, int records, int heldBatches, int entriesPerBatch) {
        room = bytes;
        recordsPerEntry = records;
        store.begin();
        assertThat(batchSizes).hasSize(heldBatches);

        targetWorks.complete(null);
        store.run().recovered();
        assertThat(batchSizes.get(3)).isEqualTo(entriesPerBatch);
        assertThat(applied).isEqualTo(store.written());
        assertThat(reserved).isZero();
    }

    @Test
    void aReadFromASilentBookieReturnsItsRoom() {
        store.logs.on(StoreDriver.LOG, Call.READ, 1, Fault.stall());
        store.begin();
        assertThat(reserved).isPositive();

        store.overdue(Message.Awaited.WAIT_REPORT);
        assertThat(reserved).isZero();
    }

    @Test
    void aFailedAttemptHoldsNothing() {
        store.begin();
        assertThat(reserved).isGreaterThan(30_000);

        targetWorks.completeExceptionally(new IllegalStateException());
        store.run().failed();
        assertThat(reserved).isZero();
    }
}
