package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.io.IOException;
import java.io.Reader;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.client.api.AuthenticationFactory;
import org.apache.pulsar.client.api.PulsarClient;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.yaml.snakeyaml.Yaml;

/**
 * An operator installs the plug-in in a folder with the layout of Pulsar's distribution, and Pulsar's own start class starts the broker. Needs
 * its own cluster, because brokers that are separate processes compete with others for topics.
 */
@Tag("long")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class BrokerStartIT {

    /** Marks variables that Pulsar's container images always write to broker.conf. Others only replace what it contains. */
    private static final String PREFIX = "PULSAR_PREFIX_";

    private static final String MISSPELLED =
            "broker.conf: ackRecoveryStoreOpenTimout is not a setting of Ack Recovery; the most similar one"
                    + " is ackRecoveryStoreOpenTimeout";

    private static final String TOPIC = "persistent://public/default/damaged";

    @AutoClose
    private static BrokerCluster cluster;

    private final int port = FreePort.take();
    private final int webPort = FreePort.take();

    @TempDir
    private Path home;

    @BeforeAll
    static void writeADamagedLog() throws Exception {
        cluster = new BrokerCluster();
        try (RunningBroker broker = cluster.run(BrokerCluster.OURS)) {
            broker.writeDamagedLog(TOPIC);
        }
    }

    @Test
    void aBrokerWithAnUnknownSettingNamesItOnceAndStaysActive() throws Exception {
        try (LogLines lines = LogLines.withBroker();
                RunningBroker broker = cluster.run(
                        BrokerCluster.OURS,
                        conf -> conf.getProperties().setProperty("ackRecoveryStoreOpenTimout", "7s"))) {
            broker.client().subscribe("persistent://public/default/first").close();
            broker.client().subscribe("persistent://public/default/other").close();

            assertThat(lines.at(Level.ERROR))
                    .filteredOn(line -> line.startsWith("Invalid setting"))
                    .singleElement()
                    .asString()
                    .contains(MISSPELLED);
            assertThat(Metrics.ofPlugin(broker.broker().getWebServiceAddress()))
                    .containsEntry("ack_recovery_active", 1.0);
        }
    }

    @Test
    void aBrokerWithoutTransactionsReportsThePluginAsNotActive() throws Exception {
        try (PulsarService broker = cluster.start(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setTransactionCoordinatorEnabled(false);
        })) {
            assertThat(Metrics.ofPlugin(broker.getWebServiceAddress())).isEqualTo(Map.of("ack_recovery_active", 0.0));
        }
    }

    @Test
    void aBrokerWithAnUnknownSettingAndTheServletDoesNotStart() throws Exception {
        install(linesOfTheManual());
        Files.writeString(conf(), "ackRecoveryStoreOpenTimout=7s", StandardOpenOption.APPEND);

        try (JavaProcess broker = JavaProcess.broker(home)) {
            assertThat(broker.awaitExit()).isNotZero();
            assertThat(broker.out()).anyMatch(line -> line.contains(MISSPELLED));
        }
    }

    @Test
    void theDashboardRetriesForASuperuserAfterTheStepsOfTheManual() throws Exception {
        install(linesOfTheManual());

        retriesOnTheDashboard("Ack Recovery is active: ");
    }

    @Test
    void theDashboardRetriesForASuperuserWithTheValuesForTheHelmChart() throws Exception {
        install(List.of("additionalServlets=")); // One key to replace; the others are added.
        Map<String, String> environment = valuesForTheHelmChart();
        environment.put(PREFIX + "ackRecoverySupervisorMaxPermits", "7");
        applyEnvironment(environment);

        retriesOnTheDashboard("Ack Recovery is active: maxPermits=7 ");
    }

    @Test
    void otherSpellingsOfNamesAndValuesWork() throws Exception {
        List<String> lines = new ArrayList<>(linesOfTheManual());
        lines.addAll(List.of(
                "ackRecovery.supervisor.maxPermits=7",
                "ackRecoveryLogBatchReads=True",
                "ackRecoverySupervisorStalledAfter="));
        install(lines);
        HttpRequest stopped = HttpRequest.newBuilder(URI.create(
                        "http://127.0.0.1:" + webPort + "/admin/v3/ack-recovery/api/v1/recoveries?phase=stopped"))
                .header("Authorization", "Bearer " + Roles.token(Roles.READER))
                .build();

        try (JavaProcess broker = JavaProcess.broker(home)) {
            broker.awaitReady();
            assertThatThrownBy(this::subscribe).hasMessageContaining("ledger");

            assertThat(count(broker, "Ack Recovery is active: maxPermits=7 ")).isEqualTo(1);
            assertThat(count(broker, "ackRecovery.supervisor.maxPermits is read as"))
                    .isEqualTo(1);
            assertThat(HttpClient.newHttpClient()
                            .send(stopped, BodyHandlers.ofString())
                            .body())
                    .contains("\"recoveries\":[{\"id\":\"public/default/persistent/damaged-");
            broker.signal("TERM");
            broker.awaitExit();
        }
    }

    private void retriesOnTheDashboard(String active) throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        String url = "http://127.0.0.1:" + webPort;
        try (JavaProcess broker = JavaProcess.broker(home);
                Browser browser = Browser.start()) {
            broker.awaitReady();
            assertThatThrownBy(this::subscribe).hasMessageContaining("ledger");
            assertThat(count(broker, active)).isEqualTo(1);
            assertThat(Metrics.ofPlugin(url))
                    .containsEntry(
                            "ack_recovery_recoveries{ack_recovery_kind=\"subscription\",ack_recovery_phase=\"stopped\"}",
                            1.0);

            browser.open(url + "/admin/v3/ack-recovery/");
            enterToken(browser, Roles.READER);
            Pause.until(() -> browser.text("#count").equals("1 recovery"));
            assertThat(browser.text("#live")).isEqualTo("live");
            new Dashboard(browser).openRow("Stopped");
            Pause.until(() -> browser.text("#message").contains("needs a superuser"));
            assertThat(browser.text("#retry")).isEmpty();
            browser.press("\uE00C");

            browser.click("#forget");
            enterToken(browser, Roles.ADMIN);
            new Dashboard(browser).openRow("Stopped");
            Pause.until(() -> !browser.text("#retry").isEmpty());
            browser.click("#retry");
            Pause.until(() -> browser.text("#message").contains("Accepted"));
            Pause.until(() -> count(broker, "Recovery stopped") == 2);

            // A killed broker would own its topics until its session expires.
            broker.signal("TERM");
            broker.awaitExit();
        }
    }

    private static long count(JavaProcess broker, String text) throws IOException {
        return broker.out().stream().filter(line -> line.contains(text)).count();
    }

    private void subscribe() throws IOException {
        try (PulsarClient client = PulsarClient.builder()
                .serviceUrl("pulsar://127.0.0.1:" + port)
                .authentication(AuthenticationFactory.token(Roles.token(Roles.ADMIN)))
                .build()) {
            client.newConsumer()
                    .topic(TOPIC)
                    .subscriptionName(TransactionClient.SUBSCRIPTION)
                    .subscribe();
        }
    }

    private static void enterToken(Browser browser, String role) {
        Pause.until(() -> browser.script("return document.getElementById('token-dialog').open")
                .asBoolean());
        browser.type("#token", Roles.token(role));
        browser.press("\uE007");
    }

    /** What the manual adds to broker.conf. */
    private static List<String> linesOfTheManual() throws IOException {
        return Files.readAllLines(Path.of("../..", "docs/install.md")).stream()
                .filter(line -> line.matches("\\w+=\\S+"))
                .toList();
    }

    /** The variables that the Helm chart sets with the values of the release. */
    private static Map<String, String> valuesForTheHelmChart() throws IOException {
        Map<String, Map<String, List<Map<String, String>>>> values = new Yaml()
                .load(Files.readString(
                        Path.of("../..", "distribution", "src", "main", "deploy", "pulsar-values.yaml")));
        return values.get("broker").get("extraEnvs").stream()
                .collect(Collectors.toMap(variable -> variable.get("name"), variable -> variable.get("value")));
    }

    /** Installs the plug-in and adds lines to broker.conf. */
    private void install(List<String> lines) throws Exception {
        List<String> all = new ArrayList<>(
                Roles.settings().entrySet().stream().map(Object::toString).toList());
        all.add("ackRecoveryAccessMonitoringRoles=" + Roles.READER);
        all.addAll(lines);
        BrokerHome.install(home, cluster.metadataUrl(), port, webPort, all);
    }

    private Path conf() {
        return home.resolve("conf").resolve("broker.conf");
    }

    /**
     * Applies environment variables to broker.conf as the container images do when the Helm chart starts a broker: in a child process of a
     * shell, which does not pass on every name.
     */
    private void applyEnvironment(Map<String, String> environment) throws IOException {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", "env; true");
        shell.environment().clear();
        shell.environment().putAll(environment);
        shell.environment().put("PATH", System.getenv("PATH"));
        Properties file = new Properties();
        try (Reader in = Files.newBufferedReader(conf())) {
            file.load(in);
        }
        new String(shell.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .map(line -> line.split("=", 2))
                .forEach(variable -> {
                    if (variable[0].startsWith(PREFIX)) {
                        file.put(variable[0].substring(PREFIX.length()), variable[1]);
                    } else {
                        file.replace(variable[0], variable[1]);
                    }
                });
        try (Writer out = Files.newBufferedWriter(conf())) {
            file.store(out, null);
        }
    }
}
