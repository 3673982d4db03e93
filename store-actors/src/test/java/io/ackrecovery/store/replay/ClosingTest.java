package io.ackrecovery.store.replay;

import static io.ackrecovery.store.replay.StoreDriver.LOG;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.store.replay.Message.Awaited;
import io.ackrecovery.supervisor.RecoveryCommand;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Closes the store in each phase. */
class ClosingTest {

    private final StoreDriver store = StoreDriver.create().write(9);

    @AfterEach
    void assertAllClosed() {
        assertThat(store.logs.openHandles()).isZero();
        assertThat(store.logs.violations()).isEmpty();
    }

    @Test
    void stopsImmediatelyBeforeTheFirstAttempt() {
        store.close();
        assertThat(store.isAlive()).isFalse();
        assertThat(store.logs.calls(LOG, Call.OPEN)).isZero();
    }

    @Test
    void waitsForARunningOpenAndClosesTheLog() {
        Fault.Hold open = Fault.hold();
        store.logs.on(LOG, Call.OPEN, 1, open);
        store.begin().close();
        assertThat(store.isAlive()).isTrue();
        open.release();
        store.run();
        assertThat(store.isAlive()).isFalse();
        assertThat(store.logs.calls(LOG, Call.READ)).isZero();
    }

    @Test
    void stopsWhenARunningOpenFails() {
        Fault.Hold open = Fault.hold();
        store.logs.on(LOG, Call.OPEN, 1, open);
        store.begin().close();
        open.fail(new LogUnavailable("", null));
        store.run();
        assertThat(store.isAlive()).isFalse();
    }

    /** Pulsar 11412: the callback of an open never came. */
    @Test
    void stopsWaitingForAnOpenAfterTheTimeout() {
        store.logs.on(LOG, Call.OPEN, 1, Fault.stall());
        store.begin().close().overdue(Awaited.CLOSE);
        assertThat(store.isAlive()).isFalse();
    }

    @Test
    void closesALogThatOpensAfterTheActorStopped() {
        Fault.Hold open = Fault.hold();
        store.logs.on(LOG, Call.OPEN, 1, open);
        store.begin().stopActor();
        open.release();
        assertThat(store.logs.calls(LOG, Call.CLOSE)).isEqualTo(1);
    }

    @Test
    void closesTheOpenLogWhenTheActorStops() {
        store.begin().stopActor();

        assertThat(store.logs.calls(LOG, Call.CLOSE)).isEqualTo(1);
    }

    @Test
    void appliesNothingAfterAClose() {
        CompletableFuture<Void> held = store.target.hold();
        store.begin().close();
        held.complete(null);
        store.run();
        assertThat(store.isAlive()).isFalse();
        assertThat(store.target.received()).hasSize(3);
    }

    @Test
    void dropsALateRead() {
        Fault.Hold read = Fault.hold();
        store.logs.on(LOG, Call.READ, 1, read);
        store.begin().close();
        read.release();
        store.run();
        assertThat(store.target.received()).isEmpty();
    }

    @Test
    void closesDuringTheOwnershipCheck() {
        store.logs.on(LOG, Call.CONFIRM, 1, Fault.stall());
        store.begin().close();
        assertThat(store.isAlive()).isFalse();
    }

    @Test
    void closesWhileAwaitingAVerdict() {
        store.logs.on(LOG, Call.READ, 1, Fault.fail(new LogUnavailable("", null)));
        store.begin().close();
        assertThat(store.isAlive()).isFalse();
    }

    @Test
    void closesAfterAStop() {
        store.logs.on(LOG, Call.READ, 1, Fault.fail(new LogUnavailable("", null)));
        store.begin().command(new RecoveryCommand.Halt()).close();
        assertThat(store.isAlive()).isFalse();
        assertThat(store.logs.calls(LOG, Call.CLOSE)).isEqualTo(1);
    }

    @Test
    void closesAfterTheReplay() {
        store.begin().close();
        assertThat(store.isAlive()).isFalse();
    }

    @Test
    void stopsWhenTheCloseFails() {
        store.logs.on(LOG, Call.CLOSE, 1, Fault.throwing(new IllegalStateException()));
        store.begin().close();
        assertThat(store.isAlive()).isFalse();
    }

    @Test
    void stopsWaitingForACloseAfterTheTimeout() {
        store.logs.on(LOG, Call.CLOSE, 1, Fault.stall());
        store.begin().close();
        assertThat(store.isAlive()).isTrue();
        store.close().overdue(Awaited.CLOSE);
        assertThat(store.isAlive()).isFalse();
    }

    @Test
    void ignoresAnAttemptWhileClosing() {
        store.logs.on(LOG, Call.CLOSE, 1, Fault.stall());
        store.begin().close().begin();
        assertThat(store.logs.calls(LOG, Call.OPEN)).isEqualTo(1);
    }
}
