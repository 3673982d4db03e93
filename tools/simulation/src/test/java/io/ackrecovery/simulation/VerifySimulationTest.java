package io.ackrecovery.simulation;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.ackrecovery.log.LogPosition;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Disaster.BookiesDown;
import io.ackrecovery.simulation.Disaster.Step;
import io.ackrecovery.simulation.Disaster.Throws;
import io.ackrecovery.store.PendingAckFailurePolicy;
import io.ackrecovery.store.replay.PartlyApplied;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.policy.Rule;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A scenario that has tested less than it says does not pass {@link SimulationResult#verify}. */
class VerifySimulationTest {
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration AFTER_THE_REPLAY = Duration.ofSeconds(3);
    private static final Duration AFTER_THE_END = Duration.ofMinutes(11);
    private static final Scenario SCENARIO = Scenario.ofSeed(1).logs(2, 400, 40).until(Duration.ofMinutes(10));

    /** Each disaster once where a recovery meets it, and once where none does. */
    static Stream<Arguments> pairs() {
        List<Arguments> pairs = new ArrayList<>(List.of(
                timed(at -> BookiesDown.refusing(0, 3, at, SECOND)),
                timed(at -> BookiesDown.hanging(2, 1, at, SECOND)),
                timed(at -> new Disaster.BusyBookies(at, SECOND, 100)),
                timed(at -> new Disaster.StuckReadThread(0, 1, at, SECOND)),
                timed(at -> new Disaster.CorruptCopy(0, 0.9, at)),
                timed(at -> new Disaster.MetadataLost(at, SECOND)),
                timed(at -> new Disaster.Slowness(at, SECOND, 5)),
                timed(at -> new Disaster.Hangs(0, at, SECOND, SECOND)),
                timed(at -> new Disaster.Fenced(0, at)),
                scheduled(at -> new Disaster.NodeDies(0, at)),
                scheduled(at -> new Disaster.StartsLate(0, at)),
                scheduled(at -> new Disaster.OperatorCommand(0, Command.STATUS, at)),
                counted(nth -> new Disaster.BadCall(0, Call.READ, nth, Disaster.CallFault.FAILS)),
                counted(nth -> new Disaster.BadTarget(0, nth, Disaster.TargetFault.SLOW)),
                counted(nth -> new Disaster.Crash(0, nth))));
        for (Disaster.DamageKind kind : Disaster.DamageKind.values()) {
            pairs.add(timed(at -> new Disaster.Damage(0, kind, 0.91, at, null)));
        }
        for (Step step : Step.values()) {
            pairs.add(counted(nth -> new Throws(0, step, nth, 1, new IOException())));
        }
        return pairs.stream();
    }

    private static Arguments timed(Function<Duration, Disaster> at) {
        return arguments(at.apply(Duration.ofMillis(30)), at.apply(AFTER_THE_REPLAY));
    }

    private static Arguments scheduled(Function<Duration, Disaster> at) {
        return arguments(at.apply(SECOND), at.apply(AFTER_THE_END));
    }

    private static Arguments counted(IntFunction<Disaster> nth) {
        return arguments(nth.apply(1), nth.apply(401));
    }

    @ParameterizedTest
    @MethodSource("pairs")
    void aDisasterFiresOnlyIfARecoveryMeetsIt(Disaster met, Disaster missed) {
        assertThat(SCENARIO.with(met).run().verify().unfired()).isEmpty();

        SimulationResult result = SCENARIO.with(missed).run();
        assertThat(result.unfired()).containsExactly(missed);
        assertThatThrownBy(result::verify).hasMessageContainingAll("1 of 1 disasters never fired", missed.toString());
    }

    @Test
    void thePairsCoverEveryKind() {
        assertThat(Stream.of(Disaster.class.getClasses()).filter(Class::isRecord))
                .filteredOn(kind -> pairs().noneMatch(pair -> kind.isInstance(pair.get()[0])))
                .isEmpty();
    }

    @Test
    void aDisasterDoesNotFireThroughAnother() {
        Disaster first = new Throws(0, Step.APPLY, 5, 1, new IOException());
        Disaster sameStep = new Throws(0, Step.APPLY, 5, 1, new ArithmeticException());
        Disaster behindTheStop = new Disaster.Damage(0, Disaster.DamageKind.LOST_ENTRY, 0.9, ZERO, null);
        Disaster whileIdle = BookiesDown.refusing(0, 3, AFTER_THE_REPLAY, SECOND);
        Duration later = Duration.ofSeconds(10);

        assertThat(SCENARIO.with(first, sameStep, behindTheStop, whileIdle)
                        .with(new Disaster.StartsLate(1, later), BookiesDown.refusing(0, 3, later, SECOND))
                        .run()
                        .unfired())
                .containsExactly(sameStep, behindTheStop, whileIdle);
    }

    @ParameterizedTest
    @ValueSource(strings = {"decoder", "decode", "apply", "stage", "onApplied", "trimmable"})
    void aFailedAssertionIsReportedEvenIfThePolicyRestarts(String method) {
        FailingOnce handler = new FailingOnce(method);
        SimulationResult result = SCENARIO.logs(1, 10, 1)
                .replaying((log, entry) -> new byte[1], log -> handler)
                .failurePolicy(PendingAckFailurePolicy.standard().with(Throwable.class, Rule.restart(), "all"))
                .run();

        assertThatThrownBy(result::verify)
                .hasMessage("the handler of log 0 failed with seed 1: AssertionError: " + method)
                .cause()
                .isSameAs(result.failedAssertions().get(0));
    }

    @Test
    void aViolatedInvariantIsReported() {
        Scenario rewinding = SCENARIO.under(Policy.REWIND_ON_FAILURE)
                .with(new Disaster.BadCall(0, Call.READ, 2, Disaster.CallFault.FAILS));
        assertThatThrownBy(rewinding.run()::verify).isInstanceOf(BrokenInvariant.class);
    }

    @Test
    void onlyALimitOfTheUserMayCutARunShort() {
        Disaster outage = BookiesDown.refusing(0, 3, ZERO, Duration.ofHours(2));
        Disaster forever = new Throws(0, Step.READ, 1, Integer.MAX_VALUE, new LogUnavailable("down", null));
        for (Scenario endless : List.of(
                Scenario.ofSeed(1).with(outage).logs(1, 1, 1),
                Scenario.ofSeed(1).with(forever),
                Scenario.outage(1, 10, 1, SECOND).with(forever))) {
            assertThatThrownBy(endless.run()::verify)
                    .hasMessageContainingAll("default time limit", "until(", "log 0: no outcome");
            assertThat(endless.until(endless.until()).nodes(1).run().verify().finished())
                    .isFalse();
        }
    }

    static Stream<Disaster> lasting() {
        Duration day = Duration.ofDays(1);
        return Stream.of(
                BookiesDown.refusing(0, 1, ZERO, Duration.ofDays(365)),
                new Disaster.Slowness(ZERO, day, 5),
                new Disaster.BusyBookies(ZERO, day, 1_000),
                new Disaster.Damage(0, Disaster.DamageKind.LOST_ENTRY, 0.5, ZERO, day));
    }

    @ParameterizedTest
    @MethodSource("lasting")
    void aDisasterMayOutlastTheDefaultLimitIfEachLogHasAnOutcome(Disaster lasting) {
        SimulationResult result =
                Scenario.ofSeed(42).logs(10, 100, 4).bookies(5).with(lasting).run();

        assertThat(result.verify().outcomes()).hasSize(10);
        assertThat(result.finished()).isFalse();
    }

    @Test
    void aDisasterAfterTheDefaultLimitFailsAlthoughEachLogHasAnOutcome() {
        Disaster lasting = new Disaster.Slowness(ZERO, Duration.ofDays(1), 5);
        Disaster late = new Disaster.NodeDies(0, Duration.ofMinutes(61));
        assertThatThrownBy(Scenario.ofSeed(1).with(lasting, late).run()::verify)
                .hasMessageContainingAll("default time limit", late.toString())
                .hasMessageNotContaining(lasting.toString());
    }

    @Test
    void aDisasterAfterTheDefaultLimitNamesThatLimit() {
        Disaster late = BookiesDown.refusing(0, 3, Duration.ofMinutes(61), Duration.ofHours(5));
        Disaster start = new Disaster.StartsLate(0, Duration.ofMinutes(62));
        assertThatThrownBy(Scenario.ofSeed(1).with(late, start).run()::verify)
                .hasMessageContainingAll("default time limit", late.toString());
    }

    private static final class FailingOnce implements RecordHandler<String> {
        private String failing;

        FailingOnce(String method) {
            failing = method;
        }

        private String enter(String method) {
            if (method.equals(failing)) {
                failing = null;
                throw new AssertionError(method);
            }
            return method;
        }

        @Override
        public Decoder<String> decoder() {
            enter("decoder");
            return entry -> enter("decode");
        }

        @Override
        public CompletionStage<Void> apply(List<String> records) {
            enter("apply");
            return CompletableFuture.runAsync(() -> enter("stage")).exceptionally(failure -> {
                throw new PartlyApplied(0, failure);
            });
        }

        @Override
        public void onApplied(List<String> records) {
            enter("onApplied");
        }

        @Override
        public Optional<LogPosition> trimmable() {
            enter("trimmable");
            return Optional.empty();
        }
    }
}
