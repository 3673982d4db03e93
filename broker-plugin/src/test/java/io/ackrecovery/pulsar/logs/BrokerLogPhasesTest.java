package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.never;
import static org.mockito.Mockito.times;
import static org.mockito.Mockito.verify;

import io.ackrecovery.pulsar.logs.BrokerLog.Command;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerExpired;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerKey;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.supervisor.status.Outcome;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.mockito.AdditionalAnswers;

class BrokerLogPhasesTest {
    enum Phase {
        UNLOADED,
        PREPARING,
        LOADING,
        LOADED,
        STOPPED,
        UNLOADING
    }

    @ParameterizedTest
    @EnumSource
    void theTimersOfOtherPhasesAreUnhandled(Phase phase) {
        List<TimerKey> own = switch (phase) {
            case UNLOADED -> List.of(TimerKey.RELOAD, TimerKey.IDLE);
            case PREPARING -> List.of(TimerKey.PREPARED);
            case UNLOADING -> List.of(TimerKey.RECOVERY_CLOSED, TimerKey.UNLOADED, TimerKey.PREVIOUS_LOAD);
            case LOADING, LOADED, STOPPED -> List.of();
        };

        assertThat(Arrays.stream(TimerKey.values()).filter(key -> handles(phase, new TimerExpired(key))))
                .containsExactlyInAnyOrderElementsOf(own);
    }

    @ParameterizedTest
    @EnumSource
    void lateResultsAndRequestsAreHandled(Phase phase) {
        LoadRequest earlier = load();
        BrokerLog.Open open = new BrokerLog.Open(Set.of(), new CompletableFuture<>());
        List<Command> late = List.of(
                new BrokerLog.Prepared(earlier, Optional.empty(), null),
                new BrokerLog.PreparedAgain(earlier, open, Optional.empty(), null),
                new BrokerLog.OwnerConfirmed(earlier, open, null, null),
                new BrokerLog.Opened(earlier, open, null, new IllegalStateException()),
                new BrokerLog.ReplayRequested(earlier),
                new BrokerLog.Unload(earlier, new CompletableFuture<>()),
                new BrokerLog.Ended(new Outcome.Closed("log")),
                new BrokerLog.RecoveryClosed(),
                new BrokerLog.CloseEnded());

        assertThat(late).allMatch(message -> handles(phase, message));
    }

    @ParameterizedTest
    @EnumSource
    void theLogIsReloadedAfterItsActorHasEndedUnlessItWorks(Phase phase) {
        LoadRequest load = mock(LoadRequest.class, AdditionalAnswers.delegatesTo(load()));
        LogContext.Shared shared = UnloadingTest.shared();
        BehaviorTestKit<Command> log = BehaviorTestKit.create(Behaviors.setup(context ->
                Behaviors.withTimers(timers -> enter(phase, new LogContext("log", shared, context, timers), load))));

        log.signal(PostStop.instance());
        verify(load, never()).reload();
        shared.orphans().reload();

        verify(load, times(phase == Phase.LOADED ? 0 : 1)).reloadAfterCrash();
    }

    private static boolean handles(Phase phase, Command message) {
        BehaviorTestKit<Command> log = BehaviorTestKit.create(Behaviors.setup(context -> Behaviors.withTimers(
                timers -> enter(phase, new LogContext("log", UnloadingTest.shared(), context, timers), load()))));
        log.run(message);
        return !Behaviors.unhandled().equals(log.returnedBehavior());
    }

    private static Behavior<Command> enter(Phase phase, LogContext setup, LoadRequest load) {
        return switch (phase) {
            case UNLOADED -> Unloaded.enter(setup, load);
            case PREPARING -> Preparing.enter(setup, load);
            case LOADING -> Loading.enter(setup, load, Optional.empty());
            case LOADED -> Loaded.enter(setup, load, null);
            case STOPPED -> Stopped.enter(setup, load, null, new IllegalStateException());
            case UNLOADING -> Unloading.enter(setup, load, null, 0).thenReload();
        };
    }

    private static LoadRequest load() {
        return (LoadRequest) Proxy.newProxyInstance(
                LoadRequest.class.getClassLoader(),
                new Class<?>[] {LoadRequest.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "calls" -> new OwnerCalls("log", Runnable::run);
                    case "prepare" -> new CompletableFuture<>();
                    case "closedReason" -> Optional.empty();
                    case "doubtful" -> List.of();
                    case "isAutoSkipEnabled", "isUntouched" -> false;
                    case "recovery" -> new PendingAckRecovery("log", new FoldingTarget());
                    default -> null;
                });
    }
}
