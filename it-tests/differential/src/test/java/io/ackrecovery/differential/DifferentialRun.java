package io.ackrecovery.differential;

import io.ackrecovery.differential.Verdict.BothRight;
import io.ackrecovery.differential.Verdict.Failure;
import io.ackrecovery.differential.Verdict.Kind;
import io.ackrecovery.differential.Verdict.KnownDefects;
import io.ackrecovery.differential.Verdict.OnlyStockWrong;
import java.io.PrintStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pulsar.PulsarVersion;

/** Runs seeds on a stock broker and on one with the plug-in, and prints the verdicts. See docs/differential.md. */
public final class DifferentialRun {

    private static final int SHRINK_ROUNDS = 8;

    /** Without the options that {@link Options#repeat} adds. */
    private static final String COMMAND = System.getProperty("differential.command", "bin/differential-test");

    /** @param failures each with its steps and its command */
    record Summary(long checkpoints, List<String> failures) {}

    private record Round(List<Comparison> comparisons, long checkpoints) {}

    private final Options options;
    private final PrintStream out;
    private final List<Verdict> verdicts = new ArrayList<>();
    private final List<String> failures = new ArrayList<>();
    private final Map<Defect, List<Long>> seedsByDefect = new EnumMap<>(Defect.class);
    private long checkpoints;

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
            runRound(from, to);
            from = to;
        }
        printTotals();
        return new Summary(checkpoints, List.copyOf(failures));
    }

    private void runRound(long from, long to) {
        List<Sequence> sequences = LongStream.range(from, to)
                .mapToObj(this::sequence)
                .filter(sequence -> sequence.topic().largestBatch() <= options.maxBatch())
                .flatMap(sequence -> Stream.generate(() -> sequence).limit(options.copies()))
                .toList();
        if (sequences.isEmpty()) {
            return;
        }
        Round round = compare(sequences);
        checkpoints += round.checkpoints();
        Settings settings = sequences.get(0).settings();
        out.printf("Seeds %d to %d: %d checkpoints, %s%n", from, to - 1, round.checkpoints(), settings);
        round.comparisons().forEach(this::report);
    }

    private Sequence sequence(long seed) {
        Sequence whole = Generator.sequence(seed);
        if (!whole.numbers().containsAll(options.steps())) {
            throw new IllegalArgumentException(
                    "--steps: seed " + seed + " has 0 to " + whole.steps().lastKey());
        }
        return options.steps().isEmpty() ? whole : whole.only(options.steps());
    }

    /** @param sequences with the same settings */
    private Round compare(List<Sequence> sequences) {
        Map<String, String> settings = new HashMap<>(sequences.get(0).settings().lines());
        settings.putAll(options.settings());
        try {
            Side.Result ours = Side.run(true, settings, sequences);
            Side.Result stock = Side.run(false, settings, sequences);
            return new Round(
                    IntStream.range(0, sequences.size())
                            .mapToObj(i -> new Comparison(
                                    sequences.get(i),
                                    stock.answers().get(i),
                                    ours.answers().get(i)))
                            .toList(),
                    ours.checkpoints());
        } catch (Exception failed) {
            throw new IllegalStateException(
                    "cannot run the round of seed " + sequences.get(0).seed(), failed);
        }
    }

    private void report(Comparison comparison) {
        Verdict verdict = comparison.verdict();
        long seed = comparison.sequence().seed();
        verdicts.add(verdict);
        if (verdict instanceof KnownDefects known) {
            known.defects()
                    .forEach(defect -> seedsByDefect
                            .computeIfAbsent(defect, first -> new ArrayList<>())
                            .add(seed));
        }
        if (verdict instanceof Failure) {
            int rounds = failures.size() < options.shrink() ? SHRINK_ROUNDS : 0;
            Comparison shortest = Shrinker.shrink(
                    comparison, rounds, candidates -> compare(candidates).comparisons());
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
        out.printf(
                "Pulsar %s: %d sequences, %d checkpoints; %d right on both, %d wrong only on stock, "
                        + "%d with named defects, %d with unnamed defects, %d worse than stock%n",
                PulsarVersion.getVersion(),
                verdicts.size(),
                checkpoints,
                count(BothRight.class::isInstance),
                count(OnlyStockWrong.class::isInstance),
                count(KnownDefects.class::isInstance),
                count(verdict -> verdict instanceof Failure failure && failure.kind() == Kind.UNNAMED_DEFECT),
                count(verdict -> verdict instanceof Failure failure && failure.kind() == Kind.WORSE_THAN_STOCK));
    }

    private long count(Predicate<Verdict> which) {
        return verdicts.stream().filter(which).count();
    }
}
