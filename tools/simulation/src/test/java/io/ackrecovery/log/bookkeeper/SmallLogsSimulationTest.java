package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.bookkeeper.SizedLogs.Storage;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Small and large logs replay from the same storage, which is slow for one of the two kinds. Takes
 * {@code -Dsimulation.seed} and {@code -Dsimulation.seeds}.
 */
@Tag("I11")
class SmallLogsSimulationTest {

    /** Of a heap of 2 GB. */
    private static final long BUDGET = 128 << 20;

    private static final int SMALL_LOGS = 4;
    private static final int LARGE_LOGS = 6;
    private static final int SLOW_LOGS = 24;
    private static final int MAX_LATENCY_MILLIS = 400;
    private static final Duration LIMIT = Duration.ofHours(1);

    /** The latency of healthy storage is random. */
    private static final Duration NOISE = Duration.ofMillis(20);

    /** In bytes. Each power of ten is as likely as any other. */
    private record Range(double least, double most) {
        double draw(SplittableRandom random) {
            return Math.exp(random.nextDouble(Math.log(least), Math.log(most)));
        }
    }

    private record Shape(int entries, int entryBytes, Duration latency) {
        static Shape draw(SplittableRandom random, Range log, Range entry, Duration latency) {
            int entryBytes = (int) entry.draw(random);
            return new Shape((int) Math.ceil(log.draw(random) / entryBytes), entryBytes, latency);
        }
    }

    static LongStream seeds() {
        return BudgetSimulationTest.seeds();
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void onBookiesSmallLogsTakeAtMostAboutTwiceAsLongAsAlone(long seed) {
        Duration alone = timeOfSmallLogs(seed, Storage.BOOKIES, 0);

        for (int scale : List.of(1, 16)) {
            assertThat(timeOfSmallLogs(seed, Storage.BOOKIES, scale))
                    .as("with large logs of %d times the size", scale)
                    .isLessThan(alone.multipliedBy(2).plus(NOISE));
        }
    }

    /** A call cannot be cancelled, so each call of a small log may wait for the end of a slow one. */
    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void inTieredStorageTheWaitOfSmallLogsDoesNotGrowWithTheOthers(long seed) {
        Duration before = timeOfSmallLogs(seed, Storage.TIERED, 4);

        assertThat(timeOfSmallLogs(seed, Storage.TIERED, 16)).isLessThan(before.plusMillis(MAX_LATENCY_MILLIS));
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void slowSmallLogsLeaveLargeOnesAtLeastAQuarterOfTheirSpeed(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Shape> large = Stream.generate(
                        () -> Shape.draw(random, new Range(8e6, 3e7), new Range(1e5, 2e6), Duration.ZERO))
                .limit(LARGE_LOGS)
                .toList();
        Shape slow = slowSmallLog(random);

        assertThat(timeBesideArrivals(seed, large, slow, SLOW_LOGS))
                .isLessThan(
                        timeBesideArrivals(seed, large, slow, 0).multipliedBy(4).plus(NOISE));
    }

    /** Such a log may wait for the slow logs that came before it, and for one slow answer before each of its reads. */
    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void slowSmallLogsThatKeepComingDoNotStarveASlightlyLongerOne(long seed) {
        Shape slow = slowSmallLog(new SplittableRandom(seed));
        Shape longer = new Shape(slow.entries() + 1, slow.entryBytes(), Duration.ZERO);
        Duration ofEarlierLogs = timeBesideArrivals(seed, Collections.nCopies(SLOW_LOGS, slow), slow, 0);

        assertThat(timeBesideArrivals(seed, List.of(longer), slow, SLOW_LOGS))
                .isLessThan(ofEarlierLogs.multipliedBy(2));
    }

    private static Shape slowSmallLog(SplittableRandom random) {
        Duration latency = Duration.ofMillis(random.nextInt(200, MAX_LATENCY_MILLIS));
        return Shape.draw(random, new Range(1e5, 2e5), new Range(50, 100), latency);
    }

    /** @param slowLogs how many replay at any time: a new one follows each that ends */
    private static Duration timeBesideArrivals(long seed, List<Shape> shapes, Shape slow, int slowLogs) {
        try (SizedNode node = new SizedNode(seed, BUDGET)) {
            List<String> running =
                    new ArrayList<>(recover(node, Storage.BOOKIES, Collections.nCopies(slowLogs, slow), 1));
            pass(node, Duration.ofSeconds(1));
            long began = node.loop.nanos();

            List<String> awaited = recover(node, Storage.BOOKIES, shapes, 1);
            node.runUntil(
                    () -> node.outcomes.keySet().containsAll(awaited),
                    Duration.ofMinutes(2),
                    () -> running.replaceAll(log -> node.outcomes.containsKey(log)
                            ? recover(node, Storage.BOOKIES, List.of(slow), 1).get(0)
                            : log));

            assertThat(awaited).map(node.outcomes::get).hasOnlyElementsOfType(Outcome.Complete.class);
            assertThat(node.failures).isEmpty();
            return Duration.ofNanos(node.loop.nanos() - began);
        }
    }

    /** @param scale multiplies the length of the large logs; 0 for none */
    private static Duration timeOfSmallLogs(long seed, Storage storage, int scale) {
        SplittableRandom random = new SplittableRandom(seed);
        List<Shape> small = Stream.generate(
                        () -> Shape.draw(random, new Range(1e5, 1e6), new Range(500, 2e4), Duration.ZERO))
                .limit(SMALL_LOGS)
                .toList();
        // What a bookie gets of a broker's limit.
        long windowBytes = random.nextLong(1 << 20, 16 << 20);
        List<Shape> large = Stream.generate(() -> Shape.draw(
                        random,
                        new Range(1e7, 5e7),
                        new Range(1e3, SizedLogs.MAX_ENTRY_BYTES),
                        Duration.ofMillis(random.nextInt(50, MAX_LATENCY_MILLIS))))
                .limit(scale == 0 ? 0 : random.nextInt(12, 28))
                .toList();
        try (SizedNode node = new SizedNode(seed, BUDGET)) {
            node.logs.windows(storage).limitBytes(windowBytes);
            List<String> others = recover(node, storage, large, scale);
            pass(node, Duration.ofSeconds(1));
            long began = node.loop.nanos();

            List<String> awaited = recover(node, storage, small, 1);
            run(node, () -> node.outcomes.keySet().containsAll(awaited));

            Duration took = Duration.ofNanos(node.loop.nanos() - began);
            assertThat(awaited).map(node.outcomes::get).hasOnlyElementsOfType(Outcome.Complete.class);
            assertThat(node.failures).isEmpty();
            // All nodes of the process share the places for calls to offloaders, so the running calls must end.
            others.forEach(node::close);
            pass(node, Duration.ofSeconds(1));
            return took;
        }
    }

    private static List<String> recover(SizedNode node, Storage storage, List<Shape> shapes, int scale) {
        List<String> logs = shapes.stream()
                .map(shape -> {
                    int[] sizes = new int[shape.entries() * scale];
                    Arrays.fill(sizes, shape.entryBytes());
                    return node.logs.add(storage, sizes, shape.latency());
                })
                .toList();
        logs.forEach(log -> node.recover(log, new PromptTarget()));
        return logs;
    }

    private static void pass(SizedNode node, Duration time) {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        node.loop.after(time.toNanos(), () -> passed.complete(null));
        run(node, passed::isDone);
    }

    private static void run(SizedNode node, BooleanSupplier until) {
        node.runUntil(until, LIMIT, () -> {});
    }

    private static final class PromptTarget implements RecordHandler<LogEntry> {
        @Override
        public Decoder<LogEntry> decoder() {
            return entry -> entry;
        }

        @Override
        public CompletionStage<Void> apply(List<LogEntry> entries) {
            return CompletableFuture.completedFuture(null);
        }
    }
}
