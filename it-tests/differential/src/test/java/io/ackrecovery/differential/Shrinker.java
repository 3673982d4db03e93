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
final class Shrinker<S extends Steps<S>> {

    private final Function<List<S>, List<? extends Outcome<S>>> brokers;
    private final S original;
    private final Failure failure;
    private int roundsLeft;
    private Outcome<S> shortest;

    private Shrinker(Outcome<S> failed, int maxRounds, Function<List<S>, List<? extends Outcome<S>>> brokers) {
        this.brokers = brokers;
        this.original = failed.sequence();
        this.failure = (Failure) failed.verdict();
        this.roundsLeft = maxRounds;
        this.shortest = failed;
    }

    /** Returns the shortest run that has failed in the same way. */
    static <S extends Steps<S>> Outcome<S> shrink(
            Outcome<S> failed, int maxRounds, Function<List<S>, List<? extends Outcome<S>>> brokers) {
        return new Shrinker<>(failed, maxRounds, brokers).shrink();
    }

    /** The numbers of the steps up to the failure. */
    static List<Integer> steps(Outcome<?> failed) {
        return failed.sequence().numbers().subList(0, ((Failure) failed.verdict()).index() + 1);
    }

    private Outcome<S> shrink() {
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
        List<? extends Outcome<S>> results = brokers.apply(omissions.stream()
                .map(omitted -> original.only(without(steps, omitted)))
                .toList());
        List<List<Integer>> harmless = new ArrayList<>();
        for (int i = 0; i < results.size(); i++) {
            Outcome<S> result = results.get(i);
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
