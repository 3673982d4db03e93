package io.ackrecovery.lines.skips;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import java.util.Collections;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Bookies collect a deleted ledger, possibly before the operator has decided. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class CollectedLedgerIT {
    @Test
    void theSkipOfALastLedgerLeavesADoubtAfterTheBookiesHaveCollectedIt() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            Coordinators coordinators = Coordinators.of(broker.broker());
            TxnID open = coordinators.begin(0);
            coordinators.unload(0);
            coordinators.loadEventually(0);
            TxnID last = coordinators.begin(0);
            long lost = Collections.max(coordinators.ledgers(0));
            coordinators.unload(0);
            broker.broker().getBookKeeperClient().deleteLedger(lost);
            coordinators.connect(0);
            RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
            recovery.await("stopped");
            cluster.collectGarbage();
            recovery.skip();
            coordinators.loadEventually(0);
            assertThat(recovery.awaitRecovered().get("inDoubt").toString()).contains(open.toString());
            assertThat(coordinators.begin(0).getLeastSigBits()).isGreaterThan(last.getLeastSigBits());
        }
    }
}
