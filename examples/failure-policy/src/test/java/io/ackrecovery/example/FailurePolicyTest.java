package io.ackrecovery.example;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.FoldingTarget;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.replay.StoreSettings;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a failure policy with real actors and logs in memory. */
class FailurePolicyTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ActorTestKit kit = ActorTestKit.create();
    private final InMemoryLogs logs = new InMemoryLogs();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void stopsAfterTheSecondFailure() {
        FailurePolicy policy = PendingAckFailurePolicy.standard()
                .with(LogUnavailable.class, Rule.stop().withConfirmations(1), "a batch job must not wait");
        Fault outage = Fault.fail(new LogUnavailable("the bookies are down", null));
        logs.on("orders", Call.OPEN, 1, outage).on("orders", Call.OPEN, 2, outage);
        TestProbe<Outcome> outcomes = kit.createTestProbe();

        PendingAckRecovery request = new PendingAckRecovery("orders", new FoldingTarget());
        StoreSettings settings = StoreSettings.create(ConfigFactory.load());
        kit.spawn(RecoverySupervisor.create(LogRecovery.factory(logs, settings), policy))
                .tell(Recover.of("orders", request, outcomes.ref()));

        outcomes.expectMessageClass(Outcome.Stopped.class, TIMEOUT);
        assertEquals(2, logs.calls("orders", Call.OPEN));
    }
}
