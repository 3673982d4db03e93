package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TappedLogs;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.supervisor.RecoverySupervisor;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bookies that stop and start again. */
@Tag("slow")
class OutageIT {

    private static final String SMALL_BATCHES = "ack-recovery.store.max-batch-entries = 20";

    private Bookies bookies;

    @BeforeEach
    void start() throws Exception {
        bookies = new Bookies();
    }

    @AfterEach
    void stop() {
        bookies.close();
    }

    @Test
    @Tag("I1")
    @Tag("I2")
    @Tag("I9")
    @Tag("I10")
    void anOutageCausesFewReadsAndOneWarningPerAttempt() throws Exception {
        Duration outage = Duration.ofSeconds(30);
        List<WrittenEntries> written = new ArrayList<>();
        for (int i = 0; i < 24; i++) {
            written.add(bookies.write(200, 70));
        }
        TappedLogs logs = bookies.broker();
        CompletableFuture<Void> down = new CompletableFuture<>();
        List<RecordingTarget> targets = new ArrayList<>();
        List<CompletableFuture<Outcome>> recoveries = new ArrayList<>();
        try (LogLines lines = new LogLines();
                TestSupervisor supervisor = new TestSupervisor(logs, SMALL_BATCHES)) {
            for (WrittenEntries log : written) {
                RecordingTarget target = new RecordingTarget().holdUntil(4, down);
                targets.add(target);
                recoveries.add(supervisor.recover(log.log(), target));
            }
            for (RecordingTarget target : targets) {
                target.held().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
            bookies.bookKeeper().stopAllBookies();
            down.complete(null);
            Pause.of(outage);
            long returnedAt = System.nanoTime();
            bookies.bookKeeper().startAllBookies();

            int failedAttempts = 0;
            for (int i = 0; i < written.size(); i++) {
                String log = written.get(i).log();
                Expect.outcome(recoveries.get(i), Outcome.Complete.class);
                Expect.allApplied(targets.get(i), written.get(i));
                assertThat(logs.failed(log, Call.READ).size()
                                + logs.failed(log, Call.OPEN).size())
                        .isBetween(1, 12);
                assertBackoffsWereObserved(supervisor, log, returnedAt);
                failedAttempts += supervisor.observed().failed(log).size();
            }
            long warnings = lines.at(Level.WARN).stream()
                    .filter(line -> line.startsWith("Recovery attempt failed"))
                    .count();
            assertThat(warnings + lines.heldBack()).isEqualTo(failedAttempts);
            assertThat(lines.at(Level.ERROR)).isEmpty();
        }
    }

    /** Once the bookies are back, the progress of another log may end a backoff. */
    private static void assertBackoffsWereObserved(TestSupervisor supervisor, String log, long returnedAt) {
        supervisor.observed().failed(log).forEach(failed -> {
            assertThat(failed.verdict()).isInstanceOf(Verdict.Restart.class);
            long next = supervisor.observed().began(log).stream()
                    .filter(began -> began.attempt() == failed.attempt() + 1)
                    .findFirst()
                    .orElseThrow()
                    .at();
            assertThat(next - failed.at())
                    .isGreaterThanOrEqualTo(Math.min(
                            ((Verdict.Restart) failed.verdict()).after().toNanos(), returnedAt - failed.at()));
        });
    }

    @Test
    @Tag("I5")
    void nothingIsReadAfterACloseDuringAnOutage() throws Exception {
        WrittenEntries written = bookies.write(200, 70);
        TappedLogs logs = bookies.broker();
        CompletableFuture<Void> down = new CompletableFuture<>();
        RecordingTarget target = new RecordingTarget().holdUntil(4, down);
        try (TestSupervisor supervisor = new TestSupervisor(logs, SMALL_BATCHES)) {
            CompletableFuture<Outcome> recovery = supervisor.recover(written.log(), target);
            target.held().get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            bookies.bookKeeper().stopAllBookies();
            down.complete(null);
            Pause.until(() -> !supervisor.observed().failed(written.log()).isEmpty());

            supervisor.closeRecovery(written.log());
            Expect.outcome(recovery, Outcome.Closed.class);
            int calls = logs.calls(written.log()).size();
            int applied = target.applied().size();
            Pause.of(Duration.ofSeconds(3));

            assertThat(logs.calls(written.log())).hasSize(calls);
            assertThat(target.applied()).hasSize(applied);
        }
    }

    @Test
    void aReplaySucceedsWithOneOfThreeBookiesDown() throws Exception {
        WrittenEntries written = bookies.write(600, 101);
        bookies.bookKeeper().stopBookie(1);
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(bookies.broker())) {
            Expect.outcome(supervisor.recover(written.log(), target), Outcome.Complete.class);

            Expect.allApplied(target, written);
        }
    }

    @Test
    @Tag("I4")
    void aRetryByAnOperatorEndsTheBackoff() throws Exception {
        WrittenEntries written = bookies.write(100, 60);
        bookies.bookKeeper().stopAllBookies();
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor =
                new TestSupervisor(bookies.broker(), "ack-recovery.supervisor.backoff { min = 1h, max = 1h }")) {
            CompletableFuture<Outcome> recovery = supervisor.recover(written.log(), target);
            Pause.until(() -> !supervisor.observed().failed(written.log()).isEmpty());
            bookies.bookKeeper().startAllBookies();
            assertThat(recovery).isNotDone();

            assertThat(supervisor.retry(written.log())).isInstanceOf(RecoverySupervisor.Accepted.class);

            Expect.outcome(recovery, Outcome.Complete.class);
            Expect.allApplied(target, written);
        }
    }
}
