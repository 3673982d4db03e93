package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static io.ackrecovery.pulsar.guard.FakeSubscription.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.any;
import static org.mockito.Mockito.anyList;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.util.concurrent.CompletableFuture;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.bookkeeper.mledger.PositionFactory;
import org.apache.bookkeeper.mledger.impl.AckSetStateUtil;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;

class CommitBehindCursorTest {

    private final FakeSubscription log = new FakeSubscription();
    private final Appends guard = new CommitBehindCursor(log, log.guarded, FIRST::equals);

    @Test
    void movesAPassedAcknowledgementAfterItsCommitIsWritten() {
        log.hold(FIRST, 3);
        guard.commit(FIRST, AckType.Cumulative);
        assertThat(log.held.getValue()).isEqualTo(entry(3));

        log.stored.complete(null);

        assertThat(log.held.getValue()).isEqualTo(entry(5));
    }

    @Test
    void leavesATransactionToWhichItDoesNotApply() {
        log.hold(SECOND, 3);
        log.stored.complete(null);

        guard.commit(SECOND, AckType.Cumulative);

        assertThat(log.held.getValue()).isEqualTo(entry(3));
    }

    @Test
    void leavesOneAheadOfTheCursor() {
        log.hold(FIRST, 7);
        log.stored.complete(null);

        guard.commit(FIRST, AckType.Cumulative);

        assertThat(log.held.getValue()).isEqualTo(entry(7));
    }

    @Test
    void dropsAPassedAcknowledgementWhileAConsumerReadsCompactedKeys() {
        readCompactedKeys(true);
        log.hold(FIRST, 3);
        CompletableFuture<Void> commit = guard.commit(FIRST, AckType.Cumulative);
        verify(log.guarded, never()).forgetCumulativeAck(any());

        log.stored.complete(null);

        verify(log.guarded).forgetCumulativeAck(FIRST);
        assertThat(commit.handle((none, failure) -> failure).join())
                .hasCauseInstanceOf(ServiceUnitNotReadyException.class);
        assertThat(log.held.getValue()).isEqualTo(entry(3));
    }

    @Test
    void asksForNoRepetitionWherePulsarConfirmsTheCommit() {
        readCompactedKeys(false);
        log.hold(FIRST, 3);

        assertLeftToPulsar();
    }

    @Test
    void dropsNoPartOfABatchThatTheCursorLacks() {
        readCompactedKeys(true);
        Position part = AckSetStateUtil.createPositionWithAckSet(2, 0, new long[] {0b10});
        ManagedLedger topic = mock();
        when(topic.getPreviousPosition(part)).thenReturn(entry(5));
        when(log.cursor.getManagedLedger()).thenReturn(topic);
        when(log.cursor.getMarkDeletedPosition()).thenReturn(PositionFactory.create(2, -1));
        log.held = MutablePair.of(FIRST, part);

        assertLeftToPulsar();
    }

    private void readCompactedKeys(boolean failsCommit) {
        when(log.cursor.getReadPosition()).thenReturn(entry(1));
        when(log.guarded.failsCommitBehindCursor()).thenReturn(failsCommit);
    }

    private void assertLeftToPulsar() {
        Position held = log.held.getValue();
        log.stored.complete(null);

        assertThat(guard.commit(FIRST, AckType.Cumulative)).isCompleted();

        assertThat(log.held.getValue()).isSameAs(held);
        verify(log.guarded, never()).forgetCumulativeAck(any());
        verify(log.cursor, never()).asyncDelete(anyList(), any(), any());
    }
}
