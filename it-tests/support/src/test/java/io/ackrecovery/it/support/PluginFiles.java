package io.ackrecovery.it.support;

import io.ackrecovery.pulsar.ActorPendingAckStoreProvider;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** The files of one build that an operator copies into a broker's folder. */
public record PluginFiles(Path jar, Path servlet) {

    public static PluginFiles current() throws URISyntaxException {
        Path jar = Path.of(ActorPendingAckStoreProvider.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        return new PluginFiles(
                jar, Path.of("target", "servlets", jar.getFileName().toString().replace(".jar", ".nar")));
    }

    /** Takes a folder that {@code .ci/releases.sh} has filled. */
    public static PluginFiles released(Path folder) throws IOException {
        try (DirectoryStream<Path> jars = Files.newDirectoryStream(folder, "ack-recovery-broker-plugin-*.jar")) {
            return new PluginFiles(jars.iterator().next(), folder.resolve("ack-recovery.nar"));
        }
    }

    /** Replaces any other build. */
    public void install(Path home) throws IOException {
        replace(jar, home.resolve("lib"));
        replace(servlet, home.resolve("brokerAdditionalServlet"));
    }

    private static void replace(Path file, Path folder) throws IOException {
        try (DirectoryStream<Path> others =
                Files.newDirectoryStream(Files.createDirectories(folder), "ack-recovery*")) {
            for (Path other : others) {
                Files.delete(other);
            }
        }
        Files.copy(file, folder.resolve(file.getFileName()));
    }
}
