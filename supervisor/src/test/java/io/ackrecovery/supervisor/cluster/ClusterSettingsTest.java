package io.ackrecovery.supervisor.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ackrecovery.supervisor.permit.PermitShare;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ClusterSettingsTest {

    @Test
    void isDisabledAndOnLoopbackByDefault() {
        ClusterSettings settings = TestSettings.cluster("");
        assertThat(settings.enabled()).isFalse();
        assertThat(settings.bindAddress()).isEqualTo("127.0.0.1");
        assertThat(settings.seedNodes()).isEmpty();
        assertThat(settings.tls().isOn()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "max-attempts = 64",
                "max-retries-per-second = 200",
                "fallback-permits = 4",
                "attempt-limit = 60s",
                "fixed-limits = true"
            })
    void aGivenLimitIsFixedEvenWithItsDefaultValue(String limit) {
        assertThat(TestSettings.governor(limit).fallback().permits()).isEqualTo(4);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lease-term = 20s", "max-attempts = 64, fixed-limits = false"})
    void withoutFixedLimitsANodeNeedsNoLease(String settings) {
        assertThat(TestSettings.governor(settings).fallback()).isEqualTo(PermitShare.UNLIMITED);
    }

    @ParameterizedTest
    @CsvSource({"::1,[::1]", "[::1],::1", "[::1],[::1]"})
    void anIpv6AddressNeedsNoBrackets(String own, String seed) {
        ClusterSettings settings =
                TestSettings.cluster("bind-address = \"%s\", seed-nodes = \"%s:7355\"".formatted(own, seed));
        Config pekko = ClusterConfig.of(settings, false, ConfigFactory.empty()).getConfig("pekko");
        assertThat(pekko.getString("remote.artery.canonical.hostname")).isEqualTo("[::1]");
        assertThat(pekko.getStringList("cluster.seed-nodes")).containsExactly("pekko://ack-recovery@[::1]:7355");
        assertThat(pekko.getDuration("cluster.seed-node-timeout")).isEqualTo(settings.formAloneAfter());
    }

    @Test
    void readsSeedNodes() {
        assertThat(TestSettings.cluster("seed-nodes = \"a:1, b.example:65535\"").seedNodes())
                .containsExactly("a:1", "b.example:65535");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            value = {
                "port = 65536; ack-recovery.cluster.port must be from 0 to 65535",
                "seed-nodes = host; ack-recovery.cluster.seed-nodes must be HOST:PORT",
                "seed-nodes = \"host:0\"; ack-recovery.cluster.seed-nodes must be HOST:PORT",
                "max-attempts = 0; ack-recovery.cluster.max-attempts must be from 1",
                "fallback-permits = 65; ack-recovery.cluster.fallback-permits must be from 1 to 64",
                "lease-term = 1s; ack-recovery.cluster.lease-term must be from",
                "remember-for = 1s; ack-recovery.cluster.remember-for must be from",
                "outage.step = 1s; ack-recovery.cluster.outage.step is not a setting",
                "tls.key-store = k.p12; ack-recovery.cluster.tls.key-store and",
                "lease-terms = 1s; ack-recovery.cluster.lease-terms is not a setting",
                "bind-address = \"\"; ack-recovery.cluster.bind-address must be"
            })
    void errorNamesTheInvalidKey(String setting, String message) {
        assertThatThrownBy(() -> TestSettings.cluster(setting))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void toStringOmitsThePassword() {
        ClusterSettings settings =
                TestSettings.cluster("tls { key-store = k.p12, trust-store = t.p12, password = hush }");
        assertThat(settings.toString()).contains("k.p12").doesNotContain("hush");
    }

    @Test
    void startsPerSecondAreProportionalToRetryPermits() {
        GovernorSettings governor =
                TestSettings.governor("max-attempts = 50, max-retries-per-second = 100, fallback-permits = 2");
        assertThat(governor.retriesPerSecond(50)).isEqualTo(100);
        assertThat(governor.fallback().permits()).isEqualTo(2);
        assertThat(governor.fallback().startsPerSecond()).isInfinite();
    }

    @Test
    void isUnprotectedOutsideLoopbackWithoutTls() {
        String everywhere = "bind-address = \"0.0.0.0\"";
        assertThat(TestSettings.cluster("").isUnprotected()).isFalse();
        assertThat(TestSettings.cluster(everywhere).isUnprotected()).isTrue();
        assertThat(TestSettings.cluster(everywhere + ", tls.key-store = k, tls.trust-store = t")
                        .isUnprotected())
                .isFalse();
    }
}
