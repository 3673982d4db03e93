package io.ackrecovery.differential;

import io.ackrecovery.differential.Verdict.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Leaves out the steps that a failure does not need. A round of brokers costs much more than one more sequence in it,
 * so each round tries many candidates.
 */
final class Shrinker {

    private final Function<List<Sequence>, List<Comparison>> brokers;
    private final Sequence original;
    private final Failure failure;
    private int roundsLeft;
    private Comparison shortest;

    private Shrinker(Comparison failed, int maxRounds, Function<List<Sequence>, List<Comparison>> brokers) {
        this.brokers = brokers;
        this.original = failed.sequence();
        this.failure = (Failure) failed.verdict();
        this.roundsLeft = maxRounds;
        this.shortest = failed;
    }

    /** Returns the shortest run that has failed in the same way. */
    static Comparison shrink(Comparison failed, int maxRounds, Function<List<Sequence>, List<Comparison>> brokers) {
        return new Shrinker(failed, maxRounds, brokers).shrink();
    }

    /** The numbers of the steps up to the failure. */
    static List<Integer> steps(Comparison failed) {
        return failed.sequence().numbers().subList(0, ((Failure) failed.verdict()).index() + 1);
    }

    private Comparison shrink() {
        List<List<Integer>> needless;
        do {
            List<Integer> steps = steps(shortest);
            needless = tryWithout(
                    steps, steps.stream().limit(steps.size() - 1).map(List::of).toList());
            tryWithout(
                    steps, combinations(needless.stream().flatMap(List::stream).toList()));
        } while (!needless.isEmpty());
        return shortest;
    }

    /** Steps that are needless one by one may replace each other, so this also tries to keep some of them. */
    private static List<List<Integer>> combinations(List<Integer> needless) {
        return IntStream.range(0, needless.size())
                .boxed()
                .flatMap(i -> Stream.of(needless.subList(0, i + 1), without(needless, List.of(needless.get(i)))))
                .filter(omitted -> omitted.size() > 1)
                .distinct()
                .toList();
    }

    /** Returns the omissions after which the sequence still fails. */
    private List<List<Integer>> tryWithout(List<Integer> steps, List<List<Integer>> omissions) {
        if (omissions.isEmpty() || roundsLeft == 0) {
            return List.of();
        }
        roundsLeft--;
        List<Comparison> results = brokers.apply(omissions.stream()
                .map(omitted -> original.only(without(steps, omitted)))
                .toList());
        List<List<Integer>> harmless = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            Comparison result = results.get(i);
            if (failure.isLike(result.verdict())) {
                harmless.add(omissions.get(i));
                if (steps(result).size() < steps(shortest).size()) {
                    shortest = result;
                }
            }
        }
        return harmless;
    }

    private static List<Integer> without(List<Integer> steps, List<Integer> omitted) {
        return steps.stream().filter(step -> !omitted.contains(step)).toList();
    }
}
