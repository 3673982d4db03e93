package io.ackrecovery.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.testkit.typed.javadsl.ManualTime;
import org.apache.pekko.testkit.ExplicitlyTriggeredScheduler;

/** A program's log in memory, and a service for which an IOException passes and an SQLException stops. */
final class OwnLog implements AutoCloseable {
    static final String NAME = "wal";
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A setting with which no timer of the service fires, except in {@link #passTimeUntil}. */
    static final String MANUAL_TIME =
            "pekko.scheduler.implementation = " + ExplicitlyTriggeredScheduler.class.getName();

    /** A third of the default {@code apply-timeout}. */
    private static final Duration STEP = Duration.ofSeconds(20);

    final InMemoryLogs logs = new InMemoryLogs();
    final RecoveryService service;

    /** @param ledgers each letter is a record */
    OwnLog(String settings, RecoveryObserver observer, String... ledgers) {
        for (String ledger : ledgers) {
            ledger.chars().forEach(letter -> logs.append(NAME, new byte[] {(byte) letter}));
            logs.roll(NAME);
        }
        service = RecoveryService.of(ConfigFactory.parseString(settings).withFallback(ConfigFactory.load()), logs)
                .policy(PendingAckFailurePolicy.standard()
                        .with(IOException.class, Rule.restart(), "passes")
                        .with(SQLException.class, Rule.stop(), "needs a decision"))
                .observe(observer)
                .start();
    }

    static String decode(LogEntry entry) {
        return new String(entry.payload(), UTF_8);
    }

    static <T extends Outcome> T expect(Class<T> type, CompletionStage<Outcome> outcome) {
        assertThat(outcome).succeedsWithin(TIMEOUT).isInstanceOf(type);
        return type.cast(outcome.toCompletableFuture().join());
    }

    static void passTime(RecoveryService service) {
        ManualTime.get(service.system()).timePasses(STEP);
    }

    /** One step at most follows the condition, so a batch that begins then cannot time out. */
    static void passTimeUntil(RecoveryService service, BooleanSupplier condition) {
        await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(1)).until(() -> {
            boolean isMet = condition.getAsBoolean();
            if (!isMet) {
                passTime(service);
            }
            return isMet;
        });
    }

    static <T extends Outcome> T expectLater(RecoveryService service, Class<T> type, CompletionStage<Outcome> outcome) {
        passTimeUntil(service, outcome.toCompletableFuture()::isDone);
        return expect(type, outcome);
    }

    CompletionStage<Outcome> recover(LogRecovery request) {
        return service.recoverStoppingAtLoss(NAME, request);
    }

    @Override
    public void close() {
        assertThat(service.stop(TIMEOUT)).succeedsWithin(TIMEOUT);
    }
}
