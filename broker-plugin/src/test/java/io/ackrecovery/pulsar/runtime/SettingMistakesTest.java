package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingMistakesTest {

    @ParameterizedTest
    @CsvSource({
        "ackRecoveryLogReplayBytes, 64, you probably mean 64MiB",
        "ackRecoveryLogReplayBytes, 512, you probably mean 512MiB",
        "ackRecoveryApiMaxBodyBytes, 16, you probably mean 16KiB",
        "ackRecoveryPaceRetries, true, the most similar one is ackRecoverySupervisorPaceRetries",
        "ackRecoveryReplayOnly, true, the most similar one is ackRecoveryBrokerReplayOnly"
    })
    void aRefusalHasTheLikelySpelling(String name, String value, String hint) {
        assertThatThrownBy(() -> warnings(name, value))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(name)
                .hasMessageEndingWith(hint);
    }

    @Test
    void aSizeThatWorksIsNotRefused() {
        assertThat(warnings("ackRecoveryLogReplayBytes", "0")).isEmpty();
        assertThat(warnings("ackRecoveryLogReplayBytes", "16384")).isEmpty();
        assertThat(warnings("ackRecoveryStoreMaxBatchBytes", "256"))
                .singleElement()
                .asString()
                .endsWith("256KiB");
    }

    private static List<String> warnings(String name, String value) {
        Properties conf = new Properties();
        conf.setProperty(name, value);
        List<String> warnings = new ArrayList<>();
        BrokerSettings.read(conf, true, warnings::add);
        return warnings;
    }
}
