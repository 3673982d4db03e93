package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerPropertiesTest {

    private final List<String> warnings = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ack-recovery.skip-lost-data",
                "ackRecovery.skipLostData",
                "ACK_RECOVERY_SKIP_LOST_DATA",
                "ackRecoverySkipLostdata",
                "\uFEFFackRecoverySkipLostData"
            })
    void appliesOtherSpellingsAndNamesTheRightOne(String name) throws IOException {
        assertThat(read(name + "=true").recovery().skipLostData()).isTrue();
        assertThat(warnings).singleElement().asString().endsWith("is read as ackRecoverySkipLostData; use that name");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ackRecoverSkipLostData",
                "ack-recovery.skip-lost",
                "PULSAR_PREFIX_ackRecoverySkipLostData",
                "//ackRecoverySkipLostData",
                ";ackRecoverySkipLostData",
                "\uFEFF#ackRecoverySkipLostData"
            })
    void warnsOfANameThatOnlyLooksLikeOurs(String name) throws IOException {
        assertThat(read(name + "=true").recovery().skipLostData()).isFalse();
        assertThat(warnings).singleElement().asString().endsWith("the most similar one is ackRecoverySkipLostData");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Window=10s", "MinRecoveries=10", "Share=0.5", "ProbeInterval=5s", "Step=1s"})
    void aSettingOfTheFormerOutageRuleOnlyGetsAWarning(String setting) throws IOException {
        assertThat(read("ackRecoveryClusterOutage" + setting).cluster()).isEqualTo(read("").cluster());
        assertThat(warnings).singleElement().asString().endsWith("no longer detects outages; delete it");
    }

    @Test
    void noNameOfPulsarLooksLikeOurs() throws IOException {
        read(Stream.of(ServiceConfiguration.class.getDeclaredFields())
                .map(field -> field.getName() + "=1\n")
                .collect(Collectors.joining()));

        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"True, true", "'TRUE \r', true", "\"true\", true", "False, false", "'', false"})
    void readsBooleansInAnyCase(String value, boolean expected) throws IOException {
        assertThat(read("ackRecoverySkipLostData = " + value).recovery().skipLostData())
                .isEqualTo(expected);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"7S, 7", "7 Seconds, 7", "\"7s\", 7", "'', 30"})
    void readsDurations(String value, int seconds) throws IOException {
        assertThat(read("ackRecoveryStoreOpenTimeout=" + value)
                        .recovery()
                        .store()
                        .openTimeout())
                .hasSeconds(seconds);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2KiB, 2048", "2 kib, 2048", "2Ki, 2048", "2K, 2048", "2KB, 2000", "2mb, 2000000", "2B, 2", "2, 2"})
    void readsSizes(String value, int bytes) throws IOException {
        assertThat(read("ackRecoveryStoreMaxBatchBytes=" + value)
                        .recovery()
                        .store()
                        .maxBatchBytes())
                .isEqualTo(bytes);
    }

    @Test
    void warnsOfADurationWithoutAUnit() throws IOException {
        assertThat(read("ackRecoveryStoreOpenTimeout=30").recovery().store().openTimeout())
                .hasMillis(30);
        assertThat(warnings)
                .containsExactly(
                        "ackRecoveryStoreOpenTimeout=30 has no unit and is read as 30 milliseconds; write 30ms or 30s");
    }

    @Test
    void theDocumentedNameWins() throws IOException {
        BrokerSettings settings = read("ackRecovery.api.maxScan=1\nackRecoveryApiMaxScan=2");

        assertThat(settings.admin().maxScan()).isEqualTo(2);
        assertThat(warnings)
                .containsExactly("ackRecovery.api.maxScan is ignored, because ackRecoveryApiMaxScan is set");
    }

    @ParameterizedTest
    @ValueSource(strings = {"ackRecoveryHttpToken", "ackRecovery.http.token"})
    void refusesASettingOfANodeWithoutShowingItsValue(String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> read(name + "=hush-hush-hush-hush"))
                .withMessageContaining(name + " is not a setting")
                .withMessageNotContaining("hush");
    }

    @Test
    void aLowLimitOfAttemptsStaysValid() throws IOException {
        assertThat(read("ackRecovery.cluster.maxAttempts=2")
                        .cluster()
                        .governor()
                        .fallbackPermits())
                .isEqualTo(1);
    }

    private BrokerSettings read(String file) throws IOException {
        ServiceConfiguration conf = new ServiceConfiguration();
        conf.getProperties().load(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)));
        return BrokerSettings.read(conf.getProperties(), true, warnings::add);
    }
}
