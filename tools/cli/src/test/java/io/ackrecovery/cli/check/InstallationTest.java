package io.ackrecovery.cli.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.cli.check.CheckReport.Finding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InstallationTest {

    @TempDir
    private Path home;

    @Test
    void namesWhatAnInstallationLacks() throws IOException {
        Installation installation = new Installation(home, home.resolve("broker.conf"), home.resolve("no-java"));

        assertThatThrownBy(installation::check).hasMessageContaining("has no folder lib");
        Files.createDirectory(home.resolve("lib"));
        assertThatThrownBy(installation::check).hasMessageContaining("--broker-conf");
        Files.createFile(home.resolve("broker.conf"));
        assertThat(installation.check()).asString().contains("has 0 jars");
        Files.createFile(home.resolve("lib/ack-recovery-broker-plugin-1.jar"));
        assertThatThrownBy(installation::check).hasMessageContaining("--java-home");
        Files.createFile(home.resolve("lib/ack-recovery-broker-plugin-2.jar"));
        assertThat(installation.check()).asString().contains("has 2 jars");
    }

    @Test
    void readsTheFileThatNamesThePlugin() throws IOException {
        String provider = "transactionBufferProviderClassName=io.ackrecovery.pulsar.ActorTransactionBufferProvider";
        Path broker = Files.createDirectory(home.resolve("conf")).resolve("broker.conf");
        Files.writeString(broker, "# " + provider);
        assertThat(Installation.defaultConf(home)).isEqualTo(broker);

        Path standalone = Files.writeString(home.resolve("conf/standalone.conf"), "a=b\r\n" + provider);
        assertThat(Installation.defaultConf(home)).isEqualTo(standalone);

        Files.writeString(broker, provider);
        assertThat(Installation.defaultConf(home)).isEqualTo(broker);
    }

    @Test
    void refusesAHugeFile() throws IOException {
        Files.createDirectory(home.resolve("lib"));
        Path conf = Files.write(home.resolve("broker.conf"), new byte[1024 * 1024 + 1]);

        assertThatThrownBy(new Installation(home, conf, home.resolve("no-java"))::check)
                .hasMessageContainingAll(conf.toString(), "limit of 1 MiB");
    }

    @Test
    void onlyACompleteResultPasses() {
        String begun = "INFO a log line\r\nack-recovery-check ok fits\r\n";

        assertThat(Installation.read(begun + "ack-recovery-check end \n")).containsExactly(new Finding("ok", "fits"));
        assertThat(CheckReport.of(Installation.read(begun)).passed()).isFalse();
    }

    @Test
    void explainsAJavaThatIsTooOld() {
        assertThat(Installation.read("Caused by: java.lang.UnsupportedClassVersionError: 65.0"))
                .asString()
                .contains("--java-home");
    }
}
