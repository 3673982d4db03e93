package io.ackrecovery.differential;

import io.ackrecovery.it.support.BrokerCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;
import org.apache.commons.io.FileUtils;

/**
 * Runs sequences at once on a new Pulsar cluster with one broker. A sequence that wants another broker waits until all
 * others do so too or have ended, so each one sees only its own kills.
 */
final class Side {

    /** Performs one sequence and keeps its answers. */
    interface Player {

        boolean hasNext();

        boolean hasReturnedToStock();

        /** @param next has not loaded the topic */
        void moveTo(Broker next) throws Exception;

        /** Continues until the sequence ends or needs another broker. */
        void proceed();

        /** Performs the steps that {@link #proceed} has left for the moment before the kill. */
        default void beforeKill() {}
    }

    private final Subject<?, ?> subject;
    private final BrokerCluster cluster;
    private final Map<String, String> settings;
    private final ExecutorService threads;

    private Side(Subject<?, ?> subject, BrokerCluster cluster, Map<String, String> settings, ExecutorService threads) {
        this.subject = subject;
        this.cluster = cluster;
        this.settings = settings;
        this.threads = threads;
    }

    /** Returns the sum of {@link Subject#provoked}. */
    static long run(Subject<?, ?> subject, boolean plugin, Map<String, String> settings, List<? extends Player> players)
            throws Exception {
        Path folder = Files.createTempDirectory("differential-");
        ExecutorService threads = Executors.newFixedThreadPool(subject.atOnce());
        try (BrokerCluster cluster = new BrokerCluster(1, folder.resolve("data"))) {
            return new Side(subject, cluster, settings, threads).run(plugin, players);
        } finally {
            threads.shutdownNow();
            FileUtils.deleteQuietly(folder.toFile());
        }
    }

    private long run(boolean plugin, List<? extends Player> players) throws Exception {
        long provoked = 0;
        while (plugin && players.stream().anyMatch(Side::canUsePlugin)) {
            provoked += runOnNewBroker(
                    true, players.stream().filter(Side::canUsePlugin).toList());
        }
        while (players.stream().anyMatch(Player::hasNext)) {
            runOnNewBroker(false, players.stream().filter(Player::hasNext).toList());
        }
        return provoked;
    }

    private static boolean canUsePlugin(Player player) {
        return player.hasNext() && !player.hasReturnedToStock();
    }

    private long runOnNewBroker(boolean plugin, List<? extends Player> players) throws Exception {
        Broker broker = new Broker(cluster, plugin, settings);
        try {
            subject.prepare(broker);
            for (Player player : players) {
                player.moveTo(broker);
            }
            runAll(players, Player::proceed);
            long provoked = plugin ? subject.provoked(broker) : 0;
            runAll(players, Player::beforeKill);
            return provoked;
        } finally {
            broker.kill();
        }
    }

    /** Bounded, because each wait of a player is. */
    private void runAll(List<? extends Player> players, Consumer<Player> steps) throws Exception {
        CompletableFuture.allOf(players.stream()
                        .map(player -> CompletableFuture.runAsync(() -> steps.accept(player), threads))
                        .toArray(CompletableFuture<?>[]::new))
                .get();
    }
}
