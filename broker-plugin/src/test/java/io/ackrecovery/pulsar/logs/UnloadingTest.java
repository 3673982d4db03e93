package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.pulsar.logs.BrokerLog.Command;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerExpired;
import io.ackrecovery.pulsar.logs.BrokerLog.TimerKey;
import io.ackrecovery.pulsar.logs.BrokerLog.Unload;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.status.Outcome;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.BehaviorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

class UnloadingTest {
    private static final RecoverySettings SETTINGS = RecoverySettings.create(ConfigFactory.load());

    private final LoadRequest load = (LoadRequest) Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {LoadRequest.class}, (proxy, method, arguments) -> {
                throw new AssertionError("unexpected call of " + method.getName());
            });

    @Test
    void aLaterUnloadIsAnsweredAtOnceWhileAnOpenIsStillPending() {
        BehaviorTestKit<Command> log = BehaviorTestKit.create(Behaviors.setup(context -> Behaviors.withTimers(
                timers -> Unloading.enter(new LogContext("log", shared(), context, timers), load, null, 1))));
        CompletableFuture<Void> first = new CompletableFuture<>();
        log.run(new Unload(load, first));
        assertThat(first).isNotDone();
        log.run(new TimerExpired(TimerKey.RECOVERY_CLOSED));
        assertThat(first).isDone();

        CompletableFuture<Void> second = new CompletableFuture<>();
        log.run(new Unload(load, second));
        assertThat(second).isDone();
    }

    static LogContext.Shared shared() {
        return new LogContext.Shared(
                TestInbox.<RecoverySupervisor.Command>create().getRef(),
                TestInbox.<Outcome>create().getRef(),
                TestInbox.<RecoverySupervisor.Closed>create().getRef(),
                TestInbox.<BrokerLogs.Command>create().getRef(),
                SETTINGS.store(),
                false,
                SETTINGS.supervisor().pacing().backoff(),
                Duration.ofMillis(250),
                () -> 0,
                new Random(1),
                new Orphans(),
                new WorkingLogs());
    }
}
