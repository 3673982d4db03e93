package io.ackrecovery.pulsar.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.pulsar.compat.Provider;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ActiveFeaturesTest {

    private final ServiceConfiguration conf = new ServiceConfiguration();

    @BeforeEach
    void superviseSubscriptions() {
        conf.setTransactionPendingAckStoreProviderClassName(Provider.SUBSCRIPTIONS.ownClass());
    }

    @Test
    void namesTheGuardsOfTheConfiguredProvidersExceptDisabledOnes() {
        assertThat(with("ackRecoveryBrokerDisabledGuards", "Late-Ack , ended-holder,"))
                .contains(
                        " cluster=off recovers=subscriptions ",
                        " guards=abort-deadlock,repeated-end,logged-refusal,commit-behind-cursor ",
                        " checkpoints=after-seek ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ackRecoveryStoreMaxBatchEntries | 1001  | 16MiB(-Xmx256m),128MiB(-Xmx2g)
            ackRecoveryStoreMaxBatchBytes   | 1MiB  | 34MiB(-Xmx256m),146MiB(-Xmx2g)
            ackRecoveryLogReplayBytes       | 40MiB | 40MiB
            """)
    void checkShowsTheBudget(String key, String value, String budget) {
        assertThat(with(key, value)).contains(" replayBytes=" + budget + " ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Interval=2s | after-seek
            MinEntries= | after-seek
            ForSize=true | for-size,after-seek
            MinEntries=500 | after-seek
            MaxRate=500 | after-seek
            Enabled=true | after-seek
            Enabled=false ForSize=true | none
            """)
    void onlyItsOwnSettingTurnsOnAnOptionalCheckpoint(String settings, String kinds) {
        String features = "";
        for (String setting : settings.split(" ", -1)) {
            String[] parts = setting.split("=", -1);
            features = with("ackRecoveryCheckpoint" + parts[0], parts[1]);
        }
        assertThat(features).contains(" checkpoints=" + kinds + " ");
    }

    @Test
    void givenUpEndIsOffWithPulsarsOwnSubscriptions() {
        conf.setTransactionMetadataStoreProviderClassName(Provider.COORDINATORS.ownClass());
        assertThat(with("ackRecoveryBrokerReplayOnly", "false")).contains("given-up-end");

        conf.setTransactionPendingAckStoreProviderClassName(
                new ServiceConfiguration().getTransactionPendingAckStoreProviderClassName());
        assertThat(with("ackRecoveryBrokerReplayOnly", "false")).doesNotContain("given-up-end");
    }

    @Test
    void replayOnlyOverridesTheOtherSettings() {
        assertThat(with("ackRecoveryBrokerKeepIdleLogsClosed", "true")).endsWith("keepIdleLogsClosed=true");
        assertThat(with("ackRecoveryBrokerReplayOnly", "true"))
                .endsWith("replayOnly=true guards=none checkpoints=none keepIdleLogsClosed=false");
    }

    @Test
    void anUnknownGuardIsAnError() {
        assertThatThrownBy(() -> with("ackRecoveryBrokerDisabledGuards", "late-acks"))
                .hasMessageContainingAll("ackRecoveryBrokerDisabledGuards", "'late-acks'", "late-ack,");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "authorized", "Authorized"})
    void theOnlyRuleForReadsNeedsNoLine(String reads) {
        conf.setAuthenticationEnabled(true);
        conf.setAuthorizationEnabled(true);
        conf.getProperties().setProperty("additionalServlets", "ack-recovery");
        conf.getProperties().setProperty("ackRecoveryAccessReads", reads);
        List<String> warnings = new ArrayList<>();

        new ActiveFeatures().apply(conf, warnings::add);

        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "zk:a:2181, , false",
        "a:2181, , false",
        "rocksdb:data, , false",
        "etcd:http://a:2379, zk+hierarchical://b:2181/ledgers, false",
        "oxia://a:6648/broker, metadata-store:oxia://a:6648/bookkeeper, false",
        "etcd:http://a:2379, , true",
        "zk:a:2181, metadata-store:etcd:http://b:2379, true",
        "zk:a:2181, etcd+hierarchical://b:2379/ledgers, true"
    })
    void aStoreThatCannotShowAnEmptiedBookieIsAWarning(String ofBrokers, String ofBookKeeper, boolean isOff) {
        conf.setMetadataStoreUrl(ofBrokers);
        conf.setBookkeeperMetadataServiceUri(ofBookKeeper);
        List<String> warnings = new ArrayList<>();

        new ActiveFeatures().apply(conf, warnings::add);

        assertThat(warnings).hasSize(isOff ? 1 : 0).allMatch(line -> line.contains("come back empty is off"));
    }

    @Test
    void lazyCursorRecoveryIsAWarning() {
        conf.setLazyCursorRecovery(true);
        List<String> warnings = new ArrayList<>();

        new ActiveFeatures().apply(conf, warnings::add);

        assertThat(warnings).singleElement().asString().contains("lazyCursorRecovery=true", "set it to false");
    }

    @ParameterizedTest
    @ValueSource(strings = {"authorised", "any-role"})
    void anotherRuleForReadsIsAnError(String rule) {
        assertThatThrownBy(() -> with("ackRecoveryAccessReads", rule))
                .hasMessageContainingAll(
                        "ackRecoveryAccessReads", "remove the line", "ackRecoveryAccessMonitoringRoles");
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1:7355", "[::1]:7355", "${POD_IP}", "0.0.0.0", "::"})
    void aWrongAddressIsAnErrorOnlyInACluster(String address) {
        with("ackRecoveryClusterBindAddress", address);
        assertThatThrownBy(() -> with("ackRecoveryClusterEnabled", "true"))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("ackRecoveryClusterBindAddress = " + address, "without a port");
    }

    @ParameterizedTest
    @CsvSource({"localhost,0", "broker-1.example,1", ",1"})
    void aClusterOnLoopbackIsAWarningUnlessTheBrokerIsThereToo(String advertised, int count) {
        conf.setAdvertisedAddress(advertised);
        assertThat(warningsInCluster("127.0.0.1")).hasSize(count).allMatch(line -> line.contains("another host"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"::1", "[::1]"})
    void anIpv6AddressNamesTheOptionOfTheJvm(String address) throws Exception {
        assumeTrue(
                NetworkInterface.getByInetAddress(InetAddress.getAllByName("::1")[0]) != null, "this host has no IPv6");
        assertThat(warningsInCluster(address)).anyMatch(line -> line.contains("preferIPv4Stack=false"));
    }

    private List<String> warningsInCluster(String address) {
        conf.getProperties().setProperty("ackRecoveryClusterEnabled", "true");
        conf.getProperties().setProperty("ackRecoveryClusterPort", "0");
        conf.getProperties().setProperty("ackRecoveryClusterBindAddress", address);
        List<String> warnings = new ArrayList<>();
        new ActiveFeatures().apply(conf, warnings::add);
        return warnings;
    }

    private String with(String key, String value) {
        conf.getProperties().setProperty(key, value);
        return new ActiveFeatures().apply(conf, warning -> {});
    }
}
