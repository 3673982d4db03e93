package io.ackrecovery.lines.guards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CountingHandle;
import io.ackrecovery.it.support.DirectSubscription;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Recovery needs no guard and no checkpoint. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
class ReplayOnlyIT {

    private static final int ENTRIES = 20_000;

    @AutoClose
    private static RunningBroker broker;

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        try (LogLines lines = new LogLines()) {
            broker = cluster.run(
                    BrokerCluster.OURS,
                    conf -> conf.getProperties().setProperty("ackRecoveryBrokerReplayOnly", "true"));
            assertThat(lines.at(Level.INFO))
                    .anyMatch(line -> line.contains("replayOnly=true guards=none checkpoints=none"));
        }
    }

    @Test
    void aLostLedgerStopsOnlyItsSubscription() throws Exception {
        String damaged = "persistent://public/default/replay-only-damaged";
        DirectSubscription healthy = new DirectSubscription(broker, "replay-only-healthy", 3, 1);
        healthy.acknowledgeEach(0, 2);
        broker.writeDamagedLog(damaged);
        broker.unload(damaged);

        assertThatThrownBy(() -> broker.client().subscribe(damaged)).hasMessageContaining("cannot be recovered");
        healthy.reload();
        assertThat(healthy.delivered()).containsExactly(2);
    }

    @Test
    void aReplayResumesAfterAnOutage(BrokerCluster cluster) throws Exception {
        String topic = "persistent://public/default/replay-only-outage";
        CountingHandle.Replayed replayed = pausedReplay(topic);

        try (LogLines lines = new LogLines()) {
            cluster.stopBookies();
            replayed.resume();
            Pause.until(
                    () -> lines.at(Level.WARN).stream().anyMatch(line -> line.contains(SubscriptionLogs.name(topic))));
        } finally {
            cluster.startBookies();
        }

        assertHoldsAll(topic);
        assertThat(replayed.records()).isEqualTo(ENTRIES);
    }

    @Test
    void anUnloadDuringTheReplayLosesNothing() throws Exception {
        String topic = "persistent://public/default/replay-only-unload";
        CountingHandle.Replayed replayed = pausedReplay(topic);
        PendingAckHandleImpl first = handle(topic);

        CompletableFuture<Void> unloaded = broker.loaded(topic).close(false);
        Pause.until(first::checkIfClose);
        replayed.resume();

        assertThat(unloaded).succeedsWithin(Pause.TIMEOUT);
        broker.client().subscribe(topic).close();
        assertHoldsAll(topic);
    }

    private static CountingHandle.Replayed pausedReplay(String topic) throws Exception {
        broker.client().subscribe(topic).close();
        SubscriptionLogs.write(
                broker.broker(), topic, TransactionClient.SUBSCRIPTION, ENTRIES / 4, Acks.distinct(ENTRIES));
        CountingHandle.Replayed replayed = CountingHandle.replay(broker.subscription(topic), ENTRIES / 20);
        DirectSubscription.await(replayed.held());
        return replayed;
    }

    private static void assertHoldsAll(String topic) {
        assertThat(handle(topic).pendingAckHandleFuture()).succeedsWithin(Pause.TIMEOUT);
        assertThat(handle(topic).getIndividualAckPositions()).hasSize(ENTRIES);
    }

    private static PendingAckHandleImpl handle(String topic) {
        return (PendingAckHandleImpl) broker.subscription(topic).getPendingAckHandle();
    }
}
