package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static io.ackrecovery.pulsar.guard.FakeSubscription.entry;
import static org.assertj.core.api.Assertions.assertThat;

import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;

class LoggedRefusalTest {

    private final FakeSubscription log = new FakeSubscription();
    private final Appends guard = new LoggedRefusal(log, log.guarded);

    @Test
    void writesOnlyWhatTheHandleCanAccept() {
        assertThat(guard.cumulativeAck(SECOND, entry(5))).isCompleted();
        log.hold(FIRST, 7);
        assertThat(guard.cumulativeAck(SECOND, entry(9))).isCompleted();
        guard.cumulativeAck(FIRST, entry(9));

        assertThat(log.written).containsExactly("ack 1");
    }

    @Test
    void writesWhileAnAbortIsOnItsWayToTheNewHolder() {
        guard.abort(FIRST, AckType.Cumulative);
        log.hold(FIRST, 7);

        guard.cumulativeAck(SECOND, entry(9));
        log.stored.complete(null);
        guard.cumulativeAck(SECOND, entry(10));

        assertThat(log.written).containsExactly("abort 1", "ack 2", "ack 2");
    }

    @Test
    void writesWhileTheHolderIsEnding() {
        log.hold(FIRST, 7);
        guard.commit(FIRST, AckType.Cumulative);

        guard.cumulativeAck(SECOND, entry(9));

        assertThat(log.written).containsExactly("commit 1", "ack 2");
    }
}
