package io.ackrecovery.faults;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.JavaProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import org.yaml.snakeyaml.Yaml;

/**
 * Starts a bookie as the Helm chart does with the shipped {@code bookie-values.yaml}, with a folder as the container.
 * Short scripts stand in for those of Pulsar's image, so that it runs on the class path of any line.
 */
public final class BookieContainer {

    private static final String VALUES = "distribution/src/main/deploy/bookie-values.yaml";

    /** The chart's order. Its arguments are the command of a JVM, without a main class. */
    private static final String COMMAND = """
            printf '%%s\\n' "$@" > jvm
            : > conf/bkenv.sh
            : > conf/bookkeeper.conf
            %s
            { cat bookkeeper.conf; env | sed -n 's/^PULSAR_PREFIX_//p'; } > conf/bookkeeper.conf
            exec bin/pulsar bookie
            """;

    private static final String PULSAR = """
            mapfile -t jvm < jvm
            exec "${jvm[@]}" org.apache.bookkeeper.server.Main --conf conf/bookkeeper.conf
            """;

    /** Takes the jars of Log4j, which only the module of Pulsar 5 has. The other lines log to Logback. */
    private static final String BOOKKEEPER = """
            mapfile -t jvm < jvm
            if [ -n "$BOOKIE_LOG_CONF" ]; then
              for i in "${!jvm[@]}"; do [ "${jvm[i]}" != -cp ] || jvm[i + 1]+=':%s'; done
              jvm+=("-Dlog4j.configurationFile=$BOOKIE_LOG_CONF")
            fi
            exec "${jvm[@]}" org.apache.bookkeeper.bookie.BookieShell -conf conf/bookkeeper.conf "${@:2}"
            """;

    private BookieContainer() {}

    /**
     * @param home has the file {@code bookkeeper.conf}
     * @param prefix see {@link JavaProcess#server}
     */
    public static JavaProcess start(Path home, List<String> prefix, String... jvmOptions) throws IOException {
        Path log4j = Path.of("target", "broker-libraries", "*").toAbsolutePath();
        install(home, "pulsar", PULSAR);
        install(home, "bookkeeper", BOOKKEEPER.formatted(log4j));
        List<String> command = new ArrayList<>(prefix);
        command.addAll(command());
        return JavaProcess.server(home, command, jvmOptions);
    }

    /** The container's command, with its environment. */
    static List<String> command() throws IOException {
        Path project = Path.of("").toAbsolutePath();
        while (!Files.exists(project.resolve(VALUES))) {
            project = project.getParent();
        }
        JsonNode all = new ObjectMapper().valueToTree(new Yaml().load(Files.readString(project.resolve(VALUES))));
        JsonNode values = all.required("bookkeeper");
        List<String> command = new ArrayList<>(List.of("env"));
        values.required("configData")
                .properties()
                .forEach(entry ->
                        command.add(entry.getKey() + "=" + entry.getValue().asText()));
        command.addAll(List.of(
                "sh",
                "-c",
                COMMAND.formatted(values.required("additionalCommand").asText()),
                "sh"));
        return command;
    }

    /** Writes a script to {@code bin}. Like those of Pulsar, it first reads {@code bkenv.sh}. */
    static void install(Path home, String name, String body) throws IOException {
        Files.createDirectories(home.resolve("conf"));
        Path script = Files.createDirectories(home.resolve("bin")).resolve(name);
        Files.writeString(script, "#!/usr/bin/env bash\n. conf/bkenv.sh\n" + body + "\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
}
