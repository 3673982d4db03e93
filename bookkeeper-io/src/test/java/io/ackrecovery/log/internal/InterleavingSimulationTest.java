package io.ackrecovery.log.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** 150 logs of 10 MB with entries of 100 kB are read through the windows, from four bookies that read ahead into a cache. */
class InterleavingSimulationTest {

    private static final int LOGS = 150;
    private static final int BOOKIES = 4;
    private static final int ENTRIES = 100;
    private static final int ENTRY_BYTES = 100_000;
    private static final int PER_READ = 2;

    /** So many entries of a ledger are neighbours on a disk. */
    private static final int RUN = 50;

    /** A cache of 16 MB has two segments, and clears the older when the newer is full. */
    private static final int PER_SEGMENT = 83;

    private static final long MILLI = 1_000_000;

    private record Figures(double readPerServed, double seconds) {}

    static LongStream seeds() {
        Long only = Long.getLong("simulation.seed");
        return only == null
                ? LongStream.range(0, Long.getLong("simulation.seeds", Boolean.getBoolean("long.tests") ? 20 : 1))
                : LongStream.of(only);
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void bookiesReadEachByteAboutOnceWithAnyNumberOfThreads(long seed) {
        for (int threads : List.of(1, 8, 16, 64)) {
            assertThat(new World(seed, threads, 2).run().readPerServed())
                    .as("%d threads", threads)
                    .isLessThan(1.5);
        }
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void aBookieThatIsSlowForAllLogsDoesNotGetMoreOfThem(long seed) {
        for (int millisPerEntry : List.of(20, 100)) {
            World world = new World(seed, 32, 1);
            Bookie slow = world.bookies.get(0);
            slow.nanosPerEntry = millisPerEntry * MILLI;

            world.run();

            assertThat((double) slow.read / slow.served)
                    .as("%d ms per entry", millisPerEntry)
                    .isLessThan(1.5);
        }
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void aBookieThatAnswersEachReadLateDoesNotGetMoreLogs(long seed) {
        for (int millis : List.of(200, 800)) {
            World world = new World(seed, 32, 1);
            Bookie slow = world.bookies.get(0);
            slow.latency = millis * MILLI;

            world.run();

            assertThat((double) slow.read / slow.served)
                    .as("%d ms late", millis)
                    .isLessThan(1.5);
        }
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void logsLeaveTheQueueOfASlowBookieForAnotherCopy(long seed) {
        World world = new World(seed, 32, 2);
        world.bookies.get(0).nanosPerEntry = 8 * MILLI;

        assertThat(world.run().seconds())
                .isLessThan(2 * new World(seed, 32, 2).run().seconds());
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void slowAndHangingLogsLeaveTheirPlacesToHealthyOnes(long seed) {
        double allHealthy = new World(seed, 8, 2).run().seconds();
        for (long millis : List.of(300L, 2_000L, 3_600_000L)) {
            World world = new World(seed, 8, 2);
            world.random.ints(0, LOGS).distinct().limit(16).forEach(log -> world.delays.put(log, millis * MILLI));

            assertThat(world.run().seconds()).as("reads %d ms late", millis).isLessThan(2.5 * allHealthy);
        }
    }

    @Test
    void manySlowLogsDoNotStarveTheHealthyOnesBehindThem() {
        World world = new World(0, 8, 1);
        IntStream.range(0, LOGS / 2).forEach(log -> world.delays.put(log, 400 * MILLI));

        // Each bookie has about 19 slow logs, which take 20 s each.
        assertThat(world.run().seconds()).isLessThan(120);
    }

    private static final class Bookie {
        private Set<Integer> newer = new HashSet<>();
        private Set<Integer> older = Set.of();
        private long nanosPerEntry = MILLI;
        private long latency = 2 * MILLI;
        private long busyUntil;
        private int read;
        private int served;

        /** Returns how long the answer takes. */
        long serve(int log, int first, int count, long now) {
            int before = read;
            for (int entry = first; entry < first + count; entry++) {
                if (!newer.contains(log * ENTRIES + entry) && !older.contains(log * ENTRIES + entry)) {
                    IntStream.range(entry, Math.min(ENTRIES, (entry / RUN + 1) * RUN))
                            .forEach(ahead -> cache(log * ENTRIES + ahead));
                }
            }
            served += count;
            busyUntil = Math.max(now, busyUntil) + (read - before) * nanosPerEntry;
            return read == before ? 0 : busyUntil - now;
        }

        private void cache(int key) {
            read++;
            if (newer.size() == PER_SEGMENT) {
                older = newer;
                newer = new HashSet<>();
            }
            newer.add(key);
        }
    }

    private static final class World {
        private final VirtualTiming time = new VirtualTiming();
        private final ReadWindows windows = new ReadWindows(time);
        private final List<Bookie> bookies =
                Stream.generate(Bookie::new).limit(BOOKIES).toList();
        private final Map<Integer, Long> delays = new HashMap<>();
        private final SplittableRandom random;
        private final int copies;
        private int healthyDone;

        World(long seed, int threads, int copies) {
            this.copies = copies;
            random = new SplittableRandom(seed);
            windows.matchStockThreads(threads);
            windows.matchBudget(8 << 20);
        }

        /** Until the healthy logs are read. */
        Figures run() {
            for (int log = 0; log < LOGS; log++) {
                List<String> ensemble = random.ints(0, BOOKIES)
                        .distinct()
                        .limit(copies)
                        .mapToObj(Integer::toString)
                        .toList();
                new LogRead(log, windows.priority(false, (long) ENTRIES * ENTRY_BYTES), 0, ensemble).submit();
            }
            while (healthyDone < LOGS - delays.size()) {
                assertThat(time.nanos()).isLessThan(Duration.ofHours(1).toNanos());
                time.advance(Duration.ofMillis(100));
            }
            double read = bookies.stream().mapToInt(bookie -> bookie.read).sum();

            return new Figures(
                    read / bookies.stream().mapToInt(bookie -> bookie.served).sum(), time.nanos() / 1e9);
        }

        private final class LogRead implements Read.OfLedger {
            private final int log;
            private final Priority priority;
            private final int first;
            private final List<String> ensemble;
            private String servedBy;

            LogRead(int log, Priority priority, int first, List<String> ensemble) {
                this.log = log;
                this.priority = priority;
                this.first = first;
                this.ensemble = ensemble;
            }

            CompletionStage<Void> submit() {
                return windows.submit(this, priority, true, Duration.ofMillis(500))
                        .done()
                        .thenRun(this::readOn);
            }

            private void readOn() {
                if (first + PER_READ == ENTRIES) {
                    healthyDone += delays.containsKey(log) ? 0 : 1;
                    windows.onLedgerEnded(priority);
                    return;
                }
                List<String> preferred = Stream.concat(Stream.of(servedBy), ensemble.stream())
                        .distinct()
                        .toList();
                time.after(random.nextLong(4 * MILLI), new LogRead(log, priority, first + PER_READ, preferred)::submit);
            }

            @Override
            public long ledger() {
                return log;
            }

            @Override
            public List<String> copies() {
                return ensemble;
            }

            @Override
            public Request requestTo(String copy) {
                return new Request(
                        PER_READ, (long) PER_READ * ENTRY_BYTES, PER_READ, onResponse -> send(copy, PER_READ));
            }

            @Override
            public CompletionStage<Result> probe(String copy) {
                return send(copy, 1);
            }

            private CompletionStage<Result> send(String copy, int count) {
                CompletableFuture<Result> answer = new CompletableFuture<>();
                Bookie bookie = bookies.get(Integer.parseInt(copy));
                time.after(
                        delays.getOrDefault(log, bookie.latency),
                        () -> time.after(bookie.serve(log, first, count, time.nanos()), () -> {
                            servedBy = copy;
                            answer.complete(Result.COMPLETE);
                        }));
                return answer;
            }
        }
    }
}
