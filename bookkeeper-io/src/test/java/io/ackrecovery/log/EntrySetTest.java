package io.ackrecovery.log;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Sets;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EntrySetTest {

    @Test
    void agreesWithASortedSet() {
        Random random = new Random(1);
        for (int round = 0; round < 300; round++) {
            NavigableSet<LogPosition> one = some(random);
            NavigableSet<LogPosition> other = some(random);
            LogPosition position = any(random);
            EntrySet set = EntrySet.copyOf(one);

            assertThat(List.copyOf(set)).isEqualTo(List.copyOf(one));
            assertThat(set.plus(other)).isEqualTo(Sets.union(one, other));
            assertThat(set.coveredBy(new ApprovedGaps(Set.of(1L), other)))
                    .isEqualTo(Sets.filter(one, entry -> entry.ledgerId() == 1 || other.contains(entry)));
            assertThat(set.after(position)).isEqualTo(one.tailSet(position, false));
            assertThat(set.contains(position)).isEqualTo(one.contains(position));
            assertThat(set.span()).isEqualTo(new LogGap(one.first(), one.last().next(), one.size()));
            assertThat(set.runs().stream()
                            .flatMap(run -> Stream.iterate(run.first(), LogPosition::next)
                                    .limit(run.entries()))
                            .toList())
                    .isEqualTo(List.copyOf(one));
        }
    }

    private static NavigableSet<LogPosition> some(Random random) {
        return new TreeSet<>(
                Stream.generate(() -> any(random)).limit(random.nextInt(1, 200)).toList());
    }

    private static LogPosition any(Random random) {
        return new LogPosition(random.nextInt(2), random.nextInt(-1, 130));
    }
}
