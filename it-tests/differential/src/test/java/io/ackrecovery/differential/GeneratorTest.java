package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pulsar.common.api.proto.CommandSubscribe.SubType;
import org.junit.jupiter.api.Test;

class GeneratorTest {

    private final List<Sequence> sequences =
            LongStream.range(0, 150).mapToObj(Generator::sequence).toList();

    @Test
    void aSeedAlwaysGivesTheSameSequence() {
        sequences.forEach(
                sequence -> assertThat(Generator.sequence(sequence.seed())).isEqualTo(sequence));
    }

    @Test
    void beginsWithTheDefaultsTheOptionalCheckpointsAndReplayOnly() {
        assertThat(Settings.ofRound(0)).isEqualTo(Settings.DEFAULTS);
        assertThat(Settings.ofRound(1).lines()).containsEntry("ackRecoveryCheckpointForSize", "true");
        assertThat(Settings.ofRound(2).replayOnly()).isTrue();
    }

    @Test
    void usesEveryOperation() {
        Set<Class<?>> used = new HashSet<>();
        sequences.forEach(sequence -> sequence.operations().forEach(operation -> used.add(operation.getClass())));

        assertThat(used)
                .containsAll(Stream.of(Operation.class.getClasses())
                        .filter(Class::isRecord)
                        .toList());
    }

    @Test
    void usesEverySubscriptionTypeAndBatchesOfAnySize() {
        assertThat(sequences).extracting(Sequence::type).contains(SubType.values());
        assertThat(sequences)
                .flatMap(sequence -> sequence.topic().entries())
                .extracting(Messages::size)
                .contains(1, 8_000);
    }
}
