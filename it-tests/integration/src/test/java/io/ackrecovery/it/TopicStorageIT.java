package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TopicWriter;
import io.ackrecovery.log.bookkeeper.MemoryOffloader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.OffloadedReadPriority;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A replay reads from where the broker would read. */
@Tag("long")
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class TopicStorageIT {

    private static final Duration ANSWER = Duration.ofSeconds(20);
    private static final TxnID OPEN = new TxnID(7, 1);

    @AutoClose
    private static RunningBroker broker;

    private final MemoryOffloader offloader = new MemoryOffloader();
    private final String topic = "persistent://public/default/storage-" + UUID.randomUUID();

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(
                BrokerCluster.OURS, conf -> conf.getProperties().setProperty("ackRecoveryStoreMaxBatchEntries", "5"));
    }

    @BeforeEach
    void useTheOffloader() throws Exception {
        Interception.setField(PulsarService.class, "defaultOffloader", broker.broker(), offloader);
    }

    @Test
    void readsTieredStorageFirstByDefault() throws Exception {
        broker.tap().failReads(offload(write(10)), Integer.MAX_VALUE);
        assertRecovers();
    }

    @Test
    void readsTheBookiesIfTheyHavePriority() throws Exception {
        offloader.getOffloadPolicies().setManagedLedgerOffloadedReadPriority(OffloadedReadPriority.BOOKKEEPER_FIRST);
        offload(write(10));
        assertRecovers();
        assertThat(offloader.entriesPerCall()).isEmpty();
    }

    @Test
    void readsTheBookiesIfTheOffloadedCopyIsLost() throws Exception {
        offload(write(10));
        offloader.close();
        assertRecovers();
    }

    @Test
    void callsTheOffloaderAsAStockBrokerDespiteSmallBatches() throws Exception {
        broker.broker().getBookKeeperClient().deleteLedger(offload(write(400_000)));
        assertRecovers();
        assertThat(offloader.entriesPerCall()).containsExactly((long) BrokerCluster.ENTRIES_PER_LEDGER);
    }

    @Test
    void aLoadWithANewEndpointDoesNotWaitForTheCallToTheOldOne() throws Exception {
        offload(write(10));
        broker.unload(topic);
        CompletableFuture<Void> hang = new CompletableFuture<>();
        offloader.answerAfter(hang);
        try {
            assertThat(broker.broker().getBrokerService().getOrCreateTopic(topic))
                    .succeedsWithin(ANSWER);
            Pause.until(() -> !offloader.entriesPerCall().isEmpty());

            MemoryOffloader corrected =
                    offloader.with(settings -> settings.setManagedLedgerOffloadServiceEndpoint("new"));
            Interception.setField(PulsarService.class, "defaultOffloader", broker.broker(), corrected);

            assertRecovers();
        } finally {
            hang.complete(null);
        }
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

    private long offload(long ledger) throws Exception {
        ManagedLedger log = broker.loaded(topic).getManagedLedger();
        log.offloadPrefix(log.getLastConfirmedEntry());
        return ledger;
    }

    private void assertRecovers() throws Exception {
        broker.unload(topic);
        var loaded = (PersistentTopic)
                broker.broker().getBrokerService().getOrCreateTopic(topic).get(ANSWER.toSeconds(), TimeUnit.SECONDS);
        assertThat(loaded.getTransactionBuffer().checkIfTBRecoverCompletely()).succeedsWithin(ANSWER);
        assertThat(loaded.getTransactionBuffer().getOngoingTxnCount()).isOne();
    }
}
