package io.ackrecovery.store;

import static io.ackrecovery.store.OwnLog.NAME;
import static io.ackrecovery.store.OwnLog.TIMEOUT;
import static io.ackrecovery.store.OwnLog.expect;
import static io.ackrecovery.store.OwnLog.expectLater;
import static io.ackrecovery.store.OwnLog.passTimeUntil;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.memory.InMemoryLogs;
import io.ackrecovery.store.replay.PartlyApplied;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Outcome.Complete;
import io.ackrecovery.supervisor.status.Outcome.Refused;
import io.ackrecovery.supervisor.status.Outcome.Stopped;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryObserver;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays the batches ab, cd and ef into an asynchronous handler. The second one outlasts {@code apply-timeout}. */
@Tag("I2")
class SlowBatchTest {
    private static final FailurePolicy STANDARD = PendingAckFailurePolicy.standard();

    private final List<String> batches = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> slow = new CompletableFuture<>();
    private final AtomicInteger failedAttempts = new AtomicInteger();
    private RecoveryService service;

    @AfterEach
    void stop() {
        assertThat(service.stop(TIMEOUT)).succeedsWithin(TIMEOUT);
    }

    @Test
    void aRestartWaitsForIt() {
        CompletionStage<Outcome> outcome = recover(with(Rule.restart()));
        passTimeUntil(
                service,
                () -> failedAttempts.get() >= 2 || outcome.toCompletableFuture().isDone());
        assertThat(batches).containsExactly("ab", "cd");

        slow.complete(null);

        assertThat(expectLater(service, Complete.class, outcome).progress()).isEqualTo(new Progress(6, 6, 6));
        assertThat(batches).containsExactly("ab", "cd", "ef");
    }

    static Stream<FailurePolicy> policiesThatStop() {
        return Stream.of(STANDARD, with(Rule.stop()), with(Rule.complete()));
    }

    @ParameterizedTest
    @MethodSource("policiesThatStop")
    void aRetryGoesOnAfterItOnceItHasSucceeded(FailurePolicy policy) {
        Stopped first = stopWith(policy);
        Stopped second = expectLater(service, Stopped.class, service.retry(first));
        assertThat(second.cause()).hasMessageContaining("did not apply entries of log wal within 60 s");
        expect(Refused.class, service.skip(second));

        slow.complete(null);

        expect(Complete.class, service.retry(second));
        assertThat(batches).containsExactly("ab", "cd", "ef");
    }

    @Test
    void aRetryGoesOnWhereItHasFailed() {
        Stopped stopped = stopWith(STANDARD);

        slow.completeExceptionally(new PartlyApplied(1, new SQLException("timed out")));

        expect(Complete.class, service.retry(stopped));
        assertThat(batches).containsExactly("ab", "cd", "de", "f");
    }

    @Test
    void aFailureWithoutAPositionIsFinal() {
        Stopped first = stopWith(with(Rule.stop()));

        slow.completeExceptionally(new SQLException("timed out"));

        Stopped second = expect(Stopped.class, service.retry(first));
        assertThat(second.cause()).hasCauseInstanceOf(SQLException.class);
        assertThat(expect(Refused.class, service.retry(second)).reason()).endsWith("with a new target");
        assertThat(batches).containsExactly("ab", "cd");
    }

    @Test
    void theRowThatRepeatsBatchesRepeatsItAfterItHasFailed() {
        CompletionStage<Outcome> outcome = recover(with(Rule.restart()));
        passTimeUntil(service, () -> failedAttempts.get() >= 1);

        slow.completeExceptionally(new SQLException("timed out"));

        expectLater(service, Complete.class, outcome);
        assertThat(batches).containsExactly("ab", "cd", "cd", "ef");
    }

    private static FailurePolicy with(Rule rule) {
        return STANDARD.with(ReplayTargetFailed.class, rule, "under test");
    }

    private Stopped stopWith(FailurePolicy policy) {
        CompletionStage<Outcome> outcome = recover(policy);
        return expectLater(service, Stopped.class, outcome);
    }

    /** Returns when the handler has the slow batch. */
    private CompletionStage<Outcome> recover(FailurePolicy policy) {
        InMemoryLogs logs = new InMemoryLogs();
        "abcdef".chars().forEach(letter -> logs.append(NAME, new byte[] {(byte) letter}));
        service = RecoveryService.of(
                        ConfigFactory.parseString("ack-recovery.store.max-batch-entries = 2, " + OwnLog.MANUAL_TIME)
                                .withFallback(ConfigFactory.load()),
                        logs)
                .policy(policy)
                .observe(new RecoveryObserver() {
                    @Override
                    public void attemptFailed(
                            String id, int attempt, RecoveryPhase phase, Throwable cause, Verdict verdict) {
                        failedAttempts.incrementAndGet();
                    }
                })
                .start();
        CompletionStage<Outcome> outcome =
                service.recoverStoppingAtLoss(NAME, LogRecovery.of(NAME, new RecordHandler<String>() {
                    @Override
                    public Decoder<String> decoder() {
                        return OwnLog::decode;
                    }

                    @Override
                    public CompletionStage<Void> apply(List<String> records) {
                        batches.add(String.join("", records));
                        return batches.size() == 2 ? slow : CompletableFuture.completedFuture(null);
                    }
                }));
        await().atMost(TIMEOUT).until(() -> batches.size() == 2);
        return outcome;
    }
}
