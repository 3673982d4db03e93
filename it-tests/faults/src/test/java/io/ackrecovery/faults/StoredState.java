package io.ackrecovery.faults;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.TransactionClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;

/**
 * One of each thing that the plug-in stores: a skip in a subscription and in a topic, the claim of a log, a
 * checkpoint and an operator's decision. One open transaction keeps them all in use. Blocking.
 */
final class StoredState {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String NAMESPACE = "persistent://public/default/";

    /** Above {@code ackRecoveryCheckpointMinEntries} of the fault test. */
    private static final int COMMITTED = 300;

    private final PulsarCluster cluster;
    private final PulsarAdmin admin;
    private final Transaction open;
    private final DamagedLog skippedLog;
    private final String skippedTopic;
    /** Its subscription {@code eu-sub} has the same log name as {@code sub} of {@link #claimant}. */
    private final String namesake;

    private final String claimant;
    private final String checkpointed;
    private final TxnID decided;
    private int lastEnd;

    /** Lets the running brokers store it all. */
    StoredState(PulsarCluster cluster, PulsarAdmin admin, String name) throws Exception {
        this.cluster = cluster;
        this.admin = admin;
        skippedTopic = DamagedLog.TOPIC + "-topic-" + name;
        namesake = NAMESPACE + "claim-" + name;
        claimant = namesake + "-eu";
        checkpointed = NAMESPACE + "checkpoint-" + name;
        try (TransactionClient client = newClient()) {
            open = client.begin(Duration.ofDays(1));
            skippedLog = new DamagedLog(cluster, admin, client, open, DamagedLog.TOPIC + "-log-" + name);
            skippedLog.loseLedger();
            admin.topics().unload(skippedLog.topic());
            assertThat(skippedLog.acceptLoss()).isEmpty();
            skipInTopic(client);
            try (Consumer<Integer> consumer = client.subscribe(claimant)) {
                client.produce(claimant, 1);
                TransactionClient.ack(consumer, open, 1);
            }
            causeCheckpoint(client);
            decided = decide(client, NAMESPACE + "decision-" + name);
        }
    }

    /** A client that has lived through restarts can be left without a connection to a coordinator. */
    private TransactionClient newClient() {
        return PulsarCluster.retry(() -> new TransactionClient(cluster.serviceUrl(), Duration.ofSeconds(30)));
    }

    private void skipInTopic(TransactionClient client) throws Exception {
        client.subscribe(skippedTopic).close();
        client.produce(skippedTopic, open, 0, 1);
        admin.topics().unload(skippedTopic);
        client.produce(skippedTopic, 1, 1);
        for (int value = 2; value < 4; value++) {
            admin.topics().unload(skippedTopic);
            client.produce(skippedTopic, value, 1);
        }
        cluster.deleteLedger(
                admin.topics().getInternalStats(skippedTopic).ledgers.get(1).ledgerId);
        admin.topics().unload(skippedTopic);
        admin.topics().getStats(skippedTopic);
        RecoveryResource recovery = recoveryOfTopic();
        recovery.await("stopped");
        recovery.skip();
    }

    /** Message 0 stays unacknowledged, and 1 is held by the open transaction. */
    private void causeCheckpoint(TransactionClient client) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(checkpointed)) {
            client.produce(checkpointed, 2 + COMMITTED);
            List<Message<Integer>> messages = TransactionClient.receive(consumer, 2 + COMMITTED);
            TransactionClient.ack(consumer, open, messages.subList(1, 2));
            Transaction others = client.begin();
            TransactionClient.ack(consumer, others, messages.subList(2, messages.size()));
            TransactionClient.commit(others);
            PulsarCluster.awaitRecovery()
                    .untilAsserted(() -> assertThat(admin.transactions()
                                    .getPendingAckInternalStats(checkpointed, SUBSCRIPTION, false)
                                    .pendingAckLogStats
                                    .managedLedgerInternalStats
                                    .numberOfEntries)
                            .isLessThan(COMMITTED / 2));
        }
    }

    /** Commits a message that has arrived after the end of its transaction. */
    private TxnID decide(TransactionClient client, String topic) throws Exception {
        client.subscribe(topic).close();
        Transaction late = client.begin();
        client.produce(topic, late, 0, 1);
        client.end(late.getTxnID(), true);
        assertThat(decisionOf(late.getTxnID())).as("before it is stored").isEmpty();
        client.produce(topic, late, 1, 1);
        PulsarCluster.awaitRecovery()
                .untilAsserted(() -> post(
                        ownerOf(topic),
                        "transactions/" + late.getTxnID() + "/commit",
                        "{\"topics\": [\"" + topic + "\"]}"));
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(0, 1);
        }
        return late.getTxnID();
    }

    /** Loads each topic again, and fails unless its broker honours what is stored. */
    void check() throws Exception {
        for (String topic : List.of(skippedLog.topic(), skippedTopic, claimant, checkpointed)) {
            PulsarCluster.awaitRecovery().untilAsserted(() -> admin.topics().unload(topic));
        }
        try (TransactionClient client = newClient()) {
            checkClaim(client);
            assertThat(delivered(client, skippedLog.topic())).isEqualTo(skippedLog.affected());
            assertThat(delivered(client, checkpointed)).containsExactly(0);
            admin.topics().getStats(skippedTopic);
            JsonNode topic = recoveryOfTopic().awaitRecovered();
            assertThat(topic.get("gaps")).hasSize(1);
            assertThat(topic.get("inDoubt")).extracting(JsonNode::asText).containsExactly("" + open.getTxnID());
        }
        assertThat(decisionOf(decided)).isEqualTo("commit");
    }

    /** The namesake loads first, so only the stored claim can keep it from the log. */
    private void checkClaim(TransactionClient client) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(namesake, "eu-" + SUBSCRIPTION)) {
            client.produce(namesake, 1);
            Transaction refused = client.begin();
            assertThatThrownBy(() -> TransactionClient.ack(consumer, refused, 1))
                    .hasMessageContaining(claimant);
            TransactionClient.abort(refused);
        }
        assertThat(delivered(client, claimant)).isEmpty();
    }

    /** Commits the open transaction. Each replay must have restored its acknowledgements, except those in the gap. */
    void commitAndCheck() throws Exception {
        try (TransactionClient client = newClient()) {
            client.end(open.getTxnID(), true);
        }
        for (String topic : List.of(skippedLog.topic(), claimant, checkpointed)) {
            admin.topics().unload(topic);
        }
        try (TransactionClient client = newClient()) {
            assertThat(delivered(client, skippedLog.topic())).isEqualTo(skippedLog.affected());
            assertThat(delivered(client, claimant)).isEmpty();
            assertThat(delivered(client, checkpointed)).containsExactly(0);
            try (Consumer<Integer> consumer = client.subscribe(skippedTopic)) {
                assertThat(TransactionClient.receive(consumer, 1))
                        .extracting(Message::getValue)
                        .containsExactly(0);
            }
        }
    }

    /** Sends a negative number that marks the end, and returns the other numbers before it. */
    private List<Integer> delivered(TransactionClient client, String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            int end = --lastEnd;
            client.produce(topic, end, 1);
            List<Integer> values = new ArrayList<>();
            for (int value = next(consumer); value != end; value = next(consumer)) {
                values.add(value);
            }
            return values.stream().filter(value -> value >= 0).toList();
        }
    }

    private static int next(Consumer<Integer> consumer) throws Exception {
        Message<Integer> message = TransactionClient.receive(consumer, 1).get(0);
        assertThat(message).as("message of %s", consumer.getTopic()).isNotNull();
        return message.getValue();
    }

    /** The transaction is open nowhere, so no log is searched, and only a stored decision is found. */
    private String decisionOf(TxnID transaction) {
        return PulsarCluster.retry(
                () -> post(PulsarCluster.BROKERS.get(0), "transactions/" + transaction + "/preview", "{}")
                        .path("decision")
                        .asText(""));
    }

    private JsonNode post(String broker, String path, String body) throws Exception {
        HttpResponse<String> response = cluster.api(broker, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private RecoveryResource recoveryOfTopic() throws Exception {
        return cluster.recovery(
                ownerOf(skippedTopic),
                TopicName.get(skippedTopic).getPersistenceNamingEncoding() + "__transaction_buffer");
    }

    private String ownerOf(String topic) throws Exception {
        return cluster.brokerOf(admin.lookups().lookupTopic(topic));
    }
}
