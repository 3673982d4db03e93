package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** An attempt to open a log times out, others follow, and then the first goes on. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class LateOpenIT {

    private static final int LOOKUP_OF_CHECK = 1;
    private static final int LOOKUP_OF_MANAGED_LEDGER = 2;
    private static final CompletableFuture<Void> ANSWERED = CompletableFuture.completedFuture(null);

    @AutoClose
    private static RunningBroker broker;

    private static Coordinators coordinators;

    private final CompletableFuture<Void> slowLookup = new CompletableFuture<>();

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            conf.getProperties().put("ackRecoveryStoreOpenTimeout", "1s");
            // After this time, the factory starts a second managed ledger beside one that is still opening.
            conf.setManagedLedgerMetadataOperationsTimeoutSeconds(2);
        });
        coordinators = Coordinators.of(broker.broker());
    }

    @Test
    void theLogThatIsInUseStaysOpen() throws Exception {
        long id = 711;
        loadAtSecondAttempt(id);
        var log = coordinators.managedLedger(id);

        slowLookup.complete(null);
        coordinators.beginMany(id, 100);

        assertThat(coordinators.managedLedger(id)).isSameAs(log);
    }

    /** That would fence the next owner. */
    @Test
    void aLogIsNotOpenedAfterItsUnload() throws Exception {
        long id = 712;
        loadAtSecondAttempt(id);
        TxnID last = coordinators.begin(id);
        coordinators.commit(last);
        coordinators.unload(id);
        long ledgers = broker.tap().createdForEntries(Coordinators.log(id));

        slowLookup.complete(null);
        // Takes longer than the rest of the late attempt.
        writeAndUnload(713);

        assertThat(broker.tap().createdForEntries(Coordinators.log(id))).isEqualTo(ledgers);
        coordinators.load(id);
        assertThat(coordinators.begin(id).getLeastSigBits()).isGreaterThan(last.getLeastSigBits());
    }

    @Test
    void aManagedLedgerThatOpensSlowlyRewindsNoTransactionNumbers() throws Exception {
        long id = 714;
        AtomicInteger lookups = holdLookup(writeAndUnload(id), LOOKUP_OF_MANAGED_LEDGER);
        CompletableFuture<Void> loaded = coordinators.connect(id);
        // Until further attempts have loaded the coordinator, or have failed several times.
        Pause.until(() -> loaded.isDone() || lookups.get() > 6);
        List<TxnID> begun = new ArrayList<>();
        if (loaded.isDone()) {
            begun.add(coordinators.begin(id));
        }

        slowLookup.complete(null);
        coordinators.loadEventually(id);
        for (int i = 0; i < 100; i++) {
            begun.add(coordinators.begin(id));
        }

        assertThat(begun).doesNotHaveDuplicates();
    }

    private void loadAtSecondAttempt(long id) throws Exception {
        holdLookup(writeAndUnload(id), LOOKUP_OF_CHECK);
        coordinators.loadEventually(id);
    }

    /** Returns the only ledger of the log. */
    private static long writeAndUnload(long id) throws Exception {
        coordinators.loadEventually(id);
        coordinators.begin(id);
        long ledger = coordinators.ledgers(id).get(0);
        coordinators.unload(id);
        return ledger;
    }

    /** Returns the count of all lookups of the ledger. */
    private AtomicInteger holdLookup(long slow, int number) {
        AtomicInteger lookups = new AtomicInteger();
        broker.tap()
                .gate(
                        ledger -> ANSWERED,
                        ledger -> ledger == slow && lookups.incrementAndGet() == number ? slowLookup : ANSWERED);
        return lookups;
    }
}
