package io.ackrecovery.pulsar.guard;

import static io.ackrecovery.pulsar.guard.FakeSubscription.FIRST;
import static io.ackrecovery.pulsar.guard.FakeSubscription.SECOND;
import static io.ackrecovery.pulsar.guard.FakeSubscription.entry;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pulsar.broker.service.BrokerServiceException.ServiceUnitNotReadyException;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandAck.AckType;
import org.junit.jupiter.api.Test;

class RepeatedEndTest {

    private final AtomicLong nanos = new AtomicLong();
    private final FakeSubscription log = new FakeSubscription();
    private final Appends guard = new RepeatedEnd(log, log.guarded, Duration.ofNanos(10), nanos::get);

    @Test
    void aSecondCommitIsRefusedWhileTheFirstIsWritten() {
        log.hold(FIRST, 7);
        guard.commit(FIRST, AckType.Cumulative);

        assertThat(guard.commit(FIRST, AckType.Cumulative)).isCompletedExceptionally();
        assertThat(guard.abort(FIRST, AckType.Cumulative)).isCompletedExceptionally();
        assertThat(log.written).containsExactly("commit 1");
    }

    @Test
    void aSecondAbortSharesTheWriteOfTheFirst() {
        log.hold(FIRST, 7);
        guard.abort(FIRST, AckType.Cumulative).thenRun(() -> log.held = null);
        CompletableFuture<?> inOldHandle =
                guard.abort(FIRST, AckType.Cumulative).thenApply(none -> log.held.getKey());
        CompletableFuture<?> inFixedHandle =
                guard.abort(FIRST, AckType.Cumulative).thenRun(() -> {});
        assertThat(inFixedHandle).isNotDone();

        log.stored.complete(null);

        assertThat(inFixedHandle).isCompleted();
        assertThat(inOldHandle)
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ServiceUnitNotReadyException.class);
        assertThat(log.written).containsExactly("abort 1");
    }

    @Test
    void aStaleCommitDoesNotEndTheNextHolder() {
        log.hold(SECOND, 7);

        assertThat(guard.commit(FIRST, AckType.Cumulative))
                .failsWithin(Duration.ZERO)
                .withThrowableThat()
                .withCauseInstanceOf(ServiceUnitNotReadyException.class);
        assertThat(log.written).isEmpty();
    }

    @Test
    void requestsWaitForTheMarkDeletePositionUntilTheTimeout() {
        log.hold(FIRST, 7);
        log.stored.complete(null);
        guard.commit(FIRST, AckType.Cumulative);

        CompletableFuture<Void> next = guard.cumulativeAck(SECOND, entry(9));
        assertThat(guard.commit(FIRST, AckType.Cumulative)).isCompletedExceptionally();
        assertThat(log.written).containsExactly("commit 1");

        nanos.set(10);
        log.timers.remove().run();
        assertThat(next).isCompleted();
        assertThat(guard.commit(FIRST, AckType.Cumulative)).isCompleted();
    }

    @Test
    void nothingWaitsForAPositionThatTheCursorRefuses() {
        log.hold(FIRST, 3);
        log.stored.complete(null);
        guard.commit(FIRST, AckType.Cumulative);

        assertThat(guard.cumulativeAck(SECOND, entry(9))).isCompleted();
    }

    @Test
    void waitingAcknowledgementsShareATimerAndKeepTheirOrder() {
        log.hold(FIRST, 7);
        log.stored.complete(null);
        guard.commit(FIRST, AckType.Cumulative);
        guard.cumulativeAck(SECOND, entry(8));
        guard.cumulativeAck(SECOND, entry(9));
        log.timers.remove().run();
        log.held = null;
        guard.cumulativeAck(new TxnID(0, 3), entry(10));

        log.timers.remove().run();

        assertThat(log.written).containsExactly("commit 1", "ack 2", "ack 2", "ack 3");
        assertThat(log.timers).isEmpty();
    }

    @Test
    void theHolderAndOtherTransactionsDoNotWaitForEachOther() {
        log.hold(FIRST, 7);

        guard.abort(SECOND, AckType.Cumulative);
        guard.commit(FIRST, AckType.Cumulative);
        guard.abort(SECOND, AckType.Cumulative);

        assertThat(log.written).containsExactly("abort 2", "commit 1", "abort 2");
    }
}
