package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ForeignOwner;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.PluginActors;
import io.ackrecovery.it.support.PluginThreads;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Failures that a running broker must handle without a restart. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("slow")
class BrokerSelfHealingIT {

    @Test
    void supervisionIsRestartedAfterAnActorRanOutOfMemory(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/out-of-memory";
        try (LogLines lines = new LogLines();
                RunningBroker ours = cluster.run(BrokerCluster.OURS)) {
            ours.client().produce(topic, 6);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                TransactionClient.ack(consumer, ours.client().begin(), 2);

                PluginActors.of(ours).runOutOfMemory();
                Awaitility.await()
                        .atMost(Pause.TIMEOUT)
                        .until(() -> lines.at(Level.ERROR).stream().anyMatch(line -> line.contains("fatal error")));

                // Loaded subscriptions keep working and can be unloaded.
                TransactionClient.ack(consumer, ours.client().begin(), 2);
            }
            ours.unload(topic);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                assertThat(ours.client().deliveredBeforeNext(consumer)).containsExactly(4, 5);
            }
            assertThat(lines.at(Level.ERROR)).singleElement().asString().contains("restarting it");
        }
        PluginThreads.awaitEnd();
    }

    /** The managed ledger notices the fencing with its next write. Without a reload, every later acknowledgement would fail. */
    @Test
    void aLogThatIsFencedAfterItsRecoveryIsReloaded(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/fenced-later";
        try (RunningBroker ours = cluster.run(BrokerCluster.OURS);
                ForeignOwner otherOwner = new ForeignOwner(ours.broker())) {
            ours.client().produce(topic, 10);
            try (Consumer<Integer> consumer = ours.client().subscribe(topic)) {
                TransactionClient.ack(consumer, ours.client().begin(), 1);
                otherOwner.takeLog(topic);

                Awaitility.await().atMost(Pause.TIMEOUT).ignoreExceptions().until(() -> {
                    TransactionClient.ack(consumer, ours.client().begin(), 1);
                    return true;
                });
            }
        }
    }
}
