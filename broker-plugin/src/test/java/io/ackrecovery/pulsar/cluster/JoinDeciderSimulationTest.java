package io.ackrecovery.pulsar.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Simulates brokers that start, are killed and lose the metadata store. Each seed is one run. */
@Tag("slow")
class JoinDeciderSimulationTest {
    private static final long SEEDS = Long.getLong("discovery.seeds", 400);
    private static final long SECOND = 1_000;

    private static final class World {
        private final SplittableRandom random;
        private final VirtualTime time;
        private final SimulatedStore store;
        private final List<SimulatedBroker> brokers = new ArrayList<>();
        private final long seed;

        World(long seed) {
            this.seed = seed;
            random = new SplittableRandom(seed);
            time = new VirtualTime(random.split());
            store = new SimulatedStore(time);
            Map<String, SimulatedBroker> byAddress = new HashMap<>();
            int count = 2 + random.nextInt(6);
            for (int i = 0; i < count; i++) {
                brokers.add(new SimulatedBroker("b" + i, time, store, byAddress, random.nextLong()));
            }
        }

        void startAll(long within) {
            brokers.forEach(broker -> time.in(random.nextLong(within), broker::start));
        }

        /** A killed broker restarts up to 40 seconds later; its old entry may or may not have expired by then. */
        void killSome(int times) {
            for (int i = 0; i < times; i++) {
                SimulatedBroker broker = brokers.get(random.nextInt(brokers.size()));
                time.in(random.nextLong(60 * SECOND), () -> {
                    if (broker.isAlive) {
                        broker.kill();
                        time.in(random.nextLong(40 * SECOND), () -> {
                            if (!broker.isAlive) {
                                broker.start();
                            }
                        });
                    }
                });
            }
        }

        long clusters() {
            return brokers.stream()
                    .map(SimulatedBroker::cluster)
                    .filter(Objects::nonNull)
                    .distinct()
                    .count();
        }

        void atMostOneCluster() {
            assertThat(clusters())
                    .as("clusters at %s ms of seed %s", time.now(), seed)
                    .isLessThanOrEqualTo(1);
        }

        void allInOneCluster() {
            assertThat(brokers).as("seed %s", seed).allMatch(broker -> broker.cluster() != null);
            assertThat(clusters()).as("seed %s", seed).isEqualTo(1);
        }
    }

    @Test
    void startingBrokersNeverFormTwoClusters() {
        seeds().forEach(seed -> {
            World world = new World(seed);
            world.startAll(seed % 2 == 0 ? 100 : 30 * SECOND);
            world.time.run(120 * SECOND, world::atMostOneCluster);
            world.allInOneCluster();
        });
    }

    @Test
    void restartingBrokersNeverFormTwoClusters() {
        seeds().forEach(seed -> {
            World world = new World(seed);
            world.startAll(30 * SECOND);
            world.killSome(1 + world.random.nextInt(8));
            world.time.run(150 * SECOND, world::atMostOneCluster);
            world.time.run(90 * SECOND, world::atMostOneCluster);
            world.allInOneCluster();
        });
    }

    @Test
    void brokersFormOneClusterAfterLostSessionsAndAnOutageOfTheStore() {
        seeds().forEach(seed -> {
            World world = new World(seed);
            world.startAll(30 * SECOND);
            world.killSome(world.random.nextInt(5));
            for (int i = 0; i < world.random.nextInt(4); i++) {
                disturbStore(world, world.random.nextLong(90 * SECOND));
            }
            if (world.random.nextInt(4) == 0) {
                world.time.in(world.random.nextLong(90 * SECOND), world.store::deleteRecord);
            }
            world.time.run(200 * SECOND, () -> {});
            world.time.run(150 * SECOND, () -> {});
            world.allInOneCluster();
            world.time.run(60 * SECOND, world::allInOneCluster);
        });
    }

    /** Some brokers lose their sessions; half the time the store also becomes unavailable to all. */
    private static void disturbStore(World world, long at) {
        boolean isOutage = world.random.nextBoolean();
        world.time.in(at, () -> {
            if (isOutage) {
                world.store.beginOutage();
                world.time.in(world.random.nextLong(40 * SECOND), world.store::endOutage);
            }
            world.brokers.stream()
                    .filter(broker -> broker.isAlive && world.random.nextInt(3) > 0)
                    .forEach(SimulatedBroker::loseSession);
        });
    }

    private static LongStream seeds() {
        Long single = Long.getLong("discovery.seed");
        return single == null ? LongStream.range(0, SEEDS) : LongStream.of(single);
    }
}
