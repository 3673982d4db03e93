package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.Operation.Ending;
import io.ackrecovery.differential.TopicOperation.Decide;
import io.ackrecovery.differential.TopicOperation.End;
import io.ackrecovery.differential.TopicOperation.Outage;
import io.ackrecovery.differential.TopicOperation.Part;
import io.ackrecovery.differential.TopicOperation.Send;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class TopicGeneratorTest {

    private static final List<TopicSequence> SEQUENCES = LongStream.range(0, 6 * Sequence.PER_ROUND)
            .mapToObj(TopicGenerator::sequence)
            .toList();

    @Test
    void aSeedAlwaysGivesTheSameSequence() {
        assertThat(TopicGenerator.sequence(7)).isEqualTo(SEQUENCES.get(7));
    }

    @Test
    void usesEachOperation() {
        assertThat(all(TopicOperation.class).<Class<?>>map(Object::getClass).distinct())
                .containsOnly(TopicOperation.class.getPermittedSubclasses());
        assertThat(all(End.class).map(End::ending).distinct()).containsOnly(Ending.values());
    }

    @Test
    void eachPartIsUnavailableForShorterAndLongerThanTheTimeouts() {
        for (Part part : Part.values()) {
            assertThat(all(Outage.class)
                            .flatMap(outage -> outage.faults().stream())
                            .filter(fault -> fault.part() == part)
                            .map(fault -> fault.millis() / Topics.TIMEOUT_MILLIS))
                    .contains(0, 1, 4);
        }
    }

    @Test
    void sixRoundsCombineProvidersAndSnapshots() {
        assertThat(SEQUENCES.stream()
                        .map(sequence -> Stream.of(Topics.BUFFERS, Topics.COORDINATORS, Topics.SEGMENTED)
                                .filter(sequence.settings().lines()::containsKey)
                                .toList())
                        .distinct())
                .hasSize(6);
        assertThat(SEQUENCES).anyMatch(sequence -> sequence.settings().lines().containsKey(Topics.BATCHED));
    }

    @Test
    void aTransactionEndsOnceAndHasNoMessageAfterItsCommit() {
        for (TopicSequence sequence : SEQUENCES) {
            Map<Integer, Boolean> committed = new HashMap<>();
            for (TopicOperation operation : sequence.operations()) {
                if (operation instanceof End end) {
                    assertThat(committed.put(end.transaction(), end.ending() == Ending.COMMIT))
                            .isNull();
                } else if (operation instanceof Decide decide) {
                    assertThat(committed.put(decide.transaction(), decide.commit()))
                            .isNull();
                } else if (operation instanceof Send send) {
                    assertThat(send.messages())
                            .noneMatch(message -> committed.getOrDefault(message.transaction(), false));
                }
            }
        }
    }

    private static <T> Stream<T> all(Class<T> type) {
        return SEQUENCES.stream()
                .flatMap(sequence -> sequence.operations().stream())
                .filter(type::isInstance)
                .map(type::cast);
    }
}
