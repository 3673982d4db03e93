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
import org.apache.bookkeeper.client.BookKeeper;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.meta.MetadataDrivers;
import org.apache.pulsar.broker.transaction.pendingack.impl.MLPendingAckStore;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.metadata.bookkeeper.PulsarMetadataClientDriver;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A subscription whose pending-ack log can lose the second of its three ledgers. Each has acknowledgements of a transaction that stays open, so it is known which
 * messages the loss affects.
 */
final class DamagedLog {

    static final String TOPIC = "persistent://public/default/damaged";

    private static final int LEDGERS = 3;
    /** So few that no checkpoint replaces the ledgers. */
    private static final int MESSAGES_PER_LEDGER = 2;

    private final PulsarCluster cluster;
    private final PulsarAdmin admin;
    private final TransactionClient client;
    private final long ledger;
    private boolean lost;

    DamagedLog(PulsarCluster cluster, PulsarAdmin admin, TransactionClient client, Transaction open) throws Exception {
        this.cluster = cluster;
        this.admin = admin;
        this.client = client;
        for (int i = 0; i < LEDGERS; i++) {
            try (Consumer<Integer> consumer = client.subscribe(TOPIC)) {
                client.produce(TOPIC, i * MESSAGES_PER_LEDGER, MESSAGES_PER_LEDGER);
                TransactionClient.ack(consumer, open, MESSAGES_PER_LEDGER);
            }
            // The next load begins a new ledger.
            admin.topics().unload(TOPIC);
        }
        ledger = ledgersWithEntries().get(1);
    }

    private List<Long> ledgersWithEntries() throws Exception {
        String log = MLPendingAckStore.getTransactionPendingAckStoreSuffix(TOPIC, TransactionClient.SUBSCRIPTION);
        List<Long> ledgers = new ArrayList<>();
        for (JsonNode each :
                new ObjectMapper().readTree(admin.topics().getInternalInfo(log)).get("ledgers")) {
            if (each.path("entries").asLong() > 0) {
                ledgers.add(each.get("ledgerId").asLong());
            }
        }
        return ledgers;
    }

    /** The broker notices the loss when it loads the topic again. */
    void loseLedger() throws Exception {
        MetadataDrivers.registerClientDriver("metadata-store", PulsarMetadataClientDriver.class);
        ClientConfiguration conf = new ClientConfiguration();
        conf.setMetadataServiceUri("metadata-store:" + cluster.metadataUrl());
        BookKeeper bookKeeper = PulsarCluster.retry(() -> new BookKeeper(conf));
        try {
            bookKeeper.deleteLedger(ledger);
        } finally {
            bookKeeper.close();
        }
        lost = true;
    }

    /** Requests a consumer, which loads the topic. */
    void connect() {
        client.subscribeAsync(TOPIC).thenAccept(Consumer::closeAsync);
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
                                    () -> client.subscribe(TOPIC).close())
                            .hasMessageFindingMatch("ledger " + ledger + "\\b"));
        } catch (ConditionTimeoutException silent) {
            return List.of(new Violation(Rule.LOSS_NOT_REPORTED, TOPIC, "ledger " + ledger, null));
        }
        String broker = cluster.brokerOf(admin.lookups().lookupTopic(TOPIC));
        RecoveryResource recovery =
                new RecoveryResource(cluster.webUrl(broker) + "/admin/v3/ack-recovery", SubscriptionLogs.name(TOPIC));
        recovery.skip();
        recovery.awaitRecovered();
        return List.of();
    }
}
