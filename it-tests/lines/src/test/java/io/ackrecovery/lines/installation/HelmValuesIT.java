package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/** Installs from the release's Helm values, with folders as pods. Neither Helm nor Kubernetes runs. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class HelmValuesIT {

    private static final Path PROJECT = Path.of("../../..").toAbsolutePath();
    private static final Path ADMIN = PROJECT.resolve("tools/pulsar-admin/target");
    private static final String TOPIC = "persistent://public/default/orders";

    private final int port = FreePort.take();
    private final int webPort = FreePort.take();

    @TempDir
    private Path folder;

    @Test
    void theToolsetFindsAndRepairsADamagedLog() throws Exception {
        JsonNode values = values();
        values.required("broker")
                .withArrayProperty("extraEnvs")
                .addObject()
                .put("name", "PULSAR_PREFIX_ackRecoverySupervisorMaxPermits")
                .put("value", "7");
        ChartPod brokerPod = new ChartPod(folder.resolve("broker"), values.required("broker"));
        ChartPod toolset = new ChartPod(folder.resolve("toolset"), values.required("toolset"));

        try (BrokerCluster cluster = new BrokerCluster()) {
            try (RunningBroker stock = cluster.run(BrokerCluster.STOCK)) {
                stock.writeDamagedLog(TOPIC);
            }
            install(cluster, brokerPod, toolset);

            assertThat(toolset.exec("bin/ack-recovery check . --broker-conf broker.conf", 0))
                    .contains(
                            "recovers=subscriptions,coordinators,buffers replayOnly=false",
                            "pulsar-admin ack-recovery is installed")
                    .doesNotContainPattern(Release.unexpected("warning|off"));
            String audit = toolset.exec(
                    "ack-recovery/bin/ack-recovery audit --broker-conf broker.conf --connect-timeout 1m", 2);
            assertThat(audit).contains("1 would stop").doesNotContain("Check this setting");

            try (JavaProcess broker = JavaProcess.broker(brokerPod.home())) {
                broker.awaitReady();
                repair(toolset);
                assertThat(broker.newOut()).contains("Ack Recovery is active", "maxPermits=7 ", "replayOnly=false");
            }
        }
    }

    @Test
    void theCommandsAndLinksOfFindingsWorkInTheToolset() throws Exception {
        ChartPod toolset = new ChartPod(folder.resolve("toolset"), values().required("toolset"));
        Path built = Files.createDirectory(folder.resolve("built"));
        BrokerHome.install(built, "memory:unused", port, webPort, List.of());
        toolset.initialize(image(built));
        toolset.mount();

        assertThat(toolset.exec("bin/ack-recovery audit --help && cat docs/operations.md", 0))
                .contains("--broker-conf", "# Runbook");
        assertThat(Files.readSymbolicLink(toolset.root().resolve("opt/pulsar/conf/broker.conf")))
                .as("the path that findings and the manual name")
                .hasToString("/tmp/broker.conf");
    }

    private static JsonNode values() throws IOException {
        return new ObjectMapper()
                .valueToTree(new Yaml()
                        .load(Files.readString(PROJECT.resolve("distribution/src/main/deploy/pulsar-values.yaml"))));
    }

    private void repair(ChartPod toolset) throws Exception {
        try (TransactionClient client = new TransactionClient("pulsar://127.0.0.1:" + port, Pause.TIMEOUT)) {
            assertThatThrownBy(() -> client.subscribe(TOPIC)).hasMessageContaining("ledger");

            String skip = "bin/pulsar-admin ack-recovery skip --topic %s --subscription %s"
                    .formatted(TOPIC, TransactionClient.SUBSCRIPTION);
            assertThat(toolset.exec(skip, 0)).contains("still open");
            toolset.exec(skip + " --yes", 0);

            assertThat(client.deliveredBeforeNext(client.subscribe(TOPIC)))
                    .as("an open transaction acknowledged 0 to 34, and still holds those outside the gap")
                    .contains(35, 39)
                    .doesNotContain(0, 34)
                    .anyMatch(message -> message < 35);
        }
    }

    private void install(BrokerCluster cluster, ChartPod broker, ChartPod toolset) throws Exception {
        Path built = Files.createDirectory(folder.resolve("built"));
        BrokerHome.install(built, cluster.metadataUrl(), port, webPort, List.of());
        Files.move(built.resolve("conf"), broker.home().resolve("conf"));
        Files.createDirectory(broker.home().resolve("brokerAdditionalServlet"));
        addPulsarTools(toolset.home());
        Path image = image(built);
        for (ChartPod pod : List.of(broker, toolset)) {
            // Kubernetes can repeat init containers on the same volume.
            pod.initialize(image);
            pod.initialize(image);
            pod.mount();
        }
        broker.applyEnvironment("conf/broker.conf");
        toolset.exec(toolset.values().required("additionalCommand").asText(), 0);
        copy(broker.home().resolve("conf/broker.conf"), toolset.home().resolve("broker.conf"));
    }

    /** The layout of the release, with another version than the values: an upgrade changes only the image. */
    private Path image(Path built) throws IOException {
        Path image = folder.resolve("image");
        copy(files(built.resolve("lib")).get(0), image.resolve("pulsar/lib/ack-recovery-broker-plugin-99.0.0.jar"));
        copy(
                files(built.resolve("brokerAdditionalServlet")).get(0),
                image.resolve("pulsar/brokerAdditionalServlet/ack-recovery.nar"));
        copy(
                ADMIN.resolve("ack-recovery-pulsar-admin.nar"),
                image.resolve("pulsar/cliextensions/ack-recovery-pulsar-admin.nar"));
        copy(
                PROJECT.resolve("distribution/src/main/cliextensions/ack-recovery-tools.sh"),
                image.resolve("pulsar/cliextensions/ack-recovery-tools.sh"));
        copy(PROJECT.resolve("docs/operations.md"), image.resolve("docs/operations.md"));
        copy(PROJECT.resolve("bin/ack-recovery"), image.resolve("bin/ack-recovery"));
        copy(PROJECT.resolve("distribution/src/main/conf/ack-recovery.conf"), image.resolve("conf/ack-recovery.conf"));
        for (Path jar : files(Path.of(System.getProperty("ackrecovery.cli.lib")))) {
            copy(jar, image.resolve("lib").resolve(jar.getFileName()));
        }
        return image;
    }

    /** As in Pulsar's image, the plug-in's jar in {@code lib} is on the class path of {@code pulsar-admin} too. */
    private void addPulsarTools(Path home) throws IOException {
        InstallationIT.addPulsarJars(Files.createDirectory(home.resolve("lib")));
        Files.write(
                Files.createDirectory(home.resolve("conf")).resolve("client.conf"),
                List.of("webServiceUrl=http://127.0.0.1:" + webPort));
        Path script =
                Files.writeString(Files.createDirectory(home.resolve("bin")).resolve("pulsar-admin"), """
                #!/bin/sh
                exec "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 --add-opens=java.base/java.lang=ALL-UNNAMED \\
                  -Djava.io.tmpdir="$PWD" -cp "$(echo lib/ack-recovery*.jar):$(cat '%s')" \\
                  org.apache.pulsar.admin.cli.PulsarAdminTool conf/client.conf "$@"
                """.formatted(
                                ADMIN.resolve("classpath")));
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    private static List<Path> files(Path parent) throws IOException {
        try (Stream<Path> files = Files.list(parent)) {
            return files.toList();
        }
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
    }
}
