package io.ackrecovery.log.bookkeeper;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.bookkeeper.SizedLogs.Storage;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The order of reads, as a matrix: the size of the entries, which logs are late, and what changes. A seed draws the rest of
 * each cell. A change of that order must hold in all cells, because what cures one tends to harm another. Takes
 * {@code -Dsimulation.seed} and {@code -Dsimulation.seeds}.
 */
@Tag("I11")
class ReadOrderSimulationTest {

    private static final int PERMITS = 128;

    /** The permits of a broker, and its memory with a heap of 2 GB. */
    private static final String SETTINGS = """
            ack-recovery.supervisor.max-permits = %d
            ack-recovery.log.replay-bytes = 128MiB
            """.formatted(PERMITS);

    private static final int MIN_BYTES = 10_000;
    private static final int MAX_BYTES = 50_000_000;

    /** For the time of a run: of a log that is read to its end, and of all such logs. */
    private static final int MAX_ENTRIES = 3_000;

    private static final int MAX_TOTAL_ENTRIES = 30_000;
    private static final long MAX_TOTAL_BYTES = 400_000_000;

    private static final Duration POLL = ofMillis(20);
    private static final Duration LIMIT = Duration.ofHours(1);

    enum Entries {
        /** Plain records, of which a bookie reads little ahead. */
        TINY(20, 250, 1.1, 0, 0),
        SMALL(1_000, 2_500, 1.8, 0, 0),
        LARGE(20_000, 200_000, 1.5, 500, 500);

        final int least;
        final int most;
        final double maxReadPerServed;

        /** To try a log with larger entries costs a bookie's read-ahead, so the slow ones are found one after the other. */
        final Duration forEachSlowLog;

        final Duration forEachSlowTarget;

        Entries(int least, int most, double maxReadPerServed, int millisForEachSlowLog, int millisForEachSlowTarget) {
            forEachSlowTarget = ofMillis(millisForEachSlowTarget);
            forEachSlowLog = ofMillis(millisForEachSlowLog);
            this.least = least;
            this.most = most;
            this.maxReadPerServed = maxReadPerServed;
        }
    }

    /** What happens while a healthy log replays beside slow ones. */
    enum Change {
        NONE,
        /** A new slow log follows each that ends. */
        SLOW_LOGS_KEEP_COMING,
        /** Their first answers were prompt. */
        THE_OTHERS_TURN_SLOW,
        /** It is as slow as the others until it has had an answer. */
        THE_LOG_HEALS
    }

    /** How long the targets of the other logs take for each batch. Their bookies answer promptly. */
    enum Targets {
        /** The pauses between the reads of a log are short. */
        TRICKLING(ofMillis(300)),
        /** Bookies can evict what they have read ahead during each pause. */
        SLOW(Duration.ofSeconds(4)),
        BLOCKED(LIMIT);

        final Duration perBatch;

        Targets(Duration perBatch) {
            this.perBatch = perBatch;
        }
    }

    /** How the bookies answer all logs. */
    enum Bookies {
        PROMPT,
        LATE,
        /** Answers are late because our own reads queue, so no log is faster than another. */
        BUSY
    }

    private record Shape(int entries, int entryBytes) {
        static Shape of(double bytes, int entryBytes, int maxEntries) {
            return new Shape((int) Math.min(maxEntries, Math.ceil(bytes / entryBytes)), entryBytes);
        }

        long bytes() {
            return (long) entries * entryBytes;
        }
    }

    private record SlowLogs(int count, Shape shape, Duration delay) {}

    private static Stream<Arguments> cells(Object[] columns) {
        long[] seeds = Long.getLong("simulation.seed") == null && Long.getLong("simulation.seeds") == null
                ? LongStream.range(0, Boolean.getBoolean("long.tests") ? 3 : 1).toArray()
                : BudgetSimulationTest.seeds().toArray();
        return Arrays.stream(seeds)
                .boxed()
                .flatMap(seed -> Stream.of(Entries.values())
                        .flatMap(row -> Stream.of(columns).map(column -> Arguments.of(seed, row, column))));
    }

    static Stream<Arguments> changes() {
        return cells(Change.values());
    }

    static Stream<Arguments> targets() {
        return cells(Targets.values());
    }

    static Stream<Arguments> bookies() {
        return cells(Bookies.values());
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}: {1}, {2}")
    @MethodSource("changes")
    void aHealthyLogDoesNotWaitForTheReplaysOfSlowOnes(long seed, Entries entries, Change change) {
        SplittableRandom random = random(seed, entries, change);
        int entryBytes = (int) draw(random, entries.least, entries.most);
        Shape healthy = Shape.of(draw(random, MIN_BYTES, MAX_BYTES), entryBytes, MAX_ENTRIES);
        // Mostly of a similar size, because logs of other sizes have never shared a queue.
        double slowBytes = random.nextInt(4) == 0
                ? draw(random, MIN_BYTES, MAX_BYTES)
                : Math.max(MIN_BYTES, Math.min(MAX_BYTES, healthy.bytes() * draw(random, 0.5, 4)));
        Shape slow = Shape.of(slowBytes, entryBytes, Integer.MAX_VALUE);
        int count = (int) draw(random, 10, PERMITS);
        Duration delay = ofMillis(random.nextInt(50, 301));

        assertDoesNotWait(seed, healthy, new SlowLogs(count, slow, delay), change, entries.forEachSlowLog);
    }

    /** Corners that seeds rarely draw. */
    @ParameterizedTest(name = "{0} bytes beside {2} of {3}, {5} ms late, {6}")
    @CsvSource({
        "300000, 200, 12, 2000000, 200, 300, NONE",
        "300000, 200, 12, 2000000, 200, 50, NONE",
        "300000, 200, 127, 2000000, 200, 300, NONE",
        "300000, 200, 12, 2000000, 200, 300, THE_LOG_HEALS",
        "300000, 2000, 12, 2000000, 2000, 300, THE_LOG_HEALS",
        "50000000, 20000, 24, 10000, 100, 300, SLOW_LOGS_KEEP_COMING"
    })
    void aHealthyLogDoesNotWaitInTheKnownHardCases(
            int bytes, int entryBytes, int count, int slowBytes, int slowEntryBytes, int millis, Change change) {
        Shape slow = Shape.of(slowBytes, slowEntryBytes, Integer.MAX_VALUE);

        assertDoesNotWait(
                0, Shape.of(bytes, entryBytes, MAX_ENTRIES), new SlowLogs(count, slow, ofMillis(millis)), change, ZERO);
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}: {1}, {2}")
    @MethodSource("targets")
    void aHealthyLogDoesNotWaitForTheTargetsOfOthers(long seed, Entries entries, Targets targets) {
        SplittableRandom random = random(seed, entries, targets);
        int entryBytes = (int) draw(random, entries.least, entries.most);
        Shape shape = Shape.of(draw(random, MAX_BYTES / 10.0, MAX_BYTES), entryBytes, MAX_ENTRIES);
        int count = (int) draw(random, 24, PERMITS);
        Duration bound = boundOf(seed, shape, entries.forEachSlowTarget.multipliedBy(count));

        try (Run run = new Run(seed)) {
            for (int other = 0; other < count; other++) {
                run.begin(shape, ZERO, targets.perBatch);
            }
            run.pass(ofMillis(10));
            Duration took = run.timeOf(run.begin(shape, ZERO), bound, () -> {});

            assertThat(took).as("beside %d of %s", count, shape).isLessThan(bound);
        }
    }

    private static Duration boundOf(long seed, Shape healthy, Duration forSlowLogs) {
        try (Run run = new Run(seed)) {
            Duration alone = run.timeOf(run.begin(healthy, ZERO), LIMIT, () -> {});
            return alone.multipliedBy(2).plusSeconds(2).plus(forSlowLogs);
        }
    }

    private static void assertDoesNotWait(
            long seed, Shape healthy, SlowLogs slow, Change change, Duration forEachSlowLog) {
        Duration delay = slow.delay();
        Duration bound = boundOf(seed, healthy, forEachSlowLog.multipliedBy(slow.count()));

        try (Run run = new Run(seed)) {
            List<String> others =
                    run.begin(slow.count(), slow.shape(), change == Change.THE_OTHERS_TURN_SLOW ? ZERO : delay);
            run.pass(ofMillis(10));
            others.forEach(log -> run.node.logs.setDelay(log, delay));
            run.pass(ofMillis(run.node.loop.random().nextInt(1_000)));
            String log = run.begin(healthy, change == Change.THE_LOG_HEALS ? delay : ZERO);
            if (change == Change.THE_LOG_HEALS) {
                run.node.runUntil(() -> run.bookies.hasServed(Long.parseLong(log)), LIMIT, () -> {});
                run.node.logs.setDelay(log, ZERO);
            }

            Duration took = run.timeOf(log, bound, () -> {
                if (change == Change.SLOW_LOGS_KEEP_COMING) {
                    others.replaceAll(other -> run.isRecovered(other) ? run.begin(slow.shape(), delay) : other);
                }
            });

            assertThat(took).as("%s beside %s", healthy, slow).isLessThan(bound);
        }
    }

    /** If they took turns, the first half would end almost as late as the rest, and the bookies would read far more. */
    @ParameterizedTest(name = "-Dsimulation.seed={0}: {1}, {2}")
    @MethodSource("bookies")
    void equalLogsEndOneAfterTheOtherAndAreReadAboutOnce(long seed, Entries entries, Bookies bookies) {
        SplittableRandom random = random(seed, entries, bookies);
        int entryBytes = (int) draw(random, entries.least, entries.most);
        int count = (int) draw(random, 40, 2 * PERMITS);
        double bytes = draw(random, MIN_BYTES, MAX_BYTES);
        Shape shape = Shape.of(
                Math.max(Math.min(bytes, (double) MAX_TOTAL_BYTES / count), 2.0 * entryBytes),
                entryBytes,
                MAX_TOTAL_ENTRIES / count);
        Duration delay = bookies == Bookies.LATE ? ofMillis(random.nextInt(50, 301)) : ZERO;
        int rate = (int) (draw(random, 3_000, 30_000) / (entries == Entries.LARGE ? 20 : 1));
        try (Run run = new Run(seed)) {
            if (bookies == Bookies.BUSY) {
                run.bookies.limitEntriesPerSecond(rate);
            }
            List<String> logs = run.begin(count, shape, delay);

            double half = run.secondsUntilRecovered(count / 2);
            double all = run.secondsUntilRecovered(count);

            String cell = "%d of %s, %s late, %d entries a second if busy".formatted(count, shape, delay, rate);
            assertThat(logs).allMatch(run::isRecovered);
            assertThat(run.bookies.readPerServed()).as(cell).isLessThanOrEqualTo(entries.maxReadPerServed);
            assertThat(half).as(cell).isLessThan(0.7 * all + delay.toMillis() / 1e3 + 0.02);
            if (bookies == Bookies.BUSY) {
                assertThat(all).as(cell).isLessThan((double) count * shape.entries() / rate / 0.95 + 0.02);
            }
        }
    }

    private static SplittableRandom random(long seed, Enum<?> row, Enum<?> column) {
        return new SplittableRandom(31 * seed + (row.name() + column.name()).hashCode());
    }

    /** Each power of ten is as likely as any other. */
    private static double draw(SplittableRandom random, double least, double most) {
        return Math.exp(random.nextDouble(Math.log(least), Math.log(most)));
    }

    private record Target(EventLoop loop, Duration perBatch) implements RecordHandler<LogEntry> {
        @Override
        public Decoder<LogEntry> decoder() {
            return entry -> entry;
        }

        @Override
        public CompletionStage<Void> apply(List<LogEntry> entries) {
            CompletableFuture<Void> applied = new CompletableFuture<>();
            if (perBatch.isZero()) {
                applied.complete(null);
            } else {
                loop.after(perBatch.toNanos(), () -> applied.complete(null));
            }
            return applied;
        }
    }

    private static final class Run implements AutoCloseable {
        final SizedNode node;
        final BookieModel bookies = new BookieModel();
        private final Map<Shape, int[]> sizes = new HashMap<>();

        Run(long seed) {
            node = new SizedNode(seed, SETTINGS);
            node.logs.serveFrom(bookies);
        }

        List<String> begin(int count, Shape shape, Duration delay) {
            return new ArrayList<>(
                    Stream.generate(() -> begin(shape, delay)).limit(count).toList());
        }

        String begin(Shape shape, Duration delay) {
            return begin(shape, delay, ZERO);
        }

        String begin(Shape shape, Duration delay, Duration perBatch) {
            int[] entries = sizes.computeIfAbsent(shape, first -> {
                int[] equal = new int[shape.entries()];
                Arrays.fill(equal, shape.entryBytes());
                return equal;
            });
            String log = node.logs.add(Storage.BOOKIES, entries, delay);
            node.recover(log, new Target(node.loop, perBatch));
            return log;
        }

        boolean isRecovered(String log) {
            return node.outcomes.get(log) instanceof Outcome.Complete;
        }

        /** From now on. At least the limit if the log is not recovered by then. */
        Duration timeOf(String log, Duration limit, Runnable meanwhile) {
            Duration took = ZERO;
            while (!isRecovered(log) && took.compareTo(limit) < 0) {
                pass(POLL);
                took = took.plus(POLL);
                meanwhile.run();
            }
            assertThat(node.failures).isEmpty();
            return took;
        }

        /** From the start of the run. */
        double secondsUntilRecovered(int logs) {
            node.runUntil(() -> node.outcomes.size() >= logs, LIMIT, () -> {});
            return node.loop.nanos() / 1e9;
        }

        void pass(Duration time) {
            CompletableFuture<Void> passed = new CompletableFuture<>();
            node.loop.after(time.toNanos(), () -> passed.complete(null));
            node.runUntil(passed::isDone, time, () -> {});
        }

        @Override
        public void close() {
            node.close();
        }
    }
}
