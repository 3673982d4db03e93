package io.ackrecovery.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.supervisor.RecoveryFactory;
import io.ackrecovery.supervisor.policy.AttemptTimedOut;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** {@link RecoveryService#supervise}. */
class OwnActorServiceTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Config CONFIG = ConfigFactory.parseString(
                    "ack-recovery.supervisor { attempt-timeout = 100ms, close-timeout = 100ms }")
            .withFallback(ConfigFactory.load());
    private static final RecoveryFactory<String> SILENT = (id, request, supervisor) -> Behaviors.ignore();

    private RecoveryService service;

    @AfterEach
    void stop() {
        assertThat(service.stop(TIMEOUT)).succeedsWithin(TIMEOUT);
    }

    @Test
    void theTimeLimitAppliesToAnOwnActorButNotToAReplay() {
        InMemoryLogs logs = new InMemoryLogs();
        logs.create("log");
        logs.on("log", Call.OPEN, 1, Fault.stall());
        service = RecoveryService.of(CONFIG, logs).start();

        service.recover("log", new FoldingTarget());

        assertThat(causeOfStop(service.supervise("job", SILENT, "request"))).isInstanceOf(AttemptTimedOut.class);
        assertThat(service.recoveries(TIMEOUT).find("log").toCompletableFuture().join())
                .hasValueSatisfying(log -> {
                    assertThat(log.phase()).isEqualTo(RecoveryPhase.OPENING);
                    assertThat(log.attempts()).isOne();
                });
    }

    @Test
    void aServiceWithoutLogsSaysSo() {
        service = RecoveryService.of(CONFIG).start();

        assertThat(causeOfStop(service.recover("log", new FoldingTarget())))
                .isInstanceOf(LogRefused.class)
                .hasMessageContaining("this service has no logs");
    }

    private static Throwable causeOfStop(CompletionStage<Outcome> outcome) {
        assertThat(outcome).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Stopped.class);
        return ((Outcome.Stopped) outcome.toCompletableFuture().join()).cause();
    }
}
