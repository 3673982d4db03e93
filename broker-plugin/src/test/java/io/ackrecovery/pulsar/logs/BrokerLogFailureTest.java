package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.any;
import static org.mockito.Mockito.argThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.verify;
import static org.mockito.Mockito.when;

import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.junit.jupiter.api.Test;

class BrokerLogFailureTest {

    private final RuntimeException thrown = new IllegalStateException("thrown on purpose");
    private static final BrokerLog.Ended COMPLETE = new BrokerLog.Ended(new Outcome.Complete("log", null));

    private final LoadRequest.OpenLog open = mock(LoadRequest.OpenLog.class);
    private final LoadRequest load = newLoad();
    private final LogContext.Shared shared = UnloadingTest.shared();
    private final BehaviorTestKit<BrokerLog.Command> log =
            BehaviorTestKit.create(BrokerLog.create(shared, "log", Unloaded::enter));

    @Test
    void aHandleWithoutAStoreAsksAgain() {
        when(load.prepare()).thenThrow(thrown);

        send(new BrokerLog.Load(load, 1));

        verify(load).failed(argThat(HandleExceptions::isRetried));
    }

    @Test
    void aHandleThatMayGetARecordIsReplaced() {
        beginReplay();

        send(new BrokerLog.StepFailed(load, thrown), new BrokerLog.RecoveryClosed());
        verify(load, never()).reload();
        send(new BrokerLog.TimerExpired(BrokerLog.TimerKey.RELOAD));

        verify(load).failed(argThat(failure -> !HandleExceptions.isRetried(failure)));
        verify(open).close();
        verify(load).reload();
    }

    @Test
    void theOutcomeOfAFailedLoadDoesNotReachTheNext() {
        beginReplay();
        LoadRequest next = newLoad();

        send(
                new BrokerLog.StepFailed(load, thrown),
                new BrokerLog.Load(next, 2),
                COMPLETE,
                new BrokerLog.RecoveryClosed());

        verify(next).prepare();
        verify(next, never()).recovered();
        verify(load, never()).recovered();
    }

    @Test
    void aWorkingLogOutlivesFailedChecksQueriesAndLoads() {
        beginReplay();
        send(COMPLETE);
        when(load.isReplaced()).thenThrow(thrown);
        when(load.doubtful()).thenThrow(thrown);
        LoadRequest next = newLoad();
        when(next.closedReason()).thenThrow(thrown);
        BrokerLog.TellDoubtful query = new BrokerLog.TellDoubtful(new CompletableFuture<>());

        send(new BrokerLog.Check(), query, new BrokerLog.Load(next, 2), new BrokerLog.RecoveryClosed());

        assertThat(query.answer()).isCompletedExceptionally();
        verify(next).failed(argThat(HandleExceptions::isRetried));
        verify(load, never()).failed(any());
        verify(open, never()).close();
    }

    @Test
    void aCheckBeforeTheFailureOfTheLastStepDoesNotCancelTheReload() {
        beginReplay();
        send(COMPLETE);
        shared.working().remove("log", load);

        send(
                new BrokerLog.Check(),
                new BrokerLog.StepFailed(load, thrown),
                new BrokerLog.RecoveryClosed(),
                new BrokerLog.TimerExpired(BrokerLog.TimerKey.RELOAD));

        verify(load).reload();
    }

    @Test
    void anUnloadEndsAlthoughItsCloseThrows() {
        beginReplay();
        when(open.close()).thenThrow(thrown);
        CompletableFuture<Void> unloaded = new CompletableFuture<>();

        send(new BrokerLog.Unload(load, unloaded), new BrokerLog.RecoveryClosed());

        assertThat(unloaded).isCompleted();
    }

    private void beginReplay() {
        when(open.close()).thenReturn(CompletableFuture.completedFuture(null));
        BrokerLog.Open request = new BrokerLog.Open(Set.of(), new CompletableFuture<>());
        send(new BrokerLog.Load(load, 1), request, new BrokerLog.Opened(load, request, open, null));
        verify(open).provideStore();
    }

    private void send(BrokerLog.Command... messages) {
        for (BrokerLog.Command message : messages) {
            log.run(message);
            while (log.selfInbox().hasMessages()) {
                log.runOne();
            }
        }
    }

    private static LoadRequest newLoad() {
        LoadRequest load = mock(LoadRequest.class);
        when(load.calls()).thenReturn(new OwnerCalls("log", Runnable::run));
        when(load.isUntouched()).thenReturn(true);
        when(load.prepare())
                .thenReturn(CompletableFuture.completedFuture(Optional.of(abandoned -> new CompletableFuture<>())));
        when(load.confirmOwner()).thenReturn(CompletableFuture.completedFuture(null));
        when(load.recovery(any())).thenReturn(new PendingAckRecovery("log", new FoldingTarget()));
        return load;
    }
}
