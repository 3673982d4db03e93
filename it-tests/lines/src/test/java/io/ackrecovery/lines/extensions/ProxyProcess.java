package io.ackrecovery.lines.extensions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;

/** Pulsar's proxy in front of the web port of one broker, by default with the tokens of {@link Roles}. */
record ProxyProcess(JavaProcess process, int port) implements AutoCloseable {

    private static final Path JARS = Path.of("../pulsar-4.0/target/proxy").toAbsolutePath();

    private static final String MAIN = "org.apache.pulsar.proxy.server.ProxyServiceStarter";

    static ProxyProcess start(Path folder, PulsarService broker) throws IOException {
        Map<String, String> settings = new HashMap<>(Roles.settings());
        settings.put("authorizationEnabled", "false");
        settings.put("brokerClientAuthenticationParameters", "token:" + Roles.token(Roles.PROXY));
        return start(folder, broker, settings);
    }

    static ProxyProcess withoutTokens(Path folder, PulsarService broker) throws IOException {
        return start(folder, broker, new HashMap<>());
    }

    private static ProxyProcess start(Path folder, PulsarService broker, Map<String, String> settings)
            throws IOException {
        int port = FreePort.take();
        settings.put("clusterName", broker.getConfiguration().getClusterName());
        settings.put("bindAddress", "127.0.0.1");
        settings.put("advertisedAddress", "127.0.0.1");
        settings.put("servicePort", "0");
        settings.put("webServicePort", String.valueOf(port));
        settings.put("brokerServiceURL", broker.getBrokerServiceUrl());
        settings.put("brokerWebServiceURL", broker.getWebServiceAddress());
        Files.write(
                folder.resolve("proxy.conf"),
                settings.entrySet().stream().map(Object::toString).toList());
        List<String> main = List.of("-Dorg.apache.logging.log4j.level=INFO", MAIN, "--config", "proxy.conf");
        return new ProxyProcess(JavaProcess.foreign(folder, List.of(), classPath(), main), port);
    }

    /** That of the release under test if it has a proxy, as an installation does. Otherwise that of 4.0.8. */
    private static String classPath() throws IOException {
        if (ClassLoader.getSystemResource(MAIN.replace('.', '/') + ".class") == null) {
            return JARS.resolve("*") + File.pathSeparator + Files.readString(JARS.resolve("class-path"));
        }
        // Our jars and folders have the tests' logging, which would hide the proxy's start.
        String pulsar = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(part -> part.endsWith(".jar"))
                .filter(jar -> !Path.of(jar).getFileName().toString().startsWith("ack-recovery-"))
                .collect(Collectors.joining(File.pathSeparator));
        return pulsar
                + File.pathSeparator
                + Path.of("target", "broker-libraries", "*").toAbsolutePath();
    }

    String awaitUrl() throws IOException {
        Pause.until(() -> !process.isAlive() || process.out().toString().contains("Server started at end point"));
        assertThat(process.isAlive())
                .as("The proxy runs: %s %s", process.out(), process.err())
                .isTrue();
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
