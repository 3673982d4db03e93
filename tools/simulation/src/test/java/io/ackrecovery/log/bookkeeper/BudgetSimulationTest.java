package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.bookkeeper.SizedLogs.Storage;
import io.ackrecovery.simulation.time.EventLoop;
import io.ackrecovery.store.record.MessageRecordReader;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.status.Outcome;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The supervisor, its actors and the read path with the budget of a 256 MB heap. After each step, the entries that are
 * still reachable must fit into that budget and its overdraft. Takes {@code -Dsimulation.seed} and {@code -Dsimulation.seeds}.
 */
class BudgetSimulationTest {

    private static final long BUDGET = 16 << 20;
    private static final long LIMIT = BUDGET + (6 << 20) + SizedLogs.MAX_ENTRY_BYTES;
    private static final int THREADS = 8;
    private static final int NANOS_PER_BYTE = 40;

    /** When each thread of the targets is free again. */
    private final long[] busyUntil = new long[THREADS];

    private SizedNode node;
    private EventLoop loop;
    private SizedLogs logs;

    static LongStream seeds() {
        Long only = Long.getLong("simulation.seed");
        return only != null
                ? LongStream.of(only)
                : LongStream.range(0, Long.getLong("simulation.seeds", Boolean.getBoolean("long.tests") ? 20 : 3));
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    @Tag("I18")
    void entriesOfAnySizeInAnyOrderStayWithinTheBudget(long seed) {
        start(seed);

        runUntilComplete(randomLogs(60), Duration.ofMinutes(5));
        runUntil(() -> logs.reservedBytes() == 0, Duration.ofSeconds(1));

        assertThat(logs.heldBytes(0)).isZero();
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void aLogThatIsClosedAtAnyTimeReturnsItsRoom(long seed) {
        start(seed);
        List<Target> staying = randomLogs(5);
        List<Target> leaving = randomLogs(25);
        for (Target target : leaving) {
            loop.after(loop.random().nextLong(TimeUnit.SECONDS.toNanos(2)), () -> close(target));
        }

        runUntilComplete(staying, Duration.ofMinutes(5));
        runUntil(() -> node.closed.size() == leaving.size() && logs.reservedBytes() == 0, Duration.ofSeconds(3));

        assertThat(logs.heldBytes(0)).isZero();
    }

    @Test
    void aFinishedSimulationLeavesTheHeap() {
        start(1);
        runUntilComplete(randomLogs(3), Duration.ofMinutes(5));
        WeakReference<EventLoop> finished = new WeakReference<>(loop);
        node.close();
        start(2);

        System.gc();

        assertThat(finished.get()).isNull();
    }

    private List<Target> randomLogs(int count) {
        List<Storage> storages =
                List.of(Storage.BOOKIES, Storage.OPEN_LEDGER, Storage.TIERED, Storage.SECOND_VIEW, Storage.FLAKY);
        return IntStream.range(0, count)
                .mapToObj(log -> recover(
                        storages.get(loop.random().nextInt(storages.size())),
                        randomSizes(),
                        loop.random().nextInt(THREADS)))
                .toList();
    }

    /** Runs of entries of one size, with the same chance for each power of ten. */
    private int[] randomSizes() {
        SplittableRandom random = loop.random();
        return IntStream.range(0, random.nextInt(1, 12))
                .flatMap(run -> {
                    int size = (int) Math.min(SizedLogs.MAX_ENTRY_BYTES, Math.pow(10, random.nextDouble(1, 7.2)));
                    return IntStream.generate(() -> size)
                            .limit(1 + random.nextInt(Math.min(300, 2 + 1_000_000 / size)));
                })
                .toArray();
    }

    @Test
    void aSmallLogGetsAPermitWhileLargeOnesWait() {
        start(1);
        IntStream.range(0, 100).forEach(log -> recover(Storage.OPEN_LEDGER, new int[] {SizedLogs.MAX_ENTRY_BYTES}, 0));

        runUntilComplete(List.of(recover(Storage.BOOKIES, new int[] {10, 10}, 1)), Duration.ofSeconds(1));
    }

    @Test
    void aWaitForRoomIsNoFailureEvenBeyondTheReadTimeout() {
        start(2);
        busyUntil[0] = TimeUnit.SECONDS.toNanos(45);
        List<Target> targets = withOutliers(10, Storage.BOOKIES, 0);
        targets.forEach(target -> target.canWithdraw = false);

        runUntilComplete(targets, Duration.ofSeconds(50));
    }

    @Test
    void logsWhoseStorageHangsKeepNoRoom() {
        start(3);
        withOutliers(16, Storage.HANGING, 0);

        runUntilComplete(withOutliers(10, Storage.BOOKIES, 1), Duration.ofSeconds(5));
    }

    @ParameterizedTest
    @EnumSource(names = {"BOOKIES", "TIERED"})
    void logsOfABlockedThreadLeaveTheirRoomToOthers(Storage storage) {
        start(4);
        busyUntil[0] = TimeUnit.SECONDS.toNanos(40);
        int[] sizes = {SizedLogs.MAX_ENTRY_BYTES, 10};
        List<Target> blocked =
                Stream.generate(() -> recover(storage, sizes, 0)).limit(6).toList();

        runUntilComplete(withOutliers(10, storage, 1), Duration.ofSeconds(15));
        runUntilComplete(blocked, Duration.ofSeconds(70));
    }

    private List<Target> withOutliers(int count, Storage storage, int thread) {
        int[] sizes = new int[2_001];
        Arrays.fill(sizes, 10);
        sizes[sizes.length - 1] = SizedLogs.MAX_ENTRY_BYTES;
        return Stream.generate(() -> recover(storage, sizes, thread))
                .limit(count)
                .toList();
    }

    private void start(long seed) {
        node = new SizedNode(seed, BUDGET);
        loop = node.loop;
        logs = node.logs;
    }

    @AfterEach
    void stop() {
        node.close();
    }

    private Target recover(Storage storage, int[] sizes, int thread) {
        Target target = new Target(storage, sizes, thread);
        node.recover(target.log, target);
        return target;
    }

    private void close(Target target) {
        target.close();
        node.close(target.log);
    }

    private void runUntilComplete(List<Target> targets, Duration limit) {
        runUntil(() -> targets.stream().allMatch(target -> node.outcomes.containsKey(target.log)), limit);
        for (Target target : targets) {
            assertThat(node.outcomes.get(target.log)).isInstanceOf(Outcome.Complete.class);
            assertThat(target.applied).isEqualTo(target.sizes.length);
            if (target.storage != Storage.FLAKY) {
                assertThat(node.failures).doesNotContainKey(target.log);
            }
        }
    }

    private void runUntil(BooleanSupplier condition, Duration limit) {
        node.runUntil(
                condition,
                limit,
                () -> assertThat(logs.heldBytes(LIMIT)).as("bytes held").isLessThanOrEqualTo(LIMIT));
    }

    /** Queues each batch on a thread that it shares with others, as a pending-ack handle does. */
    private final class Target implements RecordHandler<LogEntry> {
        private final String log;
        private final Storage storage;
        private final int[] sizes;
        private final int thread;
        private List<LogEntry> batch = List.of();
        private Cancellable end;
        private long beginsAt;
        private int applied;
        private boolean canWithdraw = true;
        private boolean isClosed;

        Target(Storage storage, int[] sizes, int thread) {
            this.storage = storage;
            this.sizes = sizes;
            this.thread = thread;
            log = logs.add(storage, sizes);
        }

        @Override
        public Decoder<LogEntry> decoder() {
            MessageRecordReader reader = new MessageRecordReader();
            return entry -> new LogEntry(reader.read(entry).position(), entry.payload());
        }

        @Override
        public CompletionStage<Void> apply(List<LogEntry> entries) {
            if (isClosed) {
                return new CompletableFuture<>();
            }
            batch = entries;
            beginsAt = Math.max(loop.nanos(), busyUntil[thread]);
            busyUntil[thread] = beginsAt
                    + NANOS_PER_BYTE
                            * entries.stream()
                                    .mapToLong(entry -> entry.payload().length)
                                    .sum();
            CompletableFuture<Void> done = new CompletableFuture<>();
            end = loop.after(busyUntil[thread] - loop.nanos(), () -> {
                for (LogEntry entry : batch) {
                    assertThat(entry.position().entryId()).isEqualTo(applied);
                    assertThat(entry.payload().length).isEqualTo(sizes[applied++]);
                }
                batch = List.of();
                done.complete(null);
            });
            return done;
        }

        /** Forgets its batch, and takes no other. */
        void close() {
            isClosed = true;
            if (!batch.isEmpty()) {
                end.cancel();
                // The timer refers to the stage, whose callback refers to the batch.
                end = Cancellable.alreadyCancelled();
                batch = List.of();
            }
        }

        @Override
        public OptionalInt withdraw() {
            if (isClosed || !canWithdraw || beginsAt <= loop.nanos()) {
                return OptionalInt.empty();
            }
            end.cancel();
            batch = List.of();
            return OptionalInt.of(0);
        }
    }
}
