package io.ackrecovery.lines.coordinators;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedLedgerConfig;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** With batched writes, a cursor forgets that the first record of a transaction was deleted, but not its last. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class BatchedCoordinatorIT {

    private static final int TRANSACTIONS = 20;

    @AutoClose
    private static RunningBroker broker;

    private static Coordinators coordinators;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            conf.setTransactionLogBatchedWriteEnabled(true);
            conf.setTransactionLogBatchedWriteMaxDelayInMillis(20);
            conf.setManagedLedgerDefaultMarkDeleteRateLimit(0);
        });
        coordinators = Coordinators.of(broker.broker());
    }

    @Test
    void committedTransactionsStayEndedAfterUnloads() throws Exception {
        long id = 701;
        List<Long> open = commitEverySecond(id);
        for (int round = 0; round < 2; round++) {
            coordinators.unload(id);
            coordinators.loadEventually(id);
            assertThat(coordinators.unfinished(id)).isEqualTo(open);
        }
    }

    /** As after a kill, the cursor is recovered from its ledger, which holds a limited number of batches. */
    @Test
    void committedTransactionsStayEndedIfTheLogWasNotClosed() throws Exception {
        long id = 702;
        coordinators.load(id);
        ManagedLedgerImpl log = (ManagedLedgerImpl) coordinators.managedLedger(id);
        Interception.setField(ManagedLedgerConfig.class, "maxBatchDeletedIndexToPersist", log.getConfig(), 0);
        List<Long> open = commitEverySecond(id);
        log.setFenced();
        coordinators.unload(id);
        coordinators.loadEventually(id);
        assertThat(coordinators.unfinished(id)).isEqualTo(open);
    }

    @Test
    void anOutageOfDeletedEntriesOpensNothing() throws Exception {
        long id = 703;
        List<Long> open = commitEverySecond(id);
        broker.tap().failReads(coordinators.ledgers(id).get(1), 25);
        coordinators.unload(id);
        coordinators.loadEventually(id);
        assertThat(coordinators.unfinished(id)).isEqualTo(open);
    }

    @Test
    void aLossOfDeletedEntriesDoesNotStopTheCoordinator() throws Exception {
        long id = 704;
        List<Long> open = commitEverySecond(id);
        long lost = coordinators.ledgers(id).get(1);
        coordinators.unload(id);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        coordinators.loadEventually(id);
        assertThat(coordinators.unfinished(id)).containsAll(open).doesNotContain(TRANSACTIONS - 1L);
    }

    /** Begins the transactions at once. Returns those that stay open. */
    private static List<Long> commitEverySecond(long id) throws Exception {
        coordinators.load(id);
        List<CompletableFuture<TxnID>> begun = Stream.generate(() -> broker.broker()
                        .getTransactionMetadataStoreService()
                        .newTransaction(
                                TransactionCoordinatorID.get(id),
                                Duration.ofHours(1).toMillis(),
                                null))
                .limit(TRANSACTIONS)
                .toList();
        assertThat(CompletableFuture.allOf(begun.toArray(CompletableFuture[]::new)))
                .succeedsWithin(Pause.TIMEOUT);
        for (int i = 1; i < TRANSACTIONS; i += 2) {
            coordinators.commit(begun.get(i).get());
        }
        assertThat(coordinators.unfinished(id)).hasSize(TRANSACTIONS / 2);
        return coordinators.unfinished(id);
    }
}
