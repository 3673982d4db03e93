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
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.LogPosition;
import io.ackrecovery.pulsar.checkpoint.LogSummary.SeekFilter;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.MalformedRecord;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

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
        add(part(A, 1, 0, 0b1100), commit(A), part(B, 1, 4, 0b1011), commit(B));

        assertThat(checkpoint())
                .containsExactly(
                        part(own(1), 1, 0, 0b1100), commit(own(1)), part(own(2), 1, 4, 0b1011), commit(own(2)), END);
    }

    @Test
    void aPositionAfterTheEndOfTheTopicFailsNoOtherCommit() throws Exception {
        add(ack(A, 2_000_000), commit(A), ack(B, 1), commit(B));

        assertThat(checkpoint())
                .containsExactly(ack(own(1), 2_000_000), commit(own(1)), ack(own(2), 1), commit(own(2)), END);
    }

    @Test
    void theReasonForARefusalStays() throws Exception {
        add(ack(A, 1), ack(B, 1), abort(A), commit(B));

        assertThat(checkpoint()).containsExactly(ack(A, 1), ack(B, 1), abort(A), commit(B), END);
    }

    @Test
    void anAbortThatReleasesNothingStays() throws Exception {
        add(part(A, 1, 0, 0b10), abort(A), part(B, 2, 2, 0b10), abort(B));

        assertThat(checkpoint()).containsExactly(part(A, 1, 0, 0b10), abort(A), END);
    }

    @Test
    void aRefusalBecauseOfAnAbortedListIsNotRepeated() throws Exception {
        add(ack(A, 1, 2), ack(B, 1), abort(A), commit(B), ack(C, 2), commit(C));

        assertThat(summary.finish()).isEmpty();
    }

    @Test
    void partsWithoutABatchSizeKeepTheirOrder() throws Exception {
        add(part(A, 1, 0, 0b110), part(B, 1, 0, 0b101), abort(B), abort(A));

        assertThat(checkpoint()).containsExactly(part(A, 1, 0, 0b110), part(B, 1, 0, 0b101), abort(B), abort(A), END);
    }

    @Test
    void aRepeatedMessageStaysBeforeThePartThatCompletesItsBatch() throws Exception {
        add(part(A, 1, 2, 0b01), commit(A), part(B, 1, 2, 0b01), part(C, 1, 2, 0b10), commit(C));

        assertThat(checkpoint()).endsWith(part(B, 1, 2, 0b01), part(C, 1, 2, 0b10), commit(C), END);
    }

    @Test
    void onlyCommittedTransactionsUpToTheDurablePositionAreLeftOut() throws Exception {
        summary = summary(5, SeekFilter.NONE);

        add(ack(A, 4), commit(A), ack(B, 5, 6), commit(B), ack(C, 3));

        assertThat(checkpoint()).containsExactly(ack(own(1), 5, 6), commit(own(1)), ack(C, 3), END);
    }

    @Test
    void aCumulativeAcknowledgementKeepsItsKind() throws Exception {
        add(upTo(A, 5), upTo(B, 9), commitUpTo(A));

        assertThat(checkpoint()).containsExactly(upTo(A, 5), commitUpTo(A), END);
    }

    @Test
    void aCumulativeCommitIsNotRepeatedWhileAnotherAcknowledgementIsOpen() throws Exception {
        add(upTo(A, 5), commitUpTo(A), upTo(B, 9));

        assertThat(summary.finish()).isEmpty();
    }

    @Test
    void aPartOfABatchIsNotRepeatedWhileTheWholeBatchIsHeld() throws Exception {
        add(part(A, 1, 2, 0b10), ack(B, 1), abort(A), ack(B, 1));

        assertThat(summary.finish()).isEmpty();
    }

    @Test
    void anAbortedPartOfAHeldBatchDoesNotPreventARepair() throws Exception {
        summary.dropAbortedPartsOf(Stream.of(new AckedPosition(1, 1)));
        add(part(A, 1, 0, 0b10), abort(A), ack(B, 1));

        assertThat(checkpoint()).containsExactly(ack(B, 1), END);
    }

    @Test
    void anAbortedPartThatHasKeptOutAnotherStillPreventsARepair() throws Exception {
        summary.dropAbortedPartsOf(Stream.of(new AckedPosition(1, 1)));
        add(part(A, 1, 2, 0b10), ack(B, 1, 2), abort(A), commit(B), ack(C, 1));

        assertThat(summary.finish()).isEmpty();
    }

    @Test
    void aSeekRemovesCommittedPositionsFromItsTargetOn() throws Exception {
        FakeCursor cursor = new FakeCursor();
        cursor.markDelete = 3;
        SubscriptionCursor subscription = new SubscriptionCursor(cursor.cursor());
        summary = summary(-1, (at, ack) -> subscription.remaining(ack, subscription.upToFirstGap()));

        add(ack(A, 2, 4), part(A, 5, 2, 0b10), commit(A), upTo(B, 8), commitUpTo(B), ack(C, 9));

        assertThat(summary.hasUndone()).isTrue();
        assertThat(checkpoint())
                .containsExactly(ack(own(1), 2), commit(own(1)), upTo(B, 3), commitUpTo(B), ack(C, 9), END);
    }

    @Test
    void aLargeTransactionSpansSmallEntriesWithOneCommit() throws Exception {
        for (int message = 0; message < 2_000; message++) {
            BitSet others = new BitSet();
            others.set(0, 2_000);
            others.clear(message);
            add(part(A, 1, 2_000, others.toLongArray()));
        }
        add(commit(A));

        List<byte[]> entries = summary.finish().orElseThrow();

        assertThat(entries).hasSizeGreaterThan(4).allMatch(entry -> entry.length < CheckpointEntries.ENTRY_BYTES + 20);
        assertThat(decode(entries)).hasSize(2_002).endsWith(commit(own(1)), END);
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
        return new LogSummary(new TopicPosition(1, durable), new TopicPosition(1, 1_000_000), seek, 1 << 20);
    }

    private void commitEach(int from, int to) throws MalformedRecord {
        for (int entry = from; entry < to; entry++) {
            add(ack(txn(entry), entry), commit(txn(entry)));
        }
    }

    private void add(PendingAckRecord... records) throws MalformedRecord {
        for (PendingAckRecord record : records) {
            summary.add(new LogEntry(new LogPosition(7, 0), PendingAckRecordFormat.encode(record)));
        }
    }

    private List<PendingAckRecord> checkpoint() throws MalformedRecord {
        return decode(summary.finish().orElseThrow());
    }
}
