package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TappedLogs;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.store.replay.ReplayTargetFailed;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Targets that throw, fail or never answer during a replay. */
class TargetIT {

    private static final String SMALL_BATCHES = "ack-recovery.store.max-batch-entries = 20";

    private static Bookies bookies;

    @BeforeAll
    static void start() throws Exception {
        bookies = new Bookies();
    }

    @AfterAll
    static void stop() {
        bookies.close();
    }

    static Stream<Arguments> failures() {
        return Stream.of(
                Arguments.of("fails", failing(new IllegalStateException("on purpose"))),
                Arguments.of("throws", throwing(new IllegalStateException("on purpose"))),
                Arguments.of("throws an Error", throwing(new AssertionError())),
                Arguments.of("answers null", (Supplier<CompletionStage<Void>>) () -> null));
    }

    @ParameterizedTest(name = "a target that {0}")
    @MethodSource("failures")
    @Tag("I2")
    @Tag("I8")
    void stopsTheReplayForGood(String what, Supplier<CompletionStage<Void>> apply) throws Exception {
        WrittenEntries written = bookies.write(200, 101);
        TappedLogs logs = bookies.broker();
        RecordingTarget target = new RecordingTarget().replaceApply(3, apply);
        try (TestSupervisor supervisor = new TestSupervisor(logs, SMALL_BATCHES)) {
            Outcome.Stopped stopped = Expect.outcome(supervisor.recover(written.log(), target), Outcome.Stopped.class);

            assertThat(stopped.cause()).isInstanceOf(ReplayTargetFailed.class);
            assertThat(target.applied()).hasSize(40);
            assertThat(supervisor.retry(written.log())).isInstanceOf(RecoverySupervisor.Rejected.class);
            assertThat(supervisor.skip(written.log())).isInstanceOf(RecoverySupervisor.Rejected.class);
            assertThat(target.applied()).hasSize(40);
        }
    }

    @Test
    @Tag("I2")
    void aRetryGoesOnAfterABatchThatHasTimedOut() throws Exception {
        WrittenEntries written = bookies.write(200, 101);
        CompletableFuture<Void> released = new CompletableFuture<>();
        RecordingTarget target = new RecordingTarget().holdUntil(3, released);
        try (TestSupervisor supervisor =
                new TestSupervisor(bookies.broker(), SMALL_BATCHES, TestSupervisor.MANUAL_TIME)) {
            CompletableFuture<Outcome> recovery = supervisor.recover(written.log(), target);
            target.held().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            supervisor.passTimeUntil(recovery::isDone);

            Outcome.Stopped stopped = Expect.outcome(recovery, Outcome.Stopped.class);
            assertThat(stopped.cause()).isInstanceOf(ReplayTargetFailed.class);
            assertThat(supervisor.skip(written.log())).isInstanceOf(RecoverySupervisor.Rejected.class);

            released.complete(null);
            assertThat(supervisor.retry(written.log())).isInstanceOf(RecoverySupervisor.Accepted.class);

            await().atMost(Pause.TIMEOUT).until(() -> supervisor.isIn(written.log(), RecoveryPhase.RECOVERED));
            Expect.allApplied(target, written);
        }
    }

    @Test
    void aNewTargetCanRecoverAStoppedLogAfterItsClose() throws Exception {
        WrittenEntries written = bookies.write(200, 101);
        RecordingTarget second = new RecordingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(bookies.broker(), SMALL_BATCHES)) {
            RecordingTarget first = new RecordingTarget().replaceApply(2, failing(new IllegalStateException()));
            Expect.outcome(supervisor.recover(written.log(), first), Outcome.Stopped.class);
            Expect.outcome(supervisor.recover(written.log(), second), Outcome.Refused.class);

            supervisor.closeRecovery(written.log());
            Expect.outcome(supervisor.recover(written.log(), second), Outcome.Complete.class);

            Expect.allApplied(second, written);
        }
    }

    @Test
    @Tag("I6")
    void aHangingTargetDoesNotDelayOtherRecoveries() throws Exception {
        WrittenEntries hanging = bookies.write(100, 101);
        WrittenEntries other = bookies.write(100, 101);
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(bookies.broker(), SMALL_BATCHES)) {
            RecordingTarget hangs = new RecordingTarget().holdUntil(1, new CompletableFuture<>());
            supervisor.recover(hanging.log(), hangs);
            hangs.held().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            Expect.outcome(supervisor.recover(other.log(), target), Outcome.Complete.class);

            Expect.allApplied(target, other);
        }
    }

    private static Supplier<CompletionStage<Void>> failing(Throwable failure) {
        return () -> CompletableFuture.failedFuture(failure);
    }

    private static Supplier<CompletionStage<Void>> throwing(Throwable thrown) {
        return () -> {
            if (thrown instanceof Error error) {
                throw error;
            }
            throw (RuntimeException) thrown;
        };
    }
}
