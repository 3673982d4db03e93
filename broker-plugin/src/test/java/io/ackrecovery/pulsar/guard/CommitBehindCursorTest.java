package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static io.ackrecovery.pulsar.guard.FakeSubscription.entry;
import static org.assertj.core.api.Assertions.assertThat;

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
}
