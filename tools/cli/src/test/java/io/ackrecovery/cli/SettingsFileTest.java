package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class SettingsFileTest {

    @AutoClose
    private final Warnings warnings = new Warnings();

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"many.conf", "many.properties"})
    void refusesMoreSettingsThanTheLimitAlsoInIncludes(String name) throws IOException {
        Path many = Files.write(
                folder.resolve(name),
                IntStream.range(0, 3_000)
                        .mapToObj(key -> "pekko.k" + key + "=1")
                        .toList());
        Path twice = Files.writeString(folder.resolve("twice.conf"), ("include \"" + name + "\"\n").repeat(2));

        assertThat(load(many).getInt("pekko.k2999")).isEqualTo(1);
        assertThatThrownBy(() -> load(twice)).hasMessageContainingAll(name, "limit of 5000 settings");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE"})
    void readsValuesAsPeopleWriteThem(Charset encoding) throws IOException {
        Config loaded = load(Files.writeString(folder.resolve("my.conf"), """
                \uFEFF# Grüße\rack-recovery.skip-lost-data = True\r
                ack-recovery.store.open-timeout = 30
                ack-recovery.store.read-timeout = ""
                ack-recovery.cluster.seed-nodes = ["a:1", "b:2"]
                ack-recovery.cluster.tls.password = "'Ab' "
                ack-recovery.http.token = 0012345678901234
                """, encoding));

        assertThat(Settings.recovery(loaded).skipLostData()).isTrue();
        assertThat(Settings.recovery(loaded).store().readTimeout()).hasSeconds(30);
        assertThat(loaded.getString("ack-recovery.cluster.seed-nodes")).isEqualTo("a:1,b:2");
        assertThat(loaded.getString("ack-recovery.cluster.tls.password")).isEqualTo("'Ab' ");
        assertThat(loaded.getString("ack-recovery.http.token")).isEqualTo("0012345678901234");
        assertThat(warnings.lines())
                .singleElement()
                .asString()
                .contains("ack-recovery.store.open-timeout=30 has no unit and is read as 30 milliseconds");
    }

    @Test
    void includesFilesBesideItAndNamesAMissingOne() throws IOException {
        Files.writeString(folder.resolve("more.properties"), "\uFEFFack-recovery.cluster.seed-nodes=a:1");

        assertThat(load("include \"more\"\ninclude \"none.conf\"").getString("ack-recovery.cluster.seed-nodes"))
                .isEqualTo("a:1");
        assertThat(warnings.lines()).singleElement().asString().endsWith("none.conf does not exist");
        assertThatThrownBy(() -> load("include required(\"none.conf\")")).hasMessageEndingWith("does not exist");
        assertThatThrownBy(() -> load("include \"my.conf\""))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("cycle");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "skip-lost-data = true\nack-recovery.store.read-timeout =",
                "store.read-timeout = # later\n\n// \"\nack-recovery.skip-lost-data = true",
                "store.read-timeout :\u00a0\nack-recovery { skip-lost-data = true }",
                "store.read-timeout =\n\"ack-recovery\"\n{ skip-lost-data = true }",
                "store.read-timeout =\ninclude \"none\"\nack-recovery.skip-lost-data = true",
                "store { open-timeout =, read-timeout = }\nack-recovery.skip-lost-data = true"
            })
    void aKeyWithoutAValueHasItsDefault(String text) throws IOException {
        assertThat(Settings.recovery(load("ack-recovery." + text)))
                .isEqualTo(Settings.recovery(load("ack-recovery.skip-lost-data = true")));
    }

    @Test
    void keepsValuesOnTheNextLineAndPunctuationInTexts() throws IOException {
        Config loaded = load("""
                ack-recovery =
                {
                  store.read-timeout =
                    7 s
                  store.open-timeout =
                    ${ack-recovery.store.read-timeout}
                  http.token = "a\\"=,%s"
                  cluster.tls.password = \"""b=
                }\"""
                }
                """.formatted("[".repeat(200)));

        assertThat(loaded.getDuration("ack-recovery.store.open-timeout")).hasSeconds(7);
        assertThat(loaded.getString("ack-recovery.http.token")).isEqualTo("a\"=," + "[".repeat(200));
        assertThat(loaded.getString("ack-recovery.cluster.tls.password")).isEqualTo("b=\n}");
    }

    @ParameterizedTest
    @CsvSource({"[, nested too deeply", "{a, limit of 5000", "${, limit of 5000"})
    void refusesDeepNesting(String level, String cause) {
        assertThatThrownBy(() -> load("\npekko.a = " + level.repeat(400_000)))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContainingAll("my.conf", cause);
    }

    @Test
    void refusesAKeyWithTooManyParts() {
        assertThatThrownBy(() -> load("pekko" + ".a".repeat(100_000) + " = 1"))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContainingAll("my.conf", "nested");
    }

    private Config load(String text) throws IOException {
        return load(Files.writeString(folder.resolve("my.conf"), text));
    }

    private static Config load(Path file) {
        return Settings.load(file, List.of(), ConfigFactory.empty());
    }
}
