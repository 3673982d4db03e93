package io.ackrecovery.operations.survey;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How to connect to a Pulsar cluster.
 *
 * @param metadataUrl in the format of {@code metadataStoreUrl} in {@code broker.conf}: {@code
 *     zk:HOST:PORT[,HOST:PORT...][/PATH]}, {@code rocksdb:PATH}, {@code etcd:...} or {@code oxia:...}. A RocksDB store
 *     is copied first
 * @param metadataSettings file with settings of the metadata store client, such as TLS, as for {@code
 *     metadataStoreConfigPath} in {@code broker.conf}
 * @param bookkeeperUrl {@code bookkeeperMetadataServiceUri} of {@code broker.conf}; empty if BookKeeper and the brokers
 *     share a metadata store
 * @param clientSettings settings of the BookKeeper client, such as TLS, by their name in {@code bk_client.conf}
 * @param ledgerPassword {@code managedLedgerPassword} of {@code broker.conf}; empty by default, as in Pulsar
 * @param connectTimeout for the metadata store, at least 100 ms; also the session timeout
 * @param readTimeout for a read from a bookie; whole seconds, at least 1
 */
public record ClusterAddress(
        String metadataUrl,
        Optional<Path> metadataSettings,
        Optional<String> bookkeeperUrl,
        Map<String, String> clientSettings,
        String ledgerPassword,
        Duration connectTimeout,
        Duration readTimeout,
        BrokerStorage storage) {

    /** A broker waits 30 s. An audit makes ten attempts for each log, and has to end while a bookie hangs. */
    static final Duration READ_TIMEOUT = Duration.ofSeconds(5);

    private static final String ROCKSDB = "rocksdb:";

    private static final String ZOOKEEPER = "zk:";
    private static final String ZOOKEEPER_PORT = ":2181";
    private static final Pattern SERVER = Pattern.compile("(?:[\\w.-]+|\\[[\\w:.%]+])(:\\d{1,5})?");
    private static final Pattern OTHER_URL = Pattern.compile("rocksdb:\\S.*|etcd:\\S+|oxia:\\S+|memory:\\S+");

    /** @throws IllegalArgumentException if the URL is malformed or a timeout is too short */
    public ClusterAddress {
        Objects.requireNonNull(metadataSettings, "metadataSettings");
        Objects.requireNonNull(bookkeeperUrl, "bookkeeperUrl");
        clientSettings = Map.copyOf(clientSettings);
        Objects.requireNonNull(ledgerPassword, "ledgerPassword");
        metadataUrl = normalized(metadataUrl.strip());
        require(connectTimeout.toMillis() >= 100, "connectTimeout must be at least 100 ms, not " + connectTimeout);
        require(readTimeout.toSeconds() >= 1, "readTimeout must be at least 1 s, not " + readTimeout);
    }

    /** With {@link BrokerStorage#UNKNOWN}. */
    public ClusterAddress(
            String metadataUrl,
            Optional<Path> metadataSettings,
            Optional<String> bookkeeperUrl,
            Map<String, String> clientSettings,
            String ledgerPassword,
            Duration connectTimeout,
            Duration readTimeout) {
        this(
                metadataUrl,
                metadataSettings,
                bookkeeperUrl,
                clientSettings,
                ledgerPassword,
                connectTimeout,
                readTimeout,
                BrokerStorage.UNKNOWN);
    }

    /** An address with defaults for everything but the URL. */
    public static ClusterAddress of(String metadataUrl) {
        return new ClusterAddress(
                metadataUrl, Optional.empty(), Optional.empty(), Map.of(), "", Duration.ofSeconds(10), READ_TIMEOUT);
    }

    /**
     * The address of the Pulsar cluster to which a broker with these settings belongs.
     *
     * @param brokerConf the content of {@code broker.conf}
     * @throws IllegalArgumentException naming the key that is missing or invalid
     */
    public static ClusterAddress of(Properties brokerConf, Duration connectTimeout) {
        return new BrokerConf(brokerConf).address(connectTimeout);
    }

    /** ZooKeeper's client allows spaces around its servers, empty ones, and servers without a port. */
    private static String normalized(String url) {
        String error = "metadataStoreUrl '" + url + "' must be zk:HOST:PORT[/PATH], rocksdb:PATH, etcd:... or oxia:...";
        if (!url.startsWith(ZOOKEEPER)) {
            require(OTHER_URL.matcher(url).matches(), error);
            return url;
        }
        int path = url.contains("/") ? url.indexOf('/') : url.length();
        List<String> servers = new ArrayList<>();
        for (String written : url.substring(ZOOKEEPER.length(), path).split(",")) {
            if (!written.isBlank()) {
                Matcher server = SERVER.matcher(written.strip());
                require(server.matches(), error);
                servers.add(server.group() + (server.group(1) == null ? ZOOKEEPER_PORT : ""));
            }
        }
        require(!servers.isEmpty() && url.substring(path).matches("\\S*"), error);
        return ZOOKEEPER + String.join(",", servers) + url.substring(path);
    }

    boolean isOxia() {
        return metadataUrl.startsWith("oxia:");
    }

    boolean isZooKeeper() {
        return metadataUrl.startsWith(ZOOKEEPER);
    }

    Optional<Path> rocksDb() {
        return metadataUrl.startsWith(ROCKSDB)
                ? Optional.of(Path.of(metadataUrl.substring(ROCKSDB.length()).replaceFirst("^/+", "/")))
                : Optional.empty();
    }

    static String rocksDbUrl(Path path) {
        return ROCKSDB + path.toAbsolutePath();
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException(message);
        }
    }

    /** Omits the password. */
    @Override
    public String toString() {
        return "ClusterAddress[" + metadataUrl + "]";
    }
}
