package io.ackrecovery.faults;

import io.ackrecovery.it.support.JavaProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The programs in {@code it-tests/applications}. Each consumes one topic with the subscription {@link #SUBSCRIPTION},
 * and writes one {@link Result} per message to another, in transactions.
 */
enum RealApplication {
    SPRING("spring", "spring", "spring", "SpringListener"),
    SPRING_ACK_TIMEOUT("spring-ack-timeout", "spring", "spring", "SpringListener"),
    FLINK("flink", "flink", "flink", "FlinkJob"),
    CLIENT_2_10("client-2.10", "client-2.10", "client-2.10", "ClientApplication"),
    CLIENT_3_0("client-3.0", "client-3.0", "client-2.10", "ClientApplication");

    static final String SUBSCRIPTION = "application";

    /** Seen from the module of a Pulsar line. */
    private static final Path MODULES = Path.of("../../applications").toAbsolutePath();

    private final String label;
    private final String moduleOfLibraries;
    private final String moduleOfClass;
    private final String main;

    RealApplication(String label, String moduleOfLibraries, String moduleOfClass, String main) {
        this.label = label;
        this.moduleOfLibraries = moduleOfLibraries;
        this.moduleOfClass = moduleOfClass;
        this.main = main;
    }

    static Optional<RealApplication> named(String name) {
        return Stream.of(values()).filter(each -> each.label.equals(name)).findFirst();
    }

    /** A short name, as applications write it. */
    String input() {
        return label.replace('.', '-') + "-in";
    }

    String output() {
        return label.replace('.', '-') + "-out";
    }

    /** @param folder keeps the application's state and output between its starts */
    JavaProcess start(Path folder, PulsarCluster cluster) throws IOException {
        String classPath = MODULES.resolve(moduleOfClass + "/target/test-classes")
                + File.pathSeparator
                + Files.readString(MODULES.resolve(moduleOfLibraries + "/target/class-path"));
        return JavaProcess.foreign(
                Files.createDirectories(folder),
                cluster.hosts().prefix(PulsarCluster.APPLICATION),
                classPath,
                List.of(
                        // Flink needs them.
                        "--add-opens=java.base/java.lang=ALL-UNNAMED",
                        "--add-opens=java.base/java.util=ALL-UNNAMED",
                        "--add-opens=java.base/sun.net=ALL-UNNAMED",
                        "-Dack-timeout-millis=" + (this == SPRING_ACK_TIMEOUT ? 30_000 : 0),
                        "io.ackrecovery.applications." + main,
                        cluster.serviceUrl(),
                        input(),
                        output()));
    }

    @Override
    public String toString() {
        return label;
    }
}
