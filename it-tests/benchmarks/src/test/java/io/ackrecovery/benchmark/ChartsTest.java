package io.ackrecovery.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The charts in the documentation show the results next to them, and the page names the command that produced these. */
class ChartsTest {

    private static final Path IMAGES = Path.of("../../docs/images");

    @ParameterizedTest
    @ValueSource(strings = {Charts.OUTAGE, Charts.FAULTS})
    void chartsAreUpToDate(String name) throws Exception {
        assertThat(IMAGES.resolve(name + ".svg"))
                .as("update with bin/benchmark charts")
                .hasContent(Charts.svg(IMAGES, name));
        String command = new ObjectMapper()
                .readTree(IMAGES.resolve(name + ".json").toFile())
                .get("command")
                .asText();
        assertThat(Files.readString(Path.of("../../docs/performance.md")))
                .contains("images/" + name + ".svg", "\n" + command + "\n");
    }
}
