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
import java.util.List;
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
    private static final int RETRY_PERMITS = 64;

    /** The permits of a broker, and its memory with a heap of 2 GB. */
    private static final String SETTINGS = """
            ack-recovery.supervisor { max-permits = 128, max-retry-permits = %d }
            ack-recovery.log.replay-bytes = 128MiB
            """.formatted(RETRY_PERMITS);

    private static final Duration BACKOFF_MAX = Duration.ofSeconds(60);
    private static final Duration URGENT_BACKOFF = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** The replay of a log of this test, also beside slow ones. */
    private static final Duration REPLAY = Duration.ofSeconds(5);

    /** By then, each of the first sick logs has had its first attempt. */
    private static final Duration SETTLED = Duration.ofMinutes(3);

    private static final Duration ARRIVALS = Duration.ofMinutes(10);
    private static final Duration SLOW_ARRIVALS = Duration.ofSeconds(15);

    static LongStream seeds() {
        return Long.getLong("simulation.seed") == null && Long.getLong("simulation.seeds") == null
                ? LongStream.range(0, Boolean.getBoolean("long.tests") ? 40 : 6)
                : BudgetSimulationTest.seeds();
    }

    @ParameterizedTest(name = "-Dsimulation.seed={0}")
    @MethodSource("seeds")
    void aLogWhoseStorageWorksWaitsOnlyForItsBackoffAndAPermit(long seed) {
        try (SizedNode node = new SizedNode(seed, SETTINGS)) {
            Run run = new Run(node, new SplittableRandom(seed));

            node.runUntil(() -> run.unchecked == 0, Duration.ofDays(1), () -> {});

            assertThat(run.late)
                    .as("%d sick logs with %s", run.sick, run.causes)
                    .isEmpty();
        }
    }

    private static final class Run implements RecordHandler<LogEntry> {
        private final SizedNode node;
        private final SplittableRandom random;
        private final List<Cause> causes;
        private final List<String> late = new ArrayList<>();
        private int sick;
        private int unchecked;

        Run(SizedNode node, SplittableRandom random) {
            this.node = node;
            this.random = random;
            // Hanging attempts hold permits for long, which would hide other waits in every run.
            boolean mayHang = random.nextBoolean();
            causes = Stream.of(Cause.values())
                    .filter(cause -> mayHang || !cause.hangs())
                    .toList();

            int atOnce = (int) draw(1, MAX_SICK);
            int later = (int) draw(1, MAX_SICK - atOnce + 1);
            for (int i = 0; i < atOnce; i++) {
                recoverSick(false);
            }
            for (int i = 0; i < later; i++) {
                after(upTo(ARRIVALS), () -> recoverSick(false));
            }
            Duration attempt = mayHang ? TIMEOUT : SickLogs.REFUSAL;
            int healing = random.nextInt(4, 12);
            int rounds = 2 * (1 + (atOnce + later + healing) / RETRY_PERMITS);
            for (int i = 0; i < healing; i++) {
                heal(i % 4 == 0, attempt.multipliedBy(rounds));
            }
            healthyBesideSlow(SETTLED.plus(upTo(ARRIVALS.minus(SETTLED))));
        }

        private String recoverSick(boolean isUrgent) {
            String log = add(draw(1e3, 1e6), draw(1e3, 1e5), Duration.ZERO);
            node.sick.begin(log, causes.get(random.nextInt(causes.size())));
            node.recover(log, this, isUrgent);
            sick++;
            return log;
        }

        /** The cause of one log ends, mostly without any evidence. */
        private void heal(boolean isUrgent, Duration forPermit) {
            String log = recoverSick(isUrgent);
            boolean hasEvidence = random.nextInt(4) == 0;
            Duration end = SETTLED.plus(upTo(ARRIVALS.minus(SETTLED)));
            after(end, () -> {
                node.sick.end(log);
                if (hasEvidence) {
                    node.storageReturned();
                }
            });
            Duration wait = isUrgent ? URGENT_BACKOFF : BACKOFF_MAX.plus(forPermit);
            expect(isUrgent ? "the healed urgent log" : "the healed log", log, end, wait.plus(REPLAY));
        }

        private void healthyBesideSlow(Duration begin) {
            Duration latency = Duration.ofMillis(random.nextInt(200, 400));
            for (int i = random.nextInt(16, 32); i > 0; i--) {
                after(begin, () -> keepSlowLogsComing(latency, begin.plus(SLOW_ARRIVALS)));
            }
            for (int i = 0; i < 6; i++) {
                String log = i % 2 == 0
                        ? add(draw(8e6, 2e7), draw(1e5, 2e6), Duration.ZERO)
                        : add(draw(1e3, 1e5), draw(1e3, 1e4), Duration.ZERO);
                Duration arrival = begin.plusSeconds(1).plus(upTo(Duration.ofSeconds(2)));
                after(arrival, () -> node.recover(log, this));
                expect("the healthy log", log, arrival, REPLAY);
            }
        }

        private void keepSlowLogsComing(Duration latency, Duration until) {
            if (node.loop.nanos() < until.toNanos()) {
                String log = add(draw(1e5, 2e5), draw(50, 100), latency);
                node.recover(log, this);
                whenEnded(log, () -> keepSlowLogsComing(latency, until));
            }
        }

        private void whenEnded(String log, Runnable next) {
            after(Duration.ofMillis(10), () -> {
                if (node.outcomes.containsKey(log)) {
                    next.run();
                } else {
                    whenEnded(log, next);
                }
            });
        }

        private void expect(String what, String log, Duration worksFrom, Duration bound) {
            unchecked++;
            after(worksFrom.plus(bound), () -> {
                unchecked--;
                if (!(node.outcomes.get(log) instanceof Outcome.Complete)) {
                    late.add("%s %s is not recovered after %d s".formatted(what, log, bound.toSeconds()));
                }
            });
        }

        private String add(double bytes, double entryBytes, Duration latency) {
            int[] sizes = new int[(int) Math.ceil(bytes / entryBytes)];
            Arrays.fill(sizes, (int) entryBytes);
            return node.logs.add(Storage.BOOKIES, sizes, latency);
        }

        /** Each power of ten is as likely as any other. */
        private double draw(double least, double most) {
            return Math.exp(random.nextDouble(Math.log(least), Math.log(most)));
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
