package io.ackrecovery.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServerSettingsTest {
    private static final String TOKEN = "correct-horse-battery-staple";

    /** The defaults, overridden by these settings under {@code ack-recovery.http}. */
    static ServerSettings read(String settings) {
        return ServerSettings.create(ConfigFactory.parseString("ack-recovery.http { " + settings + " }")
                .withFallback(ConfigFactory.defaultReference()));
    }

    @Test
    void bindsOnlyThisMachineByDefault() {
        assertThat(read("")).isEqualTo(new ServerSettings("127.0.0.1", 8970, "", 1000, 16 * 1024));
        assertThat(read("").isLoopback()).isTrue();
        assertThat(read("bind-address = \"::1\"").isLoopback()).isTrue();
        assertThat(read("bind-address = 0.0.0.0, token = " + TOKEN).isLoopback())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "bind-address, localhost, must be an IP address",
        "bind-address, 0.0.0.0, 'is not a loopback address, so ack-recovery.http.token must be set'",
        "port, 65536, must be from 0 to 65535",
        "token, short, must be empty or 16 to 256 visible ASCII characters",
        "token, '\"with spaces in between\"', must be empty or 16 to 256 visible ASCII characters",
        "max-connections, 0, must be from 1 to 10000",
        "max-header-bytes, 65KiB, must be from 1KiB to 64KiB",
        "enabled, true, is not a setting"
    })
    void refusesInvalidValueAndNamesKey(String key, String value, String what) {
        assertThatThrownBy(() -> read(key + " = " + value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("ack-recovery.http." + key)
                .hasMessageContaining(what);
    }

    @Test
    void doesNotExposeToken() {
        assertThat(read("token = " + TOKEN).toString()).contains("token set").doesNotContain(TOKEN);
        assertThatThrownBy(() -> read("token = \"" + TOKEN + "\\u0001\""))
                .hasMessageContaining("ack-recovery.http.token")
                .hasMessageNotContaining(TOKEN);
    }
}
