package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.when;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.broker.service.Dispatcher;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;

class AbortDeadlockTest {

    private final FakeSubscription log = new FakeSubscription();
    private final Appends guard = new AbortDeadlock(log, log.guarded);

    @Test
    void theCallbackHasBothLocksWhetherItIsAddedBeforeOrAfterTheWrite() {
        PersistentSubscription owner = log.guarded.owner();
        Dispatcher dispatcher = mock();
        when(owner.getDispatcher()).thenReturn(dispatcher);
        List<Boolean> locked = new ArrayList<>();
        Runnable abort = () -> guard.abort(FIRST, AckType.Individual)
                .thenAccept(none -> locked.add(Thread.holdsLock(owner) && Thread.holdsLock(dispatcher)));

        abort.run();
        log.stored.complete(null);
        abort.run();

        assertThat(locked).containsExactly(true, true);
    }

    @Test
    void aFailedWriteReachesTheHandle() {
        log.stored.completeExceptionally(new IOException());

        assertThat(guard.abort(FIRST, AckType.Individual)).isCompletedExceptionally();
    }
}
