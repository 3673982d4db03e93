package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.FreePort;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.PluginFiles;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A Pulsar installation that belongs to root, on a host with several users and one temporary folder. If the tests do
 * not run as root, all users are the same. Blocking.
 */
final class PulsarHost {

    static final boolean HAS_USERS = System.getProperty("user.name").equals("root");

    private static final Path PROJECT = Path.of("../../..").toAbsolutePath();
    private static final Path ADMIN = PROJECT.resolve("tools/pulsar-admin/target");

    /** Selects the steps of another release. */
    private static final String OTHER_STEPS = "ackrecovery.it.readme";

    private static final Path MANUAL = PROJECT.resolve(System.getProperty(OTHER_STEPS, "docs/install.md"));
    private static final Path README = PROJECT.resolve(System.getProperty(OTHER_STEPS, "README.md"));

    /** The ids need no account. */
    enum User {
        ROOT(0),
        SERVICE(61_001),
        OPERATOR(61_002);

        private final int id;

        User(int id) {
            this.id = id;
        }

        List<String> prefix() {
            return HAS_USERS ? List.of("setpriv", "--reuid=" + id, "--regid=" + id, "--clear-groups") : List.of();
        }

        String owner() {
            return HAS_USERS ? Integer.toString(id) : System.getProperty("user.name");
        }
    }

    record Ran(int code, String out, String err) {}

    private final int port = FreePort.take();
    private final int webPort = FreePort.take();
    private final int bookiePort = FreePort.take();
    private final Path folder;
    private final Path home;

    /** Installs Pulsar without the plug-in. */
    PulsarHost(Path folder) throws Exception {
        this.folder = folder;
        home = folder.resolve("pulsar");
        copyJars(System.getProperty("java.class.path"), home.resolve("lib"));
        Path forProcesses = Path.of("target", "broker-libraries");
        if (Files.isDirectory(forProcesses)) {
            try (Stream<Path> jars = Files.list(forProcesses)) {
                copyJars(
                        String.join(File.pathSeparator, jars.map(Path::toString).toList()), home.resolve("lib"));
            }
        }
        for (String conf : List.of("broker.conf", "standalone.conf")) {
            append("conf/" + conf, """
                    bindAddress=127.0.0.1
                    advertisedAddress=127.0.0.1
                    brokerServicePort=%d
                    webServicePort=%d
                    managedLedgerDefaultEnsembleSize=1
                    managedLedgerDefaultWriteQuorum=1
                    managedLedgerDefaultAckQuorum=1
                    narExtractionDirectory=""".formatted(port, webPort));
        }
        append(
                "conf/standalone.conf",
                "clusterName=standalone\nlisteningInterface=lo\nallowLoopback=true\njournalSyncData=false");
        addPulsarAdmin();
        run(
                User.ROOT,
                "chmod -R a+rX . && mkdir -m 1777 pulsar/tmp && install -d -o %s pulsar/data"
                        .formatted(User.SERVICE.owner()));
    }

    /** Like Pulsar's script, it reads {@code pulsar_tools_env.sh}, and logs from INFO on to standard output. */
    private void addPulsarAdmin() throws IOException {
        copyJars(Files.readString(ADMIN.resolve("classpath")), home.resolve("tools"));
        append("tools/logback.xml", """
                <configuration>
                  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%level %logger %msg%n%ex</pattern></encoder>
                  </appender>
                  <root level="INFO"><appender-ref ref="OUT"/></root>
                </configuration>""");
        append("conf/client.conf", "webServiceUrl=" + webUrl());
        append("conf/pulsar_tools_env.sh", "PULSAR_EXTRA_OPTS=\"-XX:TieredStopAtLevel=1 ${PULSAR_EXTRA_OPTS}\"");
        append("bin/pulsar-admin", """
                #!/usr/bin/env bash
                PULSAR_HOME=$(cd "$(dirname "$0")/.." && pwd)
                source "$PULSAR_HOME/conf/pulsar_tools_env.sh"
                cd "$PULSAR_HOME"
                exec "$JAVA_HOME/bin/java" --add-opens=java.base/java.lang=ALL-UNNAMED -XX:+UseSerialGC \\
                  --enable-native-access=ALL-UNNAMED -Dsun.misc.unsafe.memory.access=allow \\
                  -Djava.io.tmpdir="$TMPDIR" -cp "tools:tools/*$(printf ':%s' lib/*logback*)" $PULSAR_EXTRA_OPTS \\
                  org.apache.pulsar.admin.cli.PulsarAdminTool conf/client.conf "$@"
                """);
        assertThat(home.resolve("bin/pulsar-admin").toFile().setExecutable(true))
                .isTrue();
    }

    /** Follows the manual as root, with the broker's settings in this file of {@code conf}. */
    void install(String conf) throws Exception {
        install(conf, Files.readAllLines(MANUAL));
    }

    void installFromReadme(String conf) throws Exception {
        install(conf, Files.readAllLines(README));
    }

    /** As the README of 2.0.0 has it: all files, but only the providers' lines. */
    void installWithoutServlet(String conf) throws Exception {
        install(
                conf,
                Files.readAllLines(MANUAL).stream()
                        .filter(line -> line.matches("cp .*|transaction\\w+=\\S+"))
                        .toList());
    }

    private void install(String conf, List<String> steps) throws Exception {
        Path release = folder.resolve("release");
        PluginFiles.current().install(release.resolve("pulsar"));
        run(User.ROOT, """
                mkdir release/pulsar/cliextensions
                cp '%s'/*.nar '%2$s'/cliextensions/* release/pulsar/cliextensions
                cp -r '%2$s/broker-bin' release/bin
                chmod -R a+rX release""".formatted(ADMIN, PROJECT.resolve("distribution/src/main")));
        for (String line : steps) {
            if (line.matches("(cp|install) .*")) {
                String command =
                        line.replace("/opt/pulsar", "../pulsar").replace("-o pulsar", "-o " + User.SERVICE.owner());
                assertThat(run(User.ROOT, "umask 022 && cd release && " + command)
                                .code())
                        .as(line)
                        .isZero();
            } else if (line.matches("\\w+=\\S+")) {
                append("conf/" + conf, line);
            } else if (line.startsWith("source ")) {
                append("conf/pulsar_tools_env.sh", line);
            } else if (line.contains("`customCommandFactories=ack-recovery`")) {
                append("conf/client.conf", "customCommandFactories=ack-recovery");
            }
        }
    }

    Path home() {
        return home;
    }

    String serviceUrl() {
        return "pulsar://127.0.0.1:" + port;
    }

    private String webUrl() {
        return "http://127.0.0.1:" + webPort;
    }

    void append(String file, String lines) throws IOException {
        Files.createDirectories(home.resolve(file).getParent());
        Files.writeString(home.resolve(file), lines + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    }

    JavaProcess startStandalone() throws IOException {
        return start(
                "org.apache.pulsar.PulsarStandaloneStarter",
                "--config=conf/standalone.conf",
                "--bookkeeper-port=" + bookiePort,
                "--no-functions-worker",
                "--no-stream-storage");
    }

    JavaProcess startBroker() throws IOException {
        return start("org.apache.pulsar.PulsarBrokerStarter", "--broker-conf", "conf/broker.conf");
    }

    /** Starts under the service user, and waits until there is a transaction coordinator. */
    private JavaProcess start(String... main) throws IOException {
        List<String> command = new ArrayList<>(List.of("-Dorg.apache.logging.log4j.level=INFO"));
        command.addAll(List.of(main));
        JavaProcess server = JavaProcess.foreign(home, User.SERVICE.prefix(), "lib/*", command);
        try {
            Awaitility.await().atMost(Duration.ofMinutes(3)).until(() -> !server.isAlive() || hasCoordinator());
            List<String> log = server.out();
            assertThat(server.isAlive())
                    .as(
                            "The broker runs: %s %s",
                            log.stream()
                                    .filter(line -> line.contains("Exception"))
                                    .toList(),
                            server.err())
                    .isTrue();
            return server;
        } catch (RuntimeException | AssertionError failed) {
            server.close();
            throw failed;
        }
    }

    private boolean hasCoordinator() {
        URI partitions =
                URI.create(webUrl() + "/admin/v2/persistent/pulsar/system/transaction_coordinator_assign/partitions");
        try (InputStream answer = partitions.toURL().openStream()) {
            return new String(answer.readAllBytes(), StandardCharsets.UTF_8).contains("\"partitions\":1");
        } catch (IOException starting) {
            return false;
        }
    }

    Ran pulsarAdmin(User user, String arguments) throws Exception {
        return run(user, "pulsar/bin/pulsar-admin " + arguments);
    }

    /** Runs each printed command of this kind as an operator. */
    void paste(String diagnosis, String kind) throws Exception {
        List<String> commands = pulsarAdmin(User.OPERATOR, "ack-recovery " + diagnosis)
                .out()
                .lines()
                .map(String::strip)
                .filter(line -> line.startsWith("pulsar-admin ") && line.contains(kind))
                .toList();
        assertThat(commands).isNotEmpty();
        for (String command : commands) {
            assertThat(run(User.OPERATOR, "pulsar/bin/" + command).code())
                    .as(command)
                    .isZero();
        }
    }

    Ran check(User user) throws Exception {
        return run(user, "JAVA_TOOL_OPTIONS=-Djava.io.tmpdir=$TMPDIR release/bin/ack-recovery check pulsar");
    }

    /** Runs a shell command in the folder above Pulsar's. */
    Ran run(User user, String command) throws Exception {
        Path out = folder.resolve("out");
        Path err = folder.resolve("err");
        ProcessBuilder shell = new ProcessBuilder(Stream.concat(user.prefix().stream(), Stream.of("sh", "-ec", command))
                        .toList())
                .directory(folder.toFile())
                .redirectOutput(out.toFile())
                .redirectError(err.toFile());
        shell.environment().put("JAVA_HOME", System.getProperty("java.home"));
        shell.environment().put("TMPDIR", home.resolve("tmp").toString());
        Process process = shell.start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as("%s ends", command)
                    .isTrue();
            Ran ran = new Ran(process.exitValue(), Files.readString(out), Files.readString(err));
            System.out.println(user + "$ " + command + "\n" + ran.out() + ran.err());
            return ran;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** Other users may not read Maven's repository. The numbers keep equal names apart. */
    private static void copyJars(String classPath, Path target) throws IOException {
        Files.createDirectories(target);
        int number = 0;
        for (String part : classPath.strip().split(File.pathSeparator, -1)) {
            String name = Path.of(part).getFileName().toString();
            if (name.endsWith(".jar") && !name.startsWith("ack-recovery-")) {
                Files.copy(Path.of(part), target.resolve(number++ + "-" + name));
            }
        }
    }
}
