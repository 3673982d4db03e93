package io.ackrecovery.cli.check;

import io.ackrecovery.cli.CommandFailed;
import io.ackrecovery.cli.check.CheckReport.Finding;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A folder with Pulsar. The installed plug-in checks it, in a process with Pulsar's libraries and Java. Blocking. */
record Installation(Path home, Path brokerConf, Path java) {

    private static final String MAIN = "io.ackrecovery.pulsar.InstallationCheck";
    private static final Pattern FINDING = Pattern.compile("^ack-recovery-check (\\w+) (.*)$", Pattern.MULTILINE);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_CONF_BYTES = 1024 * 1024;
    private static final int MAX_OUTPUT_BYTES = 1024 * 1024;

    /** The broker archive's script chooses the configuration file in the same way. */
    static Path defaultConf(Path home) {
        Path broker = home.resolve("conf/broker.conf");
        Path standalone = home.resolve("conf/standalone.conf");
        return !namesPlugin(broker) && namesPlugin(standalone) ? standalone : broker;
    }

    private static boolean namesPlugin(Path conf) {
        if (!Files.isRegularFile(conf)) {
            return false;
        }
        try (InputStream in = Files.newInputStream(conf)) {
            return new String(in.readNBytes(MAX_CONF_BYTES), StandardCharsets.ISO_8859_1)
                    .lines()
                    .anyMatch(line -> line.split("[#!]", 2)[0].contains("io.ackrecovery."));
        } catch (IOException unreadable) {
            return false;
        }
    }

    List<Finding> check() throws IOException {
        Path lib = home.resolve("lib");
        if (!Files.isDirectory(lib)) {
            throw CommandFailed.usage(home + " has no folder lib: name the folder in which Pulsar is installed");
        }
        if (!Files.isRegularFile(brokerConf) || !Files.isReadable(brokerConf)) {
            throw CommandFailed.usage("cannot read " + brokerConf + ": name the file with --broker-conf");
        }
        if (Files.size(brokerConf) > MAX_CONF_BYTES) {
            throw CommandFailed.usage(
                    brokerConf + " is larger than the limit of 1 MiB: name the broker's file with --broker-conf");
        }
        try (Stream<Path> jars = Files.list(lib)) {
            List<Path> plugins = jars.filter(jar -> jar.getFileName().toString().matches("ack-recovery.*\\.jar"))
                    .toList();
            if (plugins.size() != 1) {
                return List.of(
                        Finding.ofError(lib + " has " + plugins.size() + " jars of the plug-in: install exactly one"));
            }
            return Files.isReadable(plugins.get(0))
                    ? read(run())
                    : List.of(Finding.ofError(
                            "This user cannot read " + plugins.get(0) + ": make the plug-in's files readable for all"));
        }
    }

    private String run() throws IOException {
        Process process = start();
        try {
            process.onExit().orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS).exceptionally(late -> {
                process.toHandle().destroyForcibly();
                return process;
            });
            return new String(process.getInputStream().readNBytes(MAX_OUTPUT_BYTES), StandardCharsets.UTF_8);
        } finally {
            process.destroyForcibly();
        }
    }

    private Process start() {
        try {
            return new ProcessBuilder(
                            java.toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            "lib/*",
                            MAIN,
                            brokerConf.toAbsolutePath().toString())
                    .directory(home.toFile())
                    .redirectErrorStream(true)
                    .start();
        } catch (IOException failed) {
            throw CommandFailed.usage("cannot run " + java + ": name the broker's Java with --java-home");
        }
    }

    /** Output without its last line is never a success. */
    static List<Finding> read(String output) {
        List<Finding> findings = new ArrayList<>();
        for (MatchResult line : FINDING.matcher(output).results().toList()) {
            if (line.group(1).equals("end")) {
                return findings;
            }
            findings.add(new Finding(line.group(1), line.group(2)));
        }
        findings.add(Finding.ofError("The check did not finish: " + reason(output)));
        return findings;
    }

    private static String reason(String output) {
        if (output.contains(UnsupportedClassVersionError.class.getName())) {
            return "this Pulsar needs a later Java; name the broker's with --java-home";
        }
        if (output.contains("ClassNotFoundException: " + MAIN)) {
            return "the plug-in's jar is damaged or older than this command; install the one of this release";
        }
        return output.lines()
                .filter(line -> line.matches("(Caused by: |Exception in |Error|Unrecognized ).*"))
                .reduce((first, next) -> first + "; " + next)
                .orElse("its process was killed, or needed more than " + TIMEOUT.toSeconds() + " s");
    }
}
