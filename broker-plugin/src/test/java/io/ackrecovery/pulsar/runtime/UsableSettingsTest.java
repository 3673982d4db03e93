package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.supervisor.settings.SettingsBinder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class UsableSettingsTest {

    private static final String CLUSTER = "ackRecoveryClusterEnabled";
    private static final String PERMITS = "ackRecoverySupervisorMaxPermits";

    static Stream<String> names() {
        return BrokerProperties.defaults()
                .withOnlyPath("ack-recovery")
                .withoutPath("ack-recovery.http")
                .entrySet()
                .stream()
                .map(setting -> SettingsBinder.camelCase(setting.getKey()))
                .sorted();
    }

    @ParameterizedTest
    @MethodSource("names")
    void eachRefusedValueIsNamedAndLeftOut(String name) {
        for (String value : List.of("${no such", "-1", "99999999999999999999d")) {
            UsableSettings usable = read(Map.of(name, value));

            assertThat(usable.errors()).hasSizeLessThan(2).allMatch(error -> error.contains(name + " is ignored"));
            if (!usable.errors().isEmpty()) {
                assertThat(usable.settings().recovery())
                        .isEqualTo(read(Map.of()).settings().recovery());
            }
        }
    }

    @Test
    void validSettingsStayAsTheyAre() {
        UsableSettings usable = read(Map.of(CLUSTER, "true", PERMITS, "7"));

        assertThat(usable.errors()).isEmpty();
        assertThat(usable.settings().cluster().enabled()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "ackRecoveryStoreOpenTimout, 7s, false",
        "ackRecoveryClusterTlsKeystor, /keys, false",
        "ackRecoveryStoreOpenTimeout, soon, false",
        "ack-recovery.store.open-timeout, soon, false",
        "ackRecoveryApiMaxRequests, many, false",
        "ackRecoveryLogReplayBytes, 64, false",
        "ackRecoveryAccessReads, any-roll, false",
        "ackRecoveryCheckpointMaxHold, 1h, false",
        "ackRecoveryBrokerReplayOnly, ture, true",
        "ackRecoveryBrokerDisabledGuards, late-akc, true",
        "ackRecoveryCheckpointEnabled, flase, true",
        "ackRecoveryCheckpointForSize, 0, true",
        "ackRecoveryCheckpointAfterSeek, never, true",
        "ack-recovery.checkpoint.after-seek, 1, true",
        "ackRecoveryCheckpointOpenAcks, true, false"
    })
    void aMistakeCostsTheClusterAndNoOtherSetting(String name, String value, boolean replayOnly) {
        UsableSettings usable = read(Map.of(name, value, "ack-recovery.cluster.enabled", "true", PERMITS, "7"));

        assertThat(usable.errors()).singleElement().asString().contains(name);
        assertThat(usable.settings().cluster().enabled()).isFalse();
        assertThat(usable.settings().replayOnly()).isEqualTo(replayOnly);
        assertThat(usable.settings().recovery().supervisor().maxPermits()).isEqualTo(7);
        assertThat(usable.settings().access())
                .isEqualTo(read(Map.of()).settings().access());
    }

    @Test
    void eachMistakeHasItsOwnError() {
        UsableSettings usable = read(Map.of(
                "ackRecoveryFoo",
                "1",
                "ackRecoveryBar",
                "1",
                PERMITS,
                "0",
                "ack-recovery.supervisor.max-permits",
                "0",
                "ackRecoveryHangingInterval",
                "1y"));

        assertThat(usable.errors()).hasSize(5).doesNotHaveDuplicates();
    }

    @Test
    void settingsThatNeedEachOtherAreKept() {
        UsableSettings usable = read(Map.of(
                "ackRecoveryBrokerDiscoveryInterval",
                "20s",
                "ackRecoveryBrokerDiscoveryRetryMax",
                "30s",
                "ackRecoveryBrokerDiscoveryFoundAfter",
                "1m",
                PERMITS,
                "none"));

        assertThat(usable.errors()).singleElement().asString().contains(PERMITS);
        assertThat(usable.settings().discovery().interval()).isEqualTo(Duration.ofSeconds(20));
    }

    @Test
    void aValueThatConflictsWithADefaultIsLeftOut() {
        UsableSettings usable =
                read(Map.of("ackRecoveryBrokerDiscoveryInterval", "20s", "ackRecoveryBrokerDiscoveryFoundAfter", "1m"));

        assertThat(usable.errors())
                .singleElement()
                .asString()
                .contains("ackRecoveryBrokerDiscoveryInterval is ignored");
    }

    private static UsableSettings read(Map<String, String> settings) {
        ServiceConfiguration conf = new ServiceConfiguration();
        conf.getProperties().putAll(settings);
        UsableSettings usable = UsableSettings.read(conf, warning -> {});
        assertThat(conf.getProperties()).containsExactlyInAnyOrderEntriesOf(settings);
        return usable;
    }
}
