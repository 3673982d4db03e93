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
        String line = version.substring(0, version.lastIndexOf('.'));

        List<String> row = Files.readAllLines(Path.of("../../../docs/install.md")).stream()
                .filter(text -> text.startsWith("| " + line + " "))
                .map(text -> List.of(text.split(" *\\| *")))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no row for Pulsar " + line));

        assertThat(version).isEqualTo(System.getProperty("ackrecovery.pulsar"));
        if (Release.isDefault()) {
            assertThat(row.get(2).split(", ")).as("tested versions").contains(version);
        }
        assertThat(Runtime.version().feature())
                .as("Java version")
                .isGreaterThanOrEqualTo(Integer.parseInt(row.get(3).replace(" or later", "")));
    }
}
