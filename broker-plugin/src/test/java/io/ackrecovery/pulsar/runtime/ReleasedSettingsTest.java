package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import io.ackrecovery.supervisor.settings.SettingsBinder;
import java.io.IOException;
import java.io.InputStream;
import java.util.Properties;
import org.junit.jupiter.api.Test;

class ReleasedSettingsTest {

    @Test
    void everySettingOfTheReleaseIsStillApplied() throws IOException {
        Properties released = new Properties();
        try (InputStream file = getClass().getResourceAsStream("/released/broker.conf")) {
            released.load(file);
        }

        Config config = BrokerSettings.read(released, true).config();

        Properties applied = new Properties();
        config.withOnlyPath("ack-recovery")
                .entrySet()
                .forEach(setting -> applied.put(
                        SettingsBinder.camelCase(setting.getKey()),
                        setting.getValue().unwrapped().toString()));
        assertThat(released).hasSizeGreaterThan(60);
        assertThat(applied).containsAllEntriesOf(released);
    }
}
