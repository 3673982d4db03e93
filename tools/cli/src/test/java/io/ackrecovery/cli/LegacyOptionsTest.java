package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.operations.survey.ClusterAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine.ParseResult;

class LegacyOptionsTest {

    @AutoClose
    private final Warnings warnings = new Warnings();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"demo --stores 7", "node --stores=7", "simulate --seed 1 --stores 7"})
    void storesMeansLogs(String line) {
        ParseResult parsed =
                AckRecovery.commandLine().parseArgs(line.split(" ")).subcommand();

        assertThat(parsed.matchedOptionValue("--logs", 0)).isEqualTo(7);
        assertThat(warnings.lines()).containsExactly("Deprecated option: --stores; use --logs");
    }

    @Test
    void aSimulationHasItsFormerFields() throws IOException {
        JsonNode result = new ObjectMapper()
                .readTree(Ran.of("simulate", "--stores=6", "--brokers=1", "--outage=10s", "--output=json")
                        .out());

        assertThat(result.get("stores").asInt()).isEqualTo(6);
        assertThat(result.at("/policies/0/recoveredStores").asInt()).isEqualTo(6);
    }

    @Test
    void theFormerOptionsGiveTheAddress() throws IOException {
        Path file = Files.writeString(folder.resolve("client.conf"), "numChannelsPerBookie = 3\r\n");

        ClusterAddress address = BrokerConfFileTest.address(
                "--metadata-url=zk:a:1",
                "--metadata-config=" + file,
                "--client-config=" + file,
                "--bookkeeper-url=zk://b:2/ledgers");

        assertThat(address.metadataSettings()).contains(file);
        assertThat(address.clientSettings()).isEqualTo(Map.of("numChannelsPerBookie", "3"));
        assertThat(address.bookkeeperUrl()).contains("zk://b:2/ledgers");
        assertThat(warnings.lines()).hasSize(3).allMatch(line -> line.contains("use --broker-conf"));
    }

    @Test
    void thePasswordCanComeFromTheEnvironment() {
        Properties conf = new Properties();

        new LegacyOptions().applyTo(conf, Map.of("ACK_RECOVERY_LEDGER_PASSWORD", "hush"));

        assertThat(conf).containsEntry("managedLedgerPassword", "hush");
        assertThat(warnings.lines()).singleElement().asString().doesNotContain("hush");
    }

    @Test
    void anAuditNeedsNoWorkers() {
        AckRecovery.commandLine().parseArgs("audit", "--cluster");
        Ran worker = Ran.of("audit", "--worker");

        assertThat(warnings.lines()).singleElement().asString().contains("--shard");
        assertThat(worker.code()).isEqualTo(1);
        assertThat(worker.err()).singleElement().asString().contains("--worker was removed; use --shard");
    }

    @ParameterizedTest
    @ValueSource(strings = {"demo", "audit", "inspect", "node", "simulate"})
    void noHelpTextShowsThem(String command) {
        assertThat(Ran.of("help", command).out())
                .contains("--verbose")
                .doesNotContain("--stores", "--worker", "--client-config", "--metadata-config", "--bookkeeper-url");
    }
}
