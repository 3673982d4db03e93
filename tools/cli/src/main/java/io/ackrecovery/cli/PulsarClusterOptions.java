package io.ackrecovery.cli;

import io.ackrecovery.cli.internal.TopicEntries;
import io.ackrecovery.operations.survey.ClusterAddress;
import io.ackrecovery.operations.survey.ReadOnlyCluster;
import io.ackrecovery.supervisor.internal.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Options of all commands that connect to a Pulsar cluster. */
public final class PulsarClusterOptions {

    private static final String PASSWORD = "ACK_RECOVERY_LEDGER_PASSWORD";

    @Option(
            names = "--broker-conf",
            paramLabel = "FILE",
            description =
                    "The broker.conf of a broker of the Pulsar cluster. Its metadata store, BookKeeper client, TLS and"
                            + " passwords are used.")
    private Path brokerConf;

    @Option(
            names = "--metadata-url",
            paramLabel = "URL",
            description =
                    "Overrides metadataStoreUrl in broker.conf: zk:HOST:PORT[/PATH], rocksdb:PATH, etcd:... or oxia:..."
                            + " Enough for a Pulsar cluster with one metadata store, and without TLS and passwords.")
    private String metadataUrl;

    @Option(
            names = "--connect-timeout",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "Timeout for connecting to the metadata store, 1s to 10m.")
    private Duration connectTimeout;

    private TopicEntries topicEntries = TopicEntries.PLAIN;

    /** Valid after {@link #address}: the file can be a pipe, so it is read once. The result is of an internal type. */
    public TopicEntries topicEntries() {
        return topicEntries;
    }

    public boolean isGiven() {
        return brokerConf != null || metadataUrl != null;
    }

    /**
     * Validates the options.
     *
     * @throws CommandFailed with {@link ExitCode#USAGE}, naming the option, and the key in the file
     */
    public ClusterAddress address() {
        return address(System.getenv());
    }

    ClusterAddress address(Map<String, String> environment) {
        if (!isGiven()) {
            throw CommandFailed.usage("missing option --broker-conf or --metadata-url");
        }
        if (brokerConf == null && environment.containsKey(PASSWORD)) {
            // Without their password, healthy ledgers would be reported as unreadable.
            throw CommandFailed.usage(
                    PASSWORD + " is no longer read; unset it, and use --broker-conf with managedLedgerPassword");
        }
        if (connectTimeout.toSeconds() < 1 || connectTimeout.toMinutes() > 10) {
            throw CommandFailed.usage(
                    "--connect-timeout " + DurationText.of(connectTimeout) + ": must be from 1s to 10m");
        }
        Properties conf = brokerConf == null ? new Properties() : BrokerConfFile.read(brokerConf);
        topicEntries = TopicEntries.of(conf);
        if (metadataUrl != null) {
            validate("--metadata-url:", () -> ClusterAddress.of(metadataUrl));
            conf.setProperty("metadataStoreUrl", metadataUrl);
        } else {
            BrokerConfFile.addStandaloneMetadata(brokerConf, conf);
        }
        return validate("--broker-conf " + brokerConf + ":", () -> ClusterAddress.of(conf, connectTimeout));
    }

    private static ClusterAddress validate(String option, Supplier<ClusterAddress> address) {
        try {
            return address.get();
        } catch (IllegalArgumentException e) {
            throw CommandFailed.usage(option + " " + e.getMessage());
        }
    }

    /**
     * Connects to the Pulsar cluster. Blocks.
     *
     * @throws CommandFailed if the metadata store is unreachable or does not belong to a Pulsar cluster
     */
    public static ReadOnlyCluster connect(ClusterAddress address) throws InterruptedException {
        Duration limit = address.connectTimeout().multipliedBy(2).plus(Duration.ofSeconds(30));
        return Await.result(ReadOnlyCluster.connect(address), limit);
    }
}
