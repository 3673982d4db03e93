package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static io.ackrecovery.pulsar.guard.FakeSubscription.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.time.Duration;
import java.util.List;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;

class LateAckTest {

    private final FakeSubscription log = new FakeSubscription();
    private final Appends guard = new LateAck(log, log.guarded, FakeSubscription.noAborts(), true);

    @Test
    void anAcknowledgementAfterItsAbortIsReleasedAndNotWritten() {
        when(log.guarded.mayHold(any())).thenReturn(true);
        log.stored.complete(null);
        guard.abort(FIRST, AckType.Individual);

        guard.individualAck(FIRST, List.of());
        guard.individualAck(SECOND, List.of());

        assertThat(log.written).containsExactly("abort 1", "ack 2");
        verify(log.guarded).abortAgain(FIRST);
        verify(log.guarded, never()).abortAgain(SECOND);
    }

    @Test
    void anAbortDuringTheWriteIsRepeatedAfterIt() {
        guard.cumulativeAck(FIRST, entry(7));
        guard.abort(FIRST, AckType.Individual);
        verify(log.guarded, never()).abortAgain(FIRST);
        log.hold(FIRST, 7);

        log.stored.complete(null);

        verify(log.guarded).abortAgain(FIRST);
    }

    @Test
    void theAbortsOfOneTransactionHavePausesThatDoubleAndEnd() {
        when(log.guarded.mayHold(FIRST)).thenReturn(true);
        guard.abort(FIRST, AckType.Individual);

        for (int i = 0; i < 10; i++) {
            guard.individualAck(FIRST, List.of());
        }
        log.timers.remove().run();
        log.timers.remove().run();

        verify(log.guarded, times(2)).abortAgain(FIRST);
        assertThat(log.pauses).containsExactly(Duration.ofSeconds(1), Duration.ofSeconds(2));
    }

    @Test
    void aRefusedAcknowledgementCausesNoAbort() {
        log.hold(SECOND, 7);
        guard.abort(FIRST, AckType.Cumulative);

        guard.cumulativeAck(FIRST, entry(9));
        guard.individualAck(FIRST, List.of());

        verify(log.guarded, never()).abortAgain(FIRST);
    }

    @Test
    void messagesThatTheDispatcherMayHaveSkippedAreNotReleasedWithoutARedelivery() {
        when(log.guarded.redeliversAll()).thenReturn(true);
        when(log.guarded.mayHold(FIRST)).thenReturn(true);
        log.stored.complete(null);
        guard.abort(FIRST, AckType.Individual);

        guard.individualAck(FIRST, List.of()).thenAccept(none -> {});

        verify(log.guarded, never()).forget(FIRST);
        verify(log.guarded).abortAgain(FIRST);
    }

    @Test
    void doesNotLockTheDispatcherIfAbortsLockTheHandleFirst() {
        Appends alone = new LateAck(log, log.guarded, FakeSubscription.noAborts(), false);
        when(log.guarded.redeliversAll()).thenReturn(true);
        when(log.guarded.mayHold(FIRST)).thenReturn(true);
        log.stored.complete(null);
        alone.abort(FIRST, AckType.Individual);

        alone.individualAck(FIRST, List.of()).thenAccept(none -> {});

        verify(log.guarded, never()).withDispatcherLocked(any());
        verify(log.guarded).abortAgain(FIRST);
    }

    @Test
    void anAbortOfTheWrongTypeMustBeRepeated() {
        log.hold(FIRST, 7);

        assertThat(guard.abort(FIRST, AckType.Individual))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ServiceUnitNotReadyException.class);
    }
}
