package io.ackrecovery.lines.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two brokers with tokens form a cluster without its TLS. Requests go to the first, and the second has the damage. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class ClusterPortIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static SecuredBrokers brokers;
    private static PulsarService first;
    private static PulsarService second;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers = new SecuredBrokers(folder, 1, conf -> {
            conf.getProperties().setProperty("ackRecoveryAccessReads", "authorized");
            conf.getProperties().setProperty("ackRecoveryClusterEnabled", "true");
            conf.getProperties().setProperty("ackRecoveryClusterPort", "0");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryInterval", "200ms");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryRetryMax", "500ms");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryTimeout", "1s");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryFoundAfter", "2s");
        });
        first = brokers.first().broker();
        second = brokers.second().broker();
        Pause.until(() -> read(first, "cluster").path("nodes").size() == 2
                && read(first, "cluster").path("state").asText().equals("joined"));
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.close();
    }

    @Test
    void aBrokerOfAnotherPulsarClusterThatJoinsCanNeitherReadNorSkip() throws Exception {
        String topic = SecuredBrokers.SECOND + "private";
        damage(topic);
        String address = addressOfSecond();
        String preview = preview(topic);
        try (BrokerCluster other = new BrokerCluster();
                RunningBroker stranger = runNode(other, "ackRecoveryClusterSeedNodes", address)) {
            Pause.until(() -> send(stranger, "cluster", null).body().contains(address));
            String path = recovery(topic);

            Pause.until(() ->
                    send(stranger, path + "/skip?node=" + address, preview).statusCode() != 503);
            assertThat(read(second, path).get("history").toString()).doesNotContain("\"skip\"");
            for (String command : List.of("/retry", "/close")) {
                assertThat(send(stranger, path + command + "?node=" + address, "")
                                .body())
                        .contains("the cluster has no TLS");
            }
            // A broker that only authenticates has no other rule that would refuse the read.
            second.getConfiguration().setAuthorizationEnabled(false);
            try {
                JsonNode page = new ObjectMapper()
                        .readTree(
                                send(stranger, "recoveries?scope=cluster", null).body());
                assertThat(page.toString()).doesNotContain("private");
                assertThat(page.get("unresponsive").toString()).contains(address);
            } finally {
                second.getConfiguration().setAuthorizationEnabled(true);
            }
        }
        assertThat(read(second, recovery(topic)).get("phase").asText()).isEqualTo("stopped");
        assertThat(brokers.post(second, Roles.ADMIN, recovery(topic) + "/skip", preview)
                        .statusCode())
                .isEqualTo(202);
        awaitPhase(topic, "recovered");
    }

    @Test
    void operatorsReachTheWholeClusterThroughTheWebPorts(@TempDir Path folder) throws Exception {
        String topic = SecuredBrokers.SECOND + "far";
        damage(topic);
        OperatorShell shell = new OperatorShell(folder, brokers.clientConf(Roles.ADMIN));

        assertThat(read(first, "recoveries?scope=cluster&phase=stopped").findValuesAsText("node"))
                .containsOnly(addressOfSecond());
        assertThat(read(first, recovery(topic)).get("node").asText()).isEqualTo(addressOfSecond());
        assertThat(brokers.post(first, Roles.READER, recovery(topic) + "/retry", "")
                        .statusCode())
                .isEqualTo(403);
        try (LogLines lines = new LogLines()) {
            assertThat(brokers.post(first, Roles.ADMIN, recovery(topic) + "/retry", "")
                            .statusCode())
                    .isEqualTo(202);
            assertThat(lines.all()).anyMatch(line -> line.matches("retry .* by admin at .* forwarded by broker at .*"));
        }
        awaitPhase(topic, "stopped");
        assertThat(shell.paste(TOOL + "list")).contains("far");
        shell.paste(TOOL + "retry --namespace public/second");
        awaitPhase(topic, "stopped");
        shell.paste(TOOL + "skip --namespace public/second --yes");
        awaitPhase(topic, "recovered");
    }

    @Test
    void theDashboardShowsBothNodesAndSkipsOnTheOther() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        String topic = SecuredBrokers.SECOND + "shown";
        damage(topic);
        String address = addressOfSecond();
        try (Browser browser = Browser.start()) {
            browser.show(1280, 900, false);
            browser.open(first.getWebServiceAddress() + "/admin/v3/ack-recovery/");
            Pause.until(() -> !browser.text("#token-dialog").isEmpty());
            browser.type("#token", Roles.token(Roles.ADMIN) + "\n");
            Pause.until(() -> browser.text("#nodes").contains(address));
            assertThat(browser.text("#nodes")).contains("governor").doesNotContain("did not answer");

            browser.click(".phase-filter[data-phase=stopped]");
            Pause.until(() -> browser.text("#scroll").contains("second/shown"));
            browser.click("#scroll .row[data-phase=stopped]:not([hidden])");
            browser.click("#skip");
            Pause.until(() -> browser.text("#preview-gap").contains("ledger"));
            browser.click("#consent");
            browser.click("#confirm-skip");
            awaitPhase(topic, "recovered");
        }
    }

    @Test
    void aBrokerSkipsInItsOwnLogsBeforeItHasJoined(@TempDir Path folder) throws Exception {
        try (BrokerCluster other = new BrokerCluster();
                RunningBroker alone = runNode(other, "ackRecoveryBrokerDiscoveryFoundAfter", "10m")) {
            String topic = "persistent://public/default/early";
            alone.writeDamagedLog(topic);
            alone.unload(topic);
            alone.broker().getAdminClient().topics().getSubscriptions(topic);
            Pause.until(() -> send(alone, recovery(topic), null).body().contains("\"phase\":\"stopped\""));

            new OperatorShell(folder, alone.broker().getWebServiceAddress())
                    .paste(TOOL + "skip --namespace public/default --yes");

            Pause.until(() -> send(alone, recovery(topic), null).body().contains("\"phase\":\"recovered\""));
            assertThat(send(alone, "cluster", null).body()).contains("\"state\":\"disconnected\"");
        }
    }

    /** A broker without authentication. */
    private static RunningBroker runNode(BrokerCluster cluster, String key, String value) throws Exception {
        return cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoveryClusterEnabled", "true");
            conf.getProperties().setProperty("ackRecoveryClusterPort", "0");
            conf.getProperties().setProperty(key, value);
        });
    }

    /** @param body null for a read */
    private static HttpResponse<String> send(RunningBroker asked, String path, String body) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(asked.api() + "/api/v1/" + path));
        return HTTP.send(
                (body == null ? request : request.POST(BodyPublishers.ofString(body))).build(),
                BodyHandlers.ofString());
    }

    private static void damage(String topic) throws Exception {
        brokers.second().writeDamagedLog(topic);
        brokers.second().unload(topic);
        awaitPhase(topic, "stopped");
    }

    private static void awaitPhase(String topic, String phase) {
        Pause.until(() -> {
            second.getAdminClient().topics().getSubscriptions(topic);
            return read(second, recovery(topic)).path("phase").asText().equals(phase);
        });
    }

    private static String addressOfSecond() throws Exception {
        return read(second, "cluster").get("nodes").findParents("self").stream()
                .filter(node -> node.get("self").asBoolean())
                .findFirst()
                .orElseThrow()
                .get("address")
                .asText();
    }

    private static String preview(String topic) throws Exception {
        return "{\"preview\":" + read(second, recovery(topic) + "/preview").get("preview") + "}";
    }

    private static JsonNode read(PulsarService asked, String path) throws Exception {
        return new ObjectMapper().readTree(brokers.get(asked, Roles.ADMIN, path).body());
    }

    private static String recovery(String topic) {
        return "recoveries/" + URLEncoder.encode(SubscriptionLogs.name(topic), StandardCharsets.UTF_8);
    }
}
