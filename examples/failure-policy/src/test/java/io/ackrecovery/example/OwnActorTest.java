package io.ackrecovery.example;

import io.ackrecovery.supervisor.RecoveryCommand;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.RecoveryReport;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Recover;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import java.net.ConnectException;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Supervises an actor that replays no log. */
class OwnActorTest {

    private final ActorTestKit kit = ActorTestKit.create();

    @AfterEach
    void stop() {
        kit.shutdownTestKit();
    }

    @Test
    void restartsAnActorThatThrows() {
        RecoveryFactory<String> factory = OwnActorTest::connect;
        FailurePolicy policy = FailurePolicy.builder()
                .on(ConnectException.class, Rule.restart(), "servers return")
                .build();
        TestProbe<Outcome> outcomes = kit.createTestProbe();

        kit.spawn(RecoverySupervisor.create(factory, policy)).tell(Recover.of("cache", "server-1", outcomes.ref()));

        outcomes.expectMessageClass(Outcome.Complete.class, Duration.ofSeconds(30));
    }

    private static Behavior<RecoveryCommand> connect(String id, String server, ActorRef<RecoveryReport> supervisor) {
        return Behaviors.receive(RecoveryCommand.class)
                .onMessage(RecoveryCommand.BeginAttempt.class, begin -> {
                    if (begin.attempt() < 3) {
                        throw new ConnectException(server);
                    }
                    supervisor.tell(new RecoveryReport.Recovered(id, begin.attempt(), Progress.NONE, List.of()));
                    return Behaviors.same();
                })
                .onMessage(RecoveryCommand.CloseRecovery.class, close -> Behaviors.stopped())
                .onAnyMessage(other -> Behaviors.same())
                .build();
    }
}
