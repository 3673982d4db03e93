package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.TestFailures.Lost;
import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.TestFailures.Unlisted;
import io.ackrecovery.supervisor.policy.Causes;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The gaps of a recovery whose second attempt was told to skip. */
@Tag("I3")
class RecoverySupervisorGapsTest {
    private static final Gap PAGE = new Gap("page 2", 1);
    private static final Gap UNNAMED = new Gap("skip after " + Causes.text(new Lost()), Gap.UNKNOWN);

    private final SupervisorHarness supervisor = SupervisorHarness.open();
    private final TestInbox<Outcome> answer = supervisor.recover("a", true);

    @BeforeEach
    void orderASkip() {
        supervisor.failSkippable("a", 1, new Lost());
        assertThat(supervisor.commandsTo("a")).endsWith(new RecoveryCommand.BeginAttempt(2, true));
    }

    @Test
    void aSkipThatTheActorNeverReportsIsAGapOfUnknownSize() {
        supervisor.recovered("a", 2);

        assertPartialWith(UNNAMED);
    }

    @Test
    void aReportedGapStaysAlthoughTheActorDoesNotListIt() {
        supervisor.report(new RecoveryReport.Skipped("a", 2, PAGE));
        supervisor.recovered("a", 2);

        assertPartialWith(PAGE);
    }

    @Test
    void aGapThatIsReportedAndListedCountsOnce() {
        assertThat(supervisor.status("a").gaps()).isEmpty();
        supervisor.report(new RecoveryReport.Skipped("a", 2, PAGE));
        supervisor.recovered("a", 2, PAGE);

        assertPartialWith(PAGE);
    }

    @Test
    void theActorCanSayThatTheSkipHasLostNothing() {
        Gap empty = new Gap("page 2", 0);
        supervisor.recovered("a", 2, empty);

        assertPartialWith(empty);
    }

    @Test
    void theFinalListNamesTheSkipOfAnEarlierAttempt() {
        supervisor.fail("a", 2, new Unavailable());
        assertThat(supervisor.status("a").gaps()).containsExactly(UNNAMED);
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.recovered("a", 3, PAGE);

        assertPartialWith(PAGE);
    }

    @Test
    void aStopHasTheGapAndCanBeResumed() {
        supervisor.fail("a", 2, new Unlisted());
        Outcome.Stopped stopped = (Outcome.Stopped) answer.receiveMessage();
        assertThat(stopped.gaps()).containsExactly(UNNAMED);

        supervisor.run(new RecoverySupervisor.Resume(stopped, false, answer.getRef()));
        supervisor.recovered("a", 3);

        assertPartialWith(UNNAMED);
    }

    @Test
    void aNewActorThatReadsEverythingHasSkippedNothing() {
        supervisor.childThrows("a", new Unavailable());
        supervisor.advance(Duration.ofSeconds(1));
        supervisor.recovered("a", 3);

        assertThat(answer.receiveMessage()).isInstanceOf(Outcome.Complete.class);
    }

    private void assertPartialWith(Gap gap) {
        assertThat(answer.receiveMessage())
                .isInstanceOfSatisfying(
                        Outcome.Partial.class,
                        partial -> assertThat(partial.gaps()).isEqualTo(List.of(gap)));
        assertThat(supervisor.status("a").gaps()).containsExactly(gap);
    }
}
