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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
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
 * BookKeeper client. Closes everything if a step fails.
 */
final class ClusterConnection {

    /** A Pulsar cluster has at least one of these paths. The small ones come first. */
    private static final List<String> PULSAR_PATHS = List.of("/loadbalance", "/namespace", "/admin", LogDirectory.ROOT);

    private static final String LEDGERS = "/ledgers";
    private static final String NO_LOGIN =
            "cannot log in to the bookies with SASL (Kerberos): name a JAAS file whose section"
                    + " BookKeeper has valid credentials, with the JVM option -Djava.security.auth.login.config=FILE."
                    + " bin/ack-recovery takes JVM options from ACK_RECOVERY_JAVA_OPTS";

    private final ClusterAddress address;

    /** In closing order. */
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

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
                .thenApplyAsync(connection::open, Stages.BLOCKING)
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
                .thenCombine(anyExists(store, List.of(LEDGERS + "/LAYOUT", LEDGERS)), (isPulsar, hasLedgers) -> {
                    if (!isPulsar) {
                        throw refused("does not belong to a Pulsar cluster, which has one of "
                                + String.join(", ", PULSAR_PATHS) + ": correct the address");
                    }
                    if (!hasLedgers && address.bookkeeperUrl().isEmpty()) {
                        throw refused("has no " + LEDGERS
                                + ": also set bookkeeperMetadataServiceUri, as in the brokers' broker.conf");
                    }
                    return store;
                })
                .thenCompose(ClusterConnection::migrationTarget)
                .orTimeout(address.connectTimeout().toMillis(), TimeUnit.MILLISECONDS)
                .thenApply(target -> {
                    if (target.isPresent()) {
                        throw refused("was migrated to " + target.get() + ": use that address");
                    }
                    return ReadOnlyMetadata.of(store);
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

    private ReadOnlyCluster open(MetadataStoreExtended store) {
        try {
            ClientConfiguration conf = configuration(store);
            BookKeeper client = new BookKeeper(conf);
            ManagedLedgerConfig ledgers = new ManagedLedgerConfig();
            ledgers.setPassword(address.ledgerPassword());
            ledgers.setAckQuorumSize(address.storage().ackQuorum());
            return new ReadOnlyCluster(
                    store,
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

    /** Like a broker: wire protocol v2, no throttling, running bookies first. The given settings take precedence. */
    private ClientConfiguration configuration(MetadataStoreExtended store) throws Exception {
        ClientConfiguration conf = new ClientConfiguration();
        conf.setUseV2WireProtocol(true);
        conf.setThrottleValue(0);
        conf.setReorderReadSequenceEnabled(true);
        conf.setReadEntryTimeout((int) address.readTimeout().toSeconds());
        address.clientSettings().forEach(conf::setProperty);
        if (address.bookkeeperUrl().isPresent()) {
            conf.setMetadataServiceUri(address.bookkeeperUrl().get());
        } else {
            MetadataConnection.use(store, conf);
        }
        PulsarMetadataClientDriver.init();
        return conf;
    }
}
