package io.ackrecovery.lines.installation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.lines.fixtures.Release;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.apache.pulsar.PulsarVersion;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The table of supported versions in the manual names what the other tests of this line run with. */
@Tag("short")
class CompatibilityTableIT {

    @Test
    void theTableNamesTheTestedVersions() throws Exception {
        String version = PulsarVersion.getVersion();
        String start = Release.isDefault() ? version + " " : version.substring(0, version.indexOf('.') + 1);

        List<String> row = Files.readAllLines(Path.of("../../../docs/install.md")).stream()
                .filter(text -> text.startsWith("| " + start))
                .map(text -> List.of(text.split(" *\\| *")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no row for Pulsar " + start));

        assertThat(version).isEqualTo(System.getProperty("ackrecovery.pulsar"));
        assertThat(Runtime.version().feature())
                .as("Java version")
                .isGreaterThanOrEqualTo(Integer.parseInt(row.get(2).replace(" or later", "")));
    }
}
