package io.ackrecovery.operations.survey;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ackrecovery.log.bookkeeper.SnapshotFormat;
import java.io.IOException;
import java.io.StringReader;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerConfTest {

    private static final String URL = "metadataStoreUrl=zk:a:2181\n";

    @TempDir
    private Path folder;

    @Test
    void readsTheMetadataStoreAndThePassword() throws IOException {
        Path settings = Files.createFile(folder.resolve("zookeeper.conf"));

        ClusterAddress address = read("""
                metadataStoreUrl=zk:a:2181,b:2181/pulsar
                metadataStoreConfigPath=%s
                bookkeeperMetadataServiceUri=zk+hierarchical://c:2181/ledgers
                managedLedgerPassword=secret
                """.formatted(settings));

        assertThat(address.metadataUrl()).isEqualTo("zk:a:2181,b:2181/pulsar");
        assertThat(address.metadataSettings()).contains(settings);
        assertThat(address.bookkeeperUrl()).contains("zk+hierarchical://c:2181/ledgers");
        assertThat(address.ledgerPassword()).isEqualTo("secret");
        assertThat(address.clientSettings()).isEmpty();
    }

    @Test
    void readsHowBrokersStoreSnapshotsAndLedgers() throws IOException {
        assertThat(read(URL).storage()).isEqualTo(BrokerStorage.UNKNOWN);
        assertThat(read(URL + "transactionBufferSegmentedSnapshotEnabled=true\nmanagedLedgerDefaultAckQuorum=1")
                        .storage())
                .isEqualTo(new BrokerStorage(SnapshotFormat.SEGMENTED, 1));
        assertThatThrownBy(() -> read(URL + "managedLedgerDefaultAckQuorum=0"))
                .hasMessageContaining("managedLedgerDefaultAckQuorum");
    }

    @Test
    void emptyValuesAreDefaults() throws IOException {
        ClusterAddress address = read("metadataStoreUrl=\nzookeeperServers=a:2181/p\nmetadataStoreConfigPath=\n"
                + "bookkeeperMetadataServiceUri=\nmanagedLedgerPassword=\n");

        assertThat(address.metadataUrl()).isEqualTo("zk:a:2181/p");
        assertThat(address.metadataSettings()).isEmpty();
        assertThat(address.bookkeeperUrl()).isEmpty();
        assertThat(address.ledgerPassword()).isEmpty();
    }

    @Test
    void translatesTheSettingsOfTheBookKeeperClient() throws IOException {
        Path trust = Files.createFile(folder.resolve("trust.pem"));

        assertThat(read(URL + """
                bookkeeperUseV2WireProtocol=false
                bookkeeperClientAuthenticationPlugin=my.Plugin
                bookkeeperClientAuthenticationParametersName=token
                bookkeeperClientAuthenticationParameters=abc
                bookkeeperTLSClientAuthentication=true
                bookkeeperTLSTrustCertsFilePath=%s
                bookkeeper_numChannelsPerBookie=3
                """.formatted(trust)).clientSettings())
                .isEqualTo(Map.of(
                        "useV2WireProtocol", "false",
                        "clientAuthProviderFactoryClass", "my.Plugin",
                        "token", "abc",
                        "tlsClientAuthentication", "true",
                        "tlsProviderFactoryClass", "org.apache.bookkeeper.tls.TLSContextFactory",
                        "tlsKeyStoreType", "PEM",
                        "tlsTrustStoreType", "PEM",
                        "tlsTrustStore", trust.toString(),
                        "numChannelsPerBookie", "3"));
    }

    @Test
    void leavesOutPlacementSettings() throws IOException {
        assertThat(read(URL + """
                bookkeeper_ensemblePlacementPolicy=my.Policy
                bookkeeper_reppDnsResolverClass=my.Resolver
                bookkeeper_networkTopologyScriptFileName=racks.sh
                bookkeeper_enforceMinNumRacksPerWriteQuorum=true
                bookkeeper_desiredNumZonesPerWriteQuorum=3
                bookkeeper_enforceMinNumFaultDomainsForWrite=true
                bookkeeper_diskWeightBasedPlacementEnabled=true
                bookkeeper_isolationBookieGroups=fast
                bookkeeper_secondaryIsolationBookieGroups=slow
                bookkeeper_enableBookieFailureTracking=false
                """).clientSettings()).containsOnlyKeys("enableBookieFailureTracking");
    }

    @Test
    void theClientsOwnMetadataAddressTakesPrecedenceAsInABroker() throws IOException {
        String own = "bookkeeper_metadataServiceUri=";
        String separate = "bookkeeperMetadataServiceUri=metadata-store:zk:b:2181\n";

        assertThat(read(URL + own + "zk+hierarchical://c:2181/ledgers").bookkeeperUrl())
                .contains("zk+hierarchical://c:2181/ledgers");
        assertThat(read(URL + separate + own + "metadata-store:zk:c:2181").bookkeeperUrl())
                .contains("metadata-store:zk:c:2181");
        assertThat(read(URL + own + "metadata-store:zk:c:2181").bookkeeperUrl()).isEmpty();
    }

    /** The broker.conf of a distribution names a TLS provider, although TLS is off. */
    @Test
    void ignoresTlsSettingsUnlessTlsIsOn() throws IOException {
        String tls = "bookkeeperTLSProviderFactoryClass=x\nbookkeeperTLSKeyFilePath=none\n";

        assertThat(read(URL + tls + "bookkeeperTLSClientAuthentication=false").clientSettings())
                .isEmpty();
    }

    @Test
    void errorsNameTheKey() {
        assertRejected("brokerServicePort=6650", "metadataStoreUrl is missing");
        assertRejected("metadataStoreUrl=http://x", "metadataStoreUrl 'zk:http://x' must be zk:HOST:PORT");
        assertRejected(URL + "metadataStoreConfigPath=none", "metadataStoreConfigPath 'none' must be a readable file");
        assertRejected(
                URL + "bookkeeperTLSClientAuthentication=true\nbookkeeperTLSKeyFilePath=none",
                "bookkeeperTLSKeyFilePath 'none' must be a readable file");
    }

    private static void assertRejected(String conf, String message) {
        assertThatThrownBy(() -> read(conf))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message);
    }

    private static ClusterAddress read(String conf) throws IOException {
        Properties properties = new Properties();
        properties.load(new StringReader(conf));
        return ClusterAddress.of(properties, Duration.ofSeconds(1));
    }
}
