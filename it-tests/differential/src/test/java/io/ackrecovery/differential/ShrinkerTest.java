package io.ackrecovery.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.differential.Answer.Failed;
import io.ackrecovery.differential.Operation.Receive;
import io.ackrecovery.differential.Operation.Unload;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ShrinkerTest {

    private static final int LAST = 30;
    private static final Answer RIGHT = ComparisonTest.allBut();
    private static final Answer WRONG = ComparisonTest.allBut(1);
    private static final Sequence LONG = ComparisonTest.sequence(IntStream.rangeClosed(0, LAST)
            .mapToObj(step -> step < LAST ? new Unload() : new Receive())
            .toArray(Operation[]::new));

    private int rounds;

    @Test
    void keepsOnlyTheNeededStepsAfterFewRounds() {
        assertThat(shrink(8, steps -> steps.containsAll(List.of(3, 17)) ? WRONG : RIGHT))
                .containsExactly(3, 17, LAST);
        assertThat(rounds).isEqualTo(3);
    }

    @Test
    void keepsOneOfTwoStepsThatReplaceEachOther() {
        assertThat(shrink(8, steps -> steps.contains(3) || steps.contains(17) ? WRONG : RIGHT))
                .isIn(List.of(3, LAST), List.of(17, LAST));
    }

    @Test
    void doesNotFollowAnotherFailure() {
        assertThat(shrink(8, steps -> steps.contains(3) ? WRONG : new Failed("other")))
                .containsExactly(3, LAST);
    }

    @Test
    void keepsAFailureThatDoesNotRepeat() {
        assertThat(shrink(8, steps -> RIGHT)).isEqualTo(LONG.numbers());
    }

    @Test
    void stopsAtItsLimit() {
        assertThat(shrink(1, steps -> WRONG)).hasSize(LAST);
        assertThat(rounds).isOne();
    }

    private List<Integer> shrink(int maxRounds, Function<List<Integer>, Answer> ours) {
        return Shrinker.steps(Shrinker.shrink(ComparisonTest.endingWith(LONG, RIGHT, WRONG), maxRounds, candidates -> {
            rounds++;
            return candidates.stream()
                    .map(candidate -> ComparisonTest.endingWith(candidate, RIGHT, ours.apply(candidate.numbers())))
                    .toList();
        }));
    }
}
