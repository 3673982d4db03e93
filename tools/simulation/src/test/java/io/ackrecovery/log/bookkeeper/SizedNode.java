package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.simulation.time.VirtualSystem;
import io.ackrecovery.store.LogRecovery;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.RecoverySettings;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.policy.AttemptGivenUp;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorRef;

/** A supervisor that recovers {@link SizedLogs} in virtual time. */
final class SizedNode implements AutoCloseable {
    final EventLoop loop;
    final SizedLogs logs;
    final SickLogs sick;
    final Map<String, Outcome> outcomes = new HashMap<>();
    final Map<String, Throwable> failures = new HashMap<>();
    final Set<String> closed = new HashSet<>();

    private final VirtualSystem system;
    private ActorRef<RecoverySupervisor.Command> supervisor;
    private ActorRef<Outcome> inbox;
    private ActorRef<RecoverySupervisor.Closed> closeInbox;

    SizedNode(long seed, long budgetBytes) {
        this(seed, "ack-recovery.log.replay-bytes = " + budgetBytes);
    }

    SizedNode(long seed, String overrides) {
        Config config = ConfigFactory.parseString(overrides).withFallback(ConfigFactory.load());
        RecoverySettings settings = RecoverySettings.create(config);
        loop = new EventLoop(seed);
        system = new VirtualSystem(loop, config);
        loop.begin();
        logs = new SizedLogs(loop, settings.log());
        sick = new SickLogs(logs);
        RecoveryObserver observer = new RecoveryObserver() {
            @Override
            public void attemptFailed(String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
                if (!(cause instanceof AttemptGivenUp)) {
                    failures.put(id, cause);
                }
            }
        };
        system.spawn(
                RecoverySupervisor.create(
                        LogRecovery.factory(sick, settings.store()),
                        PendingAckFailurePolicy.standard(),
                        settings.supervisor(),
                        observer,
                        loop::nanos,
                        new SplittableRandom(seed)),
                "supervisor",
                started -> supervisor = started);
        system.<Outcome>inbox(outcome -> outcomes.put(outcome.id(), outcome), started -> inbox = started);
        system.<RecoverySupervisor.Closed>inbox(answer -> closed.add(answer.id()), started -> closeInbox = started);
        runUntil(() -> supervisor != null && inbox != null && closeInbox != null, Duration.ZERO, () -> {});
    }

    void recover(String log, RecordHandler<LogEntry> target) {
        recover(log, target, false);
    }

    void recover(String log, RecordHandler<LogEntry> target, boolean isUrgent) {
        if (isUrgent) {
            logs.belongsToCoordinator(log);
        }
        supervisor.tell(new RecoverySupervisor.Recover<>(log, LogRecovery.of(log, target), false, isUrgent, inbox));
    }

    void storageReturned() {
        supervisor.tell(new RecoverySupervisor.StorageReturned(Set.of()));
    }

    void close(String log) {
        supervisor.tell(new RecoverySupervisor.Close(log, closeInbox));
    }

    void runUntil(BooleanSupplier condition, Duration limit, Runnable afterEachStep) {
        long end = loop.nanos() + limit.toNanos();
        while (!condition.getAsBoolean()) {
            assertThat(loop.runOne() || loop.advance(end))
                    .as("done within %s; %d outcomes", limit, outcomes.size())
                    .isTrue();
            afterEachStep.run();
        }
    }

    @Override
    public void close() {
        system.close();
        loop.close();
        logs.forget();
    }
}
