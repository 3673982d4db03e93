package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static io.ackrecovery.pulsar.guard.FakeSubscription.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;

import java.time.Duration;
import java.util.List;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;

class LateAckTest {

    private final FakeSubscription log = new FakeSubscription();
    private final Appends guard = new LateAck(log, log.guarded, FakeSubscription.noAborts());

    @Test
    void anAcknowledgementAfterItsAbortIsReleasedAndNotWritten() {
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

        log.stored.complete(null);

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
