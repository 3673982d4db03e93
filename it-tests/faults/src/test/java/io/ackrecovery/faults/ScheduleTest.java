package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.faults.Fault.Kind;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ScheduleTest {

    private static final Duration TIME = Duration.ofMinutes(3);

    @Test
    void theSeedDecidesTheFaults() {
        assertThat(schedule(7)).isEqualTo(schedule(7)).isNotEqualTo(schedule(8));
    }

    @Test
    void eachKindIsInAQuarterOfAllRuns() {
        assertThat(Kind.values())
                .allSatisfy(kind -> assertThat(kinds())
                        .filteredOn(run -> run.contains(kind))
                        .hasSizeGreaterThan(50));
    }

    @Test
    void eachHostIsFrozenForSecondsAndSomeForMinutes() {
        assertThat(all(Kind.FREEZE).filter(fault -> fault.seconds() < 10).map(Fault::target))
                .containsAll(PulsarCluster.HOSTS);
        assertThat(all(Kind.FREEZE)).anyMatch(fault -> fault.seconds() > 120);
    }

    @Test
    void partitionsSeparateEachHostFromAllOthers() {
        for (String host : PulsarCluster.HOSTS) {
            assertThat(all(Kind.PARTITION)
                            .filter(fault -> fault.targets().contains(host))
                            .flatMap(fault -> fault.others().stream())
                            .distinct())
                    .hasSize(PulsarCluster.HOSTS.size() - 1)
                    .doesNotContain(host);
        }
    }

    @Test
    void atMostOneBookieIsWiped() {
        assertThat(Schedule.of(1, Set.of(Kind.WIPE_BOOKIE), TIME)).hasSize(1);
    }

    @Test
    void theProviderStaysAfterALedgerIsLost() {
        assertThat(kinds().flatMap(run -> run.stream().dropWhile(kind -> kind != Kind.LOSE_LEDGER)))
                .isNotEmpty()
                .doesNotContain(Kind.CHANGE_PROVIDER);
    }

    @Test
    void aRunEndsWithReadOnlyBookiesAndAHangThatLeaveTheOtherFaultsAsTheyWere() {
        Set<Kind> others = EnumSet.complementOf(EnumSet.of(Kind.READ_ONLY, Kind.HANG_BOOKIE));
        List<Fault> before = Schedule.of(7, others, TIME);
        List<Fault> all = schedule(7);

        assertThat(all).startsWith(before.toArray(Fault[]::new));
        assertThat(all.subList(before.size(), all.size()))
                .allMatch(fault -> fault.at() >= TIME.toSeconds())
                .map(Fault::kind)
                .containsExactly(Kind.READ_ONLY, Kind.HANG_BOOKIE);
    }

    private static List<Fault> schedule(int seed) {
        return Schedule.of(seed, EnumSet.allOf(Kind.class), TIME);
    }

    private static Stream<List<Fault>> runs() {
        return IntStream.rangeClosed(1, 200).mapToObj(ScheduleTest::schedule);
    }

    private static Stream<List<Kind>> kinds() {
        return runs().map(run -> run.stream().map(Fault::kind).toList());
    }

    private static Stream<Fault> all(Kind kind) {
        return runs().flatMap(List::stream).filter(fault -> fault.kind() == kind);
    }
}
