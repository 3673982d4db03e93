package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** The first attempt to open a log times out, the second succeeds, and then the first goes on. */
@Tag("long")
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class LateOpenIT {

    private static final CompletableFuture<Void> ANSWERED = CompletableFuture.completedFuture(null);

    @AutoClose
    private static RunningBroker broker;

    private static Coordinators coordinators;

    private final CompletableFuture<Void> firstLookup = new CompletableFuture<>();

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> conf.getProperties().put("ackRecoveryStoreOpenTimeout", "2s"));
        coordinators = Coordinators.of(broker.broker());
    }

    @Test
    void theLogThatIsInUseStaysOpen() throws Exception {
        long id = 711;
        loadAtSecondAttempt(id);
        var log = coordinators.managedLedger(id);

        firstLookup.complete(null);
        coordinators.beginMany(id, 100);

        assertThat(coordinators.managedLedger(id)).isSameAs(log);
    }

    /** A log that stayed open would not tell the next coordinator which numbers were assigned. */
    @Test
    void aLogThatOpensAfterTheUnloadIsClosed() throws Exception {
        long id = 712;
        loadAtSecondAttempt(id);
        TxnID last = coordinators.begin(id);
        coordinators.commit(last);
        coordinators.unload(id);
        long ledgers = broker.tap().createdForEntries(Coordinators.log(id));

        firstLookup.complete(null);
        Pause.until(() -> broker.tap().createdForEntries(Coordinators.log(id)) > ledgers);
        coordinators.loadEventually(id);

        assertThat(coordinators.begin(id).getLeastSigBits()).isGreaterThan(last.getLeastSigBits());
    }

    private void loadAtSecondAttempt(long id) throws Exception {
        coordinators.load(id);
        coordinators.begin(id);
        long last = coordinators.ledgers(id).get(0);
        coordinators.unload(id);
        AtomicBoolean asked = new AtomicBoolean();
        broker.tap()
                .gate(ledger -> ANSWERED, ledger -> ledger == last && !asked.getAndSet(true) ? firstLookup : ANSWERED);
        coordinators.loadEventually(id);
    }
}
