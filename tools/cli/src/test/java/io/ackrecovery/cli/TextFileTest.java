package io.ackrecovery.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TextFileTest {

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void readsEachEncodingWithAMarkAndEachLineEnd(Charset encoding) throws IOException {
        assertThat(read(saved("\uFEFFa\r\nü\r😀\n", encoding))).isEqualTo("a\nü\n😀\n");
    }

    @Test
    void readsFilesFromEmptyUpToTheLimit() throws IOException {
        assertThat(read(saved("", UTF_8))).isEmpty();
        assertThat(read(saved("\uFEFF", UTF_16LE))).isEmpty();
        assertThat(read(saved("ü".repeat(512), UTF_8))).isEqualTo("ü".repeat(512));
    }

    @Test
    void theMarkOfUtf8DoesNotOverrideAPrescribedEncoding() throws IOException {
        assertThat(TextFile.read("--file", saved("\uFEFFa=ü", UTF_8), TextFile.KIB, ISO_8859_1))
                .isEqualTo("a=Ã¼");
    }

    @Test
    void namesFileAndCause() throws IOException {
        assertRefused(saved("a".repeat(1025), UTF_8), "is larger than the limit of 1 KiB");
        assertRefused(saved("a\r\nü", ISO_8859_1), "has bytes that are no valid text; save it as UTF-8");
        assertRefused(saved("abc", UTF_16LE), "has NUL characters, so it is no text; save it as UTF-8");
        assertRefused(folder, "must be a readable file (it is a folder)");
        assertRefused(folder.resolve("none"), "must be a readable file (it does not exist)");
    }

    private static void assertRefused(Path file, String cause) {
        assertThatThrownBy(() -> read(file))
                .isInstanceOf(CommandFailed.class)
                .hasMessage("--file " + file + ": " + cause);
    }

    private static String read(Path file) {
        return TextFile.read("--file", file, TextFile.KIB);
    }

    private Path saved(String text, Charset encoding) throws IOException {
        return Files.write(folder.resolve("saved"), text.getBytes(encoding));
    }
}
