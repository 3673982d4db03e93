package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.operations.survey.ClusterAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** Only parses addresses. */
class BrokerConfFileTest {

    @AutoClose
    private final Warnings warnings = new Warnings();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            zk:a:1, b:2        | zk:a:1,b:2
            a , b:2,/pulsar    | zk:a:2181,b:2/pulsar
            zk:[::1]:1,[::1]   | zk:[::1]:1,[::1]:2181
            rocksdb:/My Data/m | rocksdb:/My Data/m
            """)
    void readsTheAddressFormsOfPulsar(String written, String read) throws IOException {
        assertThat(read("\uFEFFmetadataStoreUrl = " + written + " \r\n").metadataUrl())
                .isEqualTo(read);
    }

    @Test
    void decodesAPasswordAsABrokerDoes() throws IOException {
        assertThat(read("metadataStoreUrl=a\nmanagedLedgerPassword=ü").ledgerPassword())
                .isEqualTo("Ã¼");
    }

    @Test
    void refusesAPasswordInTheEnvironmentUnlessAFileHasTheSettings() throws IOException {
        Map<String, String> environment = Map.of("ACK_RECOVERY_LEDGER_PASSWORD", "hush");
        Path file = Files.writeString(folder.resolve("broker.conf"), "metadataStoreUrl=a\nmanagedLedgerPassword=own");

        assertThatThrownBy(() -> options("--metadata-url=zk:a:1").address(environment))
                .isInstanceOfSatisfying(
                        CommandFailed.class, failed -> assertThat(failed.code()).isEqualTo(ExitCode.USAGE))
                .hasMessageContainingAll("ACK_RECOVERY_LEDGER_PASSWORD", "--broker-conf with managedLedgerPassword")
                .hasMessageNotContaining("hush");
        assertThat(options("--broker-conf=" + file).address(environment).ledgerPassword())
                .isEqualTo("own");
    }

    @Test
    void relativePathsStartInTheFolderOfPulsar() throws IOException {
        Path metadata = Files.createDirectories(folder.resolve("my/metadata"));
        Path settings = Files.createFile(folder.resolve("my/store.conf"));

        ClusterAddress address = read("metadataStoreUrl=rocksdb:my/metadata\nmetadataStoreConfigPath=my/store.conf");

        assertThat(address.metadataUrl()).isEqualTo("rocksdb:" + metadata);
        assertThat(address.metadataSettings()).contains(settings);
    }

    @Test
    void soDoTheFilesInSettingsOfTheBookKeeperClient() throws IOException {
        Path trust = Files.createFile(folder.resolve("trust.pem"));

        assertThat(read("metadataStoreUrl=a\nbookkeeper_tlsTrustStore=trust.pem")
                        .clientSettings())
                .containsEntry("tlsTrustStore", trust.toString());
    }

    @Test
    void aPathAfterTwoSlashesIsAbsoluteAsInPulsar() throws Exception {
        Path metadata = folder.resolve("metadata");
        String url = "rocksdb://" + metadata.getRoot().relativize(metadata);
        MetadataStoreFactory.create(url, MetadataStoreConfig.builder().build()).close();

        assertThat(metadata.resolve("CURRENT")).exists();
        assertThatThrownBy(() -> PulsarClusterOptions.connect(read("metadataStoreUrl=" + url + "2")))
                .hasMessageContainingAll("found in " + metadata + "2", "rocksdb:a/b is relative");
    }

    @Test
    void findsTheMetadataOfAStandalone() throws IOException {
        String standalone = "metadataStoreUrl=\nclusterName=standalone";
        Path metadata = folder.resolve("data/metadata");
        assertThatThrownBy(() -> read(standalone))
                .hasMessageEndingWith(metadata + "; name its folder with --metadata-url rocksdb:PATH");

        Files.createDirectories(metadata);

        assertThat(read(standalone).metadataUrl()).isEqualTo("rocksdb:" + metadata);
    }

    @Test
    void asksForTheAddressOfAStandaloneOnZooKeeper() throws IOException {
        Files.createDirectories(folder.resolve("data/standalone/zookeeper"));

        assertThatThrownBy(() -> read("clusterName=standalone"))
                .hasMessageContaining("--metadata-url zk:")
                .hasMessageNotContaining("rocksdb");
    }

    @Test
    void doesNotWarnAboutSettingsThatOnlyABrokerNeeds() throws IOException {
        read("""
                metadataStoreUrl=a
                ackRecoveryBrokerReplayOnly=true
                ackRecoveryCheckpointEnabled=true
                ackRecoveryClusterTlsPassword=hush
                ackRecoverySupervisorMaxPermits=7
                ackRecoveryLogBatchReads=false
                ackRecoverySkipLostData=False
                ackRecoveryStoreReadTimeout=
                """);

        assertThat(warnings.lines()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"ackRecoverySkipLostData, true", "ack-recovery.store.read-timeout, 77s"})
    void namesASettingThatCanChangeAVerdict(String key, String value) throws IOException {
        read("metadataStoreUrl=a\n" + key + "=" + value);

        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains(key, "--set")
                .doesNotContain(value);
    }

    private ClusterAddress read(String text) throws IOException {
        Path file = Files.createDirectories(folder.resolve("conf")).resolve("broker.conf");
        return address("--broker-conf=" + Files.writeString(file, text));
    }

    static ClusterAddress address(String... args) {
        return options(args).address(Map.of());
    }

    private static PulsarClusterOptions options(String... args) {
        PulsarClusterOptions options = new PulsarClusterOptions();
        new CommandLine(options)
                .registerConverter(Duration.class, new TimeSpan())
                .parseArgs(args);
        return options;
    }
}
