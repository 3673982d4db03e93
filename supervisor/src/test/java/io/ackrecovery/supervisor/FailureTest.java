package io.ackrecovery.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.TestFailures.Unavailable;
import io.ackrecovery.supervisor.internal.TargetFailure;
import io.ackrecovery.supervisor.policy.FailurePolicy;
import io.ackrecovery.supervisor.policy.Rule;
import io.ackrecovery.supervisor.policy.Verdict;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A target gets a batch again only if it has said how far it came, or the policy has a row for the wrapper itself. */
@Tag("I2")
class FailureTest {

    private static final Verdict RESTART = new Verdict.Restart(Duration.ZERO);
    private static final Map<String, Class<? extends Throwable>> CLASSES = Map.of(
            "own",
            Unavailable.class,
            "general",
            RuntimeException.class,
            "wrapper",
            Wrapper.class,
            "all",
            Exception.class);

    private static final class Wrapper extends Exception implements TargetFailure {
        private static final long serialVersionUID = 1;
        private final boolean isPositionKnown;

        Wrapper(String message, boolean isPositionKnown) {
            super(message, new Unavailable());
            this.isPositionKnown = isPositionKnown;
        }

        @Override
        public boolean isPositionKnown() {
            return isPositionKnown;
        }

        @Override
        public Throwable withMessage(String message) {
            return new Wrapper(message, isPositionKnown);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            own=restart                 | true  | own     | true
            own=restart                 | false | own     | false
            all=restart                 | false | own     | false
            own=restart wrapper=stop    | false | own     | false
            own=restart wrapper=restart | false | own     | true
            wrapper=restart             | false | wrapper | true
            wrapper=restart all=stop    | false | wrapper | true
            """)
    void aFailureOfTheTarget(String rows, boolean isPositionKnown, String deciding, boolean mayRestart) {
        Failure failure = failure(policy(rows), isPositionKnown);

        assertThat(failure.cause()).isInstanceOf(CLASSES.get(deciding));
        assertThat(failure.skippable()).isEqualTo(failure.approved()).isEqualTo(deciding.equals("own"));
        if (mayRestart) {
            assertThat(failure.objectionTo(RESTART)).isEmpty();
        } else {
            assertThat(failure.objectionTo(RESTART).orElseThrow())
                    .hasMessageContainingAll("cannot restart", "PartlyApplied", "If batches are atomic");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            wrapper=stop                    | the policy has no row for
            wrapper=restart general=stop    | stopped by the row for
            wrapper=restart general=restart | bookies unavailable
            wrapper=restart own=stop        | bookies unavailable
            general=stop                    | bookies unavailable
            """)
    void aStopHasACause(String rows, String start) {
        FailurePolicy policy = policy(rows);

        assertThat(failure(policy, false).causeOfStop(policy)).hasMessageStartingWith(start);
    }

    @Test
    void aCrashWithAnObstacleDoesNotRestartWhateverItsRow() {
        Failure crash = Failure.thrown(new Unavailable(), Optional.of("the target has entries"), TestFailures.POLICY);

        assertThat(crash.objectionTo(RESTART).orElseThrow())
                .hasMessageStartingWith("cannot restart, because the target has entries");
    }

    private static Failure failure(FailurePolicy policy, boolean isPositionKnown) {
        return Failure.reported(
                new RecoveryReport.Failed("a", 1, new Wrapper("failed", isPositionKnown), false, true, true, Set.of()),
                false,
                policy);
    }

    private static FailurePolicy policy(String rows) {
        FailurePolicy.Builder policy = FailurePolicy.builder();
        for (String row : rows.split(" ", -1)) {
            policy.on(CLASSES.get(row.split("=", -1)[0]), row.endsWith("stop") ? Rule.stop() : Rule.restart(), row);
        }
        return policy.build();
    }
}
