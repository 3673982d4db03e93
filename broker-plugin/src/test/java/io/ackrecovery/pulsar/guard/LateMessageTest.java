package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import java.util.List;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LateMessageTest {

    private final TopicTransactionBuffer buffer = mock();
    private final LateMessage guard = new LateMessage(buffer, FakeSubscription.noAborts());

    @BeforeEach
    void recover() {
        when(buffer.getTransactionBufferFuture()).thenReturn(completedFuture(null));
    }

    @Test
    void repeatsAnAbortWithoutAMarkerOnce() {
        guard.abort(FIRST, () -> completedFuture(null));

        List.of(SECOND, FIRST, FIRST).forEach(guard::onStored);

        verify(buffer).abortTxn(FIRST, Long.MIN_VALUE);
        verify(buffer, never()).abortTxn(SECOND, Long.MIN_VALUE);
    }

    @Test
    void leavesAnAbortWithAMarkerToPulsar() {
        when(buffer.checkIfReady()).thenReturn(true);
        guard.abort(FIRST, () -> completedFuture(null));

        guard.onStored(FIRST);

        verify(buffer, never()).abortTxn(FIRST, Long.MIN_VALUE);
    }
}
