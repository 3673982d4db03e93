package io.ackrecovery.log.embedded;

import io.ackrecovery.log.LogUnavailable;
import io.ackrecovery.log.bookkeeper.MetadataConnection;
import io.ackrecovery.log.bookkeeper.Stages;
import io.ackrecovery.log.internal.PulsarClasses;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.api.DigestType;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.conf.ServerConfiguration;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.ManagedLedgerFactoryConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.pulsar.metadata.api.extended.MetadataStoreExtended;

/**
 * Bookies and their metadata store in this JVM, for the demo, for tests, and to read a copy of a Pulsar cluster's data.
 * Listens only on free ports of 127.0.0.1. All methods except getters may block for seconds; do not call them from an
 * actor. Not thread-safe.
 */
public final class EmbeddedBookKeeper implements AutoCloseable {
    private final DataDirectory data;
    private final MetadataStoreExtended store;
    private final Duration readTimeout;
    private final List<EmbeddedBookie> bookies = new ArrayList<>();
    private final List<BookKeeper> clients = Collections.synchronizedList(new ArrayList<>());
    private final List<ManagedLedgerFactoryImpl> factories = Collections.synchronizedList(new ArrayList<>());

    private EmbeddedBookKeeper(DataDirectory data, MetadataStoreExtended store, Duration readTimeout) {
        this.data = data;
        this.store = store;
        this.readTimeout = readTimeout;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Settings, all with defaults. */
    public static final class Builder {
        private int bookies = 3;
        private Path directory;
        private String metadataUrl;
        private Duration connectTimeout = Duration.ofSeconds(10);
        private Duration readTimeout = Duration.ofSeconds(2);
        private Consumer<ServerConfiguration> bookieSettings = conf -> {};

        private Builder() {}

        /** The number of bookies, 1 to 16; 3 by default. */
        public Builder bookies(int count) {
            bookies = count;
            return this;
        }

        /**
         * The data directory. It is persistent and reused on the next start. The default is a temporary directory,
         * deleted on close.
         */
        public Builder dataDirectory(Path path) {
            directory = path;
            return this;
        }

        /**
         * The metadata store, in the format of Pulsar's {@code metadataStoreUrl}: {@code zk:127.0.0.1:2181/path}. The
         * default is a private store. A path that other bookies use is rejected.
         */
        public Builder metadataUrl(String url) {
            metadataUrl = url;
            return this;
        }

        /**
         * The timeout for connecting to the metadata store, and the session timeout; at least 100 ms, 10 s by default.
         */
        public Builder connectTimeout(Duration timeout) {
            connectTimeout = timeout;
            return this;
        }

        /** The timeout of a client's requests to a bookie; whole seconds, at least 1 s, 2 s by default. */
        public Builder readTimeout(Duration timeout) {
            readTimeout = timeout;
            return this;
        }

        /** Changes the configuration of each bookie. */
        public Builder bookieSettings(Consumer<ServerConfiguration> change) {
            bookieSettings = change;
            return this;
        }

        /**
         * Starts the metadata store and the bookies. If one fails to start, the others are stopped.
         *
         * @throws LogUnavailable if the metadata store cannot be reached within the timeout, the data directory is in
         *     use, or a bookie does not start
         * @throws IllegalArgumentException if the metadata belongs to bookies whose data is not in the data directory;
         *     nothing is written in this case
         * @throws IllegalStateException if a shaded Pulsar client comes first on the class path
         */
        public EmbeddedBookKeeper start() throws LogUnavailable {
            require(bookies >= 1 && bookies <= 16, "bookies must be 1 to 16, not " + bookies);
            require(connectTimeout.toMillis() >= 100, "connectTimeout must be at least 100 ms, not " + connectTimeout);
            require(readTimeout.toSeconds() >= 1, "readTimeout must be at least 1 s, not " + readTimeout);
            PulsarClasses.requireUnshaded();
            DataDirectory data = directory == null ? DataDirectory.temporary() : DataDirectory.persistent(directory);
            MetadataStoreExtended store = null;
            try {
                String url = metadataUrl == null ? privateMetadataUrl(data) : metadataUrl;
                store = EmbeddedMetadata.connect(url, connectTimeout);
                EmbeddedMetadata.initialize(store, url, data.path("cluster"));
                EmbeddedBookKeeper started = new EmbeddedBookKeeper(data, store, readTimeout);
                started.startBookies(bookies, bookieSettings);
                return started;
            } catch (Exception e) {
                if (store != null) {
                    Stages.closeQuietly(store);
                }
                Stages.closeQuietly(data);
                if (e instanceof IllegalArgumentException invalid) {
                    throw invalid;
                }
                throw e instanceof LogUnavailable unavailable
                        ? unavailable
                        : new LogUnavailable("cannot start the embedded bookies: " + e, e);
            }
        }

        private String privateMetadataUrl(DataDirectory data) {
            return directory == null
                    ? "memory:" + UUID.randomUUID()
                    : "rocksdb://" + data.path("metadata").toAbsolutePath();
        }

        private static void require(boolean condition, String message) {
            if (!condition) {
                throw new IllegalArgumentException(message);
            }
        }
    }

    private void startBookies(int count, Consumer<ServerConfiguration> change) throws LogUnavailable {
        try {
            for (int i = 0; i < count; i++) {
                EmbeddedBookie bookie = new EmbeddedBookie(i, data.path("bookie-" + i), store, change);
                bookies.add(bookie);
                bookie.start();
            }
        } catch (LogUnavailable e) {
            stopAllBookies();
            throw e;
        }
    }

    /** The number of bookies, including stopped ones. */
    public int bookies() {
        return bookies.size();
    }

    /**
     * Does nothing if the bookie is already stopped.
     *
     * @param index from 0
     */
    public void stopBookie(int index) {
        bookies.get(index).stop();
    }

    /**
     * Starts a bookie on its previous port. Does nothing if it is running.
     *
     * @param index from 0
     */
    public void startBookie(int index) throws LogUnavailable {
        bookies.get(index).start();
    }

    /** Stops all bookies in parallel. */
    public void stopAllBookies() {
        ExecutorService pool = Executors.newFixedThreadPool(Math.max(1, bookies.size()));
        try {
            bookies.stream()
                    .map(bookie -> CompletableFuture.runAsync(bookie::stop, pool))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            pool.shutdown();
        }
    }

    public void startAllBookies() throws LogUnavailable {
        for (EmbeddedBookie bookie : bookies) {
            bookie.start();
        }
    }

    /** A client with wire protocol v2 and no throttling, like a broker's. {@link #close()} closes it. */
    public BookKeeper newClient() throws LogUnavailable {
        return newClient(conf -> {});
    }

    BookKeeper newClient(Consumer<ClientConfiguration> change) throws LogUnavailable {
        ClientConfiguration conf = MetadataConnection.use(store, new ClientConfiguration());
        conf.setUseV2WireProtocol(true);
        conf.setThrottleValue(0);
        conf.setReadEntryTimeout((int) readTimeout.toSeconds());
        conf.setAddEntryTimeout((int) readTimeout.toSeconds());
        conf.setNumIOThreads(2);
        conf.setNumWorkerThreads(2);
        change.accept(conf);
        try {
            BookKeeper client = new BookKeeper(conf);
            clients.add(client);
            return client;
        } catch (Exception e) {
            throw new LogUnavailable("cannot create a BookKeeper client: " + e, e);
        }
    }

    /**
     * A managed ledger factory without a cache. Each factory is a separate owner: two factories fence each other's
     * logs. {@link #close()} closes it.
     */
    public ManagedLedgerFactoryImpl newManagedLedgerFactory(BookKeeper client) throws LogUnavailable {
        ManagedLedgerFactoryConfig conf = new ManagedLedgerFactoryConfig();
        conf.setMaxCacheSize(0);
        conf.setNumManagedLedgerSchedulerThreads(2);
        try {
            ManagedLedgerFactoryImpl factory = new ManagedLedgerFactoryImpl(store, client, conf);
            factories.add(factory);
            return factory;
        } catch (Exception e) {
            throw new LogUnavailable("cannot create a managed ledger factory: " + e, e);
        }
    }

    /** The shared metadata store. {@link #close()} closes it. */
    public MetadataStoreExtended metadataStore() {
        return store;
    }

    /**
     * A managed ledger configuration for these bookies. Each entry has two copies if there are at least two bookies.
     *
     * @param maxEntriesPerLedger number of entries after which a log rolls over to a new ledger
     */
    public ManagedLedgerConfig config(int maxEntriesPerLedger) {
        int copies = Math.min(2, bookies.size());
        ManagedLedgerConfig config = new ManagedLedgerConfig();
        config.setEnsembleSize(copies).setWriteQuorumSize(copies).setAckQuorumSize(copies);
        config.setMetadataEnsembleSize(copies)
                .setMetadataWriteQuorumSize(copies)
                .setMetadataAckQuorumSize(copies);
        config.setDigestType(DigestType.CRC32C);
        config.setPassword("");
        config.setMaxEntriesPerLedger(maxEntriesPerLedger);
        config.setMinimumRolloverTime(0, TimeUnit.MILLISECONDS);
        config.setThrottleMarkDelete(0);
        return config;
    }

    /**
     * Closes everything that was started or created, and deletes a temporary data directory. Can be called more than
     * once.
     */
    @Override
    public void close() {
        factories.forEach(
                factory -> Stages.closeQuietly(() -> factory.shutdownAsync().get(1, TimeUnit.SECONDS)));
        factories.clear();
        clients.forEach(Stages::closeQuietly);
        clients.clear();
        Stages.closeQuietly(this::stopAllBookies);
        Stages.closeQuietly(store);
        Stages.closeQuietly(data);
    }
}
