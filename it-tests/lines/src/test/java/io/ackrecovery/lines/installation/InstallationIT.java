package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.ClusterCertificates;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.PulsarVersion;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** {@code ack-recovery check} on an installation of this line, and a broker whose internals have changed. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("version")
class InstallationIT {

    private static final Path PROJECT = Path.of("../../..");
    private static final String UNUSED_METADATA = "memory:unused";
    private static final String PROVIDER = "transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS;

    private static final String SERVLET = """
            additionalServletDirectory=./brokerAdditionalServlet
            additionalServlets=ack-recovery
            narExtractionDirectory=./unpacked""";
    private static final String TOOLS_SCRIPT = "source \"$PULSAR_HOME/cliextensions/ack-recovery-tools.sh\"";

    private final int port = FreePort.take();

    @TempDir
    private Path home;

    @Test
    void checkPassesAnIntactInstallation() throws Exception {
        install(
                UNUSED_METADATA,
                PROVIDER,
                "transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider",
                SERVLET);
        installAdminCommands();

        assertThat(check(0))
                .contains(
                        "recovers=subscriptions,buffers ",
                        "No supervised recovery of coordinators",
                        "The admin API is installed")
                .doesNotContainPattern(Release.unexpected("warning"));
    }

    @Test
    @EnabledIfSystemProperty(named = "user.name", matches = "root")
    void checkAsRootSaysThatItHasNotExaminedTheBrokersRights() throws Exception {
        install(UNUSED_METADATA, PROVIDER);

        assertThat(check(0)).containsPattern("(?m)^warning +The broker's rights were not examined");
    }

    @Test
    void checkOfEitherArchivePassesWithoutTheServletAndTheCommandsButNamesTheirLines() throws Exception {
        install(UNUSED_METADATA, PROVIDER, "additionalServlets=");

        for (String output : List.of(check(0), checkOfBrokerArchive(0))) {
            assertThat(output.lines().filter(line -> line.matches("warning .* the line: .*")))
                    .map(line -> line.replaceFirst(".* the line: ", ""))
                    .containsExactlyElementsOf(
                            String.join("\n", SERVLET, "customCommandFactories=ack-recovery", TOOLS_SCRIPT)
                                    .lines()
                                    .toList());
            assertThat(output)
                    .contains("first copy the files of the release's pulsar/cliextensions")
                    .doesNotContain("pulsar/brokerAdditionalServlet");
        }
    }

    @Test
    void checkNamesEachError() throws Exception {
        install(
                UNUSED_METADATA,
                PROVIDER,
                "transactionCoordinatorEnabled=true  # checked",
                "transactionBufferProviderClassName=io.ackrecovery.Typo",
                "ackRecoveryBrokerReplayOnli=true",
                "additionalServlets=ack-recovery");
        renameFieldOfHandle("cumulativeAckOfTransaction");

        assertThat(check(2))
                .contains(
                        "cumulativeAckOfTransaction",
                        "reads 'true  # checked' as false",
                        "set transactionCoordinatorEnabled=true",
                        "io.ackrecovery.Typo",
                        "ackRecoveryBrokerReplayOnly",
                        "lacks the servlet archive");
    }

    @Test
    void checkOfEitherArchiveNamesWhatKeepsPulsarFromStarting() throws Exception {
        install(
                UNUSED_METADATA,
                PROVIDER,
                "additionalServletDirectory=./brokerAdditionalServlet",
                "additionalServlets=",
                "managedLedgerDefaultAckQuorum=0",
                "messagingProtocols=kafka",
                "transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider",
                "ackRecoveryBrokerReplayOnly=true");
        Files.writeString(home.resolve("conf/client.conf"), "customCommandFactories=ack-recovery");

        assertThat(check(2))
                .contains(
                        "additionalServlets is empty: delete the line",
                        "managedLedgerDefaultAckQuorum",
                        "warning  pulsar-admin would not start",
                        "with kafka in messagingProtocols, except for topics with stored skips or losses",
                        "warning  ackRecoveryBrokerReplayOnly=true turns off the guards")
                .isEqualTo(checkOfBrokerArchive(2));
    }

    @Test
    void checkFindsNothingToChangeInTheLinesOfTheManual() throws Exception {
        install(
                UNUSED_METADATA,
                Files.readAllLines(PROJECT.resolve("docs/install.md")).stream()
                        .filter(line -> line.matches("\\w+=\\S+"))
                        .toArray(String[]::new));
        installAdminCommands();

        assertThat(checkOfBrokerArchive(0))
                .contains("replayOnly=false")
                .doesNotContainPattern(Release.unexpected("warning|off"));
    }

    @Test
    void checkOpensTheKeyStoresAndTheAddressOfACluster() throws Exception {
        ClusterCertificates certificates = new ClusterCertificates(home);
        certificates.createAuthority();
        install(
                UNUSED_METADATA,
                PROVIDER,
                SERVLET,
                String.join("\n", certificates.brokerConf(certificates.signed("node1"))));
        installAdminCommands();
        assertThat(check(0)).doesNotContainPattern(Release.unexpected("warning"));

        Path conf = home.resolve("conf/broker.conf");
        String intact = Files.readString(conf);
        for (String wrong : List.of("TlsKeyStore=none.p12", "TlsPassword=hush-hush", "BindAddress=${POD_IP}")) {
            Files.writeString(conf, intact + "ackRecoveryCluster" + wrong);
            assertThat(checkOfBrokerArchive(2))
                    .contains(
                            "would start, but its cluster needs a correction",
                            "ackRecoveryCluster" + wrong.split("=", -1)[0])
                    .doesNotContain("hush-hush", ClusterCertificates.PASSWORD);
        }

        Files.writeString(conf, intact);
        certificates.expiringIn(Duration.ofHours(12), "node1");
        assertThat(check(0)).containsPattern("warning .*CN=node1 expires at 2");
        certificates.expiringIn(Duration.ofMinutes(-1), "node1");
        for (String output : List.of(check(2), checkOfBrokerArchive(2))) {
            assertThat(output)
                    .contains("The plug-in would start, but", "CN=node1 expired at 2", "The check has failed")
                    .doesNotContain("would not start");
        }
    }

    @Test
    void checkNamesAnEncodingThatPulsarMisreads() throws Exception {
        install(UNUSED_METADATA, PROVIDER);
        Path conf = home.resolve("conf/broker.conf");
        String text = Files.readString(conf);

        Files.writeString(conf, text, StandardCharsets.UTF_16);
        assertThat(checkOfBrokerArchive(2)).contains("cannot read UTF-16");
        Files.writeString(conf, "\uFEFF" + text);
        assertThat(checkOfBrokerArchive(0)).contains("Pulsar ignores the first line", "clusterName is empty");
    }

    @Test
    @EnabledIfSystemProperty(named = "ackrecovery.pulsar", matches = "4\\..*")
    void aBrokerRunsWithoutAnOptionalMemberButNotWithoutARequiredOne() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            cluster.run(BrokerCluster.STOCK).close();
            install(cluster.metadataUrl(), PROVIDER, "ackRecoveryStoreOpenTimeout=30000");
            renameFieldOfHandle("individualAckOfTransaction");
            String untested = claimAnUntestedVersion();
            assertThat(check(0))
                    .contains(
                            "warning  Pulsar " + untested + " is untested",
                            "warning  No checkpoints",
                            "warning  ackRecoveryStoreOpenTimeout");
            try (JavaProcess broker = JavaProcess.broker(home)) {
                broker.awaitReady();
                assertThat(deliveredAfterACommit()).containsExactly(2);
                assertThat(broker.out())
                        .anyMatch(line -> line.contains("checkpoints=none"))
                        .anyMatch(line -> line.contains("pulsar=" + untested + " tested=false"))
                        .filteredOn(line -> line.contains("A feature of Ack Recovery is off"))
                        .hasSize(1);
                broker.signal("TERM");
                broker.awaitExit();
            }

            renameFieldOfHandle("cumulativeAckOfTransaction");
            try (JavaProcess broker = JavaProcess.broker(home)) {
                assertThat(broker.awaitExit()).isNotZero();
                assertThat(broker.newOut().lines())
                        .anyMatch(line ->
                                line.contains(" ERROR ") && line.contains("Ack Recovery does not support Pulsar"));
            }
        }
    }

    private List<Integer> deliveredAfterACommit() throws Exception {
        String topic = "persistent://public/default/orders";
        try (TransactionClient client = new TransactionClient("pulsar://127.0.0.1:" + port, Pause.TIMEOUT)) {
            try (Consumer<Integer> consumer = client.subscribe(topic)) {
                client.produce(topic, 3);
                Transaction transaction = client.begin();
                TransactionClient.ack(consumer, transaction, 2);
                TransactionClient.commit(transaction);
            }
            return client.deliveredBeforeNext(client.subscribe(topic));
        }
    }

    private void install(String metadataUrl, String... lines) throws Exception {
        BrokerHome.install(home, metadataUrl, port, FreePort.take(), List.of(lines));
        addPulsarJars(home.resolve("lib"));
        Files.createDirectory(home.resolve("unpacked"));
    }

    private void installAdminCommands() throws IOException {
        Path folder = Files.createDirectory(home.resolve("cliextensions"));
        for (String file : List.of(
                "tools/pulsar-admin/target/ack-recovery-pulsar-admin.nar",
                "distribution/src/main/cliextensions/ack-recovery-tools.sh")) {
            Files.copy(PROJECT.resolve(file), folder.resolve(Path.of(file).getFileName()));
        }
        Files.writeString(home.resolve("conf/client.conf"), "customCommandFactories=ack-recovery");
        Files.writeString(home.resolve("conf/pulsar_tools_env.sh"), TOOLS_SCRIPT);
    }

    static void addPulsarJars(Path lib) throws IOException {
        int number = 0;
        for (String part : System.getProperty("java.class.path").split(File.pathSeparator)) {
            String name = Path.of(part).getFileName().toString();
            if (name.matches("pulsar-(broker|common)-\\d.*")) {
                Files.copy(Path.of(part), lib.resolve(name.split("-", -1)[1] + ".jar"));
            } else if (name.endsWith(".jar") && !name.startsWith("ack-recovery-")) {
                Files.createSymbolicLink(lib.resolve(number++ + "-" + name), Path.of(part));
            }
        }
    }

    private void renameFieldOfHandle(String field) throws IOException {
        replaceConstant("broker.jar", PendingAckHandleImpl.class, field, field.toUpperCase(Locale.ROOT));
    }

    private String claimAnUntestedVersion() throws IOException {
        String untested = PulsarVersion.getVersion().replaceAll("\\d$", "9");
        replaceConstant("common.jar", PulsarVersion.class, PulsarVersion.getVersion(), untested);
        return untested;
    }

    /** With a text of the same length, the class still works. */
    private void replaceConstant(String library, Class<?> type, String text, String replacement) throws IOException {
        try (FileSystem jar = FileSystems.newFileSystem(home.resolve("lib").resolve(library))) {
            Path file = jar.getPath(type.getName().replace('.', '/') + ".class");
            String code = Files.readString(file, StandardCharsets.ISO_8859_1);
            Files.writeString(file, code.replace(text, replacement), StandardCharsets.ISO_8859_1);
        }
    }

    private String checkOfBrokerArchive(int exitCode) throws Exception {
        Process check = new ProcessBuilder(
                        PROJECT.resolve("distribution/src/main/broker-bin/ack-recovery")
                                .toString(),
                        "check",
                        home.toString(),
                        "--java-home",
                        System.getProperty("java.home"))
                .redirectErrorStream(true)
                .start();
        String output = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as(output).isEqualTo(exitCode);
        return output;
    }

    private String check(int exitCode) throws Exception {
        try (JavaProcess check = JavaProcess.ackRecovery(home.resolve("check"), "check", home.toString())) {
            assertThat(check.awaitExit()).as("%s %s", check.out(), check.err()).isEqualTo(exitCode);
            return check.newOut();
        }
    }
}
