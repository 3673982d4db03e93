package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A folder that stands for the file system of one pod of Pulsar's Helm chart. Blocking.
 *
 * @param values the section of the chart's values for this pod
 */
record ChartPod(Path root, JsonNode values) {

    private static final String PREFIX = "PULSAR_PREFIX_";

    Path home() throws IOException {
        return Files.createDirectories(root.resolve("pulsar"));
    }

    /** Runs the commands of the init containers in the image's working directory. */
    void initialize(Path image) throws Exception {
        for (JsonNode container : values.required("initContainers")) {
            JsonNode mount = container.requiredAt("/volumeMounts/0");
            String volume = volume(mount).toString();
            List<String> command = new ArrayList<>();
            container
                    .get("command")
                    .forEach(word -> command.add(
                            word.asText().replace(mount.get("mountPath").asText(), volume)));
            run(new ProcessBuilder(command).directory(image.toFile()), 0);
        }
    }

    /** Fails if a mount would hide a file or folder of Pulsar's image. */
    void mount() throws IOException {
        for (JsonNode mount : values.required("extraVolumeMounts")) {
            Path target = Path.of(root + mount.get("mountPath").asText());
            Files.createDirectories(target.getParent());
            Files.move(volume(mount).resolve(mount.get("subPath").asText()), target);
        }
    }

    private Path volume(JsonNode mount) throws IOException {
        String name = mount.get("name").asText();
        assertThat(values.get("extraVolumes").findValuesAsText("name")).contains(name);
        return Files.createDirectories(root.resolve("volumes").resolve(name));
    }

    /** The chart starts Pulsar's script for this from a shell, which does not pass on every variable's name. */
    void applyEnvironment(String file) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", "env | sed -n 's/^" + PREFIX + "//p'");
        values.required("extraEnvs")
                .forEach(variable -> shell.environment()
                        .put(
                                variable.get("name").asText(),
                                variable.get("value").textValue()));
        Files.writeString(home().resolve(file), run(shell, 0), StandardOpenOption.APPEND);
    }

    /** As {@code kubectl exec}. Returns the output. */
    String exec(String command, int exitCode) throws Exception {
        ProcessBuilder shell = new ProcessBuilder("sh", "-c", command).directory(home().toFile());
        shell.environment()
                .putAll(Map.of(
                        "JAVA_HOME",
                        System.getProperty("java.home"),
                        "ACK_RECOVERY_JAVA_OPTS",
                        "-XX:TieredStopAtLevel=1"));
        return run(shell, exitCode);
    }

    private String run(ProcessBuilder command, int exitCode) throws Exception {
        Path out = root.resolve("output");
        Process process =
                command.redirectErrorStream(true).redirectOutput(out.toFile()).start();
        try {
            assertThat(process.waitFor(3, TimeUnit.MINUTES))
                    .as("%s ends", command.command())
                    .isTrue();
            String output = Files.readString(out);
            System.out.println(command.command() + "\n" + output);
            assertThat(process.exitValue()).as(output).isEqualTo(exitCode);
            return output;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }
}
