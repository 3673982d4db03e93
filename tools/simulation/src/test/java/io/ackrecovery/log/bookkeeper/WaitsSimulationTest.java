package io.ackrecovery.log.bookkeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.log.LogEntry;
import io.ackrecovery.log.bookkeeper.SickLogs.Cause;
import io.ackrecovery.log.bookkeeper.SizedLogs.Storage;
import io.ackrecovery.store.replay.RecordHandler;
import io.ackrecovery.supervisor.status.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A node has up to 5,000 logs that fail, hang or are slow, and more keep arriving. A log whose storage works gets its outcome within a
 * bound that depends on the others only through the permits. Takes {@code -Dsimulation.seed} and {@code -Dsimulation.seeds}.
 */
@Tag("I11")
class WaitsSimulationTest {

    private static final int MAX_SICK = 5_000;
    private static final int PERMITS = 128;
    private static final int RETRY_PERMITS = 64;

    /** The permits of a broker, and its memory with a heap of 2 GB. */
    private static final String SETTINGS = """
            ack-recovery.supervisor { max-permits = %d, max-retry-permits = %d }
            ack-recovery.log.replay-bytes = 128MiB
            """.formatted(PERMITS, RETRY_PERMITS);

    private static final Duration BACKOFF_MAX = Duration.ofSeconds(60);
    private static final Duration URGENT_BACKOFF = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** A first attempt that hangs loses its permit within this time. */
    private static final Duration STALL = Duration.ofSeconds(5);

    /** The replay of a log of this test, also beside slow ones of another size. */
    private static final Duration REPLAY = Duration.ofSeconds(5);

    /** By then, each of the first sick logs has had its first attempt. */
    private static final Duration SETTLED = Duration.ofMinutes(3);

    private static final Duration ARRIVALS = Duration.ofMinutes(8);
    private static final Duration SLOW_ARRIVALS = Duration.ofSeconds(15);
    private static final Duration POLL = Duration.ofMillis(10);

    private static final Range SICK_BYTES = new Range(1e3, 1e6);
    private static final Range SLOW_BYTES = new Range(1e5, 2e5);

    /** Logs of these sizes can be in one group of a window with the slow logs. */
    private static final Range SIMILAR_BYTES = new Range(2e4, 2.1e6);

    private record Range(double least, double most) {
        /** Each power of ten is as likely as any other. */
        double draw(SplittableRandom random) {
            return Math.exp(random.nextDouble(Math.log(least), Math.log(most)));
        }
    }

    private record Log(String name, long bytes, boolean isUrgent) {
        boolean sharesGroupWithSlowLogs() {
            return !isUrgent && bytes >= SIMILAR_BYTES.least() && bytes <= SIMILAR_BYTES.most();
        }
    }

    static LongStream seeds() {
        return Long.getLong("simulation.seed") == null && Long.getLong("simulation.seeds") == null
                ? LongStream.range(0, Boolean.getBoolean("long.tests") ? 40 : 4)
                : BudgetSimulationTest.seeds();
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void aLogWhoseStorageWorksWaitsOnlyForItsBackoffAndAPermit(long seed) {
        try (SizedNode node = new SizedNode(seed, SETTINGS)) {
            Run run = new Run(node, seed);

            node.runUntil(run.awaited::isEmpty, Duration.ofDays(1), () -> {});

            assertThat(run.late)
                    .as("%d sick logs with %s", run.sick, run.causes)
                    .isEmpty();
        }
    }

    private static final class Run implements RecordHandler<LogEntry> {
        private final SizedNode node;
        private final SplittableRandom random;
        private final List<Cause> causes;
        private final int sick;
        private final Set<String> awaited = new HashSet<>();
        private final List<String> slow = new ArrayList<>();
        private final List<String> late = new ArrayList<>();

        /** Every third seed has the most sick logs. In every second, none hangs: long waits for permits hide other waits. */
        Run(SizedNode node, long seed) {
            this.node = node;
            random = new SplittableRandom(seed);
            sick = seed % 3 == 0 ? MAX_SICK : upTo(MAX_SICK);
            boolean mayHang = seed % 2 != 0;
            causes = Stream.of(Cause.values())
                    .filter(cause -> mayHang || !cause.hangs())
                    .toList();

            Duration forRetryPermit = (mayHang ? TIMEOUT : SickLogs.REFUSAL).multipliedBy(2 * sick / RETRY_PERMITS + 1);
            int healing = Math.min(sick, 3 + upTo(sick));
            int withEvidence = random.nextInt(3);
            double shareAtOnce = random.nextDouble();
            for (int i = 0; i < sick; i++) {
                Log log = add(SICK_BYTES, new Range(1e3, 1e5), upTo(Duration.ofMillis(50)), i == 1 || i == 2);
                Duration arrival = random.nextDouble() < shareAtOnce || i < 4 ? Duration.ZERO : upTo(ARRIVALS);
                node.sick.begin(log.name(), causes.get(random.nextInt(causes.size())));
                recover(log, arrival);
                if (i < healing) {
                    heal(log, arrival, healing - i <= withEvidence, forRetryPermit);
                }
            }
            healthyBehindFirstAttempts((mayHang ? STALL : SickLogs.REFUSAL).multipliedBy(sick / PERMITS + 1));
            healthyBesideSlow(SETTLED.plus(upTo(ARRIVALS.minus(SETTLED))));
            forgetRecovered();
        }

        private void heal(Log log, Duration arrival, boolean hasEvidence, Duration forPermit) {
            Duration earliest = Collections.max(List.of(SETTLED, arrival));
            Duration end = earliest.plus(upTo(ARRIVALS.minus(earliest)));
            after(end, () -> {
                node.sick.end(log.name());
                if (hasEvidence) {
                    node.storageReturned();
                }
            });
            expect("healed", log, end, log.isUrgent() ? URGENT_BACKOFF : BACKOFF_MAX.plus(forPermit));
        }

        private void healthyBehindFirstAttempts(Duration forPermit) {
            for (boolean isUrgent : List.of(false, true)) {
                Log log = add(SICK_BYTES, new Range(1e3, 1e5), Duration.ZERO, isUrgent);
                recover(log, POLL);
                expect("new", log, POLL, isUrgent ? Duration.ZERO : forPermit);
            }
        }

        private void healthyBesideSlow(Duration begin) {
            Duration latency = Duration.ofMillis(random.nextInt(200, 400));
            for (int i = random.nextInt(16, 32); i > 0; i--) {
                after(begin, () -> keepSlowLogsComing(latency, begin.plus(SLOW_ARRIVALS)));
            }
            for (int i = 0; i < 2; i++) {
                for (Log log : List.of(
                        add(new Range(1e3, 2e4), new Range(1e2, 1e3), Duration.ZERO, false),
                        add(SIMILAR_BYTES, new Range(1e3, 1e4), Duration.ZERO, false),
                        add(SLOW_BYTES, new Range(1e2, 1e3), Duration.ZERO, true),
                        add(new Range(8e6, 2e7), new Range(1e5, 2e6), Duration.ZERO, false))) {
                    Duration arrival = begin.plusSeconds(1).plus(upTo(Duration.ofSeconds(2)));
                    recover(log, arrival);
                    expect("healthy", log, arrival, Duration.ZERO);
                }
            }
        }

        private void keepSlowLogsComing(Duration latency, Duration until) {
            if (node.loop.nanos() < until.toNanos()) {
                Log log = add(SLOW_BYTES, new Range(50, 100), latency, false);
                slow.add(log.name());
                recover(log, Duration.ZERO);
                whenEnded(List.of(log.name()), () -> keepSlowLogsComing(latency, until));
            }
        }

        /** A log may also wait for the slow logs of its group that have a permit when it gets its own, but for no later one. */
        private void expect(String kind, Log log, Duration worksFrom, Duration wait) {
            awaited.add(log.name());
            Runnable check = () -> {
                if (awaited.remove(log.name()) && !isRecovered(log.name())) {
                    late.add("%s %s, %d s after its storage works"
                            .formatted(
                                    kind,
                                    log,
                                    Duration.ofNanos(node.loop.nanos())
                                            .minus(worksFrom)
                                            .toSeconds()));
                }
            };
            after(worksFrom.plus(wait), () -> {
                boolean isBehindSlow = log.sharesGroupWithSlowLogs() && !isRecovered(log.name());
                whenEnded(isBehindSlow ? List.copyOf(slow) : List.of(), () -> after(REPLAY, check));
            });
        }

        /** Lets a run end before the deadlines of the logs that have met them. */
        private void forgetRecovered() {
            awaited.removeIf(this::isRecovered);
            after(Duration.ofSeconds(1), this::forgetRecovered);
        }

        private boolean isRecovered(String log) {
            return node.outcomes.get(log) instanceof Outcome.Complete;
        }

        private void whenEnded(List<String> logs, Runnable next) {
            if (node.outcomes.keySet().containsAll(logs)) {
                next.run();
            } else {
                after(POLL, () -> whenEnded(logs, next));
            }
        }

        private void recover(Log log, Duration delay) {
            after(delay, () -> node.recover(log.name(), this, log.isUrgent()));
        }

        private Log add(Range bytes, Range entryBytes, Duration latency, boolean isUrgent) {
            int entry = (int) entryBytes.draw(random);
            int[] sizes = new int[(int) Math.ceil(bytes.draw(random) / entry)];
            Arrays.fill(sizes, entry);
            return new Log(node.logs.add(Storage.BOOKIES, sizes, latency), (long) entry * sizes.length, isUrgent);
        }

        private int upTo(int most) {
            return (int) new Range(1, most + 1).draw(random);
        }

        private Duration upTo(Duration most) {
            return Duration.ofNanos(random.nextLong(most.toNanos()));
        }

        private void after(Duration delay, Runnable step) {
            node.loop.after(delay.toNanos(), step);
        }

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
