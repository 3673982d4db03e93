package io.ackrecovery.lines.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.LostLedger;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Failures before the first step of a recovery, and after its last, get no all-clear. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class FailuresAroundReplayIT {

    private static final String TOPIC = LostLedger.HEALTHY;

    @Test
    void aWrongPasswordIsAFinding() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster()) {
            try (RunningBroker first = cluster.run(BrokerCluster.OURS)) {
                LostLedger.writeHealthy(first);
            }
            try (RunningBroker broker = cluster.runWithoutClient(BrokerCluster.OURS, conf -> {
                BrokerCluster.serveApi(conf);
                conf.setManagedLedgerPassword("another");
            })) {
                broker.broker().getAdminClient().topics().getStatsAsync(TOPIC);

                assertThat(new DiagnosisResource(broker)
                                .ofCluster("load_failing", "access is refused", "managedLedgerPassword")
                                .toString())
                        .doesNotContain("repair --bookies");
            }
        }
    }

    @Test
    void aLogWhoseOwnerIsLockedIsNotListedAsRecovered() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.serveApi(conf);
                    LostLedger.configure(conf);
                })) {
            LostLedger.writeHealthy(broker);
            SnapshotNamespace.load(broker, TOPIC);
            long ledger = broker.ledgersOf(TOPIC).get(0);
            broker.unload(TOPIC);
            broker.tap().failReads(ledger, Integer.MAX_VALUE);
            broker.broker().getAdminClient().topics().getSubscriptions(TOPIC);
            RecoveryResource recovery =
                    new RecoveryResource(broker, "public/default/persistent/healthy__transaction_buffer");
            recovery.await("backing_off");

            synchronized (broker.loaded(TOPIC).getTransactionBuffer()) {
                broker.tap().failReads(ledger, 0);
                new DiagnosisResource(broker).ofTopic(TOPIC, "recovering", "waits for Pulsar", "thread dump");
                assertThat(recovery.get().get("phase").asText()).isEqualTo("recovering");
            }
            recovery.awaitRecovered();
        }
    }
}
