package io.ackrecovery.lines.seeks;

import static io.ackrecovery.it.support.DirectSubscription.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A list of acknowledgements that a replay has dropped does not undo a later seek. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class DroppedListIT {

    @Test
    @Tag("control")
    void theSeekLastsOnAStockBroker(@SharedCluster.ForStock BrokerCluster cluster) throws Exception {
        assertThat(deliveredAfterSeek(cluster, BrokerCluster.STOCK, "dropped-list-stock"))
                .containsExactly(1, 2);
    }

    @Test
    void theSeekLastsWithTheOptionalCheckpoints(BrokerCluster cluster) throws Exception {
        assertThat(deliveredAfterSeek(cluster, BrokerCluster.OURS, "dropped-list-ours"))
                .containsExactly(1, 2);
    }

    private static List<Integer> deliveredAfterSeek(BrokerCluster cluster, String provider, String topic)
            throws Exception {
        try (RunningBroker broker = cluster.run(provider, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.getProperties().setProperty("ackRecoveryCheckpointForSize", "true");
            // Leaves the log as a crash right after the seek does.
            conf.getProperties().setProperty("ackRecoveryCheckpointAfterSeek", "false");
        })) {
            DirectSubscription orders = new DirectSubscription(broker, topic, 3, 1);
            TxnID transaction = orders.begin();
            await(orders.request(transaction, 0, 2));
            await(orders.subscription().skipMessages(1));
            orders.reload();
            orders.commit(transaction);

            await(orders.subscription().resetCursor(orders.entry(1)));
            orders.reload();

            return orders.delivered();
        }
    }
}
