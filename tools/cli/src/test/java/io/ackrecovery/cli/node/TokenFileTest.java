package io.ackrecovery.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

class TokenFileTest {

    private static final String TOKEN = "Abcdefghijklmnop=0123";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {TOKEN, "\uFEFF" + TOKEN + "\r\n", "\n " + TOKEN + " \nsecond line"})
    void theTokenFileOverridesTheSettingsFile(String text) throws IOException {
        assertThat(token(text)).isEqualTo(TOKEN);
    }

    @ParameterizedTest
    @CsvSource({"'', is empty", "' ', is empty", "hush, the first line must be 16 to 256"})
    void namesFileAndCause(String text, String cause) {
        assertThatThrownBy(() -> token(text))
                .hasMessageStartingWith("--token-file " + folder.resolve("token") + ": " + cause)
                .hasMessageNotContaining("hush");
    }

    private String token(String text) throws IOException {
        NodeCommand node = new NodeCommand();
        new CommandLine(node)
                .registerConverter(Duration.class, time -> Duration.parse("PT" + time))
                .parseArgs(
                        "--token-file=" + Files.writeString(folder.resolve("token"), text),
                        "--config=" + Files.writeString(folder.resolve("my.conf"), "ack-recovery.http.token = \"\""));
        return ServerSettings.create(node.settings()).token();
    }
}
