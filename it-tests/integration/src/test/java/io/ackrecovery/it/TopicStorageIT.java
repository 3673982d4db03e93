package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TopicWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.io.FileNotFoundException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.client.LedgerHandle;
import org.apache.bookkeeper.client.api.ReadHandle;
import org.apache.bookkeeper.mledger.LedgerOffloader;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.NullLedgerOffloader;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.OffloadPoliciesImpl;
import org.apache.pulsar.common.policies.data.OffloadedReadPriority;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A replay reads from where the broker would read, and not too much at once. */
@Tag("long")
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class TopicStorageIT {

    private static final Duration ANSWER = Duration.ofSeconds(20);
    private static final TxnID OPEN = new TxnID(7, 1);

    /** How many entries each read from tiered storage has requested. */
    private static final Queue<Long> offloadedReads = new ConcurrentLinkedQueue<>();

    private static final Map<Long, LedgerHandle> offloaded = new ConcurrentHashMap<>();
    private static final OffloadPoliciesImpl policies = new OffloadPoliciesImpl();

    @AutoClose
    private static RunningBroker broker;

    private final String topic = "persistent://public/default/storage-" + UUID.randomUUID();

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(
                BrokerCluster.OURS, conf -> conf.getProperties().setProperty("ackRecoveryStoreMaxBatchEntries", "5"));
        Interception.setField(
                PulsarService.class,
                "defaultOffloader",
                broker.broker(),
                proxy(LedgerOffloader.class, (self, method, arguments) -> switch (method.getName()) {
                    case "isAppendable" -> true;
                    case "getOffloadDriverName" -> "test";
                    case "getOffloadPolicies" -> policies;
                    case "offload" -> CompletableFuture.completedFuture(null);
                    case "readOffloaded" -> readOffloaded((Long) arguments[0]);
                    default -> Interception.proceed(NullLedgerOffloader.INSTANCE, method, arguments);
                }));
    }

    @BeforeEach
    void reset() {
        offloadedReads.clear();
        policies.setManagedLedgerOffloadedReadPriority(OffloadedReadPriority.TIERED_STORAGE_FIRST);
    }

    @Test
    void readsTieredStorageFirstByDefault() throws Exception {
        broker.tap().failReads(offload(write(10)), Integer.MAX_VALUE);
        assertRecovers();
    }

    @Test
    void readsTheBookiesIfTheyHavePriority() throws Exception {
        policies.setManagedLedgerOffloadedReadPriority(OffloadedReadPriority.BOOKKEEPER_FIRST);
        offload(write(10));
        assertRecovers();
        assertThat(offloadedReads).isEmpty();
    }

    @Test
    void readsTheBookiesIfTheOffloadedCopyIsLost() throws Exception {
        offloaded.remove(offload(write(10)));
        assertRecovers();
    }

    @Test
    void readsLargeMessagesOneByOneAfterASmallOne() throws Exception {
        broker.broker().getBookKeeperClient().deleteLedger(offload(write(400_000)));
        assertRecovers();
        assertThat(offloadedReads).containsOnly(1L);
    }

    /** One small message of an open transaction, then more than a ledger of others. Returns the first ledger. */
    private long write(int bytes) throws Exception {
        broker.client().subscribe(topic).close();
        assertThat(new TopicWriter(broker.loaded(topic)).send(OPEN)).succeedsWithin(ANSWER);
        for (int i = 0; i < BrokerCluster.ENTRIES_PER_LEDGER; i++) {
            broker.loaded(topic).getManagedLedger().addEntry(message(bytes));
        }
        return broker.ledgersOf(topic).get(0);
    }

    private static byte[] message(int bytes) {
        ByteBuf message = TopicWriter.message(null, bytes);
        try {
            return ByteBufUtil.getBytes(message);
        } finally {
            message.release();
        }
    }

    /** Another ledger stands in for tiered storage. */
    private long offload(long ledger) throws Exception {
        ManagedLedger log = broker.loaded(topic).getManagedLedger();
        BookKeeper client = broker.broker().getBookKeeperClient();
        LedgerHandle copy = client.createLedger(1, 1, BookKeeper.DigestType.CRC32C, new byte[0]);
        LedgerHandle original = client.openLedger(ledger, BookKeeper.DigestType.CRC32C, new byte[0]);
        for (var entry : Collections.list(original.readEntries(0, original.getLastAddConfirmed()))) {
            copy.addEntry(entry.getEntry());
        }
        original.close();
        offloaded.put(ledger, copy);
        log.offloadPrefix(log.getLastConfirmedEntry());
        return ledger;
    }

    private static CompletableFuture<ReadHandle> readOffloaded(long ledger) {
        if (!offloaded.containsKey(ledger)) {
            return CompletableFuture.failedFuture(new FileNotFoundException("ledger " + ledger));
        }
        return CompletableFuture.completedFuture(proxy(ReadHandle.class, (self, method, arguments) -> {
            if (method.getName().equals("readAsync")) {
                offloadedReads.add((Long) arguments[1] - (Long) arguments[0] + 1);
            }
            return switch (method.getName()) {
                case "getId" -> ledger;
                case "closeAsync" -> CompletableFuture.completedFuture(null);
                default -> Interception.proceed(offloaded.get(ledger), method, arguments);
            };
        }));
    }

    private void assertRecovers() throws Exception {
        broker.unload(topic);
        var loaded = (PersistentTopic)
                broker.broker().getBrokerService().getOrCreateTopic(topic).get(ANSWER.toSeconds(), TimeUnit.SECONDS);
        assertThat(loaded.getTransactionBuffer().checkIfTBRecoverCompletely()).succeedsWithin(ANSWER);
        assertThat(loaded.getTransactionBuffer().getOngoingTxnCount()).isOne();
    }

    private static <T> T proxy(Class<T> type, Interception.Around calls) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, calls::call));
    }
}
