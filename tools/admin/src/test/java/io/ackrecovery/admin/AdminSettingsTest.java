package io.ackrecovery.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AdminSettingsTest {

    @Test
    void readsTheDefaults() {
        assertThat(Settings.read(""))
                .isEqualTo(new AdminSettings(
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(5),
                        Duration.ofSeconds(10),
                        256,
                        64 * 1024,
                        1000,
                        10_000,
                        1000,
                        new EventSettings(Duration.ofMillis(500), Duration.ofSeconds(5), 32, 1000, 1024 * 1024)));
    }

    @ParameterizedTest
    @CsvSource({
        "request-timeout, 99ms, must be from 100ms to 5m",
        "answer-timeout, 6m, must be from 100ms to 5m",
        "response-timeout, soon, must be a duration",
        "max-requests, 0, must be from 1 to 10000",
        "max-body-bytes, 2MiB, must be from 1KiB to 1MiB",
        "max-page-size, 10001, must be from 1 to 10000",
        "max-scan, 0, must be from 1 to 1000000",
        "max-history, 0, must be from 1 to 10000",
        "events.interval, 99ms, must be from 100ms to 1m",
        "events.heartbeat, 6m, must be from 1s to 5m",
        "events.max-streams, -1, must be from 0 to 10000",
        "events.max-changes, 0, must be from 1 to 10000",
        "events.max-backlog-bytes, 1KiB, must be from 64KiB to 64MiB",
        "events.colour, 1, is not a setting",
        "max-scans, 1, is not a setting"
    })
    void refusesInvalidValueAndNamesKey(String key, String value, String what) {
        assertThatThrownBy(() -> Settings.read(key + " = " + value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("ack-recovery.api." + key)
                .hasMessageContaining(what);
    }

    @Test
    void namesMissingKey() {
        assertThatThrownBy(() -> AdminSettings.create(ConfigFactory.parseString("ack-recovery.api {}")))
                .hasMessage("ack-recovery.api.request-timeout is missing");
    }
}
