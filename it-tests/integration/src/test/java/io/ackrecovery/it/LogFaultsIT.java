package io.ackrecovery.it;

import static io.ackrecovery.it.support.TestSupervisor.MANUAL_TIME;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.Expect;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecordingTarget;
import io.ackrecovery.it.support.TappedLogs;
import io.ackrecovery.it.support.TestSupervisor;
import io.ackrecovery.it.support.WrittenEntries;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.supervisor.status.Outcome;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Calls to the log that throw, fail or never complete, on real bookies. */
@Tag("slow")
class LogFaultsIT {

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

    static Stream<Arguments> faults() {
        return Stream.of(Call.OPEN, Call.READ, Call.CONFIRM)
                .flatMap(call -> Stream.of(
                        Arguments.of(call, "never answers", Fault.stall()),
                        Arguments.of(call, "fails", Fault.fail(new LogUnavailable("out", null)))));
    }

    @ParameterizedTest(name = "{0} {1}")
    @MethodSource("faults")
    @Tag("I6")
    void aFailedCallIsRetriedAndNothingIsAppliedTwice(Call call, String what, Fault fault) throws Exception {
        WrittenEntries written = bookies.write(300, 101);
        TappedLogs logs = bookies.broker().on(written.log(), call, 1, fault);
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor =
                new TestSupervisor(logs, SMALL_BATCHES, MANUAL_TIME, "ack-recovery.store.open-abandon-after = 1")) {
            CompletableFuture<Outcome> recovery = supervisor.recover(written.log(), target);
            Pause.until(() -> !logs.calls(written.log(), call).isEmpty());
            supervisor.passTimeUntil(
                    () -> supervisor.observed().began(written.log()).size() > 1);

            Expect.outcome(recovery, Outcome.Complete.class);

            Expect.allApplied(target, written);
            assertThat(supervisor.observed().failed(written.log()))
                    .singleElement()
                    .satisfies(failed -> assertThat(failed.cause()).isInstanceOf(LogUnavailable.class));
        }
    }

    static Stream<Arguments> thrown() {
        return Stream.of(Call.OPEN, Call.READ, Call.CONFIRM)
                .flatMap(call -> Stream.of(
                        Arguments.of(call, new IllegalStateException("thrown on purpose")),
                        Arguments.of(call, new NullPointerException()),
                        Arguments.of(call, new StackOverflowError()),
                        Arguments.of(call, new AssertionError("an Error"))));
    }

    @ParameterizedTest(name = "{0} throws {1}")
    @MethodSource("thrown")
    @Tag("I8")
    void anUnexpectedExceptionStopsOnlyThatRecovery(Call call, Throwable thrown) throws Exception {
        WrittenEntries failing = bookies.write(100, 51);
        WrittenEntries healthy = bookies.write(100, 51);
        TappedLogs logs = bookies.broker().on(failing.log(), call, 1, Fault.throwing(thrown));
        RecordingTarget target = new RecordingTarget();
        try (TestSupervisor supervisor = new TestSupervisor(logs, SMALL_BATCHES)) {
            Outcome.Stopped stopped =
                    Expect.outcome(supervisor.recover(failing.log(), new RecordingTarget()), Outcome.Stopped.class);
            Expect.outcome(supervisor.recover(healthy.log(), target), Outcome.Complete.class);

            assertThat(stopped.cause()).isSameAs(thrown);
            Expect.allApplied(target, healthy);
        }
    }

    @Test
    @Tag("I10")
    void aPendingOpenIsNotRepeatedBeforeItIsAbandoned() throws Exception {
        WrittenEntries written = bookies.write(50, 51);
        TappedLogs logs = bookies.broker().on(written.log(), Call.OPEN, 1, Fault.stall());
        try (TestSupervisor supervisor =
                new TestSupervisor(logs, MANUAL_TIME, "ack-recovery.store.open-abandon-after = 3")) {
            CompletableFuture<Outcome> recovery = supervisor.recover(written.log(), new RecordingTarget());
            supervisor.passTimeUntil(() -> logs.calls(written.log(), Call.OPEN).size() > 1);

            Expect.outcome(recovery, Outcome.Complete.class);

            assertThat(supervisor.observed().failed(written.log())).hasSize(3);
            assertThat(logs.calls(written.log(), Call.OPEN)).hasSize(2);
        }
    }

    @Test
    void theRestartBudgetLimitsRestartsWithoutProgress() throws Exception {
        WrittenEntries written = bookies.write(50, 51);
        TappedLogs logs = bookies.broker();
        for (int nth = 1; nth <= 10; nth++) {
            logs.on(written.log(), Call.OPEN, nth, Fault.fail(new LogUnavailable("out", null)));
        }
        try (TestSupervisor supervisor = new TestSupervisor(logs, "ack-recovery.supervisor.restart-budget = 4")) {
            Expect.outcome(supervisor.recover(written.log(), new RecordingTarget()), Outcome.Stopped.class);

            assertThat(logs.calls(written.log(), Call.OPEN)).hasSize(4);
        }
    }
}
