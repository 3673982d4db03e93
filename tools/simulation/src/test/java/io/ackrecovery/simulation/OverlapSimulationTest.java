package io.ackrecovery.simulation;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.simulation.Disaster.BookiesDown;
import io.ackrecovery.simulation.Disaster.CallFault;
import io.ackrecovery.simulation.Disaster.DamageKind;
import io.ackrecovery.simulation.Disaster.StuckReadThread;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** No disaster ends or weakens another. {@code -Dsimulation.seed=N} varies their times and their order. */
class OverlapSimulationTest {
    private static final long SEED = Long.getLong("simulation.seed", 1);
    private static final int ENTRIES = 16;
    private static final Duration SECOND = Duration.ofSeconds(1);
    private static final Duration LONG = Duration.ofSeconds(20);

    /** Each of these keeps log 0 from recovering within a second. */
    private static List<List<Disaster>> severe(Duration at, Duration lasts) {
        List<List<Disaster>> kinds = new ArrayList<>(List.of(
                List.of(BookiesDown.refusing(0, 2, at, lasts)),
                List.of(BookiesDown.hanging(1, 2, at, lasts)),
                List.of(new Disaster.BusyBookies(at, lasts, 1)),
                List.of(new StuckReadThread(0, 1, at, lasts), new StuckReadThread(1, 1, at, lasts)),
                List.of(new Disaster.MetadataLost(at, lasts)),
                List.of(new Disaster.Slowness(at, lasts, 500)),
                List.of(new Disaster.Hangs(0, at, lasts, SECOND))));
        Stream.of(DamageKind.values())
                .filter(kind -> kind != DamageKind.TRUNCATED_ENTRY)
                .forEach(kind -> kinds.add(List.of(new Disaster.Damage(0, kind, 0.5, at, lasts))));
        return kinds;
    }

    /** Log 0 recovers within a second in spite of each of these. */
    private static List<Disaster> mild(Duration at) {
        return List.of(
                new Disaster.BusyBookies(at, LONG, 10_000),
                new Disaster.Slowness(at, LONG, 2),
                new Disaster.CorruptCopy(0, 0.1, at),
                new Disaster.BadCall(0, Call.READ, 1, CallFault.SHORT),
                new Disaster.Throws(0, Disaster.Step.READ, 1, 1, new LogUnavailable("once", null)),
                new Disaster.BadTarget(0, 1, Disaster.TargetFault.HIDES_SETTLED),
                new Disaster.Crash(0, 1),
                new Disaster.Fenced(0, at),
                new Disaster.NodeDies(0, at),
                new Disaster.StartsLate(0, at.plus(LONG).plus(LONG)),
                new Disaster.OperatorCommand(0, Command.RETRY, at));
    }

    static IntStream severeKinds() {
        return IntStream.range(0, severe(ZERO, LONG).size());
    }

    @ParameterizedTest
    @MethodSource("severeKinds")
    void aDisasterHoldsUntilItsOwnEnd(int kind) {
        SplittableRandom random = new SplittableRandom(SEED * 100 + kind);
        List<Disaster> outer = severe(moment(random), LONG).get(kind);
        Duration during = LONG.minusSeconds(2);
        severeKinds().forEach(other -> {
            List<Disaster> inner =
                    severe(moment(random), SECOND.plus(moment(random))).get(other);
            Scenario both = scenario(random.nextLong(), outer, inner);
            assertThat(recoversAt(during, both)).as("during %s", both).isFalse();
            assertThat(recoversAt(outer.get(0).until().plusMillis(1), both))
                    .as("after %s", both)
                    .isTrue();
        });
        for (Disaster other : mild(moment(random))) {
            Scenario both = scenario(random.nextLong(), outer, List.of(other));
            assertThat(recoversAt(during, both)).as("during %s", both).isFalse();
        }
    }

    @Test
    void aMildDisasterAloneDelaysNothing() {
        assertThat(mild(SECOND)).allMatch(one -> recoversAt(LONG, scenario(SEED, List.of(one), List.of())));
    }

    @Test
    void thePairsCoverEveryKind() {
        List<Disaster> all = new ArrayList<>(mild(ZERO));
        severe(ZERO, LONG).forEach(all::addAll);
        assertThat(Stream.of(Disaster.class.getClasses()).filter(Class::isRecord))
                .filteredOn(kind -> all.stream().noneMatch(kind::isInstance))
                .isEmpty();
    }

    @Test
    void aShortOutageWithinALongOneSavesNoLog() {
        SimulationResult result = Scenario.ofSeed(SEED)
                .settings("ack-recovery.supervisor.restart-budget = 12")
                .with(
                        BookiesDown.refusing(0, 3, ZERO, Duration.ofMinutes(15)),
                        BookiesDown.refusing(0, 3, SECOND, SECOND))
                .run();
        assertThat(result.outcomes().values()).hasSize(10).hasOnlyElementsOfType(Outcome.Stopped.class);
    }

    @Test
    void aFalseAlarmRepairsNoPermanentLoss() {
        Disaster lost = new Disaster.Damage(0, DamageKind.LOST_ENTRY, 0.5, ZERO, null);
        Disaster alarm = new Disaster.Damage(0, DamageKind.CORRUPT_ENTRY, 0.1, ZERO, SECOND);
        assertThat(recoversAt(LONG, scenario(SEED, List.of(lost), List.of(alarm))))
                .isFalse();
    }

    @ParameterizedTest
    @EnumSource(CallFault.class)
    void aBadCallDoesNotReachBookiesThatAreDown(CallFault fault) {
        AtomicInteger applied = new AtomicInteger();
        Scenario.ofSeed(SEED)
                .logs(1, 1, 1)
                .replaying((log, entry) -> new byte[1], log -> RecordHandler.of(entry -> 1, applied::addAndGet))
                .with(
                        BookiesDown.refusing(0, 3, Duration.ofMillis(1), LONG),
                        new Disaster.BadCall(0, Call.READ, 1, fault))
                .until(LONG)
                .run();
        assertThat(applied).hasValue(0);
    }

    @Test
    void aTakeoverDoesNotStartALateLog() {
        Scenario late = Scenario.ofSeed(SEED).with(new Disaster.NodeDies(0, SECOND), new Disaster.StartsLate(0, LONG));
        assertThat(late.until(LONG.minus(SECOND)).run().outcomes()).hasSize(9).doesNotContainKey(0);
        late.run().verify().requireRecovered();
    }

    @Test
    void eachCrashOfALogHitsAnotherActor() {
        Disaster crash = new Disaster.Crash(0, 1);
        assertThat(Scenario.ofSeed(SEED)
                        .with(crash, crash)
                        .run()
                        .verify()
                        .outcomes()
                        .get(0))
                .isInstanceOf(Outcome.Stopped.class);
    }

    private static Duration moment(SplittableRandom random) {
        return Duration.ofMillis(random.nextLong(1_000));
    }

    private static Scenario scenario(long seed, List<Disaster> first, List<Disaster> second) {
        return Scenario.ofSeed(seed)
                .logs(1, ENTRIES, 2)
                .bookies(2)
                .withOnly(Stream.concat(first.stream(), second.stream()).toList());
    }

    /** Whether log 0 is complete a second after it has started at this time. */
    private static boolean recoversAt(Duration start, Scenario scenario) {
        SimulationResult result = scenario.with(new Disaster.StartsLate(0, start))
                .until(start.plus(SECOND))
                .run();
        return result.requireIntact("this test").outcomes().get(0) instanceof Outcome.Complete;
    }
}
