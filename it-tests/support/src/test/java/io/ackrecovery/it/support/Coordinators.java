package io.ackrecovery.it.support;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerFactoryImpl;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.TransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionLogImpl;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStoreProvider;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;

/** The transaction coordinators of a broker, used without a client. Blocking; every call has a timeout. */
public final class Coordinators {

    private final PulsarService broker;
    private final TransactionMetadataStoreService service;

    private Coordinators(PulsarService broker, TransactionMetadataStoreService service) {
        this.broker = broker;
        this.service = service;
    }

    /** With the provider that the broker is configured to use. */
    public static Coordinators of(PulsarService broker) {
        return new Coordinators(broker, broker.getTransactionMetadataStoreService());
    }

    /** With Pulsar's own provider, in the same broker. Must not load a coordinator that the broker has loaded. */
    public static Coordinators stock(PulsarService broker) {
        return new Coordinators(
                broker,
                new TransactionMetadataStoreService(
                        new MLTransactionMetadataStoreProvider(),
                        broker,
                        broker.getTransactionBufferClient(),
                        broker.getTransactionTimer()));
    }

    public static String log(long id) {
        return MLTransactionLogImpl.getMLTransactionLogName(TransactionCoordinatorID.get(id))
                .getPersistenceNamingEncoding();
    }

    /** Writes a new log with ledgers of this size. The coordinator must not be loaded. */
    public static void write(PulsarService broker, long id, int entriesPerLedger, Stream<byte[]> entries)
            throws Exception {
        ManagedLedger log = SubscriptionLogs.open(
                broker,
                MLTransactionLogImpl.getMLTransactionLogName(TransactionCoordinatorID.get(id)),
                MLTransactionLogImpl.TRANSACTION_SUBSCRIPTION_NAME,
                entriesPerLedger);
        SubscriptionLogs.addAll(log, entries);
        log.close();
    }

    /** What a client does first. Completes when the coordinator is loaded. */
    public CompletableFuture<Void> connect(long id) {
        return service.handleTcClientConnect(TransactionCoordinatorID.get(id));
    }

    public void load(long id) throws Exception {
        get(connect(id));
    }

    /** Connects until the coordinator is loaded, as clients do. */
    public void loadEventually(long id) {
        Pause.until(() -> connect(id)
                .handle((connected, failure) -> service.getStores().containsKey(TransactionCoordinatorID.get(id)))
                .get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS));
    }

    /** Begins a transaction that times out after an hour. */
    public TxnID begin(long id) throws Exception {
        return begin(id, 3_600_000);
    }

    public TxnID begin(long id, long timeoutMillis) throws Exception {
        return get(service.newTransaction(TransactionCoordinatorID.get(id), timeoutMillis, null));
    }

    public void beginMany(long id, int count) throws Exception {
        for (int i = 0; i < count; i++) {
            begin(id);
        }
    }

    /** Commits a transaction in the coordinator's log. It must have no partitions. */
    public void commit(TxnID transaction) throws Exception {
        update(transaction, TxnStatus.OPEN, TxnStatus.COMMITTING);
        update(transaction, TxnStatus.COMMITTING, TxnStatus.COMMITTED);
    }

    public void update(TxnID transaction, TxnStatus from, TxnStatus to) throws Exception {
        get(service.updateTxnStatus(transaction, to, from, false));
    }

    /** The numbers of the transactions that have not ended. */
    public List<Long> unfinished(long id) {
        TransactionMetadataStore store = service.getStores().get(TransactionCoordinatorID.get(id));
        return store.getSlowTransactions(0).stream()
                .map(transaction -> transaction.id().getLeastSigBits())
                .toList();
    }

    public TxnStatus status(TxnID transaction) throws Exception {
        return get(service.getTxnMeta(transaction)).status();
    }

    /** Spares a test the half minute for which the guard {@code given-up-end} waits, if the loaded coordinator has it. */
    public void shortenPatience(long id, Duration patience) throws ReflectiveOperationException {
        Object log = Interception.field(
                MLTransactionMetadataStore.class,
                "transactionLog",
                service.getStores().get(TransactionCoordinatorID.get(id)));
        if (log.getClass() != MLTransactionLogImpl.class
                && Interception.field(log.getClass(), "givenUp", log) instanceof Optional<?> guard
                && guard.isPresent()) {
            Interception.setField(guard.get().getClass(), "patience", guard.get(), patience);
        }
    }

    /** The ledgers of a coordinator that is loaded. */
    public List<Long> ledgers(long id) {
        return List.copyOf(managedLedger(id).getLedgersInfo().keySet());
    }

    /** Begins a new ledger in the log of a loaded coordinator, as when the current one is full. */
    public void rollOver(long id) {
        ManagedLedgerImpl log = (ManagedLedgerImpl) managedLedger(id);
        long current = log.getLedgersInfo().lastKey();
        int maxEntries = log.getConfig().getMaxEntriesPerLedger();
        log.getConfig().setMaxEntriesPerLedger(1).setMinimumRolloverTime(0, TimeUnit.SECONDS);
        log.rollCurrentLedgerIfFull();
        Pause.until(() -> log.getLedgersInfo().lastKey() > current);
        log.getConfig().setMaxEntriesPerLedger(maxEntries);
    }

    /** The open log; null if it is closed. */
    public ManagedLedger managedLedger(long id) {
        ManagedLedgerFactoryImpl factory = (ManagedLedgerFactoryImpl) broker.getDefaultManagedLedgerFactory();
        return factory.getManagedLedgers().get(log(id));
    }

    /** Unloads a coordinator, and waits until its log is closed. */
    public void unload(long id) throws Exception {
        // Refused for an instant after the coordinator was loaded.
        Pause.until(() -> !service.removeTransactionMetadataStore(TransactionCoordinatorID.get(id))
                .isCompletedExceptionally());
        Pause.until(() -> managedLedger(id) == null);
    }

    private static <T> T get(CompletableFuture<T> answer) throws Exception {
        try {
            return answer.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException failed) {
            throw failed.getCause() instanceof Exception cause ? cause : failed;
        }
    }
}
