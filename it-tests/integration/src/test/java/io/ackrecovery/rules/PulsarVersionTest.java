package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Pulsar backports its changes, so code asks for a feature. A version only says what is supported and tested. */
class PulsarVersionTest {

    /** A text or a pattern that begins with a version, or a call that takes one apart or compares it. */
    private static final Pattern COMPARISON = Pattern.compile(
            "\"[3-9](\\\\\\\\)?\\.[\\d\"]|ModuleDescriptor|semver|PulsarVersion(\\.get(M|P)|\\.getVersion\\(\\)\\s*\\.)"
                    + "|UnsupportedPulsar(\\.|::)isSupported");

    @Test
    void mainCodeComparesVersionsOnlyToSayWhatIsTested() throws IOException {
        assertThat(sources("/src/main/java/", COMPARISON)).containsExactly("UnsupportedPulsar.java");
    }

    /** Check that a new one does not branch on the version either. */
    @Test
    void theOtherReadersOfTheVersionPrintIt() throws IOException {
        assertThat(sources("/src/main/java/", Pattern.compile("\\bPulsarVersion\\b")))
                .containsExactlyInAnyOrder(
                        "UnsupportedPulsar.java",
                        "BrokerSupervision.java",
                        "BypassedGuards.java",
                        "Compatibility.java",
                        "InstallationCheck.java",
                        "Tools.java");
    }

    @Test
    void theTestsOfTheLinesOrderNoVersions() throws IOException {
        assertThat(sources(
                        "/it-tests/lines/",
                        Pattern.compile("ModuleDescriptor|semver|getVersion\\(\\)\\s*\\.(starts|comp)")))
                .isEmpty();
    }

    private static List<String> sources(String folder, Pattern code) throws IOException {
        try (Stream<Path> files = Files.walk(Project.ROOT)) {
            return files.map(file -> "/" + Project.ROOT.relativize(file))
                    .filter(file -> file.endsWith(".java") && file.contains(folder) && !file.contains("/target/"))
                    .filter(file ->
                            code.matcher(Project.read(file.substring(1))).find())
                    .map(file -> Path.of(file).getFileName().toString())
                    .toList();
        }
    }
}
