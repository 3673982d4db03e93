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
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.SupervisorStatus;
import java.time.Duration;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests a failure policy with real actors, logs in memory, and timers that only the test advances. */
class FailurePolicyTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ActorTestKit kit = ActorTestKit.create(ManualTime.config());
    private final ManualTime time = ManualTime.get(kit.system());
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
        var supervisor = kit.spawn(RecoverySupervisor.create(LogRecovery.factory(logs, settings), policy));
        supervisor.tell(Recover.of("orders", request, outcomes.ref()));

        awaitBackoff(supervisor);
        time.expectNoMessageFor(Duration.ofMillis(40), outcomes); // the first backoff lasts 50 to 100 ms
        assertEquals(1, logs.calls("orders", Call.OPEN));
        time.timePasses(Duration.ofMillis(70));
        outcomes.expectMessageClass(Outcome.Stopped.class, TIMEOUT);
        assertEquals(2, logs.calls("orders", Call.OPEN));
    }

    /** The actors still run on their own threads, and time that passes before a timer is set does not count for it. */
    private void awaitBackoff(ActorRef<RecoverySupervisor.Command> supervisor) {
        TestProbe<SupervisorStatus> replies = kit.createTestProbe();
        replies.awaitAssert(TIMEOUT, () -> {
            supervisor.tell(new RecoverySupervisor.Status("", 1, replies.ref()));
            SupervisorStatus status = replies.receiveMessage(TIMEOUT);
            assertEquals(RecoveryPhase.BACKING_OFF, status.recoveries().get(0).phase());
            return status;
        });
    }
}
