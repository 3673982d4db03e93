package io.ackrecovery.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.operations.advice.StockRisk;
import io.ackrecovery.store.record.AckType;
import io.ackrecovery.store.record.AckedPosition;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecord.Abort;
import io.ackrecovery.store.record.PendingAckRecord.Commit;
import io.ackrecovery.store.record.PendingAckRecord.CumulativeAck;
import io.ackrecovery.store.record.PendingAckRecord.IndividualAck;
import io.ackrecovery.store.record.TopicPosition;
import io.ackrecovery.store.record.TxnId;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class StockReplayTest {

    private static final TxnId A = new TxnId(0, 1);
    private static final TxnId B = new TxnId(0, 2);
    private static final AckedPosition PASSED = new AckedPosition(5, 3, 4, new long[] {0b1100});
    private static final AckedPosition PART = new AckedPosition(5, 4, 4, new long[] {0b1100});
    private static final AckedPosition WHOLE = new AckedPosition(5, 4);

    @Test
    void aCumulativeAcknowledgementInABatchCountsUntilItIsAbortedOrCompleted() {
        assertThat(risks(new CumulativeAck(A, PART))).containsOnly(StockRisk.WIDENED_ACK);
        assertThat(risks(new CumulativeAck(A, PART), commit(A))).containsOnly(StockRisk.WIDENED_ACK);
        assertThat(risks(new CumulativeAck(A, PART), new Abort(A, AckType.CUMULATIVE)))
                .isEmpty();
        assertThat(risks(new CumulativeAck(A, PART), commit(A), new CumulativeAck(B, WHOLE), commit(B)))
                .isEmpty();
        assertThat(risks(new CumulativeAck(A, PASSED), commit(A))).isEmpty();
    }

    /** The replay commits the widened acknowledgement before the open one can abort. */
    @Test
    void anOpenAcknowledgementDoesNotCompleteTheBatch() {
        assertThat(risks(new CumulativeAck(A, PART), commit(A), new CumulativeAck(B, WHOLE)))
                .containsOnly(StockRisk.WIDENED_ACK);
    }

    @Test
    void twoCumulativeAcknowledgementsAtOnceMeanThatOneWasRefused() {
        assertThat(risks(new CumulativeAck(A, WHOLE), new CumulativeAck(B, WHOLE), commit(B)))
                .containsOnly(StockRisk.REFUSED_ACK);
    }

    @Test
    void aRefusalCountsAfterTheAcceptedAcknowledgementIsPassedOrTrimmed() {
        CumulativeAck accepted = new CumulativeAck(A, PASSED);
        CumulativeAck other = new CumulativeAck(B, WHOLE);

        assertThat(risks(accepted, other, commit(A))).containsOnly(StockRisk.REFUSED_ACK);
        assertThat(risks(other, commit(A))).containsOnly(StockRisk.REFUSED_ACK);
        assertThat(risks(accepted, commit(A), other)).isEmpty();
    }

    @Test
    void onlyACumulativeAbortDropsTheAcknowledgementOfAnotherTransaction() {
        CumulativeAck held = new CumulativeAck(B, WHOLE);

        assertThat(risks(held, new Abort(A, AckType.CUMULATIVE))).containsOnly(StockRisk.REFUSED_ACK);
        assertThat(risks(held, new Abort(A, AckType.INDIVIDUAL))).isEmpty();
    }

    @Test
    void aPartOfABatchCountsOnlyWhileTheBatchIsHeldWhole() {
        IndividualAck whole = new IndividualAck(A, List.of(WHOLE));
        IndividualAck part = new IndividualAck(B, List.of(PART));

        assertThat(risks(whole, part)).containsOnly(StockRisk.PART_OF_HELD_BATCH);
        assertThat(risks(whole, new Abort(A, AckType.INDIVIDUAL), part)).isEmpty();
    }

    private static Commit commit(TxnId transaction) {
        return new Commit(transaction, AckType.CUMULATIVE);
    }

    private static Set<StockRisk> risks(PendingAckRecord... records) {
        StockReplay replay = new StockReplay(new TopicPosition(5, 3));
        List.of(records).forEach(replay::apply);
        return replay.risks();
    }
}
