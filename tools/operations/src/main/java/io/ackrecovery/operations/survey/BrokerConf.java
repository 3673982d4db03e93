package io.ackrecovery.operations.survey;

import io.ackrecovery.log.bookkeeper.SnapshotFormat;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Pattern;

/** Reads the settings of a {@code broker.conf} that concern its metadata store and its BookKeeper client, as a broker does. */
final class BrokerConf {

    /** All others are addresses of ZooKeeper. */
    private static final Pattern HAS_PREFIX = Pattern.compile("(zk|rocksdb|etcd|oxia|memory):");

    private static final String PASSTHROUGH = "bookkeeper_";

    /** They choose the bookies of new ledgers. Their classes and scripts need not exist where a command runs. */
    private static final Pattern PLACEMENT = Pattern.compile(
            PASSTHROUGH + "(repp.*|networkTopology.*|.*(Placement|Racks|Zones|FaultDomains|solationBookieGroups).*)");

    /** Settings of the BookKeeper client by the broker's name for them. */
    private static final Map<String, String> TLS = Map.of(
            "bookkeeperTLSProviderFactoryClass", "tlsProviderFactoryClass",
            "bookkeeperTLSClientAuthentication", "tlsClientAuthentication",
            "bookkeeperTLSCertificateFilePath", "tlsCertificatePath",
            "bookkeeperTLSKeyFilePath", "tlsKeyStore",
            "bookkeeperTLSKeyFileType", "tlsKeyStoreType",
            "bookkeeperTLSKeyStorePasswordPath", "tlsKeyStorePasswordPath",
            "bookkeeperTLSTrustCertsFilePath", "tlsTrustStore",
            "bookkeeperTLSTrustCertTypes", "tlsTrustStoreType",
            "bookkeeperTLSTrustStorePasswordPath", "tlsTrustStorePasswordPath");

    private static final Map<String, String> TLS_DEFAULTS = Map.of(
            "tlsProviderFactoryClass", "org.apache.bookkeeper.tls.TLSContextFactory",
            "tlsKeyStoreType", "PEM",
            "tlsTrustStoreType", "PEM");

    private final Properties conf;

    BrokerConf(Properties conf) {
        this.conf = conf;
    }

    /** @throws IllegalArgumentException naming the key */
    ClusterAddress address(Duration connectTimeout) {
        return new ClusterAddress(
                metadataUrl(),
                file("metadataStoreConfigPath"),
                bookkeeperUrl(),
                clientSettings(),
                value("managedLedgerPassword").orElse(""),
                connectTimeout,
                ClusterAddress.READ_TIMEOUT,
                storage());
    }

    private BrokerStorage storage() {
        Optional<String> quorum = value("managedLedgerDefaultAckQuorum");
        if (quorum.isPresent() && !quorum.get().matches("0*[1-9]\\d{0,8}")) {
            throw new IllegalArgumentException(
                    "managedLedgerDefaultAckQuorum '" + quorum.get() + "' must be a positive number");
        }
        return new BrokerStorage(
                value("transactionBufferSegmentedSnapshotEnabled")
                        .map(enabled -> SnapshotFormat.of(Boolean.parseBoolean(enabled)))
                        .orElse(SnapshotFormat.UNKNOWN),
                quorum.map(Integer::parseInt).orElse(BrokerStorage.UNKNOWN.ackQuorum()));
    }

    private String metadataUrl() {
        String url = value("metadataStoreUrl")
                .or(() -> value("zookeeperServers"))
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "metadataStoreUrl is missing; set it there or with --metadata-url, for example zk:127.0.0.1:2181"));
        return HAS_PREFIX.matcher(url).lookingAt() ? url : "zk:" + url;
    }

    /** The setting of the client takes precedence, but Pulsar's driver ignores it unless the stores are separate. */
    private Optional<String> bookkeeperUrl() {
        Optional<String> separate = value("bookkeeperMetadataServiceUri");
        return value(PASSTHROUGH + "metadataServiceUri")
                .filter(url -> separate.isPresent() || !url.startsWith("metadata-store:"))
                .or(() -> separate);
    }

    private Map<String, String> clientSettings() {
        Map<String, String> settings = new HashMap<>();
        value("bookkeeperUseV2WireProtocol")
                .ifPresent(used ->
                        settings.put("useV2WireProtocol", Boolean.valueOf(used).toString()));
        value("bookkeeperClientAuthenticationPlugin").ifPresent(plugin -> {
            settings.put("clientAuthProviderFactoryClass", plugin);
            value("bookkeeperClientAuthenticationParametersName")
                    .ifPresent(name -> settings.put(
                            name,
                            value("bookkeeperClientAuthenticationParameters").orElse("")));
        });
        if (Boolean.parseBoolean(value("bookkeeperTLSClientAuthentication").orElse(""))) {
            settings.putAll(TLS_DEFAULTS);
            TLS.forEach((key, name) -> (key.endsWith("Path") ? file(key).map(Path::toString) : value(key))
                    .ifPresent(value -> settings.put(name, value)));
        }
        conf.stringPropertyNames().stream()
                .filter(key ->
                        key.startsWith(PASSTHROUGH) && !PLACEMENT.matcher(key).matches())
                .forEach(key -> settings.put(
                        key.substring(PASSTHROUGH.length()),
                        conf.getProperty(key).strip()));
        return settings;
    }

    private Optional<String> value(String key) {
        return Optional.ofNullable(conf.getProperty(key)).map(String::strip).filter(value -> !value.isEmpty());
    }

    private Optional<Path> file(String key) {
        Optional<Path> file = value(key).map(Path::of);
        if (file.isPresent() && (Files.isDirectory(file.get()) || !Files.isReadable(file.get()))) {
            throw new IllegalArgumentException(key + " '" + file.get() + "' must be a readable file");
        }
        return file;
    }
}
