package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ZooKeeperRequests;
import io.ackrecovery.lines.fixtures.FaultScene;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Measures {@link FailingLogs} with and without the plug-in, side by side: the requests to ZooKeeper during the outage, and the time from
 * the remedy to service. {@code -Dackrecovery.it.failing=100:25,1000:300} names the failing logs and the seconds of each outage.
 */
class FailingLogsIT {

    private static final Duration LIMIT = Duration.ofSeconds(150);

    /** The end of an outage shows what a longer one costs, because all backoffs have their full length by then. */
    private static final Duration END = Duration.ofMinutes(2);

    /** A stock broker retries often only at first. In a longer outage, both sides retry as often, and ours reads more each time. */
    private static final Duration SHORT = Duration.ofMinutes(2);

    @AutoClose("shutdownNow")
    private final ExecutorService threads = Executors.newCachedThreadPool();

    private final Phaser sides = new Phaser(2);

    private record Outage(int logs, Duration length) {}

    private record Cost(int attempts, long requests, long operations) {
        Cost minus(Cost earlier) {
            return new Cost(attempts - earlier.attempts, requests - earlier.requests, operations - earlier.operations);
        }
    }

    private record Figures(Cost total, Cost atTheEnd, long coordinatorMillis, long subscriptionMillis) {}

    static Stream<Outage> outages() {
        return Stream.of(System.getProperty("ackrecovery.it.failing", "100:25").split(","))
                .map(outage -> outage.split(":", 2))
                .map(parts -> new Outage(Integer.parseInt(parts[0]), Duration.ofSeconds(Long.parseLong(parts[1]))));
    }

    @ParameterizedTest
    @MethodSource("outages")
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void aShortOutageCostsNoMoreOperationsThanOnStock(Outage outage) throws Exception {
        Future<Figures> stock = threads.submit(() -> measure(BrokerCluster.STOCK, outage));
        Future<Figures> ours = threads.submit(() -> measure(BrokerCluster.OURS, outage));
        System.out.printf("%s%nstock:   %s%nplug-in: %s%n", outage, stock.get(), ours.get());

        assertThat(ours.get().total().attempts())
                .isLessThanOrEqualTo(stock.get().total().attempts());
        if (outage.length().compareTo(SHORT) <= 0) {
            // How many operations share a request depends on their timing, and on the release of Pulsar.
            assertThat(ours.get().total().operations())
                    .isLessThanOrEqualTo(stock.get().total().operations());
        }
    }

    private Figures measure(String provider, Outage outage) throws Exception {
        try (FaultScene scene = new FaultScene(provider, conf -> {})) {
            FailingLogs logs = new FailingLogs(scene, outage.logs());
            ZooKeeperRequests requests = ZooKeeperRequests.watch(scene.zooKeeper());
            Supplier<Cost> cost = () -> new Cost(logs.opensOfOthers(), requests.requests(), requests.operations());
            sides.arriveAndAwaitAdvance();

            long end = System.nanoTime() + outage.length().toNanos();
            Cost before = cost.get();
            List<WaitingLog> waiting = logs.fail();
            pauseUntil(end - END.toNanos());
            Cost beforeTheEnd = cost.get();
            pauseUntil(end);
            Cost after = cost.get();

            FailingLogs.lowerQuorums(scene);
            long cured = System.nanoTime();
            Future<Long> coordinator = threads.submit(millisUntilServed(waiting.get(0), cured));
            Future<Long> subscription = threads.submit(millisUntilServed(waiting.get(1), cured));
            Figures figures =
                    new Figures(after.minus(before), after.minus(beforeTheEnd), coordinator.get(), subscription.get());
            for (WaitingLog log : waiting) {
                log.verify().run();
            }
            sides.arriveAndAwaitAdvance();
            return figures;
        } finally {
            sides.forceTermination();
        }
    }

    private static void pauseUntil(long nanos) {
        Pause.of(Duration.ofNanos(Math.max(0, nanos - System.nanoTime())));
    }

    private static Callable<Long> millisUntilServed(WaitingLog log, long since) {
        return () -> {
            Awaitility.await(log.name()).atMost(LIMIT).until(log.isServed());
            return Duration.ofNanos(System.nanoTime() - since).toMillis();
        };
    }
}
