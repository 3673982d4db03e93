package io.ackrecovery.lines.upgrades;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.BrokerHome;
import io.ackrecovery.it.support.ClusterCertificates;
import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.PluginFiles;
import io.ackrecovery.it.support.Roles;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * A broker with an earlier release and one with this build share a cluster. Both authorize their clients.
 * The property names a folder of {@code .ci/releases.sh}.
 */
@EnabledIfSystemProperty(named = "ackrecovery.it.release", matches = ".+")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("mixed")
class MixedClusterIT {

    private static final int FALLBACK_PERMITS = 3;

    private record Broker(Path home, int webPort) {}

    private final List<JavaProcess> processes = new ArrayList<>();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path folder;

    @AutoClose
    private BrokerCluster cluster;

    @BeforeEach
    void startCluster() throws Exception {
        cluster = new BrokerCluster();
        cluster.run(BrokerCluster.STOCK).close();
    }

    @AfterEach
    void stop() {
        processes.forEach(JavaProcess::close);
    }

    @Test
    void eachVersionJoinsTheOtherAndGetsALeaseFromIt() throws Exception {
        shareLeasesUnderEachGovernor(
                installRelease(withTls("released")),
                install("current", withTls("current"), "ackRecoverySupervisorPaceRetries=true"));
    }

    @Test
    void withoutTlsTheVersionsShareFixedLimits() throws Exception {
        Broker current = install("current", withFixedLimits());

        shareLeasesUnderEachGovernor(installRelease(withFixedLimits()), current);

        assertThat(view(current).get("nodes"))
                .allMatch(node -> node.at("/summary/permits/retryLimit").asInt() == FALLBACK_PERMITS);
    }

    private void shareLeasesUnderEachGovernor(Broker released, Broker current) throws Exception {
        JavaProcess first = start(released);
        String oldGovernor = awaitLeases(released);
        start(current);
        assertThat(awaitLeases(released, current)).isEqualTo(oldGovernor);

        first.signal("TERM");
        first.awaitExit();
        Files.move(released.home().resolve("out"), released.home().resolve("out-before-restart"));
        start(released);
        assertThat(awaitLeases(released, current)).isNotEqualTo(oldGovernor);
    }

    private List<String> withTls(String name) throws Exception {
        ClusterCertificates certificates = new ClusterCertificates(folder);
        return certificates.brokerConf(certificates.selfSigned(name));
    }

    private static List<String> withFixedLimits() {
        return List.of(
                "ackRecoveryClusterEnabled=true",
                "ackRecoveryClusterPort=" + FreePort.take(),
                "ackRecoveryClusterFallbackPermits=" + FALLBACK_PERMITS,
                "ackRecoveryClusterFixedLimits=true");
    }

    private Broker installRelease(List<String> node) throws Exception {
        Broker released = install("released", node);
        PluginFiles.released(Path.of(System.getProperty("ackrecovery.it.release")))
                .install(released.home());
        return released;
    }

    private Broker install(String name, List<String> node, String... settings) throws Exception {
        List<String> lines = new ArrayList<>(node);
        Roles.settings().forEach((key, value) -> lines.add(key + "=" + value));
        lines.add("transactionPendingAckStoreProviderClassName=" + BrokerCluster.OURS);
        lines.add("additionalServlets=ack-recovery");
        lines.add("additionalServletDirectory=brokerAdditionalServlet");
        lines.addAll(List.of(settings));
        Broker broker = new Broker(folder.resolve(name), FreePort.take());
        BrokerHome.install(broker.home(), cluster.metadataUrl(), FreePort.take(), broker.webPort(), lines);
        return broker;
    }

    private JavaProcess start(Broker broker) throws Exception {
        JavaProcess process = JavaProcess.broker(broker.home());
        processes.add(process);
        process.awaitReady();
        return process;
    }

    /** Waits until each broker sees a lease on all of them. Returns the governor. */
    private static String awaitLeases(Broker... brokers) throws IOException {
        for (Broker broker : brokers) {
            Awaitility.await()
                    .atMost(Pause.TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .untilAsserted(() -> assertThat(view(broker).get("nodes"))
                            .hasSize(brokers.length)
                            .allMatch(node -> node.get("leased").asInt() > 0));
        }
        return view(brokers[0]).get("governor").asText();
    }

    private static JsonNode view(Broker broker) throws IOException {
        return read(broker, "cluster");
    }

    private static JsonNode read(Broker broker, String path) throws IOException {
        URI uri = URI.create("http://127.0.0.1:" + broker.webPort() + "/admin/v3/ack-recovery/api/v1/" + path);
        URLConnection request = uri.toURL().openConnection();
        request.setRequestProperty("Authorization", "Bearer " + Roles.token(Roles.ADMIN));
        try (InputStream body = request.getInputStream()) {
            return new ObjectMapper().readTree(body);
        }
    }
}
