package io.ackrecovery.store.replay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.ApprovedGaps;
import io.ackrecovery.log.LogBatch;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.PendingAckLog;
import io.ackrecovery.log.memory.InMemoryLogs;
import java.util.Arrays;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the results of reads against the contract of the log. */
class ReadAheadTest {

    private ReadAhead<LogEntry> reads;
    private long ledger;

    @BeforeEach
    void startReadingAtTheThirdOfTenEntries() {
        InMemoryLogs logs = new InMemoryLogs();
        for (int i = 0; i < 10; i++) {
            ledger = logs.append("log", new byte[1]).ledgerId();
        }
        PendingAckLog log = logs.open("log", Set.of()).toCompletableFuture().getNow(null);
        Replay replay = new Replay(null, new SuspectEntry(10), ApprovedGaps.NONE, ApprovedGaps.NONE);
        replay.opened(log);
        replay.continueFrom(at(2));
        reads = new ReadAhead<>(replay, StoreSettings.create(ConfigFactory.load()), ReadAheadTest::decoded);
        reads.beginRead();
    }

    @Test
    void acceptsTheNextEntries() {
        reads.add(batch(5, 2, 3, 4));
        assertThat(reads.from()).isEqualTo(at(5));
        assertThat(reads.atEnd()).isFalse();
    }

    @Test
    void isAtTheEndAfterTheLastEntry() {
        reads.add(batch(10, 8, 9));
        assertThat(reads.atEnd()).isTrue();
    }

    /** Pulsar 26368: the log has no more entries before its reported end; Pulsar then waits forever. */
    @Test
    void isAtTheEndAfterAnEmptyBatchWithoutProgress() {
        reads.add(batch(2));
        assertThat(reads.atEnd()).isTrue();
        assertThat(reads.wantsMore()).isFalse();
    }

    @Test
    void continuesAfterAnEmptyBatchThatAdvances() {
        reads.add(batch(7));
        assertThat(reads.from()).isEqualTo(at(7));
        assertThat(reads.atEnd()).isFalse();
    }

    @Test
    void rejectsAnEntryBeforeTheRequestedPosition() {
        assertThatIllegalStateException()
                .isThrownBy(() -> reads.add(batch(5, 1, 2)))
                .withMessage("read from %s returned %s after %s", at(2), at(1), LogPosition.EARLIEST);
    }

    @Test
    void rejectsADuplicateEntry() {
        assertThatIllegalStateException().isThrownBy(() -> reads.add(batch(5, 2, 2)));
    }

    @Test
    void rejectsEntriesOutOfOrder() {
        assertThatIllegalStateException().isThrownBy(() -> reads.add(batch(5, 3, 2)));
    }

    @Test
    void rejectsANextPositionBeforeTheLastEntry() {
        assertThatIllegalStateException().isThrownBy(() -> reads.add(batch(3, 2, 3)));
    }

    @Test
    void rejectsMoreEntriesThanRequested() {
        LogEntry[] entries = new LogEntry[1001];
        Arrays.setAll(entries, i -> new LogEntry(at(2 + i), new byte[1]));
        assertThatIllegalStateException()
                .isThrownBy(() -> reads.add(new LogBatch(Arrays.asList(entries), at(5000))))
                .withMessage("read of 1000 entries returned 1001");
    }

    @Test
    void countsDecodedAndUndecodedBatches() {
        reads.endRead();
        reads.add(batch(3, 2));
        reads.decode();
        assertThat(reads.wantsMore()).isTrue();
        reads.add(batch(4, 3));
        assertThat(reads.wantsMore()).isFalse();

        assertThat(reads.poll().next()).isEqualTo(at(3));
        assertThat(reads.poll().next()).isEqualTo(at(4));
        assertThat(reads.isEmpty()).isTrue();
    }

    @Test
    void discardsDecodedAndUndecodedBatches() {
        reads.add(batch(3, 2));
        reads.decode();
        reads.add(batch(4, 3));

        reads.discard();

        assertThat(reads.poll()).isNull();
    }

    private static DecodedBatch<LogEntry> decoded(LogBatch batch) {
        return new DecodedBatch<>(batch, batch.entries(), batch.next(), null);
    }

    private LogBatch batch(int next, int... entries) {
        return new LogBatch(
                Arrays.stream(entries)
                        .mapToObj(entry -> new LogEntry(at(entry), new byte[1]))
                        .toList(),
                at(next));
    }

    private LogPosition at(int entry) {
        return new LogPosition(ledger, entry);
    }
}
