package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Runs the TLS commands of {@code docs/cluster.md} in a folder. */
public record ClusterCertificates(Path folder) {
    public static final String PASSWORD = "node-password";

    private static final String PAGE = "docs/cluster.md";

    /** The recipe of the manual up to 1.4.0. */
    private static final String SELF_SIGNED = """
            keytool -genkeypair -alias $NODE -keyalg EC -dname CN=$NODE -validity 365 -keystore $NODE.p12 -storetype PKCS12
            keytool -exportcert -alias $NODE -keystore $NODE.p12 -file $NODE.crt
            keytool -importcert -noprompt -alias $NODE -file $NODE.crt -keystore trust.p12 -storetype PKCS12
            """;

    public void createAuthority() throws Exception {
        run(blocks().get(0), "");
    }

    public void createExpiredAuthority() throws Exception {
        run(blocks().get(0).replace("-validity 3650", "-validity 1 -startdate -2d"), "");
    }

    /** Makes a new authority. The trust store then has both. */
    public void addAuthority() throws Exception {
        run(blocks().get(2), "");
        createAuthority();
    }

    public void removeOldAuthority() throws Exception {
        run(blocks().get(3), "");
    }

    /** Returns the key store. A second call renews it. */
    public Path signed(String node) throws Exception {
        run(blocks().get(1), node);
        return folder.resolve(node + ".p12");
    }

    /** Like {@link #signed}, but the certificate expires after this time, which may be negative. */
    public Path expiringIn(Duration time, String node) throws Exception {
        long age = Duration.ofDays(1).minus(time).toSeconds();
        run(blocks().get(1).replace("-validity 365", "-validity 1 -startdate -" + age + "S"), node);
        return folder.resolve(node + ".p12");
    }

    /** Returns the key store, and adds its certificate to the trust store. */
    public Path selfSigned(String node) throws Exception {
        run(SELF_SIGNED.replace("\n", " -storepass:env PASSWORD\n"), node);
        return folder.resolve(node + ".p12");
    }

    public Path trustStore() {
        return folder.resolve("trust.p12");
    }

    /** The lines of broker.conf for a node on a free port. */
    public List<String> brokerConf(Path keyStore) {
        return List.of(
                "ackRecoveryClusterEnabled=true",
                "ackRecoveryClusterPort=" + FreePort.take(),
                "ackRecoveryClusterTlsKeyStore=" + keyStore,
                "ackRecoveryClusterTlsTrustStore=" + trustStore(),
                "ackRecoveryClusterTlsPassword=" + PASSWORD);
    }

    private static List<String> blocks() throws IOException {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve(PAGE))) {
            root = root.getParent();
        }
        return Stream.of(Files.readString(root.resolve(PAGE)).split("```", -1))
                .filter(block -> block.contains("\nkeytool "))
                .toList();
    }

    private void run(String commands, String node) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-ec", commands)
                .directory(folder.toFile())
                .redirectErrorStream(true);
        String path = Path.of(System.getProperty("java.home"), "bin") + ":" + System.getenv("PATH");
        shell.environment()
                .putAll(Map.of("NODE", node, "PASSWORD", PASSWORD, "CA_PASSWORD", "ca-password", "PATH", path));
        Process process = shell.start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
