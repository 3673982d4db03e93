package io.ackrecovery.pulsar.checkpoint;

import static io.ackrecovery.pulsar.checkpoint.TestRecords.END;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.abort;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.ack;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.commit;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.commitUpTo;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.decode;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.own;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.part;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.txn;
import static io.ackrecovery.pulsar.checkpoint.TestRecords.upTo;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.addAfterSeek;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.addAll;
import static io.ackrecovery.pulsar.checkpoint.TestSummaries.seekFilter;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;

import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.TxnId;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class LogSummaryTest {
    private static final TxnId A = txn(1);
    private static final TxnId B = txn(2);
    private static final TxnId C = txn(3);

    private LogSummary summary = summary(-1, SeekFilter.NONE);

    @Test
    void committedListsShareACommitAndAbortedOnesAreLeftOut() throws Exception {
        add(ack(txn(9), 9), ack(A, 1, 2), ack(B, 3), ack(C, 4), commit(A), abort(B), commit(C));

        assertThat(checkpoint())
                .containsExactly(ack(own(1), 1, 2), ack(own(1), 4), commit(own(1)), ack(txn(9), 9), END);
    }

    @Test
    void partsOfBatchesKeepTheirCommitAndTheirBatchSize() throws Exception {
        add(part(A, 1, 0, 0b1100), commit(A), part(B, 2, 4, 0b1011), commit(B));

        assertThat(checkpoint())
                .containsExactly(
                        part(own(1), 1, 0, 0b1100), commit(own(1)), part(own(2), 2, 4, 0b1011), commit(own(2)), END);
    }

    @Test
    void aPositionAfterTheEndOfTheTopicFailsNoOtherCommit() throws Exception {
        add(ack(A, 2_000_000), commit(A), ack(B, 1), commit(B));

        assertThat(checkpoint())
                .containsExactly(ack(own(1), 2_000_000), commit(own(1)), ack(own(2), 1), commit(own(2)), END);
    }

    @Test
    void aRefusedTransactionThatAbortsIsLeftOut() throws Exception {
        add(ack(A, 1), ack(B, 1), abort(B), commit(A));

        assertThat(checkpoint()).containsExactly(ack(own(1), 1), commit(own(1)), END);
    }

    @Test
    void anAbortedPartCanBeCommittedByTheNextTransaction() throws Exception {
        add(part(A, 1, 2, 0b10), abort(A), part(B, 1, 2, 0b10), commit(B));

        assertThat(checkpoint()).containsExactly(part(own(1), 1, 2, 0b10), commit(own(1)), END);
    }

    @ParameterizedTest
    @MethodSource
    void aLogThatASecondReplayCouldChangeGetsNoCheckpoint(List<PendingAckRecord> log) throws Exception {
        addAll(summary, log);

        assertThat(summary.finish()).isEmpty();
    }

    static Stream<Named<List<PendingAckRecord>>> aLogThatASecondReplayCouldChangeGetsNoCheckpoint() {
        return Stream.of(
                named("commit after a refusal", List.of(ack(A, 1), ack(B, 1), abort(A), commit(B))),
                named("open after a refusal", List.of(ack(A, 1), commit(A), ack(B, 1))),
                named("refused by itself", List.of(ack(A, 1, 2), ack(A, 1))),
                named("refused part", List.of(part(A, 1, 2, 0b10), part(B, 1, 2, 0b10), abort(B))),
                named("abort without a batch size", List.of(part(A, 1, 0, 0b10), abort(A))),
                named("two batch sizes", List.of(part(A, 1, 0, 0b10), part(B, 1, 2, 0b01))),
                named("two cumulative", List.of(upTo(A, 5), upTo(B, 9), commitUpTo(A))),
                named("both types", List.of(upTo(A, 5), commitUpTo(A), ack(B, 9))));
    }

    @Test
    void onlyCommittedTransactionsUpToTheDurablePositionAreLeftOut() throws Exception {
        summary = summary(5, SeekFilter.NONE);

        add(ack(A, 4), commit(A), ack(B, 5, 6), commit(B), ack(C, 3));

        assertThat(checkpoint()).containsExactly(ack(own(1), 5, 6), commit(own(1)), ack(C, 3), END);
    }

    @Test
    void aCumulativeAcknowledgementKeepsItsKind() throws Exception {
        add(upTo(A, 5), commitUpTo(A));

        assertThat(checkpoint()).containsExactly(upTo(A, 5), commitUpTo(A), END);
    }

    @Test
    void aCumulativeCommitIsNotRepeatedWhileAnotherAcknowledgementIsOpen() throws Exception {
        add(upTo(A, 5), commitUpTo(A), upTo(B, 9));

        assertThat(summary.finish()).isEmpty();
    }

    @Test
    void aRepairLeavesOutAnAbortedListThatOnlyAnUndoneCommitHasKeptOut() throws Exception {
        StockHandle handle = seekToStartAfter(ack(A, 1), commit(A), ack(B, 1, 2), ack(C, 2), abort(B));

        summary.dropRefused(handle);

        assertThat(checkpoint()).containsExactly(ack(C, 2), END);
    }

    @Test
    void aRepairWritesEachHeldMessageOnce() throws Exception {
        StockHandle handle = seekToStartAfter(
                ack(A, 2), commit(A), part(B, 1, 3, 0b110), part(B, 1, 3, 0b110), part(B, 1, 3, 0b101));

        summary.dropRefused(handle);

        assertThat(checkpoint()).containsExactly(part(B, 1, 3, 0b110), part(B, 1, 3, 0b101), END);
    }

    @Test
    void aWrongBatchSizeDoesNotEnlargeARepair() throws Exception {
        PendingAckRecord first = part(B, 1, 1_000, ~0b01);
        PendingAckRecord second = part(B, 1, 1_000, ~0b10);
        StockHandle handle = seekToStartAfter(ack(A, 2), commit(A), first, second);

        summary.dropRefused(handle);

        assertThat(checkpoint()).containsExactly(first, second, END);
    }

    @Test
    void aSeekRemovesCommittedPositionsFromItsTargetOn() throws Exception {
        FakeCursor cursor = new FakeCursor();
        cursor.markDelete = 3;
        SubscriptionCursor subscription = new SubscriptionCursor(cursor.cursor());
        summary = summary(-1, seekFilter(subscription));

        add(ack(A, 2, 4), part(A, 5, 2, 0b10), commit(A), upTo(B, 8), commitUpTo(B), ack(C, 9));

        assertThat(summary.hasUndone()).isTrue();
        assertThat(checkpoint())
                .containsExactly(ack(own(1), 2), commit(own(1)), upTo(B, 3), commitUpTo(B), ack(C, 9), END);
    }

    @Test
    void aLargeTransactionStaysInOneEntry() throws Exception {
        add(eachMessageOfABatch(1_000));

        List<byte[]> entries = summary.finish().orElseThrow();

        assertThat(decode(entries.subList(0, 1))).hasSize(1_001).endsWith(commit(own(1)));
    }

    @Test
    void onlyARepairSplitsATransactionThatExceedsAnEntry() throws Exception {
        add(eachMessageOfABatch(3_000));
        assertThat(summary.finish()).isEmpty();

        seekToStartAfter(ack(B, 2), commit(B));
        addAfterSeek(summary, List.of(eachMessageOfABatch(3_000)));
        List<byte[]> entries = summary.finish().orElseThrow();

        assertThat(entries).allMatch(entry -> entry.length < CheckpointEntries.ENTRY_BYTES + 20);
        assertThat(decode(entries)).hasSize(3_002).endsWith(commit(own(1)), END);
    }

    @Test
    void theNextCheckpointPaysOnlyAfterAsMuchGrowth() throws Exception {
        commitEach(0, 10_000);
        assertThat(summary.pays()).isTrue();
        List<PendingAckRecord> first = checkpoint();
        summary = summary(-1, SeekFilter.NONE);
        add(first.toArray(PendingAckRecord[]::new));

        commitEach(10_000, 12_000);
        assertThat(summary.pays()).isFalse();

        commitEach(12_000, 20_000);
        assertThat(summary.pays()).isTrue();
    }

    private static LogSummary summary(long durable, SeekFilter seek) {
        return TestSummaries.summary(durable, seek, 1 << 20);
    }

    private StockHandle seekToStartAfter(PendingAckRecord... records) throws Exception {
        FakeCursor cursor = new FakeCursor();
        StockHandle handle = new StockHandle(cursor);
        handle.replay(List.of(records));
        cursor.seek(0);
        summary = summary(-1, seekFilter(new SubscriptionCursor(cursor.cursor())));
        add(records);
        return handle;
    }

    private static PendingAckRecord[] eachMessageOfABatch(int size) {
        PendingAckRecord[] records = new PendingAckRecord[size + 1];
        for (int message = 0; message < size; message++) {
            BitSet others = new BitSet();
            others.set(0, size);
            others.clear(message);
            records[message] = part(A, 1, size, others.toLongArray());
        }
        records[size] = commit(A);
        return records;
    }

    private void commitEach(int from, int to) throws MalformedRecord {
        for (int entry = from; entry < to; entry++) {
            add(ack(txn(entry), entry), commit(txn(entry)));
        }
    }

    private void add(PendingAckRecord... records) throws MalformedRecord {
        addAll(summary, List.of(records));
    }

    private List<PendingAckRecord> checkpoint() throws MalformedRecord {
        return decode(summary.finish().orElseThrow());
    }
}
