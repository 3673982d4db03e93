package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class IgnoredAbortTest {

    private final TopicTransactionBuffer buffer = mock();
    private final IgnoredAbort guard = new IgnoredAbort(buffer, "orders");

    @BeforeEach
    void recover() {
        when(buffer.getTransactionBufferFuture()).thenReturn(completedFuture(null));
    }

    @Test
    void succeedsInAReadyBuffer() {
        when(buffer.checkIfReady()).thenReturn(true);

        assertThat(guard.abort(FIRST, () -> completedFuture(null))).isCompleted();
    }

    @Test
    void failsDuringTheFirstSnapshotOnlyIfAMessageWaits() {
        when(buffer.checkIfFirstSnapshotting()).thenReturn(true);
        guard.onAppend(FIRST, new CompletableFuture<>());

        assertThat(guard.abort(SECOND, () -> completedFuture(null))).isCompleted();
        assertThat(guard.abort(FIRST, () -> completedFuture(null)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ServiceUnitNotReadyException.class);
    }

    @Test
    void failsIfTheBufferClosesMeanwhile() {
        when(buffer.checkIfReady()).thenReturn(true);
        when(buffer.checkIfClosed()).thenReturn(true);

        assertThat(guard.abort(FIRST, () -> completedFuture(null)))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ServiceUnitNotReadyException.class);
    }
}
