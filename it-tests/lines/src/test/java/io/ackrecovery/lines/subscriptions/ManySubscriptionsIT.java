package io.ackrecovery.lines.subscriptions;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SharedCluster.ForStock;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Restarts a broker that has a hundred subscriptions and one replay thread. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ManySubscriptionsIT {

    private static final String TOPIC = "persistent://public/many/many";
    private static final int SUBSCRIPTIONS = 100;
    private static final int ENTRIES = 200;

    @Test
    void allSubscriptionsLoadExceptTheOneWithADamagedLog(@ForStock BrokerCluster cluster) throws Exception {
        String damaged;
        long lost;
        try (RunningBroker ours = cluster.runOwnerOf("public/many", conf -> {})) {
            ManySubscriptions many = new ManySubscriptions(ours, TOPIC, SUBSCRIPTIONS, ENTRIES);
            many.unload();
            damaged = many.first();
            lost = many.loseFirstLedgerOf(damaged);
        }
        try (RunningBroker restarted = cluster.run(BrokerCluster.OURS)) {
            Map<String, CompletableFuture<PendingAckHandle>> loading =
                    ManySubscriptions.of(restarted, TOPIC).load();

            assertThat(loading.remove(damaged))
                    .failsWithin(Pause.TIMEOUT)
                    .withThrowableThat()
                    .withMessageContaining("ledger " + lost);
            assertThat(loading).hasSize(SUBSCRIPTIONS - 1);
            for (CompletableFuture<PendingAckHandle> healthy : loading.values()) {
                PendingAckHandleImpl handle =
                        (PendingAckHandleImpl) healthy.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                assertThat(handle.getIndividualAckPositions()).hasSize(ENTRIES);
            }
        }
    }
}
