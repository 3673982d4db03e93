package io.ackrecovery.it.support;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/** Runs a main class in a separate process, with its own folder for temporary files. The output goes to files. */
public final class JavaProcess implements AutoCloseable {

    private static final Pattern DASHBOARD = Pattern.compile("The dashboard is at (http://[0-9.]+:[0-9]+)/");

    /** Pulsar 5 begins it with a capital. */
    private static final Pattern READY = Pattern.compile("[Mm]essaging service is ready");

    private static final String JAVA = ProcessHandle.current().info().command().orElse("java");

    /** The jars of the command line, in the modules whose own class path is that of a broker. */
    private static final String CLI_LIB = System.getProperty("ackrecovery.cli.lib");

    private static final Residents RESIDENTS = new Residents(home -> {
        ProcessBuilder builder = new ProcessBuilder(
                command(List.of(), JAVA, home, List.of(ResidentTool.class.getName(), ResidentTool.CLI)));
        builder.environment().put("CLASSPATH", CLI_LIB + "/*");
        return builder;
    });

    private final Path temporary;
    private final Path out;
    private final Path err;
    /** Where {@link #newOut} continues. The file may begin with the output of earlier processes. */
    private long outRead;

    private final Process process;

    /** Runs {@code ack-recovery demo}. */
    public static JavaProcess demo(Path folder, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("demo"));
        arguments.addAll(List.of(options));
        return ackRecovery(folder, arguments.toArray(String[]::new));
    }

    /** Runs {@code ack-recovery}. With {@link #CLI_LIB}, a command that only reads logs runs in a {@link ResidentTool}. */
    public static JavaProcess ackRecovery(Path folder, String... arguments) throws IOException {
        List<String> given = List.of(arguments);
        if (CLI_LIB != null
                && arguments[0].matches("audit|inspect")
                && !given.toString().contains("/dev/stdin")) {
            return new JavaProcess(folder, concat(List.of("bash", "-c", Residents.CALL, "ack-recovery"), given), true);
        }
        String classPath = CLI_LIB == null ? classPath() : CLI_LIB + "/*";
        return new JavaProcess(folder, List.of(), classPath, concat(List.of(ResidentTool.CLI), given));
    }

    private static List<String> concat(List<String> first, List<String> second) {
        return Stream.concat(first.stream(), second.stream()).toList();
    }

    /** Runs an audit that prints JSON. On a busy machine, the metadata store can need longer than the default timeout. */
    public static JavaProcess audit(Path folder, String... options) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("audit", "--output", "json", "--connect-timeout", "1m"));
        arguments.addAll(List.of(options));
        return ackRecovery(folder, arguments.toArray(String[]::new));
    }

    /**
     * Starts a broker in the way Pulsar's start script does.
     *
     * @param home has the folder {@code lib} with plug-ins, and {@code conf/broker.conf}
     */
    public static JavaProcess broker(Path home) throws IOException {
        return broker(home, List.of(), "conf/broker.conf");
    }

    /** As {@link #server}. Pulsar 5 logs to Log4j, whose jar the module of that line provides. */
    public static JavaProcess broker(Path home, List<String> prefix, String conf) throws IOException {
        // Since Pulsar 5, the transactions are not in the messages but in their context, %X.
        Path logging = Files.writeString(home.resolve("log4j2.xml"), """
                <Configuration>
                  <Appenders>
                    <Console name="OUT">
                      <PatternLayout pattern="%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %level %c{1} %msg %X%n%ex"/>
                    </Console>
                  </Appenders>
                  <Loggers><Root level="info"><AppenderRef ref="OUT"/></Root></Loggers>
                </Configuration>
                """);
        Path log4j = Path.of("target", "broker-libraries", "*").toAbsolutePath();
        return new JavaProcess(
                home,
                prefix,
                serverClassPath(home) + File.pathSeparator + log4j,
                List.of(
                        logToOut(home),
                        "-Dlog4j2.configurationFile=" + logging,
                        "org.apache.pulsar.PulsarBrokerStarter",
                        "--broker-conf",
                        conf));
    }

    /**
     * Starts one of the processes of a Pulsar cluster. It may have run before in the same folder.
     *
     * @param home may have the folder {@code lib} with plug-ins
     * @param prefix a command that starts the process, for example in a network namespace
     * @param main class and arguments
     */
    public static JavaProcess server(Path home, List<String> prefix, String... main) throws IOException {
        List<String> command = new ArrayList<>(List.of(logToOut(home)));
        command.addAll(List.of(main));
        return new JavaProcess(home, prefix, serverClassPath(home), command);
    }

    private static String serverClassPath(Path home) {
        return home.resolve("lib/*") + File.pathSeparator + classPath("ack-recovery-");
    }

    /** Runs a main class of the tests. */
    public static JavaProcess test(Path folder, List<String> prefix, String... main) throws IOException {
        return new JavaProcess(folder, prefix, System.getProperty("java.class.path"), List.of(main));
    }

    /**
     * Runs a program with its own libraries, on the JVM that the property {@code ackrecovery.it.java} names, if any.
     *
     * @param main options of the JVM, class and arguments
     */
    public static JavaProcess foreign(Path folder, List<String> prefix, String classPath, List<String> main)
            throws IOException {
        List<String> command = new ArrayList<>(List.of(logToOut(folder)));
        command.addAll(main);
        return new JavaProcess(folder, prefix, System.getProperty("ackrecovery.it.java", JAVA), classPath, command);
    }

    /**
     * Starts a bookie in the way BookKeeper's start script does. The jars in {@code libraries} replace other versions on the class path.
     */
    public static JavaProcess bookie(Path folder, Path libraries, Path conf) throws IOException {
        return new JavaProcess(
                folder,
                List.of(),
                libraries.resolve("*") + File.pathSeparator + classPath(),
                List.of(logToOut(folder), "org.apache.bookkeeper.server.Main", "--conf", conf.toString()));
    }

    private static String logToOut(Path folder) throws IOException {
        return "-Dlogback.configurationFile=" + Files.writeString(folder.resolve("logback.xml"), """
                <configuration>
                  <appender name="OUT" class="ch.qos.logback.core.ConsoleAppender">
                    <encoder><pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %level %logger{0} %msg%n%ex</pattern></encoder>
                  </appender>
                  <root level="INFO"><appender-ref ref="OUT"/></root>
                </configuration>
                """);
    }

    private JavaProcess(Path folder, List<String> prefix, String classPath, List<String> main) throws IOException {
        this(folder, prefix, JAVA, classPath, main);
    }

    private JavaProcess(Path folder, List<String> prefix, String java, String classPath, List<String> main)
            throws IOException {
        this(folder, command(prefix, java, folder.resolve("tmp"), concat(List.of("-cp", classPath), main)), false);
    }

    /** @param folder the process's working directory, also for temporary files and output */
    private JavaProcess(Path folder, List<String> command, boolean callsResident) throws IOException {
        temporary = Files.createDirectories(folder.resolve("tmp"));
        out = folder.resolve("out");
        err = folder.resolve("err");
        outRead = out.toFile().length();
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(folder.toFile())
                .redirectOutput(Redirect.appendTo(out.toFile()))
                .redirectError(Redirect.appendTo(err.toFile()));
        process = callsResident ? RESIDENTS.serve(builder) : builder.start();
    }

    private static List<String> command(List<String> prefix, String java, Path temporary, List<String> main) {
        List<String> command = new ArrayList<>(prefix);
        command.add(java);
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        option.startsWith("-X") || option.startsWith("--add-opens") || option.startsWith("-D"))
                .forEach(command::add);
        command.add("-Djava.io.tmpdir=" + temporary);
        return concat(command, main);
    }

    /** The class path without test classes, their logging configuration, and jars whose names have one of the prefixes. */
    private static String classPath(String... excluded) {
        return Arrays.stream(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(part -> !part.contains("test-classes") && !part.endsWith("-tests.jar"))
                .filter(part -> Stream.of(excluded)
                        .noneMatch(Path.of(part).getFileName().toString()::startsWith))
                .collect(Collectors.joining(File.pathSeparator));
    }

    /** Waits until a {@link #broker} accepts clients. Fails as soon as the process has ended. */
    public void awaitReady() throws IOException, InterruptedException {
        try {
            Awaitility.await().atMost(Duration.ofMinutes(3)).until(() -> !isAlive() || isReady());
        } catch (ConditionTimeoutException stillStarting) {
            throw failureWithThreads("the broker did not start in time");
        }
        if (!isReady()) {
            throw failure("the broker ended before it was ready");
        }
    }

    private boolean isReady() throws IOException {
        return out().stream().anyMatch(line -> READY.matcher(line).find());
    }

    private AssertionError failureWithThreads(String what) throws IOException, InterruptedException {
        signal("QUIT");
        Pause.until(() -> out().stream().anyMatch(line -> line.startsWith("JNI global refs")));
        return failure(what + ", and has printed its threads");
    }

    /** Copies the output, because its folder may be temporary, and gone when the failure is read. */
    private AssertionError failure(String what) throws IOException {
        Stream.concat(out().stream(), err().stream()).forEach(System.out::println);
        return new AssertionError(what + "; the test's output has a copy of " + out);
    }

    /** Waits until {@code ack-recovery node} serves its dashboard. Returns the URL without a slash at the end. */
    public String awaitDashboard() {
        return awaitOut(DASHBOARD);
    }

    /** Waits until the output contains a match, and returns its first group. */
    public String awaitOut(Pattern pattern) {
        return Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .until(() -> pattern.matcher(String.join("\n", out())).results().findFirst(), Optional::isPresent)
                .orElseThrow()
                .group(1);
    }

    /** Waits until the process has ended and returns its exit code. */
    public int awaitExit() throws InterruptedException, IOException {
        if (!process.waitFor(Pause.TIMEOUT.toSeconds() * 2, TimeUnit.SECONDS)) {
            throw failureWithThreads("the process did not end");
        }
        return process.exitValue();
    }

    public boolean isAlive() {
        return process.isAlive();
    }

    /** Pipes this text into the process, as its whole standard input. */
    public void pipe(String text) throws IOException {
        process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
        closeInput();
    }

    /** Ends the process's standard input. */
    public void closeInput() throws IOException {
        process.getOutputStream().close();
    }

    /** Sends a signal, for example {@code INT}. */
    public void signal(String name) throws IOException, InterruptedException {
        new ProcessBuilder("kill", "-" + name, Long.toString(process.pid()))
                .start()
                .waitFor();
    }

    public List<String> out() throws IOException {
        return Files.readAllLines(out);
    }

    /** What this process has written to its output since the last call. */
    public String newOut() throws IOException {
        try (InputStream file = Files.newInputStream(out)) {
            file.skipNBytes(outRead);
            byte[] added = file.readAllBytes();
            outRead += added.length;
            return new String(added, StandardCharsets.ISO_8859_1);
        }
    }

    public List<String> err() throws IOException {
        return Files.readAllLines(err);
    }

    /** The folder for temporary files. */
    public Path temporary() {
        return temporary;
    }

    @Override
    public void close() {
        // A prefix can be a script that runs other programs.
        List<ProcessHandle> children = process.isAlive() ? process.descendants().toList() : List.of();
        process.destroyForcibly();
        children.forEach(ProcessHandle::destroyForcibly);
    }
}
