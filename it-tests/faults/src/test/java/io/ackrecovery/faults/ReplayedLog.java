package io.ackrecovery.faults;

import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.it.support.TransactionClient;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A subscription whose pending-ack log must be replayed each time its topic is loaded, because a transaction stays open. Whatever happens to it,
 * all others must work as before.
 */
final class ReplayedLog {

    static final String TOPIC = "persistent://public/default/replayed";

    private static final int MESSAGES = 150;

    private static final int UNLOADS = 10;
    /** Milliseconds between the request for a consumer and an unload. */
    private static final int MOST_UNTIL_UNLOAD = 300;

    private final PulsarAdmin admin;
    private final TransactionClient client;

    ReplayedLog(PulsarAdmin admin, TransactionClient client, Transaction open) throws Exception {
        this.admin = admin;
        this.client = client;
        try (Consumer<Integer> consumer = client.subscribe(TOPIC)) {
            client.produce(TOPIC, MESSAGES);
            List<CompletableFuture<Void>> ended = new ArrayList<>();
            TransactionClient.ack(consumer, open, 1);
            for (Message<Integer> message : TransactionClient.receive(consumer, MESSAGES - 1)) {
                Transaction transaction = client.begin();
                ended.add(consumer.acknowledgeAsync(message.getMessageId(), transaction)
                        .thenCompose(acknowledged -> transaction.commit()));
            }
            CompletableFuture.allOf(ended.toArray(CompletableFuture[]::new)).get(1, TimeUnit.MINUTES);
        }
    }

    /** Unloads the topic several times, each time while it is loaded for a consumer. */
    void unloadDuringReplay(SplittableRandom random) throws Exception {
        for (int i = 0; i < UNLOADS; i++) {
            client.subscribeAsync(TOPIC).thenAccept(Consumer::closeAsync);
            TimeUnit.MILLISECONDS.sleep(random.nextInt(MOST_UNTIL_UNLOAD));
            admin.topics().unload(TOPIC);
        }
    }

    /** A consumer must be accepted. */
    List<Violation> check() throws Exception {
        try {
            PulsarCluster.retry(() -> client.subscribe(TOPIC)).close();
            return List.of();
        } catch (ConditionTimeoutException refused) {
            return List.of(new Violation(Rule.NOT_SUBSCRIBED, TOPIC, "within " + PulsarCluster.RECOVERY, null));
        }
    }
}
