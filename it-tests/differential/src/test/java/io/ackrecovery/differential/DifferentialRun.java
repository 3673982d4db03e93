package io.ackrecovery.differential;

import io.ackrecovery.differential.Verdict.BothRight;
import io.ackrecovery.differential.Verdict.Failure;
import io.ackrecovery.differential.Verdict.Kind;
import io.ackrecovery.differential.Verdict.KnownDefects;
import io.ackrecovery.differential.Verdict.OnlyStockWrong;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pulsar.PulsarVersion;

/** Runs seeds on a stock broker and on one with the plug-in, and prints the verdicts. See docs/development/differential.md. */
public final class DifferentialRun {

    private static final int SHRINK_ROUNDS = 8;

    /** Without the options that {@link Options#repeat} adds. */
    private static final String COMMAND = System.getProperty("differential.command", "bin/differential-test");

    /**
     * @param provoked see {@link Subject#provoked}
     * @param failures each with its steps and its command
     * @param demanded the defects for which the run would fail if the plug-in had given the answers of stock
     */
    record Summary(long provoked, List<String> failures, Set<Enum<?>> demanded) {}

    private record Round<S extends Steps<S>>(List<Outcome<S>> comparisons, long provoked) {}

    private final Options options;
    private final PrintStream out;
    private final List<Verdict> verdicts = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Map<Enum<?>, List<Long>> seedsByDefect = new TreeMap<>();
    private final Set<Enum<?>> demanded = new TreeSet<>();
    private long provoked;

    DifferentialRun(Options options, PrintStream out) {
        this.options = options;
        this.out = out;
    }

    /** Exits with 1 after a failure, and with 2 after wrong usage. */
    public static void main(String[] arguments) {

        int status = 1;
        try {
            status = new DifferentialRun(Options.parse(arguments), System.out)
                            .run()
                            .failures()
                            .isEmpty()
                    ? 0
                    : 1;
        } catch (IllegalArgumentException usage) {
            System.err.println(usage.getMessage());
            status = 2;
        } catch (RuntimeException | Error broken) {
            broken.printStackTrace(System.err);
        }
        System.exit(status);
    }

    Summary run() {
        Instant deadline = Instant.now().plus(options.time());
        long end = options.seed() + options.sequences();
        long from = options.seed();
        while (from < end && Instant.now().isBefore(deadline)) {
            long to = Math.min(end, (from / Sequence.PER_ROUND + 1) * Sequence.PER_ROUND);
            runRound(options.subject(), from, to);
            from = to;
        }
        printTotals();
        return new Summary(provoked, List.copyOf(failures), Set.copyOf(demanded));
    }

    private <S extends Steps<S>> void runRound(Subject<S, ?> subject, long from, long to) {
        List<S> sequences = LongStream.range(from, to)
                .mapToObj(subject::sequence)
                .flatMap(Optional::stream)
                .map(this::selectSteps)
                .flatMap(sequence -> Stream.generate(() -> sequence).limit(options.copies()))
                .toList();
        if (sequences.isEmpty()) {
            return;
        }
        Round<S> round = compare(subject, sequences);
        provoked += round.provoked();
        Settings settings = sequences.get(0).settings();
        out.printf("Seeds %d to %d: %d %s, %s%n", from, to - 1, round.provoked(), subject.unit(), settings);
        round.comparisons().forEach(comparison -> report(subject, comparison));
    }

    private <S extends Steps<S>> S selectSteps(S whole) {
        if (!whole.numbers().containsAll(options.steps())) {
            throw new IllegalArgumentException(
                    "--steps: seed " + whole.seed() + " has 0 to " + Collections.max(whole.numbers()));
        }
        return options.steps().isEmpty() ? whole : whole.only(options.steps());
    }

    /** @param sequences with the same settings */
    private <S extends Steps<S>, P extends Side.Player> Round<S> compare(Subject<S, P> subject, List<S> sequences) {
        Map<String, String> settings = new HashMap<>(subject.settings());
        settings.putAll(sequences.get(0).settings().lines());
        settings.putAll(options.settings());
        List<Integer> indexes = IntStream.range(0, sequences.size()).boxed().toList();
        List<P> ours =
                indexes.stream().map(i -> subject.player(sequences.get(i), i)).toList();
        List<P> stock =
                indexes.stream().map(i -> subject.player(sequences.get(i), i)).toList();
        try {
            long count = Side.run(subject, true, settings, ours);
            Side.run(subject, false, settings, stock);
            return new Round<>(
                    indexes.stream()
                            .map(i -> subject.compare(sequences.get(i), stock.get(i), ours.get(i)))
                            .toList(),
                    count);
        } catch (Exception failed) {
            throw new IllegalStateException(
                    "cannot run the round of seed " + sequences.get(0).seed(), failed);
        }
    }

    private <S extends Steps<S>> void report(Subject<S, ?> subject, Outcome<S> comparison) {
        Verdict verdict = comparison.verdict();
        long seed = comparison.sequence().seed();
        verdicts.add(verdict);
        if (comparison.withStockAsOurs().verdict() instanceof Failure control
                && control.kind() == Kind.UNCORRECTED_DEFECT) {
            demanded.addAll(control.resembles());
        }
        if (verdict instanceof KnownDefects known) {
            known.defects()
                    .forEach(defect -> seedsByDefect
                            .computeIfAbsent(defect, first -> new ArrayList<>())
                            .add(seed));
        }
        if (verdict instanceof Failure) {
            int rounds = failures.size() < options.shrink() ? SHRINK_ROUNDS : 0;
            Outcome<S> shortest = Shrinker.shrink(
                    comparison,
                    rounds,
                    candidates -> compare(subject, candidates).comparisons());
            String text = shortest.describe() + "\n  " + COMMAND + " " + options.repeat(seed, Shrinker.steps(shortest));
            failures.add(text);
            out.println(text);
        } else if (options.sequences() == 1 && options.copies() == 1) {
            out.println(comparison.describe());
        }
    }

    private void printTotals() {
        seedsByDefect.forEach(
                (defect, seeds) -> out.printf("%5d %s, first with seed %d%n", seeds.size(), defect, seeds.get(0)));
        out.println("The answers of stock would fail for " + demanded);
        out.printf(
                "Pulsar %s: %d sequences, %d %s; %d right on both, %d wrong only on stock, "
                        + "%d with named defects, %d uncorrected, %d with unnamed defects, %d worse than stock%n",
                PulsarVersion.getVersion(),
                verdicts.size(),
                provoked,
                options.subject().unit(),
                count(BothRight.class::isInstance),
                count(OnlyStockWrong.class::isInstance),
                count(KnownDefects.class::isInstance),
                count(verdict -> verdict instanceof Failure failure && failure.kind() == Kind.UNCORRECTED_DEFECT),
                count(verdict -> verdict instanceof Failure failure && failure.kind() == Kind.UNNAMED_DEFECT),
                count(verdict -> verdict instanceof Failure failure && failure.kind() == Kind.WORSE_THAN_STOCK));
    }

    private long count(Predicate<Verdict> which) {
        return verdicts.stream().filter(which).count();
    }
}
