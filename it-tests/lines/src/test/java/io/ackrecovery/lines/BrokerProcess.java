package io.ackrecovery.lines;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.PluginFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;

/** A broker with the plug-in in its own process, so that a test can kill it. Blocking. */
record BrokerProcess(BrokerCluster cluster, JavaProcess process, int port, int webPort, PulsarAdmin admin)
        implements AutoCloseable {

    /** Returns before the broker is ready. The settings are lines of {@code broker.conf}. */
    static BrokerProcess start(BrokerCluster cluster, Path home, List<String> settings) throws Exception {
        return start(cluster, home, settings, PluginFiles.current());
    }

    static BrokerProcess start(BrokerCluster cluster, Path home, List<String> settings, PluginFiles build)
            throws Exception {
        int port = FreePort.take();
        int webPort = FreePort.take();
        Stream<String> basics = Stream.of(
                "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS,
                "transactionMetadataStoreProviderClassName=io.ackrecovery.pulsar.ActorTransactionMetadataStoreProvider",
                "transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider",
                // The broker that gets the first lookup in a namespace acquires it.
                "loadManagerClassName=org.apache.pulsar.broker.loadbalance.NoopLoadManager",
                "loadBalancerEnabled=false");
        BrokerHome.install(
                Files.createDirectory(home),
                cluster.metadataUrl(),
                port,
                webPort,
                Stream.concat(basics, settings.stream()).toList());
        build.install(home);
        PulsarAdmin admin = PulsarAdmin.builder()
                .serviceHttpUrl("http://127.0.0.1:" + webPort)
                .build();
        return new BrokerProcess(cluster, JavaProcess.broker(home), port, webPort, admin);
    }

    /** Waits until the broker is ready, and acquires the bundles of these topics. */
    void own(String... topics) throws IOException, InterruptedException, PulsarAdminException {
        process.awaitReady();
        for (String topic : topics) {
            admin.lookups().lookupTopic(topic);
        }
    }

    String serviceUrl() {
        return "pulsar://127.0.0.1:" + port;
    }

    /** Its session stays, so that no other broker takes its topics yet. */
    void kill() throws IOException, InterruptedException {
        process.signal("KILL");
        process.awaitExit();
    }

    @Override
    public void close() {
        admin.close();
        process.close();
        cluster.sessionOfBroker("127.0.0.1:" + webPort).ifPresent(cluster::expire);
    }
}
