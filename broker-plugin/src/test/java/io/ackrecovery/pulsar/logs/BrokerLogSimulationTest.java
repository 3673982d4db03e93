package io.ackrecovery.pulsar.logs;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.memory.Call;
import io.ackrecovery.log.memory.Fault;
import io.ackrecovery.log.memory.InMemoryLogs;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Simulates two brokers whose subscriptions are unloaded, moved, deleted and re-created, while calls to their logs are slow, fail or hang.
 * Run a single seed with {@code -Dsimulation.seed=N}, or more seeds with {@code -Dsimulation.seeds=10000}.
 */
@Tag("slow")
class BrokerLogSimulationTest {

    private static final int SEEDS =
            Integer.getInteger("simulation.seeds", Boolean.getBoolean("long.tests") ? 300 : 50);
    private static final Long SINGLE_SEED = Long.getLong("simulation.seed");

    private static final Config CONFIG = ConfigFactory.load();

    @Test
    void everySubscriptionLoadsDespiteDisturbances() {
        LongStream seeds = SINGLE_SEED == null ? LongStream.range(0, SEEDS) : LongStream.of(SINGLE_SEED);
        seeds.forEach(seed -> assertThat(violationsOf(seed)).as("seed %d", seed).isEmpty());
    }

    private static List<String> violationsOf(long seed) {
        List<String> violations = new ArrayList<>();
        try (VirtualWorld world = new VirtualWorld(seed, CONFIG)) {
            InMemoryLogs logs = new InMemoryLogs(world.executor());
            logs.faults((log, call, nth) -> fault(call, world));
            List<SimulatedBroker> brokers =
                    List.of(new SimulatedBroker("one", world, CONFIG), new SimulatedBroker("other", world, CONFIG));
            List<SimulatedSubscription> subscriptions = IntStream.range(0, 3)
                    .mapToObj(number -> new SimulatedSubscription("log-" + number, world, brokers, logs, violations))
                    .toList();
            for (int i = 0; i < 30; i++) {
                world.run(Duration.ofMillis(
                        world.random().nextInt(3) == 0 ? 20_000 : world.random().nextInt(1, 200)));
                subscriptions.get(world.random().nextInt(3)).disturb();
            }
            logs.faults((log, call, nth) -> Fault.none());
            world.run(Duration.ofMinutes(5));
            subscriptions.forEach(subscription -> subscription.require(
                    subscription.current().isSettled(),
                    "five minutes after the last fault, its handle is "
                            + subscription.current().state()));
            subscriptions.forEach(SimulatedSubscription::loadWithoutFaults);
            world.run(Duration.ofMinutes(5));
            subscriptions.forEach(subscription -> subscription.require(
                    subscription.current().state() == SimulatedHandle.State.READY,
                    "its handle is " + subscription.current().state()));
            subscriptions.forEach(SimulatedSubscription::closeForGood);
            world.run(Duration.ofMinutes(5));
            if (logs.openHandles() != 0) {
                violations.add(logs.openHandles() + " logs are open after all subscriptions were closed");
            }
            world.unhandled().forEach(message -> violations.add("unhandled: " + message));
            logs.violations().forEach(violation -> violations.add(violation.getMessage()));
        }
        return violations;
    }

    private static Fault fault(Call call, VirtualWorld world) {
        SplittableRandom random = world.random();
        Fault.Hold hold = Fault.hold();
        int percentile = random.nextInt(100);
        // One call in a hundred exceeds every timeout.
        Duration delay = Duration.ofMillis(percentile == 0 ? 60_000 : random.nextInt(1, percentile < 10 ? 2_000 : 20));
        if (percentile >= 90 && call != Call.CLOSE) {
            world.after(delay, () -> hold.fail(new LogUnavailable("no answer to " + call, null)));
        } else {
            world.after(delay, hold::release);
        }
        return hold;
    }
}
