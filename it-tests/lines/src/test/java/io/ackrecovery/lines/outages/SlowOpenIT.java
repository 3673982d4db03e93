package io.ackrecovery.lines.outages;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SharedCluster;
import io.ackrecovery.it.support.TransactionClient;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** A log that opens after its attempt has timed out is replayed at once, as by a stock broker. */
@ExtendWith(SharedCluster.class)
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class SlowOpenIT {

    private static final CompletableFuture<Void> ANSWERED = CompletableFuture.completedFuture(null);

    @AutoClose
    private static RunningBroker broker;

    private final CompletableFuture<Void> slowLookup = new CompletableFuture<>();

    @BeforeAll
    static void start(BrokerCluster cluster) throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.getProperties().put("ackRecoveryStoreOpenTimeout", "3s");
            conf.getProperties().put("ackRecoverySupervisorBackoffMin", "1h");
            conf.getProperties().put("ackRecoverySupervisorBackoffMax", "1h");
        });
    }

    @Test
    void aCoordinatorDoesNotWaitForItsBackoff() throws Exception {
        long id = 721;
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.loadEventually(id);
        coordinators.begin(id);
        List<Long> ledgers = coordinators.ledgers(id);
        coordinators.unload(id);
        holdLookups(ledgers);

        CompletableFuture<Void> loaded = coordinators.connect(id);
        answerDuringBackoff(Coordinators.log(id));

        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        assertThat(coordinators.unfinished(id)).hasSize(1);
    }

    @Test
    void aSubscriptionDoesNotWaitForItsBackoff() throws Exception {
        String topic = "persistent://public/default/slow-open";
        TransactionClient client = broker.client();
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 3);
            TransactionClient.ack(consumer, client.begin(), 2);
        }
        String log = broker.cursorOfLog(topic).getManagedLedger().getName();
        List<Long> ledgers = broker.ledgersOfLog(topic);
        broker.unload(topic);
        holdLookups(ledgers);

        CompletableFuture<Consumer<Integer>> subscribed = client.subscribeAsync(topic);
        answerDuringBackoff(log);

        try (Consumer<Integer> consumer = subscribed.get()) {
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(2);
        }
    }

    private void holdLookups(List<Long> slow) {
        broker.tap().gate(ledger -> ANSWERED, ledger -> slow.contains(ledger) ? slowLookup : ANSWERED);
    }

    private void answerDuringBackoff(String log) {
        new RecoveryResource(broker, log).await("backing_off");
        slowLookup.complete(null);
    }
}
