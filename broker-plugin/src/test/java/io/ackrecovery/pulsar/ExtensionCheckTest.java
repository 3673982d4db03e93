package io.ackrecovery.pulsar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.web.plugin.servlet.AdditionalServlets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the check with Pulsar's loader of servlets. */
class ExtensionCheckTest {

    private final ServiceConfiguration conf = new ServiceConfiguration();
    private final Properties properties = conf.getProperties();

    @BeforeEach
    void install(@TempDir Path folder) throws IOException {
        try (ZipOutputStream zip = new ZipOutputStream(Files.newOutputStream(folder.resolve("renamed.nar")))) {
            zip.putNextEntry(new ZipEntry("META-INF/services/additional_servlet.yml"));
            zip.write(("name: ack-recovery\nadditionalServletClass: " + AckRecoveryServlet.class.getName())
                    .getBytes(StandardCharsets.UTF_8));
        }
        Files.writeString(folder.resolve("truncated.nar"), "PK");
        properties.setProperty("additionalServletDirectory", folder.toString());
        properties.setProperty(
                "narExtractionDirectory", folder.resolve("unpacked").toString());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            additionalServlets      | ''                 | delete the line
            proxyAdditionalServlets | ''                 | delete the line
            additionalServlets      | ,ack-recovery      | remove its comma
            additionalServlets      | 'ack-recovery '    | spaces
            additionalServlets      | "ack-recovery"     | no readable archive
            additionalServlets      | ack-recovery,other | for 'other'
            additionalServlets      | truncated          | for 'truncated'
            """)
    void refusesWhatPulsarRefuses(String key, String names, String problem) {
        properties.setProperty(key, names);

        assertThatThrownBy(() -> AdditionalServlets.load(conf)).hasMessageContaining("No additional servlet is found");
        assertThat(ExtensionCheck.ofServlets(properties).problems())
                .singleElement()
                .asString()
                .contains(key, problem);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ack-recovery", "ack-recovery,"})
    void acceptsWhatPulsarAccepts(String names) throws IOException {
        properties.setProperty("additionalServlets", names);

        try (AdditionalServlets loaded = AdditionalServlets.load(conf)) {
            assertThat(loaded.getServlets()).containsOnlyKeys("ack-recovery");
        }
        assertThat(ExtensionCheck.ofServlets(properties).problems()).isEmpty();
    }

    @Test
    void refusesARepeatedName() {
        properties.setProperty("additionalServlets", "ack-recovery,ack-recovery");

        assertThatThrownBy(() -> AdditionalServlets.load(conf)).hasMessageContaining("same key");
        assertThat(ExtensionCheck.ofServlets(properties).problems()).asString().contains("more than once");
    }

    @Test
    void anEmptyListIsHarmlessWithoutAFolder() throws IOException {
        properties.setProperty("additionalServlets", "");
        properties.remove("additionalServletDirectory");

        assertThat(AdditionalServlets.load(conf)).isNull();
        assertThat(ExtensionCheck.ofServlets(properties).problems()).isEmpty();
    }
}
