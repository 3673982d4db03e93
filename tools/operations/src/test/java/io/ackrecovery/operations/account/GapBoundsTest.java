package io.ackrecovery.operations.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.operations.account.GapBounds.Stamp;
import io.ackrecovery.supervisor.status.GapTimes;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GapBoundsTest {

    /** Times are seconds. The ledger was closed at 2000. A stamp is PRODUCER@TIME, and has no name for a broker's. */
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            only the ledgers                  | 1000 |               |               | 940  | 2001
            start of the log                  |      |               | a@2000        |      | 2001
            a producer cannot date the start  |      | a@1500        | a@1501        |      | 2001
            a broker can                      |      | @1500         |               | 1440 | 2001
            a broker narrows                  | 1000 | @1400 @1500   | @1600 @1700   | 1440 | 1661
            a producer does not               | 1000 | a@1500        | a@1600        | 940  | 2001
            a clock that is behind            | 1000 | a@300 a@400   | a@1400        | 400  | 2001
            a clock that is ahead             | 1000 | a@1600        | a@2600 a@2700 | 940  | 2601
            both                              | 1000 | a@400 b@1600  | b@2600 a@1400 | 400  | 2601
            behind, and first seen afterwards | 1000 | b@999         | a@900 b@2000  |      | 2001
            ahead, and last seen before       | 1000 | a@2600        | b@2000        | 940  |
            metadata that was copied later    | 3000 |               |               |      | 2001
            """)
    void boundsAGap(String name, Long opened, String before, String after, Long from, Long to) {
        GapTimes times =
                new GapBounds(Optional.ofNullable(at(opened)), at(2000L), stamps(before), stamps(after)).times();

        assertThat(times).isEqualTo(times(at(from), at(to)));
    }

    /** Producers next to the gap have any clock. The others have a right one, and deliver within the allowed delay. */
    @Test
    void containsEveryLostMessage() {
        for (int seed = 0; seed < 500; seed++) {
            Random random = new Random(seed);
            List<Stamp> before = new ArrayList<>();
            List<Stamp> after = new ArrayList<>();
            List<Instant> lost = new ArrayList<>();
            for (int producer = random.nextInt(5); producer >= 0; producer--) {
                boolean isNeighbour = random.nextBoolean();
                long offset = isNeighbour ? random.nextInt(-900_000, 900_000) : -random.nextInt(60_000);
                lost.add(Instant.ofEpochMilli(random.nextInt(1_000_000, 2_000_000) + offset));
                if (isNeighbour) {
                    before.add(new Stamp("p" + producer, Instant.ofEpochMilli(999_999 + offset)));
                    after.add(new Stamp("p" + producer, Instant.ofEpochMilli(2_000_001 + offset)));
                }
            }

            GapTimes times = new GapBounds(Optional.of(at(1000L)), at(2000L), before, after).times();

            assertThat(lost)
                    .as("seed %d", seed)
                    .allSatisfy(time -> assertThat(time)
                            .isBetween(times.from().orElseThrow(), times.to().orElseThrow()));
        }
    }

    @Test
    void saysWhichBoundIsUnknown() {
        assertThat(times(null, at(1L)).text()).isEqualTo("sent between an unknown time and 1970-01-01T00:00:01Z");
        assertThat(times(at(1L), null).text()).isEqualTo("sent between 1970-01-01T00:00:01Z and an unknown time");
        assertThat(GapTimes.UNKNOWN.text()).isEqualTo("sent at an unknown time");
    }

    private static GapTimes times(Instant from, Instant to) {
        return new GapTimes(Optional.ofNullable(from), Optional.ofNullable(to));
    }

    private static Instant at(Long seconds) {
        return seconds == null ? null : Instant.ofEpochSecond(seconds);
    }

    private static List<Stamp> stamps(String text) {
        return Stream.ofNullable(text)
                .flatMap(all -> Stream.of(all.split(" ", -1)))
                .map(each -> each.split("@", -1))
                .map(parts -> new Stamp(parts[0].isEmpty() ? null : parts[0], at(Long.valueOf(parts[1]))))
                .toList();
    }
}
