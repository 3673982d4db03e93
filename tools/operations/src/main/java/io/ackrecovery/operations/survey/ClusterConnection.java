package io.ackrecovery.operations.survey;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.ackrecovery.log.LogException;
import io.ackrecovery.log.LogRefused;
import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.FailureClassifier;
import io.ackrecovery.log.bookkeeper.FailureContext;
import io.ackrecovery.log.bookkeeper.MetadataConnection;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.PulsarClasses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.sasl.SASLClientProviderFactory;
import org.apache.commons.io.FileUtils;
import org.apache.pulsar.common.migration.MigrationPhase;
import org.apache.pulsar.common.migration.MigrationState;
import org.apache.pulsar.common.util.ObjectMapperFactory;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;
import org.apache.pulsar.metadata.bookkeeper.PulsarMetadataClientDriver;

/**
 * Connects to a Pulsar cluster: opens the metadata store, checks that it belongs to a Pulsar cluster, and creates a
 * BookKeeper client that sees its ledgers. Closes everything if a step fails.
 */
final class ClusterConnection {

    /** A Pulsar cluster has at least one of these paths. The small ones come first. */
    private static final List<String> PULSAR_PATHS = List.of("/loadbalance", "/namespace", "/admin", LogDirectory.ROOT);

    /**
     * The store of a BookKeeper that was ever used has one of these. The initialization of a Pulsar cluster creates other
     * paths under {@code /ledgers} in the brokers' store, also if BookKeeper has its own.
     */
    private static final List<String> BOOKKEEPER_PATHS = List.of("/ledgers/cookies", "/ledgers/idgen");

    /** Only the driver understands settings in a query. */
    private static final Pattern IN_ZOOKEEPER = Pattern.compile("metadata-store:(zk:[^?]+)");

    private static final String SETTING = "bookkeeperMetadataServiceUri";
    private static final String NO_LOGIN =
            "cannot log in to the bookies with SASL (Kerberos): name a JAAS file whose section"
                    + " BookKeeper has valid credentials, with the JVM option -Djava.security.auth.login.config=FILE."
                    + " bin/ack-recovery takes JVM options from ACK_RECOVERY_JAVA_OPTS";

    private final ClusterAddress address;

    /** In closing order. */
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    /** BookKeeper's own metadata store, unless its driver connects to it. */
    private Optional<MetadataStoreExtended> bookKeeperStore = Optional.empty();

    private ClusterConnection(ClusterAddress address) {
        this.address = address;
    }

    static CompletableFuture<ReadOnlyCluster> to(ClusterAddress address) {
        ClusterConnection connection = new ClusterConnection(address);
        CompletableFuture<ReadOnlyCluster> connected = CompletableFuture.supplyAsync(
                        connection::metadataUrl, Stages.BLOCKING)
                .thenCompose(
                        url -> MetadataConnection.connect(url, address.metadataSettings(), address.connectTimeout()))
                .thenCompose(connection::check)
                .thenCompose(store -> connection.connectToBookKeeperStore().thenApply(none -> store))
                .thenApplyAsync(connection::open, Stages.BLOCKING)
                .thenCompose(connection::requireLedgers)
                .whenCompleteAsync((cluster, failure) -> connection.closeAfter(failure), Stages.BLOCKING);
        return Stages.classified(
                connected,
                new FailureContext("cannot connect to the Pulsar cluster at " + address.metadataUrl(), null, null));
    }

    private void closeAfter(Throwable failure) {
        if (failure != null) {
            opened.forEach(Stages::closeQuietly);
        }
    }

    /** Copies a RocksDB store first, since only one process can open it. */
    private String metadataUrl() {
        PulsarClasses.requireUnshaded();
        if (address.rocksDb().isEmpty()) {
            return address.metadataUrl();
        }
        try {
            Path copy = Files.createTempDirectory("ack-recovery-metadata");
            opened.push(() -> FileUtils.deleteDirectory(copy.toFile()));
            RocksDbCopy.create(address.rocksDb().get(), copy);
            return ClusterAddress.rocksDbUrl(copy);
        } catch (LogException e) {
            throw new CompletionException(e);
        } catch (IOException e) {
            throw new CompletionException(new LogRefused(
                    "cannot copy the RocksDB metadata to the temporary folder " + System.getProperty("java.io.tmpdir")
                            + ": name a writable one with the JVM option -Djava.io.tmpdir=FOLDER",
                    e));
        }
    }

    private CompletableFuture<MetadataStoreExtended> check(MetadataStoreExtended store) {
        opened.push(store);
        return anyExists(store, PULSAR_PATHS)
                .thenCombine(anyExists(store, BOOKKEEPER_PATHS), (isPulsar, hasLedgers) -> {
                    if (!isPulsar) {
                        throw refused("does not belong to a Pulsar cluster, which has one of "
                                + String.join(", ", PULSAR_PATHS) + ": correct the address");
                    }
                    if (!hasLedgers && address.bookkeeperUrl().isEmpty()) {
                        throw withoutLedgers();
                    }
                    return store;
                })
                .thenCompose(ClusterConnection::migrationTarget)
                .orTimeout(address.connectTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(target -> {
                    if (target.isPresent()) {
                        throw refused("was migrated to " + target.get() + ": use that address");
                    }
                    return store;
                });
    }

    /**
     * The address to which Pulsar has migrated the metadata; empty if there was no migration or it is not complete.
     */
    static CompletableFuture<Optional<String>> migrationTarget(MetadataStore store) {
        return store.get(MigrationState.MIGRATION_FLAG_PATH)
                .thenApply(found -> found.map(ClusterConnection::parseMigrationState)
                        .filter(state -> state.getPhase() == MigrationPhase.COMPLETED)
                        .map(MigrationState::getTargetUrl));
    }

    private static MigrationState parseMigrationState(GetResult found) {
        try {
            return ObjectMapperFactory.getMapper().reader().readValue(found.getValue(), MigrationState.class);
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    /** Stops at the first path that exists. In etcd, a parent has no key, and listing it fetches all descendants. */
    private static CompletableFuture<Boolean> anyExists(MetadataStore store, List<String> paths) {
        CompletableFuture<Boolean> found = completedFuture(false);
        for (String path : paths) {
            found = found.thenCompose(exists -> exists ? completedFuture(true) : store.exists(path))
                    .thenCompose(exists -> exists
                            ? completedFuture(true)
                            : store.getChildren(path).thenApply(children -> !children.isEmpty()));
        }
        return found.exceptionallyCompose(failure -> FailureClassifier.isTooLarge(failure)
                ? completedFuture(true)
                : CompletableFuture.failedFuture(failure));
    }

    private CompletionException refused(String reason) {
        return new CompletionException(new LogRefused("metadata at " + address.metadataUrl() + " " + reason, null));
    }

    /** Pulsar's driver would write to ZooKeeper when it connects; see {@link MetadataConnection}. */
    private CompletableFuture<Void> connectToBookKeeperStore() {
        return address.bookkeeperUrl()
                .map(IN_ZOOKEEPER::matcher)
                .filter(Matcher::matches)
                .map(url -> MetadataConnection.connect(
                                url.group(1).replace(';', ','), Optional.empty(), address.connectTimeout())
                        .thenCompose(this::useForBookKeeper))
                .orElse(completedFuture(null));
    }

    /** Leaves a store that was migrated to the driver, which follows the migration. */
    private CompletableFuture<Void> useForBookKeeper(MetadataStoreExtended store) {
        opened.push(store);
        return migrationTarget(store)
                .orTimeout(address.connectTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenAccept(target -> bookKeeperStore = target.isEmpty()
                        ? Optional.of(ReadOnlyMetadata.of(ClientLimits.withTimeout(store, zooKeeperTimeout())))
                        : Optional.empty());
    }

    private CompletableFuture<ReadOnlyCluster> requireLedgers(ReadOnlyCluster cluster) {
        // The cluster closes all that was opened before it.
        opened.clear();
        opened.push(cluster);
        return inTime(cluster.lacksAllLedgers()).thenApply(lacksAll -> {
            if (lacksAll) {
                throw withoutLedgers();
            }
            return cluster;
        });
    }

    private CompletableFuture<Boolean> inTime(CompletableFuture<Boolean> search) {
        return address.isZooKeeper() || bookKeeperStore.isPresent()
                ? ClientLimits.withTimeout(
                        search, zooKeeperTimeout(), "Paths: below " + LogDirectory.ROOT + " or /ledgers")
                : search.orTimeout(address.connectTimeout().toMillis(), TimeUnit.MILLISECONDS);
    }

    private Duration zooKeeperTimeout() {
        return ClientLimits.zooKeeperTimeout(address.connectTimeout());
    }

    private CompletionException withoutLedgers() {
        return address.bookkeeperUrl().isEmpty()
                ? refused("has no ledgers of these logs, so BookKeeper probably has its own metadata store:"
                        + " pass --broker-conf with the brokers' " + SETTING)
                : new CompletionException(new LogRefused(
                        "BookKeeper's metadata at " + address.bookkeeperUrl().get()
                                + " has no ledgers of these logs: set " + SETTING + " as in the brokers' broker.conf",
                        null));
    }

    private ReadOnlyCluster open(MetadataStoreExtended connected) {
        MetadataStoreExtended store = ReadOnlyMetadata.of(
                address.isZooKeeper() ? ClientLimits.withTimeout(connected, zooKeeperTimeout()) : connected);
        try {
            ClientConfiguration conf = configuration(store);
            BookKeeper client = new BookKeeper(conf);
            ManagedLedgerConfig ledgers = new ManagedLedgerConfig();
            ledgers.setPassword(address.ledgerPassword());
            ledgers.setAckQuorumSize(address.storage().ackQuorum());
            return new ReadOnlyCluster(
                    store,
                    address.isOxia() ? Optional.of(connected) : Optional.empty(),
                    client,
                    conf.getUseV2WireProtocol(),
                    () -> CompletableFuture.supplyAsync(() -> newClient(conf), Stages.BLOCKING),
                    ledgers,
                    address.storage().snapshots(),
                    List.copyOf(opened));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CompletionException(new LogUnavailable("interrupted while connecting to BookKeeper", e));
        } catch (Exception e) {
            Optional<String> missing = ClientLimits.missingClass(e);
            if (missing.isPresent()) {
                throw new CompletionException(new LogRefused(missing.get(), e));
            }
            throw new CompletionException(
                    isFailedLogin(e)
                            ? new LogRefused(NO_LOGIN, e)
                            : new LogUnavailable("cannot connect to BookKeeper's metadata: " + e.getMessage(), e));
        }
    }

    /** BookKeeper goes on without a login, and then fails at its null. The JDK refuses a file that it cannot read. */
    private boolean isFailedLogin(Exception failure) {
        return SASLClientProviderFactory.class
                        .getName()
                        .equals(address.clientSettings().get("clientAuthProviderFactoryClass"))
                && (failure instanceof NullPointerException || failure instanceof SecurityException);
    }

    private static BookKeeper newClient(ClientConfiguration conf) {
        try {
            return new BookKeeper(conf);
        } catch (Exception e) {
            throw new CompletionException(e);
        }
    }

    /** Like a broker: wire protocol v2, no throttling, running bookies first. The given settings override these. */
    private ClientConfiguration configuration(MetadataStoreExtended store) throws Exception {
        ClientConfiguration conf = new ClientConfiguration();
        conf.setUseV2WireProtocol(true);
        conf.setThrottleValue(0);
        conf.setReorderReadSequenceEnabled(true);
        conf.setReadEntryTimeout((int) address.readTimeout().toSeconds());
        address.clientSettings().forEach(conf::setProperty);
        // Brokers derive their frame from maxMessageSize, and a larger entry looks like a faulty bookie. The decoder
        // allocates only what arrives.
        conf.setNettyMaxFrameSizeBytes(Integer.MAX_VALUE);
        // Instead of managedLedgerDigestType.
        conf.setEnableDigestTypeAutodetection(true);
        if (address.bookkeeperUrl().isPresent() && bookKeeperStore.isEmpty()) {
            conf.setMetadataServiceUri(address.bookkeeperUrl().get());
        } else {
            MetadataConnection.use(bookKeeperStore.orElse(store), conf);
        }
        PulsarMetadataClientDriver.init();
        return conf;
    }
}
