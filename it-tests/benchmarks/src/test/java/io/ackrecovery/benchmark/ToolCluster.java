package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.ZooKeeperRoundTrips;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.common.naming.SystemTopicNames;

/** One broker with the plug-in, its storage and the tools, at one scale. It has no latency unless that is turned on. Blocking. */
final class ToolCluster implements AutoCloseable {
    private static final Duration METADATA_LATENCY = Duration.ofMillis(10);
    private static final Duration BOOKIE_LATENCY = Duration.ofMillis(2);

    final Path folder = Files.createTempDirectory("tools-benchmark");
    final ToolBuild build;
    final ProductionCluster storage;
    final ZooKeeperRoundTrips zooKeeper;
    final RunningBroker running;
    final PulsarService broker;
    final ToolRoutes routes;
    final ToolCommands commands;
    private final double scale;
    private final Options options;

    ToolCluster(Options options) throws Exception {
        this.options = options;
        scale = Double.parseDouble(options.text("--scale", ""));
        build = ToolBuild.of(options);
        storage = ProductionCluster.withoutBrokers(BookieSettings.ofPulsar().setJournalSyncData(false));
        zooKeeper = new ZooKeeperRoundTrips(storage.storage());
        setLatency(false);
        running = addBroker();
        broker = running.broker();
        broker.getAdminClient()
                .lookups()
                .lookupTopic(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN
                        .getPartition(0)
                        .toString());
        routes = new ToolRoutes(running.api());
        commands =
                new ToolCommands(Files.createDirectory(folder.resolve("tools")), build, broker.getWebServiceAddress());
    }

    RunningBroker addBroker() throws Exception {
        return storage.storage().runWithoutClient(BrokerCluster.OURS, conf -> {
            ProductionCluster.configure(conf, zooKeeper.metadataUrl());
            BrokerCluster.serveApi(conf);
            conf.getProperties()
                    .setProperty(
                            "additionalServletDirectory",
                            build.servlet().getParent().toString());
            conf.getProperties().setProperty("narExtractionDirectory", folder.toString());
            options.configure(conf);
        });
    }

    /** The size at this scale. */
    int scaled(int usual) {
        return Math.max(1, (int) Math.round(usual * scale));
    }

    void setLatency(boolean isOn) {
        zooKeeper.setLatency(isOn ? METADATA_LATENCY : Duration.ZERO);
        storage.setBookieLatency(isOn ? BOOKIE_LATENCY : Duration.ZERO);
    }

    /** Creates {@code public/NAME}, and returns the prefix of its topics. */
    String createNamespace(String name) throws Exception {
        return storage.createNamespace(running, name, ProductionCluster.Quorums.MIRRORED);
    }

    /** Runs a command of {@code ack-recovery} that reads this Pulsar cluster, without the pause before its second look. */
    ToolCommands.Result read(String... arguments) throws Exception {
        return commands.ackRecovery(Stream.concat(
                        Stream.of(arguments),
                        Stream.of(
                                "--metadata-url=" + zooKeeper.metadataUrl(),
                                "--connect-timeout=1m",
                                "--confirm-after=0s",
                                "--output=json"))
                .toArray(String[]::new));
    }

    /** Also begins the recoveries of its subscriptions. */
    void load(String topic) throws Exception {
        if (broker.getBrokerService()
                .getTopicIfExists(topic)
                .get(2, TimeUnit.MINUTES)
                .isEmpty()) {
            throw new IllegalStateException("there is no topic " + topic);
        }
    }

    @Override
    public void close() throws IOException {
        try (storage;
                zooKeeper) {
            running.close();
        } finally {
            FileUtils.deleteDirectory(folder.toFile());
        }
    }
}
