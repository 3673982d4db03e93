package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A shell in an ASCII locale, in which {@code pulsar-admin} has our commands and addresses one broker. Blocking. The tool runs
 * in a {@link ResidentTool}, unless a command sets {@code COLUMNS} or {@code LC_ALL}, or names a file.
 */
public final class OperatorShell {

    private static final Path BUILT =
            Path.of("../../../tools/pulsar-admin/target").toAbsolutePath();
    private static final String ARCHIVE = "ack-recovery-pulsar-admin.nar";

    /** The property selects the extension of another release. */
    private static final Path EXTENSION = BUILT.resolve(System.getProperty("ackrecovery.it.extension", ARCHIVE));

    /** The -XX options favour a fast start. PulsarAdminIT has the JVM verify the extension. */
    private static final String JAVA = """
            exec "$JAVA_HOME/bin/java" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=256m \
            -XX:ReservedCodeCacheSize=240m -XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote -XX:-PrintWarnings \
            --add-opens=java.base/java.lang=ALL-UNNAMED -Djava.io.tmpdir="$PWD\"""";

    /** Tests look for sentences, wherever a terminal would break them. */
    private static final String COLUMNS = "10000";

    private static final Residents RESIDENTS =
            new Residents(home -> shell(home, JAVA + " " + ResidentTool.class.getName() + " " + ResidentTool.ADMIN));

    private final Path folder;

    public OperatorShell(Path folder, String webServiceUrl) throws IOException {
        this(folder, List.of("webServiceUrl=" + webServiceUrl));
    }

    /** With these lines in client.conf. */
    public OperatorShell(Path folder, List<String> clientConf) throws IOException {
        this.folder = folder;
        Files.copy(
                EXTENSION,
                Files.createDirectory(folder.resolve("cliextensions")).resolve(ARCHIVE));
        Files.write(
                folder.resolve("client.conf"),
                Stream.concat(clientConf.stream(), Stream.of("customCommandFactories=ack-recovery"))
                        .toList());
        Path script = Files.writeString(
                folder.resolve("pulsar-admin"), """
                #!/usr/bin/env bash
                [[ "$COLUMNS $LC_ALL" = "%s C" && $* != *--filename* ]] || %s %s client.conf "$@"
                %s""".formatted(COLUMNS, JAVA, ResidentTool.ADMIN, Residents.CALL));
        assertThat(script.toFile().setExecutable(true)).isTrue();
    }

    /** Runs a command that must succeed, and returns its output. */
    public String paste(String command) throws IOException, InterruptedException {
        return expect(command, true);
    }

    /** Runs a command that must fail, and returns its output. */
    public String pasteRefused(String command) throws IOException, InterruptedException {
        return expect(command, false);
    }

    private String expect(String command, boolean succeeds) throws IOException, InterruptedException {
        Result result = run(command);
        assertThat(result.succeeded()).as("%s: %s", command, result.output()).isEqualTo(succeeds);
        return result.output();
    }

    /** The rows that an output takes in a terminal of 100 columns. Only this shell lacks a logger. */
    public static int rowsOf100(String output) {
        return output.lines()
                .filter(line -> !line.startsWith("SLF4J"))
                .mapToInt(line -> 1 + Math.max(0, line.length() - 1) / 100)
                .sum();
    }

    public record Result(boolean succeeded, String output) {}

    public Result run(String command) throws IOException, InterruptedException {
        Path out = folder.resolve("pasted");
        Process process =
                RESIDENTS.serve(shell(folder, command).redirectErrorStream(true).redirectOutput(out.toFile()));
        try {
            boolean succeeded = process.waitFor(3, TimeUnit.MINUTES) && process.exitValue() == 0;
            String output = Files.readString(out);
            System.out.println("$ " + command + "\n" + output);
            return new Result(succeeded, output);
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    private static ProcessBuilder shell(Path folder, String command) {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).directory(folder.toFile());
        shell.environment().put("PATH", folder + ":" + System.getenv("PATH"));
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        shell.environment()
                .put("CLASSPATH", contentOf(BUILT.resolve("classpath").toFile()));
        shell.environment().put("LC_ALL", "C");
        shell.environment().put("COLUMNS", COLUMNS);
        return shell;
    }
}
