package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The diagnoses name what blocks consumers, although none is connected. They are asked of the broker that has the
 * coordinator, and the other one has the topics.
 */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("on-5.0")
class BlockedConsumersIT {

    private static final String FAR = "persistent://public/far/";

    private static BrokerCluster cluster;
    private static RunningBroker near;
    private static RunningBroker far;
    private static OperatorShell shell;

    private final DiagnosisResource diagnosis = new DiagnosisResource(near);
    private final TransactionClient client = far.client();

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = new BrokerCluster(1, folder.resolve("data"));
        near = cluster.runOwnerOf("public/default", conf -> {
            configure(conf);
            // The coordinator's log has one ledger.
            conf.setManagedLedgerMaxEntriesPerLedger(1000);
        });
        far = cluster.runOwnerOf("public/far", BlockedConsumersIT::configure);
        shell = new OperatorShell(folder, near.broker().getWebServiceAddress());
    }

    private static void configure(ServiceConfiguration conf) {
        HangingResource.configure(conf);
        BrokerCluster.keepMessages(conf);
        SnapshotNamespace.configure(conf);
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
        conf.setManagedLedgerCacheSizeMB(0);
        conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void healthySubscriptionsAreLeftAsTheyAre() throws Exception {
        String topic = FAR + "healthy";
        for (int number = 0; number < 40; number++) {
            subscribe(topic, "idle" + number);
            client.produce(topic, number, 1);
        }

        JsonNode answer = diagnosis.get("?topic=" + topic + "&subscription=idle0");

        assertThat(answer.findValuesAsText("cause")).containsExactly("no_consumer");
        assertThat(answer.get("incomplete")).isEmpty();
        assertThat(diagnosis.get("/cluster").get("findings")).isEmpty();
        assertThat(consume(topic, "idle0", 40)).isEqualTo(range(0, 40));
        far.broker().getAdminClient().topics().delete(topic, true);
    }

    @Test
    void aDeletedLedgerOfATopicWithoutTransactions() throws Exception {
        String topic = FAR + "plain";
        subscribe(topic, "early");
        client.produce(topic, 25);
        long lost = far.ledgersOf(topic).get(1);
        far.unload(topic);
        far.broker().getBookKeeperClient().deleteLedger(lost);
        SnapshotNamespace.load(far, topic);

        JsonNode ahead = diagnosis.ofTopic(topic, "messages_lost", "early will stop at entry 0", "ledger " + lost);
        assertThat(ahead.get("summary").asText()).isEqualTo("Consumers of early on public/far/plain will be blocked.");
        assertThat(commands(ahead)).singleElement().asString().contains("ack-recovery skip");
        assertThat(consume(topic, "early", 10)).isEqualTo(range(0, 10));

        JsonNode blocked = diagnosis.ofTopic(topic, "messages_lost", "early stands at entry 0", "ack-recovery-keep");
        assertThat(commands(diagnosis.ofCluster("messages_lost", topic, "early stands")))
                .isEqualTo(commands(blocked))
                .isEqualTo(commands(ahead));
        shell.paste(commands(blocked).get(0));
        shell.pasteRefused(commands(blocked).get(0));
        far.unload(topic);
        client.produce(topic, 25, 1);
        assertThat(consume(topic, "early", 6)).isEqualTo(range(20, 26));
        assertThat(consume(topic, "later", 16)).startsWith(0).contains(9, 20).endsWith(25);
        diagnosis.assertHealthy();
        far.broker().getAdminClient().topics().delete(topic, true);
    }

    @Test
    void aSkipOfAnEntryThatIsNotProvenLost() throws Exception {
        String topic = FAR + "skipped";
        subscribe(topic, "behind");
        Transaction transaction = client.begin();
        client.produce(topic, transaction, 0, 9);
        TransactionClient.commit(transaction);
        subscribe(topic, "at");
        client.produce(topic, 10, 15);
        long ledger = far.ledgersOf(topic).get(1);
        far.broker().getAdminClient().topics().resetCursor(topic, "at", new MessageIdImpl(ledger, 0, -1));

        try (BookieDisk disk = new BookieDisk(cluster.bookies().get(0))) {
            far.unload(topic);
            disk.makeUnreadable(ledger, 0);
            SnapshotNamespace.load(far, topic);
            diagnosis.ofTopic(topic, "recovery_stopped", "ledger " + ledger);
            shell.paste("pulsar-admin ack-recovery skip --topic " + topic + " --kind transaction_buffer --yes");

            JsonNode blocked = diagnosis.ofCluster("messages_unavailable", "at stands at entry 0");
            assertThat(blocked.get("summary").asText()).isEqualTo("Consumers of public/far/skipped are blocked.");
            diagnosis.ofCluster("messages_unavailable", "behind will stop at entry 0", "will be blocked");
            subscribe(topic, "later", MessageId.earliest);
            diagnosis.ofCluster("messages_unavailable", "later will stop at entry 0");
            assertThat(shell.paste("pulsar-admin ack-recovery diagnose " + topic))
                    .contains("at stands", "behind will stop", "later will stop")
                    .doesNotContain("has no consumer");

            shell.paste(commands(blocked).get(0) + " --yes");

            diagnosis.assertHealthy();
            assertThat(consume(topic, "at", 14)).isEqualTo(range(11, 25));
            for (String subscription : List.of("behind", "later")) {
                assertThat(consume(topic, subscription, 23))
                        .startsWith(0, 1)
                        .endsWith(24)
                        .doesNotContain(9, 10);
            }
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aStoppedCoordinatorAndThenItsHangingTransactions() throws Exception {
        List<String> blocked = List.of(FAR + "a", FAR + "b", FAR + "c");
        String input = FAR + "input";
        String healthy = FAR + "untouched";
        subscribe(healthy, "sub");
        for (String topic : blocked) {
            subscribe(topic, "sub");
        }
        Coordinators coordinators = Coordinators.of(near.broker());
        // No transaction has the last topic as its first one.
        for (int number = 0; number < 5; number++) {
            Transaction transaction = client.begin();
            client.produce(blocked.get(number % 2), transaction, 100, 1);
            client.produce(blocked.get(2), transaction, 100, 1);
            if (number == 0) {
                new HangingCases(far).acknowledge(input, transaction);
            }
        }
        for (String topic : blocked) {
            client.produce(topic, 7, 1);
        }
        new HangingCases(near).loseCoordinatorLog();
        coordinators.connect(0);

        JsonNode stopped = diagnosis.ofCluster("coordinator_stopped");
        assertNames(diagnosis.ofCluster("coordinator_unavailable"), blocked, input);
        assertThat(diagnosis.get("?topic=" + healthy).toString())
                .as("what any tenant may ask")
                .contains("coordinator")
                .doesNotContain("far/a", "far/input");

        shell.paste(commands(stopped).stream()
                .filter(command -> command.contains(" skip "))
                .findFirst()
                .orElseThrow());
        assertNames(diagnosis.ofCluster("transaction_hanging", "5 transactions hang"), blocked, input);

        for (String abort : shell.paste("pulsar-admin ack-recovery find-hanging")
                .lines()
                .filter(line -> line.contains("pulsar-admin") && line.contains(" --abort "))
                .toList()) {
            shell.paste(abort);
        }
        for (String topic : blocked) {
            assertThat(consume(topic, "sub", 1)).containsExactly(7);
        }
        Pause.until(() -> diagnosis.get("/cluster").get("findings").isEmpty());
    }

    private static void assertNames(JsonNode finding, List<String> blocked, String input) {
        assertThat(finding.get("summary").asText())
                .isEqualTo("Consumers of public/far/a, public/far/b and public/far/c are blocked.");
        assertThat(finding.get("topics"))
                .extracting(JsonNode::asText)
                .containsAll(blocked)
                .contains(input)
                .hasSize(4);
        assertThat(finding.get("details").toString()).contains("stay pending in sub on public/far/input");
    }

    private void subscribe(String topic, String subscription) throws Exception {
        subscribe(topic, subscription, MessageId.latest);
    }

    private void subscribe(String topic, String subscription, MessageId start) throws Exception {
        far.broker().getAdminClient().topics().createSubscription(topic, subscription, start);
    }

    /** Acknowledges the messages, and disconnects. */
    private List<Integer> consume(String topic, String subscription, int count) throws Exception {
        List<Integer> values = new ArrayList<>();
        try (Consumer<Integer> consumer = client.subscribe(topic, subscription)) {
            for (Message<Integer> message : TransactionClient.receive(consumer, count)) {
                consumer.acknowledge(message);
                values.add(message.getValue());
            }
        }
        return values;
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
