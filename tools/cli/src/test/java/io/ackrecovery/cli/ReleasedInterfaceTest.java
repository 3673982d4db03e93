package io.ackrecovery.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The names and settings are those of release 3.0.0. Remove one only if the changelog lists that
 * break. The stored audits are from release 89fa5b84, and stay.
 */
class ReleasedInterfaceTest {

    private static final Path RELEASED = Path.of("src/test/resources/released");

    @ParameterizedTest
    @ValueSource(strings = {"flag", "json", "route", "api", "metric"})
    void everyNameStillExists(String kind) throws Exception {
        Collection<String> today = PublicNames.all();

        assertThat(Files.readAllLines(RELEASED.resolve("names.txt")))
                .filteredOn(name -> name.startsWith(kind + " "))
                .isNotEmpty()
                .filteredOn(name -> !today.contains(name))
                .isEmpty();
    }

    @Test
    void everySettingIsStillAccepted() {
        Path file = RELEASED.resolve("ack-recovery.conf");

        Config loaded = Settings.load(file, List.of(), ConfigFactory.empty());

        Config released = ConfigFactory.parseFile(file.toFile());
        assertThat(released.entrySet())
                .hasSizeGreaterThan(60)
                .extracting(setting -> setting.getKey())
                .allSatisfy(key -> assertThat(loaded.getString(key)).isEqualTo(released.getString(key)));
        assertThat(Settings.recovery(loaded).store().openTimeout()).hasSeconds(30);
        assertThat(Settings.cluster(loaded).enabled()).isFalse();
    }

    @Test
    void storedAuditsAreMergedWithTheSameResult() throws Exception {
        ObjectMapper mapper = new ObjectMapper();

        Ran ran =
                Ran.of("audit", "--output", "json", "--merge", RELEASED + "/shard-1.json", RELEASED + "/shard-2.json");

        assertThat(ran.code()).as("%s", ran.err()).isEqualTo(2);
        assertHas(
                mapper.readTree(ran.out()),
                mapper.readTree(RELEASED.resolve("merged.json").toFile()),
                "");
    }

    /** Allows additional fields. */
    private static void assertHas(JsonNode today, JsonNode released, String path) {
        if (released.isObject()) {
            released.fieldNames()
                    .forEachRemaining(name -> assertHas(today.path(name), released.get(name), path + "/" + name));
        } else if (released.isArray()) {
            assertThat(today).as(path).hasSameSizeAs(released);
            for (int i = 0; i < released.size(); i++) {
                assertHas(today.path(i), released.get(i), path + "/" + i);
            }
        } else {
            assertThat(today).as(path).isEqualTo(released);
        }
    }
}
