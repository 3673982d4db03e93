package io.ackrecovery.differential;

import io.ackrecovery.it.support.BrokerCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.apache.commons.io.FileUtils;

/**
 * Runs sequences at once on a new Pulsar cluster with one broker. A sequence that wants another broker waits until all
 * others do so too or have ended, so each one sees only its own kills.
 */
final class Side {

    /** @param answers for each sequence */
    record Result(List<List<Answer>> answers, long checkpoints) {}

    /** With more, logs would queue for their checkpoints for longer than a sequence waits. */
    private static final int AT_ONCE = 16;

    private final BrokerCluster cluster;
    private final Map<String, String> settings;
    private final ExecutorService threads;

    private Side(BrokerCluster cluster, Map<String, String> settings, ExecutorService threads) {
        this.cluster = cluster;
        this.settings = settings;
        this.threads = threads;
    }

    static Result run(boolean plugin, Map<String, String> settings, List<Sequence> sequences) throws Exception {
        Path folder = Files.createTempDirectory("differential-");
        ExecutorService threads = Executors.newFixedThreadPool(AT_ONCE);
        try (BrokerCluster cluster = new BrokerCluster(1, folder.resolve("data"))) {
            return new Side(cluster, settings, threads).run(plugin, sequences);
        } finally {
            threads.shutdownNow();
            FileUtils.deleteQuietly(folder.toFile());
        }
    }

    private Result run(boolean plugin, List<Sequence> sequences) throws Exception {
        List<Driver> drivers = IntStream.range(0, sequences.size())
                .mapToObj(i -> new Driver(sequences.get(i), "persistent://" + Broker.NAMESPACE + "/sequence" + i))
                .toList();
        long checkpoints = 0;
        while (plugin && drivers.stream().anyMatch(Side::canUsePlugin)) {
            checkpoints += runOnNewBroker(
                    true, drivers.stream().filter(Side::canUsePlugin).toList());
        }
        while (drivers.stream().anyMatch(Driver::hasNext)) {
            runOnNewBroker(false, drivers.stream().filter(Driver::hasNext).toList());
        }
        return new Result(drivers.stream().map(Driver::answers).toList(), checkpoints);
    }

    private static boolean canUsePlugin(Driver driver) {
        return driver.hasNext() && !driver.hasReturnedToStock();
    }

    /** Returns the number of checkpoints. */
    private long runOnNewBroker(boolean plugin, List<Driver> drivers) throws Exception {
        Broker broker = new Broker(cluster, plugin, settings);
        try {
            // Stays open and holds the low-water mark, through which sequences would influence each other.
            broker.begin();
            for (Driver driver : drivers) {
                driver.moveTo(broker);
            }
            // Bounded, because each wait of a driver is.
            CompletableFuture.allOf(drivers.stream()
                            .map(driver -> CompletableFuture.runAsync(driver::proceed, threads))
                            .toArray(CompletableFuture<?>[]::new))
                    .get();
            return plugin ? broker.checkpoints() : 0;
        } finally {
            broker.kill();
        }
    }
}
