package io.ackrecovery.it.support;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Folders with the layout of Pulsar's distribution, for {@link JavaProcess#broker}. */
public final class BrokerHome {

    private BrokerHome() {}

    /**
     * Copies the plug-in to the broker's folder and writes its broker.conf for a host that is reachable only from itself.
     *
     * @param lines to add to broker.conf; they take precedence
     */
    public static void install(Path home, String metadataUrl, int port, int webPort, List<String> lines)
            throws Exception {
        PluginFiles.current().install(home);
        List<String> conf = new ArrayList<>(
                List.of("""
                clusterName=it
                metadataStoreUrl=%1$s
                configurationMetadataStoreUrl=%1$s
                bindAddress=127.0.0.1
                advertisedAddress=127.0.0.1
                brokerServicePort=%2$d
                webServicePort=%3$d
                managedLedgerDefaultEnsembleSize=1
                managedLedgerDefaultWriteQuorum=1
                managedLedgerDefaultAckQuorum=1
                transactionCoordinatorEnabled=true
                """.formatted(metadataUrl, port, webPort).split("\n")));
        conf.addAll(lines);
        Files.write(Files.createDirectory(home.resolve("conf")).resolve("broker.conf"), conf);
    }
}
