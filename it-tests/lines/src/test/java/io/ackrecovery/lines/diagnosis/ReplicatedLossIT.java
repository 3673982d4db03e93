package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.fixtures.Standby;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The primary of two replicated Pulsar clusters loses entries, and an operator pastes what the diagnosis prints. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("weekly")
class ReplicatedLossIT {
    private static final Deque<AutoCloseable> PARTS = new ArrayDeque<>();

    private static BrokerCluster storage;
    private static RunningBroker primary;
    private static Standby standby;
    private static OperatorShell shell;

    private final DiagnosisResource diagnosis = new DiagnosisResource(primary);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        storage = keep(new BrokerCluster());
        primary = keep(storage.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            conf.setManagedLedgerCacheSizeMB(0);
        }));
        standby = keep(Standby.inBothDirections(primary));
        shell = new OperatorShell(folder, primary.broker().getWebServiceAddress());
    }

    private static <T extends AutoCloseable> T keep(T part) {
        PARTS.push(part);
        return part;
    }

    @AfterAll
    static void stop() throws Exception {
        while (!PARTS.isEmpty()) {
            PARTS.pop().close();
        }
    }

    @AfterEach
    void isHealthyAgain() throws Exception {
        diagnosis.assertHealthy();
    }

    @Test
    void aReplicatedSubscriptionKeepsItsMessagesOnTheStandby() throws Exception {
        String topic = replicated("subscription");
        primary.broker().getAdminClient().topics().setReplicatedSubscriptionStatus(topic, "sub", true);
        delete(topic, primary.ledgersOf(topic).get(0));

        try (Consumer<Integer> consumer = primary.client().subscribe(topic)) {
            JsonNode found = diagnosis.ofTopic(topic, "messages_unavailable", "consume them there");
            assertThat(found.toString()).doesNotContain("reset-cursor", "is lost");
            assertThat(commands(diagnosis.ofCluster("messages_unavailable", topic)))
                    .isEqualTo(commands(found));
            assertThat(shell.paste(commands(found).get(0))).contains("does not move the subscriptions");
            paste(diagnosis.ofTopic(topic, "messages_unavailable", "set-replicated-subscription-status"));
            paste(diagnosis.ofTopic(topic, "messages_lost", "reset-cursor"));

            assertThat(acknowledge(consumer, 15)).isEqualTo(range(10, 25));
        }
        try (Consumer<Integer> there = standby.subscribe(topic)) {
            assertThat(acknowledge(there, 25)).isEqualTo(range(0, 25));
        }
    }

    @Test
    void aResetPassesExactlyTheEntriesThatAreGone() throws Exception {
        String topic = replicated("gone");
        long ledger = primary.ledgersOf(topic).get(1);
        try (BookieDisk disk = new BookieDisk(storage.bookies().get(0))) {
            disk.makeUnreadable(ledger, 0);
            disk.makeUnreadable(ledger, 1);
            RepairResource repair = new RepairResource(
                    primary, storage.bookies().get(0).getBookieId().getId(), Standby.NAMESPACE);
            assertThat(repair.run(true, "incomplete").get("problems").toString())
                    .contains("will stand still");
            try (Consumer<Integer> consumer = primary.client().subscribe(topic)) {
                assertThat(commands(diagnosis.ofTopic(topic, "messages_lost", "up to 10 entries")))
                        .isEmpty();
                assertThat(acknowledge(consumer, 10)).isEqualTo(range(0, 10));
                paste(diagnosis.ofTopic(topic, "messages_lost", "reset-cursor"));

                assertThat(acknowledge(consumer, 13)).isEqualTo(range(12, 25));
            }
        }
    }

    @Test
    void aReplicatorPassesOnlyTheDeletedLedger() throws Exception {
        String topic = standby.createTopic("replicator");
        primary.loaded(topic).getPersistentReplicator("standby").terminate().get();
        primary.client().produce(topic, 25);
        delete(topic, primary.ledgersOf(topic).get(1));

        JsonNode found = diagnosis.ofCluster("messages_lost", "Replicator pulsar.repl.standby stands", " skip ");
        assertThat(commands(diagnosis.ofTopic(topic, "messages_lost"))).isEqualTo(commands(found));
        paste(found);

        try (Consumer<Integer> there = standby.subscribe(topic)) {
            assertThat(acknowledge(there, 10)).isEqualTo(range(0, 10));
            assertThat(acknowledge(there, 5)).isEqualTo(range(20, 25));
        }
        assertTheSubscriptionNeedsAReset(topic);
    }

    @Test
    void aSkipMovesNoSubscriptionOfAReplicatedTopic() throws Exception {
        String topic = standby.createTopic("skipped");
        primary.client().subscribe(topic).close();
        primary.loaded(topic).getPersistentReplicator("standby").terminate().get();
        Transaction transaction = primary.client().begin();
        primary.client().produce(topic, transaction, 0, 25);
        TransactionClient.commit(transaction);
        delete(topic, primary.ledgersOf(topic).get(1));
        JsonNode stopped = diagnosis.ofTopic(topic, "recovery_stopped");
        String skip = commands(stopped).stream()
                .filter(command -> command.contains(" skip "))
                .findFirst()
                .orElseThrow();

        assertThat(shell.paste(skip)).containsIgnoringWhitespaces("does not move the subscriptions");

        try (Consumer<Integer> there = standby.subscribe(topic)) {
            assertThat(acknowledge(there, 10)).isEqualTo(range(0, 10));
            Pause.until(() -> primary.loaded(topic)
                            .getManagedLedger()
                            .openCursor("pulsar.repl.standby")
                            .getMarkDeletedPosition()
                            .getEntryId()
                    == 9);
            paste(diagnosis.ofTopic(topic, "messages_lost", "Replicator pulsar.repl.standby"));
            assertThat(acknowledge(there, 5)).isEqualTo(range(20, 25));
        }
        assertTheSubscriptionNeedsAReset(topic);
    }

    private void assertTheSubscriptionNeedsAReset(String topic) throws Exception {
        try (Consumer<Integer> consumer = primary.client().subscribe(topic)) {
            assertThat(acknowledge(consumer, 10)).isEqualTo(range(0, 10));
            paste(diagnosis.ofTopic(topic, "messages_lost", "reset-cursor"));
            assertThat(acknowledge(consumer, 5)).isEqualTo(range(20, 25));
        }
    }

    private static String replicated(String name) throws Exception {
        String topic = standby.createTopic(name);
        primary.client().produce(topic, 25);
        Pause.until(
                () -> primary.loaded(topic).getPersistentReplicator("standby").getNumberOfEntriesInBacklog() == 0);
        return topic;
    }

    private static void delete(String topic, long ledger) throws Exception {
        primary.broker().getBookKeeperClient().deleteLedger(ledger);
        primary.unload(topic);
        SnapshotNamespace.load(primary, topic);
    }

    private static void paste(JsonNode finding) throws Exception {
        for (String command : commands(finding)) {
            shell.paste(command);
        }
    }

    private static List<Integer> acknowledge(Consumer<Integer> consumer, int count) throws Exception {
        List<Integer> values = new ArrayList<>();
        while (values.size() < count) {
            Message<Integer> message = consumer.receive(1, TimeUnit.MINUTES);
            assertThat(message).as("the message after %s", values).isNotNull();
            consumer.acknowledge(message);
            values.add(message.getValue());
        }
        return values;
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
