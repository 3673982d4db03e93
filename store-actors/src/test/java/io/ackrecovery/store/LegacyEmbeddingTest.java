package io.ackrecovery.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.record.PendingAckRecord;
import io.ackrecovery.store.record.PendingAckRecordFormat;
import io.ackrecovery.store.record.Records;
import io.ackrecovery.supervisor.Outcome;
import io.ackrecovery.supervisor.RecoveryLog;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Test;

/** The embedding example of d2366a4 with its imports, on a log in memory. */
@SuppressWarnings("deprecation")
class LegacyEmbeddingTest {

    @Test
    void recoversALog() {
        InMemoryLogs logs = new InMemoryLogs();
        logs.append("log", PendingAckRecordFormat.encode(Records.ack(1, 5)));
        List<PendingAckRecord> applied = new CopyOnWriteArrayList<>();
        ReplayTarget target = (List<ReplayEntry> entries) -> {
            entries.forEach(entry -> applied.addAll(entry.records()));
            return CompletableFuture.completedFuture(null);
        };
        Config config = ConfigFactory.load();
        RecoverySettings settings = RecoverySettings.create(config);
        ActorSystem<RecoverySupervisor.Command> supervisor = ActorSystem.create(
                RecoverySupervisor.create(
                        PendingAckStore.factory(logs, settings.store()),
                        PendingAckFailurePolicy.standard(),
                        settings.supervisor(),
                        new RecoveryLog(settings.supervisor().warningsPerSecond(), Ticker.system()),
                        Ticker.system(),
                        new SplittableRandom()),
                "ack-recovery",
                config);
        try {
            TestProbe<Outcome> replyTo = TestProbe.create(supervisor);

            supervisor.tell(new RecoverySupervisor.Recover<>(
                    "id", new PendingAckRecovery("log", target), settings.skipLostData(), replyTo.ref()));

            assertThat(replyTo.receiveMessage(Duration.ofSeconds(30))).isInstanceOf(Outcome.Complete.class);
            assertThat(applied).containsExactly(Records.ack(1, 5));
        } finally {
            supervisor.terminate();
        }
    }
}
