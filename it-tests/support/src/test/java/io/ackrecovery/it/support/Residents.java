package io.ackrecovery.it.support;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/** The JVMs of one {@link ResidentTool}: as many as have been called at once. They end with this JVM. */
final class Residents {

    /** A script for Bash, which passes its arguments to a resident, and then prints and exits as the tool does. */
    static final String CALL = """
            exec 3<>"/dev/tcp/127.0.0.1/$RESIDENT_PORT"
            printf '%s\\0' "$PWD" $# "$@" >&3
            while LC_ALL=C IFS= read -r -d '' field <&3; do
              [ "${field:0:1}" != x ] || exit "${field:1}"
              printf %s "${field:1}" >&"${field:0:1}"
            done
            echo "The resident JVM has ended: see target/residents" >&2
            exit 137
            """;

    private static final int KILLED = 137;

    private record Resident(Process jvm, String port, Process caller) {}

    private final List<Resident> residents = new ArrayList<>();
    private final Function<Path, ProcessBuilder> starter;

    /** @param starter takes a new folder. Its command runs {@link ResidentTool} with the tool's jars in {@code CLASSPATH} */
    Residents(Function<Path, ProcessBuilder> starter) {
        this.starter = starter;
    }

    /** Starts a process in which {@link #CALL} reaches a resident that serves no other. */
    synchronized Process serve(ProcessBuilder caller) throws IOException {
        residents.removeIf(each -> !each.jvm().isAlive());
        Resident idle = residents.stream()
                .filter(each -> !each.caller().isAlive() && each.caller().exitValue() != KILLED)
                .findFirst()
                .orElse(null);
        residents.remove(idle);
        Process jvm = idle == null ? start() : idle.jvm();
        String port = idle == null ? jvm.inputReader().readLine() : idle.port();
        assertThat(port).as("the port of a resident JVM: see target/residents").matches("\\d+");
        caller.environment().put("RESIDENT_PORT", port);
        Process process = caller.start();
        residents.add(new Resident(jvm, port, process));
        return process;
    }

    private Process start() throws IOException {
        Path home = Files.createTempDirectory(
                Files.createDirectories(Path.of("target", "residents").toAbsolutePath()), "");
        URI ours = URI.create(ResidentTool.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString());
        ProcessBuilder builder = starter.apply(home)
                .directory(home.toFile())
                .redirectError(Redirect.to(home.resolve("err").toFile()));
        builder.environment().merge("CLASSPATH", File.pathSeparator + Path.of(ours), String::concat);
        return builder.start();
    }
}
