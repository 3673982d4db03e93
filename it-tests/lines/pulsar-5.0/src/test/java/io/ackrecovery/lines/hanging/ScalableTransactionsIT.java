package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import io.ackrecovery.lines.fixtures.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.api.v5.Message;
import org.apache.pulsar.client.api.v5.Producer;
import org.apache.pulsar.client.api.v5.PulsarClient;
import org.apache.pulsar.client.api.v5.QueueConsumer;
import org.apache.pulsar.client.api.v5.StreamConsumer;
import org.apache.pulsar.client.api.v5.Transaction;
import org.apache.pulsar.client.api.v5.config.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.v5.config.TransactionPolicy;
import org.apache.pulsar.client.api.v5.schema.Schema;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The client of Pulsar 5 uses regular topics in its transactions, where their coordinators never end them. Each test
 * has its own Pulsar cluster, because it depends on the counters of both kinds of coordinator.
 */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class ScalableTransactionsIT {

    private static final String TOPIC = "persistent://public/default/orders";
    private static final String MIGRATED = "topic://public/default/orders";
    private static final String SCALABLE = "topic://public/default/results";
    private static final String FIND_HANGING = "pulsar-admin ack-recovery find-hanging";
    private static final String DIAGNOSE = "pulsar-admin ack-recovery diagnose ";
    private static final TxnID FIRST = new TxnID(0, 0);
    private static final TxnID SECOND = new TxnID(0, 1);

    @TempDir
    Path folder;

    private BrokerCluster cluster;
    private PulsarService broker;
    private PulsarClient client;
    private OperatorShell shell;
    private HangingResource api;

    private void start(Consumer<ServiceConfiguration> change) throws Exception {
        cluster = BrokerCluster.with(MetadataLayout.selected(), 1, null);
        broker = cluster.start(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            conf.setTransactionCoordinatorScalableTopicsParallelism(1);
            change.accept(conf);
        });
        client = PulsarClient.builder()
                .serviceUrl(broker.getBrokerServiceUrl())
                .transactionPolicy(
                        TransactionPolicy.builder().timeout(Duration.ofHours(1)).build())
                .build();
        shell = new OperatorShell(folder, broker.getWebServiceAddress());
        api = new HangingResource(broker, Roles.ADMIN);
        broker.getAdminClient().topics().createNonPartitionedTopic(TOPIC);
        subscribe(TOPIC).close();
    }

    @AfterEach
    void stop() throws Exception {
        client.close();
        broker.close();
        cluster.close();
    }

    /** The ids are (0,0), (0,1), (1,0) and (1,1), and the regular coordinator 1 does not exist. */
    @Test
    @Tag("oxia")
    void allToolsOfferOnlyTheRecordedCommit() throws Exception {
        start(conf -> conf.setTransactionCoordinatorScalableTopicsParallelism(2));
        for (int message = 0; message < 4; message++) {
            send(message).commit();
        }
        api.awaitReport(report -> report.path("count").asInt() == 4);

        assertThat(api.send(FIRST, "abort", TOPIC)).startsWith("409").contains("the recorded decision is commit");
        List<String> commands = commands(shell.paste(FIND_HANGING));
        assertThat(commands).hasSize(4).allMatch(command -> command.contains(" --commit "));
        assertThat(audited()).hasSameElementsAs(commands);
        String diagnosis = shell.paste(DIAGNOSE + TOPIC);
        assertThat(commands(diagnosis)).hasSameElementsAs(commands);
        assertThat(unwrapped(diagnosis)).doesNotContain("comes from another Pulsar cluster", "No coordinator of this");

        shell.paste(commands.get(0));
        for (String command : commands.subList(1, 4)) {
            assertThat(api.send(command.split("'", -1)[1], "commit", TOPIC)).startsWith("200");
        }
        send(4).commit();
        JsonNode next = api.awaitReport(report -> report.toString().contains(",2)"));
        assertThat(next.findValuesAsText("decision"))
                .as("after the markers of earlier commands")
                .containsOnly("commit");
        assertThat(api.send(next.findValue("transaction").asText(), "commit", TOPIC))
                .startsWith("200");
        assertThat(delivered()).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void nothingEndsBeforeTheClientHasDecidedAndAnAbortHidesNoLaterTransaction() throws Exception {
        start(conf -> {});
        Transaction open = send(1);

        assertThat(api.awaitHanging(FIRST).path("commands")).isEmpty();
        assertThat(commands(shell.paste(FIND_HANGING))).isEmpty();
        assertThat(api.send(FIRST, "abort", TOPIC)).startsWith("409");
        assertThat(api.send(FIRST, "commit", TOPIC)).startsWith("409");

        open.abort();
        api.awaitReport(report -> report.findValuesAsText("decision").contains("abort"));
        assertThat(api.send(FIRST, "commit", TOPIC)).contains("the recorded decision is abort");
        shell.paste(api.awaitHanging(FIRST).at("/commands/0").asText());

        commitWithRegularClient(TOPIC, 2);
        assertThat(delivered()).containsExactly(2);
    }

    @Test
    void acknowledgementsOnTheBacklogOfAMigratedTopicFollowTheirDecisions() throws Exception {
        start(conf -> conf.getProperties().setProperty("ackRecoveryHangingEnabled", "false"));
        broker.getAdminClient().scalableTopics().createScalableTopic(SCALABLE, 1);
        subscribe(SCALABLE).close();
        for (int message = 0; message < 3; message++) {
            sendPlain(TOPIC, message);
        }
        broker.getAdminClient().scalableTopics().migrateToScalable(TOPIC, false);
        try (QueueConsumer<Integer> consumer = subscribe(MIGRATED)) {
            process(consumer).abort();
            process(consumer).commit();
        }

        // No client or check has loaded the regular coordinator, so it has no log.
        List<String> commands = audited();
        assertThat(commands).hasSize(2);
        assertThat(commands.get(0)).contains(FIRST.toString(), " --abort ");
        assertThat(commands.get(1)).contains(SECOND.toString(), " --commit ");
        for (String command : commands) {
            shell.paste(command);
        }

        broker.getAdminClient().topics().unload(TOPIC);
        try (QueueConsumer<Integer> consumer = subscribe(MIGRATED)) {
            assertThat(receiveUpTo(consumer, 2)).containsExactly(0, 2);
        }
        try (QueueConsumer<Integer> results = subscribe(SCALABLE)) {
            assertThat(receiveUpTo(results, 1)).containsExactly(1);
        }
        assertThat(api.look().path("count").asInt()).isZero();
    }

    @Test
    void anAbortOfAcknowledgementsDoesNotAffectTheRegularTransactionWithTheSameId() throws Exception {
        start(conf -> {});
        broker.getAdminClient().scalableTopics().createScalableTopic(SCALABLE, 1);
        sendPlain(TOPIC, 0);
        try (QueueConsumer<Integer> consumer = subscribe(TOPIC)) {
            process(consumer).abort();
        }
        api.awaitHanging(FIRST);
        assertThat(api.send(FIRST, "abort", TOPIC)).startsWith("200");

        try (TransactionClient regular = new TransactionClient(broker)) {
            var transaction = regular.begin();
            assertThat(transaction.getTxnID()).isEqualTo(FIRST);
            TransactionClient.ack(regular.subscribe(TOPIC), transaction, 1);
            TransactionClient.commit(transaction);
        }

        assertThat(delivered()).isEmpty();
    }

    @Test
    void theDecisionIsUnknownIfBothKindsOfCoordinatorHaveAssignedTheId() throws Exception {
        start(conf -> {});
        commitWithRegularClient(TOPIC + "-other", 0);
        commitWithRegularClient(TOPIC + "-other", 0);
        send(1).commit();
        send(2).abort();
        api.awaitHanging(SECOND);

        String found = shell.paste(FIND_HANGING);
        List<String> commands = commands(found).stream().sorted().toList();
        assertThat(found).contains("the decision is unknown");
        assertThat(commands).hasSize(2).hasSameElementsAs(audited());
        assertThat(api.send(FIRST, "abort", TOPIC)).startsWith("409");
        assertThat(api.send(SECOND, "commit", TOPIC)).startsWith("409");

        shell.paste(commands.get(0));
        assertThat(shell.paste("pulsar-admin ack-recovery end-transaction --all-decided --yes"))
                .contains("1 undecided");
        assertThat(shell.pasteRefused(commands.get(1)))
                .as("the search finds the commit of the regular transaction")
                .contains("the decision is unknown", "--accept-loss");
        shell.paste(commands.get(1) + " --accept-loss");
        assertThat(delivered()).containsExactly(1);
    }

    @Test
    void theDecisionIsUnknownOnceItsRecordHasExpired() throws Exception {
        start(conf -> {
            conf.setTransactionCoordinatorScalableTopicsGcIntervalSeconds(1);
            conf.setTransactionCoordinatorScalableTopicsGcRetentionSeconds(1);
        });
        send(1).commit();
        Pause.until(
                () -> broker.getLocalMetadataStore().get("/txn/id/0_0").get().isEmpty());
        api.awaitHanging(FIRST);

        String found = shell.paste(FIND_HANGING);
        assertThat(found)
                .contains("the decision is unknown", "expired")
                .doesNotContain("comes from another Pulsar cluster");
        assertThat(commands(found)).hasSize(2);

        shell.paste(commands(found).get(0));
        assertThat(delivered()).containsExactly(1);
    }

    @Test
    void diagnoseSaysWhatAMigrationLeavesUndeliveredAndThatItOmitsScalableTopics() throws Exception {
        start(conf -> {});
        broker.getAdminClient().scalableTopics().createScalableTopic(SCALABLE, 1);
        for (String name : List.of("results", SCALABLE)) {
            assertThat(shell.pasteRefused(DIAGNOSE + name)).contains("scalable topics are not examined");
        }

        sendPlain(TOPIC, 0);
        try (TransactionClient regular = new TransactionClient(broker)) {
            regular.produce(TOPIC, regular.begin(Duration.ofHours(1)), 1, 1);
        }
        sendPlain(TOPIC, 2);
        broker.getAdminClient().scalableTopics().migrateToScalable(TOPIC, false);

        assertThat(unwrapped(shell.pasteRefused(DIAGNOSE + TOPIC)))
                .contains(
                        "or any later one",
                        "stream consumers also get no new message",
                        "Not examined: the scalable topic " + MIGRATED);
        try (QueueConsumer<Integer> consumer = subscribe(MIGRATED)) {
            assertThat(receiveUpTo(consumer, 0)).containsExactly(0);
            sendPlain(MIGRATED, 3);
            assertThat(receiveUpTo(consumer, 3)).containsExactly(3);
        }
        if (Release.streamsMigratedTopics()) {
            assertOnlyTheOpenTransactionBlocksAStreamConsumer();
        } else {
            assertThatThrownBy(() -> streamPastFirstMessage(MIGRATED)).hasMessageContaining("does not exist");
        }
    }

    /** The consumer of a topic that is migrated later, without a transaction, overtakes the blocked one. */
    private void assertOnlyTheOpenTransactionBlocksAStreamConsumer() throws Exception {
        try (StreamConsumer<Integer> blocked = streamPastFirstMessage(MIGRATED)) {
            broker.getAdminClient().topics().createSubscription(TOPIC + "-free", "stream", MessageId.earliest);
            sendPlain(TOPIC + "-free", 0);
            broker.getAdminClient().scalableTopics().migrateToScalable(TOPIC + "-free", false);
            try (StreamConsumer<Integer> free = streamPastFirstMessage(MIGRATED + "-free")) {
                sendPlain(MIGRATED, 4);
                sendPlain(MIGRATED + "-free", 4);
                assertThat(free.receive(Pause.TIMEOUT))
                        .extracting(Message::value)
                        .isEqualTo(4);
            }
            assertThat(blocked.receive(Duration.ofSeconds(1))).isNull();
        }
    }

    private StreamConsumer<Integer> streamPastFirstMessage(String topic) throws Exception {
        StreamConsumer<Integer> consumer = client.newStreamConsumer(Schema.int32())
                .topic(topic)
                .subscriptionName("stream")
                .subscriptionInitialPosition(SubscriptionInitialPosition.EARLIEST)
                .subscribe();
        consumer.acknowledgeCumulative(consumer.receive(Pause.TIMEOUT).id());
        return consumer;
    }

    private Transaction send(int message) throws Exception {
        Transaction transaction = client.newTransaction();
        try (Producer<Integer> producer = producer(TOPIC)) {
            producer.newMessage().transaction(transaction).value(message).send();
        }
        return transaction;
    }

    private void sendPlain(String topic, int message) throws Exception {
        try (Producer<Integer> producer = producer(topic)) {
            producer.newMessage().value(message).send();
        }
    }

    private Producer<Integer> producer(String topic) throws Exception {
        return client.newProducer(Schema.int32()).topic(topic).create();
    }

    private void commitWithRegularClient(String topic, int message) throws Exception {
        try (TransactionClient regular = new TransactionClient(broker)) {
            regular.subscribe(topic).close();
            org.apache.pulsar.client.api.transaction.Transaction transaction = regular.begin();
            regular.produce(topic, transaction, message, 1);
            TransactionClient.commit(transaction);
        }
    }

    /** Acknowledges the next message, and sends it to a scalable topic. */
    private Transaction process(QueueConsumer<Integer> consumer) throws Exception {
        Transaction transaction = client.newTransaction();
        Message<Integer> input = consumer.receive(Pause.TIMEOUT);
        consumer.acknowledge(input.id(), transaction);
        try (Producer<Integer> producer = producer(SCALABLE)) {
            producer.newMessage().transaction(transaction).value(input.value()).send();
        }
        return transaction;
    }

    private QueueConsumer<Integer> subscribe(String topic) throws Exception {
        return client.newQueueConsumer(Schema.int32())
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .subscriptionInitialPosition(SubscriptionInitialPosition.EARLIEST)
                .subscribe();
    }

    /** After a reload, so that only what is durable counts. Fails if the topic is blocked. */
    private List<Integer> delivered() throws Exception {
        broker.getAdminClient().topics().unload(TOPIC);
        sendPlain(TOPIC, -1);
        try (QueueConsumer<Integer> consumer = subscribe(TOPIC)) {
            List<Integer> received = receiveUpTo(consumer, -1);
            return received.subList(0, received.size() - 1);
        }
    }

    private static List<Integer> receiveUpTo(QueueConsumer<Integer> consumer, int last) throws Exception {
        List<Integer> received = new ArrayList<>();
        while (!received.contains(last)) {
            Message<Integer> next = consumer.receive(Pause.TIMEOUT);
            assertThat(next).as("the message after %s", received).isNotNull();
            received.add(next.value());
        }
        return received;
    }

    private List<String> audited() throws Exception {
        List<String> commands = new ArrayList<>();
        new AuditedHanging(cluster, folder)
                .run(Set.of(2), "audit", "--fail-on-hanging")
                .findValues("commands")
                .forEach(some -> some.forEach(command -> commands.add(command.asText())));
        return commands;
    }

    private static List<String> commands(String output) {
        return output.lines()
                .map(String::strip)
                .filter(line -> line.startsWith("pulsar-admin ack-recovery end-transaction --transaction"))
                .toList();
    }

    private static String unwrapped(String output) {
        return output.replaceAll("\\s+", " ");
    }
}
