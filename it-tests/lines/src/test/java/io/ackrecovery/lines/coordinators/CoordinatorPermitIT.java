package io.ackrecovery.lines.coordinators;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.TransactionMetadataStoreService;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.junit.jupiter.api.Test;

/** The broker's only permit is held by a log that needs minutes on its slow bookie. */
class CoordinatorPermitIT {
    private static final String TOPIC = "persistent://public/default/slow";
    private static final int RECORDS = 8_000;
    private static final int READS_PER_SECOND = 40;

    private static final int ENTRIES_PER_LEDGER = 100;

    @Test
    void aCoordinatorDoesNotWaitForThePermitOfAQueuedLog() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.serveApi(conf);
                    conf.getProperties().setProperty("ackRecoverySupervisorMaxPermits", "1");
                    conf.getProperties().setProperty("ackRecoverySupervisorStalledAfter", "1m");
                    // A slow bookie keeps answering only if it is read entry by entry.
                    conf.getProperties().setProperty("ackRecoveryLogBatchReads", "false");
                })) {
            TransactionCoordinatorID coordinator = TransactionCoordinatorID.get(0);
            TransactionMetadataStoreService coordinators = broker.broker().getTransactionMetadataStoreService();
            broker.broker().getAdminClient().topics().createNonPartitionedTopic(TOPIC);
            SubscriptionLogs.write(broker.broker(), TOPIC, "sub", ENTRIES_PER_LEDGER, Acks.distinct(RECORDS));
            BookieLoad bookie = new BookieLoad();
            bookie.attach(cluster.bookies().get(0));
            bookie.reset(READS_PER_SECOND);
            broker.loaded(TOPIC)
                    .createSubscription("sub", InitialPosition.Earliest, false, null)
                    .get();
            RecoveryResource slow = new RecoveryResource(broker, SubscriptionLogs.name(TOPIC, "sub"));
            slow.await("recovering");

            coordinators.removeTransactionMetadataStore(coordinator).get();
            coordinators.handleTcClientConnect(coordinator).get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

            assertThat(slow.get().get("phase").asText()).isEqualTo("recovering");
            bookie.reset(BookieLoad.UNLIMITED);
            assertThat(slow.awaitRecovered().get("attempts").asInt()).isOne();
        }
    }
}
