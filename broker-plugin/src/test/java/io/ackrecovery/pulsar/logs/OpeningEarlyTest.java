package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.ArgumentMatchers.any;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ackrecovery.pulsar.logs.BrokerLog.Command;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerExpired;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerKey;
import io.ackrecovery.pulsar.logs.LoadRequest.OpenLog;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.PendingAckRecovery;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.PostStop;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How the actor of a log orders an early open and the loads around it. */
class OpeningEarlyTest {

    private final LoadRequest load = mock(LoadRequest.class);
    private final EarlyOpen early = mock(EarlyOpen.class);
    private final OpenLog open = mock(OpenLog.class);
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final CompletableFuture<OpenLog> handed = new CompletableFuture<>();
    private final TestInbox<BrokerLogs.Command> parent = TestInbox.create();
    private final BehaviorTestKit<Command> log =
            BehaviorTestKit.create(BrokerLog.create(UnloadingTest.shared(parent.getRef()), "log", Unloaded::enter));

    @BeforeEach
    void stub() {
        when(load.calls()).thenReturn(new OwnerCalls("log", Runnable::run));
        when(load.prepare())
                .thenReturn(CompletableFuture.completedFuture(Optional.of(any -> new CompletableFuture<>())));
        when(load.prepareAgain()).thenReturn(new CompletableFuture<>());
        when(load.recovery(any())).thenReturn(new PendingAckRecovery("log", new FoldingTarget()));
        when(early.start()).thenReturn(ended);
        when(early.isAwaited()).thenReturn(true);
        when(early.handTo(load)).thenReturn(handed);
        when(open.close()).thenReturn(CompletableFuture.completedFuture(null));
    }

    @Test
    void theLoadGetsTheLogWithoutOpeningIt() {
        send(openEarly(), new BrokerLog.Check(), new BrokerLog.Load(load, 2), attempt());
        handed.complete(open);
        send();

        verify(open).provideStore();
        verify(load, never()).prepare();
        verify(load, never()).prepareAgain();
        verify(early, never()).giveUp();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailedEarlyOpenCostsNoAttempt(boolean isAttemptWaiting) {
        BrokerLog.Open first = attempt();
        send(openEarly(), new BrokerLog.Load(load, 2));
        if (isAttemptWaiting) {
            send(first);
        }
        verify(load, never()).prepareAgain();
        handed.completeExceptionally(new Exception("outage"));
        send();
        if (!isAttemptWaiting) {
            send(first);
        }

        verify(load).prepareAgain();
        assertThat(first.answer()).isNotDone();
    }

    @Test
    void aLaterAttemptDoesNotWaitForAnEarlyOpenThatHangs() {
        send(openEarly(), new BrokerLog.Load(load, 2), attempt(), attempt());

        verify(load).prepareAgain();
    }

    @Test
    void anUnloadWaitsForTheEarlyOpenAndClosesItsLog() {
        CompletableFuture<Void> unloaded = new CompletableFuture<>();
        send(
                openEarly(),
                new BrokerLog.Load(load, 2),
                new BrokerLog.Unload(load, unloaded),
                new BrokerLog.RecoveryClosed());
        assertThat(unloaded).isNotDone();
        handed.complete(open);
        send();

        verify(open).close();
        assertThat(unloaded).isCompleted();
    }

    @Test
    void nothingOpensEarlyBeforeThePreviousHandleHasClosed() {
        send(new BrokerLog.Load(load, 1), openEarly());
        send(new BrokerLog.Unload(load, new CompletableFuture<>()), openEarly());
        verify(early, never()).start();

        send(new BrokerLog.RecoveryClosed(), openEarly());
        verify(early).start();
    }

    @Test
    void nothingOpensEarlyAfterALoadThatHasThrown() {
        when(load.isUntouched()).thenReturn(true);
        send(
                new BrokerLog.Load(load, 1),
                new BrokerLog.StepFailed(load, new IllegalStateException()),
                new BrokerLog.RecoveryClosed(),
                openEarly());

        verify(early, never()).start();
        verify(early).giveUp();
    }

    @Test
    void givesUpAtTheTimeout() {
        send(openEarly(), new TimerExpired(TimerKey.EARLY_OPEN));

        verify(early).giveUp();
    }

    @Test
    void givesUpWhenTheActorEnds() {
        send(openEarly());
        log.signal(PostStop.instance());

        verify(early).giveUp();
    }

    @Test
    void becomesIdleIfTheSubscriptionDoesNotCome() {
        when(early.isAwaited()).thenReturn(false);
        send(openEarly(), new BrokerLog.Check());
        verify(early).giveUp();
        ended.complete(null);
        send();
        log.run(new TimerExpired(TimerKey.IDLE));

        assertThat(parent.getAllReceived()).containsExactly(new BrokerLogs.Idle("log", 1));
    }

    private Command openEarly() {
        return new BrokerLog.OpenEarly(early, 1);
    }

    private static BrokerLog.Open attempt() {
        return new BrokerLog.Open(Set.of(), new CompletableFuture<>());
    }

    private void send(Command... messages) {
        deliverResults();
        for (Command message : messages) {
            log.run(message);
            deliverResults();
        }
    }

    private void deliverResults() {
        while (log.selfInbox().hasMessages() || parent.hasMessages()) {
            if (log.selfInbox().hasMessages()) {
                log.runOne();
            } else if (parent.receiveMessage() instanceof BrokerLogs.ToLog routed) {
                log.run(routed.message());
            }
        }
    }
}
