package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterPreflightTest {

    @TempDir
    private Path folder;

    @Test
    void acceptsValidSettings() throws Exception {
        Path key = KeyStores.key(folder, "node");
        Path trust = KeyStores.trust(folder, "all", "node");
        assertThatCode(() -> check("ack-recovery.cluster.port = 0\n" + KeyStores.settings(key, trust)))
                .doesNotThrowAnyException();
    }

    @Test
    void rejectsAPortThatIsInUse() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThatThrownBy(() -> check("ack-recovery.cluster.port = " + taken.getLocalPort()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("cannot listen at ack-recovery.cluster.bind-address = 127.0.0.1,"
                            + " ack-recovery.cluster.port = " + taken.getLocalPort() + ": ");
        }
    }

    @Test
    void rejectsAnUnknownHost() {
        assertThatThrownBy(() -> check(
                        "ack-recovery.cluster.bind-address = no-such-host.invalid, ack-recovery.cluster.port = 0"))
                .hasMessageContaining("no-such-host.invalid")
                .hasMessageEndingWith("unknown host");
    }

    @Test
    void rejectsAnUnreadableKeyStoreWithoutShowingThePassword() throws Exception {
        Path key = KeyStores.key(folder, "node");
        Path trust = KeyStores.trust(folder, "all", "node");
        Path nonsense = Files.writeString(folder.resolve("nonsense.p12"), "nonsense");
        assertThatThrownBy(() -> check(KeyStores.settings(folder.resolve("none.p12"), trust)))
                .hasMessageStartingWith("ack-recovery.cluster.tls.key-store = " + folder.resolve("none.p12"));
        assertThatThrownBy(() -> check(KeyStores.settings(key, nonsense)))
                .hasMessageStartingWith("ack-recovery.cluster.tls.trust-store = " + nonsense);
        assertThatThrownBy(
                        () -> check(KeyStores.settings(key, trust) + "\nack-recovery.cluster.tls.password = wrong-one"))
                .hasMessageStartingWith("ack-recovery.cluster.tls.key-store = " + key)
                .hasMessageNotContaining("wrong-one");
    }

    @Test
    void beforeARestartAPortInUseIsOnlyAWarning() throws Exception {
        assertThat(warnings("")).isEmpty();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(warnings("ack-recovery.cluster.port = " + taken.getLocalPort()))
                    .singleElement()
                    .asString()
                    .contains("unless this node is running");
        }
    }

    @Test
    void beforeARestartTheKeyMustExistAndShouldBeTrusted() throws Exception {
        Path key = KeyStores.key(folder, "node");
        Path trust = KeyStores.trust(folder, "all", "node");
        assertThat(warnings(KeyStores.settings(key, trust))).isEmpty();
        assertThat(warnings(KeyStores.settings(KeyStores.key(folder, "stranger"), trust)))
                .singleElement()
                .asString()
                .contains("does not accept");
        assertThatThrownBy(() -> warnings(KeyStores.settings(trust, key))).hasMessageContaining("has no private key");
    }

    @Test
    void aCertificateGetsAWarningThirtyDaysBeforeItFails() throws Exception {
        Path key = KeyStores.key(folder, "node");
        ClusterSettings settings = ClusterSettings.create(ConfigFactory.parseString("ack-recovery.cluster.port = 0\n"
                        + KeyStores.settings(key, KeyStores.trust(folder, "all", "node")))
                .withFallback(ConfigFactory.defaultReference()));
        Instant end = ((X509Certificate) KeyStore.getInstance(key.toFile(), KeyStores.PASSWORD.toCharArray())
                        .getCertificate("node"))
                .getNotAfter()
                .toInstant();
        Instant notice = end.minus(Duration.ofDays(30));
        List<String> warnings = new ArrayList<>();

        ClusterPreflight.checkBeforeRestart(settings, notice, warnings::add);
        assertThat(warnings).isEmpty();
        ClusterPreflight.checkBeforeRestart(settings, notice.plusSeconds(1), warnings::add);
        assertThat(warnings).singleElement().asString().contains("CN=node expires at " + end);
        assertThatThrownBy(() -> ClusterPreflight.checkBeforeRestart(settings, end.plusSeconds(1), warnings::add))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("CN=node expired at " + end);
    }

    private static List<String> warnings(String settings) {
        List<String> warnings = new ArrayList<>();
        Config config = ConfigFactory.parseString("ack-recovery.cluster.port = 0\n" + settings);
        ClusterPreflight.checkBeforeRestart(
                ClusterSettings.create(config.withFallback(ConfigFactory.defaultReference())), warnings::add);
        return warnings;
    }

    private static void check(String settings) {
        ClusterPreflight.check(ClusterSettings.create(
                ConfigFactory.parseString(settings).withFallback(ConfigFactory.defaultReference())));
    }
}
