package io.ackrecovery.it.support;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.PendingAckLogs;
import io.ackrecovery.store.PendingAckRecovery;
import io.ackrecovery.store.PendingAckTarget;
import io.ackrecovery.store.RecoveryService;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.RecoverySupervisor.Command;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import io.ackrecovery.supervisor.status.RecoveryStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.testkit.ExplicitlyTriggeredScheduler;

/** A supervisor in its own actor system, started as an embedder would. The id of a recovery is the name of its log. */
public final class TestSupervisor implements AutoCloseable {

    /** A setting with which no timer of the actors fires, except in {@link #passTimeUntil}. */
    public static final String MANUAL_TIME =
            "pekko.scheduler.implementation = " + ExplicitlyTriggeredScheduler.class.getName();

    /** A third of the default timeout of an open or a read. */
    private static final Duration STEP = Duration.ofSeconds(10);

    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final Duration OUTCOME = Duration.ofMinutes(5);

    private final RecoveryService service;
    private final RecordingObserver observed = new RecordingObserver();

    /** @param settings lines of HOCON that override the defaults */
    public TestSupervisor(PendingAckLogs logs, String... settings) {
        this(logs, true, settings);
    }

    /** Records no events, for benchmarks that the recording would distort. */
    public static TestSupervisor unobserved(PendingAckLogs logs, String... settings) {
        return new TestSupervisor(logs, false, settings);
    }

    private TestSupervisor(PendingAckLogs logs, boolean observe, String... settings) {
        Config config = ConfigFactory.parseString(String.join("\n", settings))
                // The logs are opened by the caller, but the settings must fit any read-timeout of a test.
                .withFallback(ConfigFactory.parseString(
                        "ack-recovery.log.batch-timeout = 100ms, pekko.loggers = [], pekko.stdout-loglevel = OFF"))
                .withFallback(ConfigFactory.load());
        service = RecoveryService.of(config, logs)
                .name("supervisor")
                .observe(observe ? observed : new RecoveryObserver() {})
                .random(new SplittableRandom(1))
                .start();
    }

    /** One step at most follows the condition, so a call that begins then cannot time out. */
    public void passTimeUntil(BooleanSupplier condition) {
        Pause.until(() -> {
            boolean isMet = condition.getAsBoolean();
            if (!isMet) {
                ManualTime.get(service.system()).timePasses(STEP);
            }
            return isMet;
        });
    }

    public RecordingObserver observed() {
        return observed;
    }

    public CompletableFuture<Outcome> recover(String log, PendingAckTarget target) {
        return recover(log, target, false);
    }

    public CompletableFuture<Outcome> recover(String log, PendingAckTarget target, boolean skipAllowed) {
        return service.recover(log, new PendingAckRecovery(log, target), skipAllowed)
                .toCompletableFuture()
                .orTimeout(OUTCOME.toSeconds(), TimeUnit.SECONDS);
    }

    public RecoverySupervisor.CommandReply retry(String log) {
        return service.recoveries(ANSWER).retry(log).toCompletableFuture().join();
    }

    public RecoverySupervisor.CommandReply skip(String log) {
        return this.<RecoverySupervisor.CommandReply>ask(replyTo -> new RecoverySupervisor.Skip(log, replyTo))
                .join();
    }

    /** Closes one recovery and waits until it is closed. */
    public void closeRecovery(String log) {
        service.recoveries(ANSWER).close(log).toCompletableFuture().join();
    }

    public Optional<RecoveryStatus> status(String log) {
        return service.recoveries(ANSWER).find(log).toCompletableFuture().join();
    }

    public boolean isIn(String log, RecoveryPhase phase) {
        return status(log).filter(recovery -> recovery.phase() == phase).isPresent();
    }

    private <T> CompletableFuture<T> ask(Function<ActorRef<T>, Command> question) {
        return AskPattern.<Command, T>ask(
                        service.system(),
                        question::apply,
                        ANSWER,
                        service.system().scheduler())
                .toCompletableFuture();
    }

    /** Closes every recovery, then the actor system. */
    @Override
    public void close() {
        service.stop(ANSWER)
                .toCompletableFuture()
                .orTimeout(2 * ANSWER.toSeconds(), TimeUnit.SECONDS)
                .join();
    }
}
