package io.ackrecovery.log.internal.loss;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.lang.reflect.Field;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.meta.MetadataClientDriver;
import org.apache.bookkeeper.meta.zk.ZKMetadataDriverBase;
import org.apache.bookkeeper.net.BookieId;
import org.apache.bookkeeper.util.StringUtils;
import org.apache.pulsar.metadata.api.GetResult;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreException;
import org.apache.pulsar.metadata.api.Stat;
import org.apache.pulsar.metadata.bookkeeper.AbstractMetadataDriver;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooKeeper;

/**
 * Reads when cookies and ledgers were written, which BookKeeper's API does not show. It uses the connection of the
 * client's metadata driver, because BookKeeper's store need not be that of the brokers. Stages fail or hang with that
 * store.
 */
public final class BookKeeperMetadata {

    private static final Optional<Field> PULSAR_STORE =
            find(AbstractMetadataDriver.class, "store", MetadataStore.class);
    private static final Optional<Field> PULSAR_ROOT =
            find(AbstractMetadataDriver.class, "ledgersRootPath", String.class);
    private static final Optional<Field> ZOOKEEPER_ROOT =
            find(ZKMetadataDriverBase.class, "ledgersRootPath", String.class);

    private static final String PULSAR_DRIVER = AbstractMetadataDriver.METADATA_STORE_SCHEME + ":";

    /**
     * When a key was written, in milliseconds since 1970. The times are 0 with etcd, which records none.
     *
     * @param wasOverwritten whether it has changed since its creation
     */
    public record Written(long created, long modified, boolean wasOverwritten) {

        /** From a driver that this class cannot read. */
        static final Written UNKNOWN = new Written(0, 0, false);
    }

    /** Takes a path below the root of the ledgers. */
    private final Function<String, CompletableFuture<Optional<Written>>> read;

    private BookKeeperMetadata(Function<String, CompletableFuture<Optional<Written>>> read) {
        this.read = read;
    }

    public static BookKeeperMetadata of(BookKeeper client) {
        return of(client.getMetadataClientDriver());
    }

    static BookKeeperMetadata of(MetadataClientDriver driver) {
        if (driver instanceof AbstractMetadataDriver && PULSAR_STORE.isPresent() && PULSAR_ROOT.isPresent()) {
            MetadataStore store = (MetadataStore) value(PULSAR_STORE.get(), driver);
            String root = (String) value(PULSAR_ROOT.get(), driver);
            return new BookKeeperMetadata(path -> inStore(store, root + path));
        }
        if (driver instanceof ZKMetadataDriverBase zooKeeper && ZOOKEEPER_ROOT.isPresent()) {
            String root = (String) value(ZOOKEEPER_ROOT.get(), driver);
            return new BookKeeperMetadata(path -> inZooKeeper(zooKeeper.getZk(), root + path));
        }
        return new BookKeeperMetadata(path -> completedFuture(Optional.of(Written.UNKNOWN)));
    }

    /** Whether the times are known to a client with this {@code metadataServiceUri}. Connects to nothing. */
    public static boolean showsTimes(String serviceUri) {
        String uri = serviceUri.strip().toLowerCase(Locale.ROOT);
        return uri.startsWith(PULSAR_DRIVER)
                ? !uri.startsWith(PULSAR_DRIVER + "etcd:") && PULSAR_STORE.isPresent() && PULSAR_ROOT.isPresent()
                : (uri.startsWith("zk:") || uri.startsWith("zk+")) && ZOOKEEPER_ROOT.isPresent();
    }

    /** Empty if the bookie has no cookie. */
    public CompletableFuture<Optional<Written>> cookie(BookieId bookie) {
        return read.apply("/cookies/" + bookie);
    }

    /** Empty if the ledger does not exist, or if the layout is not the hierarchical one. */
    public CompletableFuture<Optional<Written>> ledger(long id) {
        return read.apply(StringUtils.getHybridHierarchicalLedgerPath(id));
    }

    private static CompletableFuture<Optional<Written>> inStore(MetadataStore store, String path) {
        return store.get(path).thenApply(found -> found.map(GetResult::getStat).map(BookKeeperMetadata::written));
    }

    private static Written written(Stat stat) {
        return new Written(stat.getCreationTimestamp(), stat.getModificationTimestamp(), !stat.isFirstVersion());
    }

    private static CompletableFuture<Optional<Written>> inZooKeeper(ZooKeeper zooKeeper, String path) {
        CompletableFuture<Optional<Written>> found = new CompletableFuture<>();
        zooKeeper.exists(
                path,
                false,
                (code, same, context, stat) -> {
                    if (code == Code.OK.intValue()) {
                        found.complete(
                                Optional.of(new Written(stat.getCtime(), stat.getMtime(), stat.getVersion() > 0)));
                    } else if (code == Code.NONODE.intValue()) {
                        found.complete(Optional.empty());
                    } else {
                        found.completeExceptionally(
                                new MetadataStoreException("cannot read " + path + " in ZooKeeper: " + Code.get(code)));
                    }
                },
                null);
        return found;
    }

    private static Optional<Field> find(Class<?> driver, String name, Class<?> type) {
        try {
            return Optional.of(driver.getDeclaredField(name))
                    .filter(field -> type.isAssignableFrom(field.getType()) && field.trySetAccessible());
        } catch (NoSuchFieldException otherVersion) {
            return Optional.empty();
        }
    }

    private static Object value(Field field, MetadataClientDriver driver) {
        try {
            return field.get(driver);
        } catch (IllegalAccessException impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
