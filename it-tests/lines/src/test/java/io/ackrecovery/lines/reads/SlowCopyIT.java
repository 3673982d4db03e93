package io.ackrecovery.lines.reads;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One bookie hangs and stays registered. Every entry has another copy, so the first attempt must succeed. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class SlowCopyIT {
    @AutoClose
    private static ProductionCluster cluster;

    /** The first broker's client never gives up a copy. The second one has only its client's failover. */
    @BeforeAll
    static void start() throws Exception {
        AtomicBoolean first = new AtomicBoolean(true);
        cluster = new ProductionCluster(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setBookkeeperClientReorderReadSequenceEnabled(false);
            // Otherwise a reader chooses its bookie at random, and may never meet the hanging one.
            conf.setBookkeeperEnableStickyReads(false);
            if (first.getAndSet(false)) {
                conf.setBookkeeperClientTimeoutInSeconds(3_600);
            } else {
                conf.getProperties().put("bookkeeper_readEntryTimeoutSec", "6");
                conf.getProperties().put("ackRecoveryStoreReadTimeout", "5s");
                conf.getProperties().put("ackRecoveryLogBatchTimeout", "2s");
                conf.getProperties().put("ackRecoveryBrokerSlowReadAfter", "1h");
            }
        });
    }

    @AfterEach
    void heal() throws Exception {
        cluster.heal();
    }

    /** The long logs would be read in batches. An earlier load shows that the bookies support these. */
    @ParameterizedTest
    @CsvSource({
        "STRIPED, 12, false",
        "STRIPED, 2400, true",
        "MIRRORED, 12, false",
        "MIRRORED, 2400, false",
        "MIRRORED, 2400, true"
    })
    void readsAnotherCopyWithoutWaitingForATimeout(Quorums quorums, int entries, boolean loadedBefore)
            throws Exception {
        assertLoadsInOneAttempt(0, quorums, entries, loadedBefore);
    }

    @Test
    void aReadTimeoutDoesNotPreemptTheFailoverOfTheClient() throws Exception {
        assertLoadsInOneAttempt(1, Quorums.STRIPED, 12, false);
    }

    private static void assertLoadsInOneAttempt(int owner, Quorums quorums, int entries, boolean loadedBefore)
            throws Exception {
        RunningBroker broker = cluster.brokers().get(owner);
        String topic =
                cluster.createNamespace(broker, "slow-" + owner + quorums + entries + loadedBefore, quorums) + "topic";
        ManySubscriptions logs = new ManySubscriptions(broker, topic, 1, entries);
        logs.unload();
        if (loadedBefore) {
            logs.load().get(logs.first()).get();
            logs.unload();
        }
        List<Integer> ensemble = cluster.bookiesOf(logs.ledgersOfLogs().get(0));
        assertThat(ensemble).hasSize(quorums == Quorums.STRIPED ? 3 : 2);
        cluster.inject(Fault.HANG, ensemble.subList(0, 1));

        PendingAckHandle handle = logs.load().get(logs.first()).get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);

        assertThat(((PendingAckHandleImpl) handle).getIndividualAckPositions()).hasSize(entries);
        JsonNode status = new RecoveryResource(broker, SubscriptionLogs.name(topic, logs.first())).awaitRecovered();
        assertThat(status.get("attempts").asInt()).isOne();
    }
}
