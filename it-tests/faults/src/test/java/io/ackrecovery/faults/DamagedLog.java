package io.ackrecovery.faults;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A subscription whose pending-ack log can lose the second of its three ledgers. Each has acknowledgements of a transaction that stays open, so it is known which
 * messages the loss affects.
 */
final class DamagedLog {

    /** Each topic that the test damages has a name that begins with this one. */
    static final String TOPIC = "persistent://public/default/damaged";

    private static final int LEDGERS = 3;
    /** So few that no checkpoint replaces the ledgers. */
    private static final int MESSAGES_PER_LEDGER = 2;

    private final PulsarCluster cluster;
    private final PulsarAdmin admin;
    private final TransactionClient client;
    private final String topic;
    private final long ledger;
    private boolean lost;

    DamagedLog(PulsarCluster cluster, PulsarAdmin admin, TransactionClient client, Transaction open, String topic)
            throws Exception {
        this.cluster = cluster;
        this.admin = admin;
        this.client = client;
        this.topic = topic;
        for (int i = 0; i < LEDGERS; i++) {
            try (Consumer<Integer> consumer = client.subscribe(topic)) {
                client.produce(topic, i * MESSAGES_PER_LEDGER, MESSAGES_PER_LEDGER);
                TransactionClient.ack(consumer, open, MESSAGES_PER_LEDGER);
            }
            // The next load begins a new ledger.
            admin.topics().unload(topic);
        }
        ledger = ledgersWithEntries().get(1);
    }

    private List<Long> ledgersWithEntries() throws Exception {
        String log = MLPendingAckStore.getTransactionPendingAckStoreSuffix(topic, TransactionClient.SUBSCRIPTION);
        List<Long> ledgers = new ArrayList<>();
        for (JsonNode each :
                new ObjectMapper().readTree(admin.topics().getInternalInfo(log)).get("ledgers")) {
            if (each.path("entries").asLong() > 0) {
                ledgers.add(each.get("ledgerId").asLong());
            }
        }
        return ledgers;
    }

    String topic() {
        return topic;
    }

    /** The broker notices the loss when it loads the topic again. */
    void loseLedger() throws Exception {
        cluster.deleteLedger(ledger);
        lost = true;
    }

    /** Requests a consumer, which loads the topic. */
    void connect() {
        client.subscribeAsync(topic).thenAccept(Consumer::closeAsync);
    }

    /** The messages whose acknowledgements were in the lost ledger. */
    List<Integer> affected() {
        return lost
                ? IntStream.range(MESSAGES_PER_LEDGER, 2 * MESSAGES_PER_LEDGER)
                        .boxed()
                        .toList()
                : List.of();
    }

    /** A consumer must be refused with the number of the lost ledger. Then this skips the ledger, as an operator would. */
    List<Violation> acceptLoss() throws Exception {
        if (!lost) {
            return List.of();
        }
        try {
            PulsarCluster.awaitRecovery()
                    .untilAsserted(() -> assertThatThrownBy(
                                    () -> client.subscribe(topic).close())
                            .hasMessageFindingMatch("ledger " + ledger + "\\b"));
        } catch (ConditionTimeoutException silent) {
            return List.of(new Violation(Rule.LOSS_NOT_REPORTED, topic, "ledger " + ledger, null));
        }
        String broker = cluster.brokerOf(admin.lookups().lookupTopic(topic));
        RecoveryResource recovery = cluster.recovery(broker, SubscriptionLogs.name(topic));
        recovery.skip();
        recovery.awaitRecovered();
        return List.of();
    }
}
