package io.ackrecovery.pulsar.pendingack;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.store.record.TopicPosition;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HighestPositionsTest {

    @ParameterizedTest
    @CsvSource({"0, 1", "1, 1", "100, 1", "164, 1", "2000, 1", "2000, 5", "2000, 5000"})
    void agreesWithASortedSet(int count, int disorder) {
        Random random = new Random(count);
        HighestPositions highest = new HighestPositions(100);
        NavigableSet<TopicPosition> expected = new TreeSet<>();
        for (int i = 0; i < count; i++) {
            int number = i + random.nextInt(disorder);
            highest.add(number / 30, number % 30);
            expected.add(new TopicPosition(number / 30, number % 30));
            if (expected.size() > 100) {
                expected.pollFirst();
            }
        }

        assertThat(highest.take()).containsExactlyElementsOf(expected);
        assertThat(highest.take()).isEmpty();
    }
}
