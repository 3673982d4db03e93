package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.BookKeeperAdmin;
import org.apache.bookkeeper.conf.ClientConfiguration;
import org.apache.bookkeeper.net.BookieId;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.schema.BookkeeperSchemaStorage;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionInitialPosition;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Situations that look like a missing consumer or a rate limit. Each test runs the steps that are printed. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("layout")
class StalledTopicCausesIT {

    private static final int MAX_OPEN = 3;

    private static Path folder;
    private static DoomedBookies bookies;
    private static RunningBroker broker;
    private static OperatorShell shell;
    private static DiagnosisResource diagnosis;

    @BeforeAll
    static void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        bookies = new DoomedBookies(conf -> conf.setMaxActiveTransactionsPerCoordinator(MAX_OPEN));
        broker = bookies.broker();
        shell = bookies.shell(folder);
        diagnosis = new DiagnosisResource(broker);
        // Creates the namespace's snapshot topic on the bookies that stay.
        bookies.abort(withBacklog("first"));
    }

    @AfterEach
    void restore() throws Exception {
        bookies.restore();
    }

    @AfterAll
    static void stop() throws Exception {
        bookies.close();
    }

    @Test
    void aSchemaWhoseLedgerWasDeletedIsReplaced() throws Exception {
        String topic = withBacklog("schema-deleted");
        bookies.bookKeeper().deleteLedger(schemaLedger(topic));

        JsonNode finding = diagnosis.ofTopic(topic, "schema_lost", "was deleted");
        paste(finding);
        uploadSchema(finding);

        assertThat(bookies.delivered(topic, TransactionClient.SUBSCRIPTION)).containsExactly(0, 1, 2);
    }

    @Test
    void aSchemaThatPulsarHasDroppedIsUploadedAgain() throws Exception {
        String topic = withBacklog("schema-dropped");
        assertThat(diagnose(topic)).contains("start one").doesNotContain("schema cannot", "no schema");
        bookies.bookKeeper().deleteLedger(schemaLedger(topic));
        // A consumer makes this request to decode a message.
        bookies.admin()
                .schemas()
                .getSchemaInfoAsync(topic, 0)
                .exceptionally(deleted -> null)
                .get();
        assertThatThrownBy(() -> broker.client().subscribe(topic)).hasMessageContaining("chema");

        JsonNode finding = diagnosis.ofTopic(topic, "schema_lost", "has no schema");
        assertThat(diagnose(topic)).doesNotContain("start one");
        uploadSchema(finding);

        assertThat(bookies.delivered(topic, TransactionClient.SUBSCRIPTION)).containsExactly(0, 1, 2);
    }

    @Test
    void aSchemaOnBookiesThatAreDownIsNamedAndKept() throws Exception {
        String topic = topic("schema-down");
        bookies.admin().topics().createNonPartitionedTopic(topic);
        bookies.placeOn(DOOMED, () -> {
            bookies.admin().schemas().createSchema(topic, Schema.INT32.getSchemaInfo());
            return topic;
        });
        bookies.restore();
        withBacklog("schema-down");
        bookies.stop(DOOMED);

        JsonNode finding = diagnosis.ofTopic(topic, "schema_unreadable", "ledger " + schemaLedger(topic));
        assertThat(shell.paste(commands(finding).get(0))).contains("Nothing was changed");
        String listed = "BookieID:" + bookies.ids(List.of(0)) + ", IP:UNKNOWN, Port:0, Hostname:UNKNOWN";
        assertThat(shell.paste("pulsar-admin ack-recovery repair --namespace public/default --bookie '" + listed + ","
                        + bookies.ids(List.of(1)) + "'"))
                .contains("schema-down");
        bookies.restore();

        assertThat(bookies.delivered(topic, TransactionClient.SUBSCRIPTION)).containsExactly(0, 1, 2);
    }

    @Test
    void deduplicationThatMeetsADeletedLedgerIsTurnedOffForOneLoad() throws Exception {
        String topic = "persistent://public/deduplicated/orders";
        bookies.admin().namespaces().createNamespace("public/deduplicated");
        bookies.admin().namespaces().setDeduplicationStatus("public/deduplicated", true);
        broker.client().subscribe(topic).close();
        Pause.until(() -> broker.loaded(topic).getMessageDeduplication().isEnabled());
        broker.client().produce(topic, 0, 3);
        long lost = broker.ledgersOf(topic).get(0);
        bookies.reload(topic);
        broker.client().produce(topic, 3, 2);
        broker.unload(topic);
        bookies.bookKeeper().deleteLedger(lost);
        assertThatThrownBy(() -> SnapshotNamespace.load(broker, topic)).hasMessageContaining("No such ledger");

        assertThat(commands(diagnosis.ofCluster("load_failing", topic, "No such ledger")))
                .containsExactly("pulsar-admin ack-recovery diagnose " + topic);
        assertThat(shell.pasteRefused(
                        "pulsar-admin ack-recovery skip --topic " + topic + " --kind transaction_buffer --yes"))
                .contains("diagnose");
        paste(diagnosis.ofTopic(topic, "load_failing", "deduplication must read ledger " + lost, "No such ledger"));

        Pause.until(() -> broker.loaded(topic).getMessageDeduplication().isEnabled());
        assertThat(bookies.reload(topic).getMessageDeduplication().isEnabled()).isTrue();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            paste(diagnosis.ofTopic(topic, "messages_lost"));
            assertThat(receive(consumer, 2)).containsExactly(3, 4);
        }
    }

    @Test
    void aTopicThatStillAsksReplacedBookiesIsUnloaded() throws Exception {
        String topic = onDoomedBookies("replaced-open");
        replaceDoomedBookies(topic);

        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            JsonNode finding = diagnosis.ofTopic(topic, "messages_unavailable", "not available", "has a copy");
            assertThat(diagnose(topic)).doesNotContain("rate limit", "Start the bookies");
            paste(finding);
            assertThat(receive(consumer, 5)).containsExactly(0, 1, 2, 3, 4);
        }
    }

    /** Pulsar opens a closed ledger again after a failed read, so only the dispatcher's pause remains. */
    @Test
    void aPauseAfterAReadFromReplacedBookiesIsNotCalledARateLimit() throws Exception {
        String topic = onDoomedBookies("replaced-closed");
        bookies.reload(topic);
        try (Consumer<Integer> early = broker.client().subscribe(topic)) {
            assertThat(receive(early, 5)).containsExactly(0, 1, 2, 3, 4);
        }
        replaceDoomedBookies(topic);
        ServiceConfiguration conf = broker.broker().getConfiguration();
        int pause = conf.getDispatcherReadFailureBackoffInitialTimeInMs();
        conf.setDispatcherReadFailureBackoffInitialTimeInMs(conf.getDispatcherReadFailureBackoffMaxTimeInMs());

        try (Consumer<Integer> consumer = broker.client().subscribe(topic, "late")) {
            paste(diagnosis.ofTopic(topic, "not_dispatched", "The cause is not known", "after a failed read"));
            assertThat(receive(consumer, 5)).containsExactly(0, 1, 2, 3, 4);
        } finally {
            conf.setDispatcherReadFailureBackoffInitialTimeInMs(pause);
        }
    }

    @Test
    void aCompactionWhoseLedgerWasDeletedIsDropped() throws Exception {
        KeyedTopic keys = KeyedTopic.in(bookies, "public/compacted-deleted");
        keys.put(0, 5);
        long ledger = keys.compact();
        assertThat(diagnose(keys.name())).doesNotContain("compacted ledger");
        broker.unload(keys.name());
        bookies.bookKeeper().deleteLedger(ledger);

        try (Consumer<Integer> consumer = readCompacted(keys.name())) {
            JsonNode finding = diagnosis.ofTopic(keys.name(), "compacted_unreadable", "No such ledger");
            assertThat(diagnose(keys.name())).doesNotContain("rate limit");
            paste(finding);
            assertThat(receive(consumer, 5)).containsExactly(0, 1, 2, 3, 4);
        }
        keys.compact();
        assertThat(keys.tableView()).containsExactly(0, 1, 2, 3, 4);
    }

    @Test
    void aCompactedLedgerOnBookiesThatAreDownIsNamed() throws Exception {
        KeyedTopic keys = KeyedTopic.in(bookies, "public/compacted-down");
        keys.put(0, 4);
        // Creates the ledger of the compactor's cursor on the other bookies.
        keys.compact();
        keys.put(4, 5);
        long ledger = bookies.placeOn(DOOMED, keys::compact);
        bookies.restore();
        bookies.stop(DOOMED);

        try (Consumer<Integer> consumer = readCompacted(keys.name())) {
            JsonNode finding = diagnosis.ofTopic(keys.name(), "compacted_unreadable", "ledger " + ledger);
            assertThat(diagnose(keys.name())).doesNotContain("rate limit");
            assertThat(shell.paste(commands(finding).get(0) + " --namespace public/compacted-down"))
                    .contains("compacted-down/orders");
            bookies.restore();
            shell.paste(commands(finding).get(1));
            assertThat(receive(consumer, 5)).containsExactly(0, 1, 2, 3, 4);
        }
    }

    @Test
    void aCoordinatorAtItsLimitIsNamed() throws Exception {
        String topic = withBacklog("limit");
        List<Transaction> open = new ArrayList<>();
        for (int i = 0; i < MAX_OPEN; i++) {
            open.add(broker.client().begin());
        }

        diagnosis.ofTopic(topic, "coordinator_full");
        JsonNode finding = diagnosis.ofCluster("coordinator_full", "maxActiveTransactionsPerCoordinator=" + MAX_OPEN);
        Pause.until(() -> shell.paste(commands(finding).get(0))
                .contains(open.get(MAX_OPEN - 1).getTxnID().toString()));
        for (Transaction each : open) {
            TransactionClient.abort(each);
        }

        TransactionClient.abort(broker.client().begin());
        assertThat(diagnose(topic)).doesNotContain("limit of open transactions");
    }

    /** Leaves all bookies writable. */
    private static String onDoomedBookies(String name) throws Exception {
        broker.client().subscribe(topic(name)).close();
        bookies.newLedgerOn(DOOMED, topic(name));
        broker.client().produce(topic(name), 0, 5);
        return topic(name);
    }

    /** Does what a decommission does, for the topic's ledgers. */
    private static void replaceDoomedBookies(String topic) throws Exception {
        String zooKeeper = bookies.cluster().bookKeeperUrl().replaceFirst("^zk:", "");
        BookKeeperAdmin recovery = new BookKeeperAdmin(
                new ClientConfiguration().setMetadataServiceUri("zk+null://" + zooKeeper + "/ledgers"));
        try {
            for (int bookie : DOOMED) {
                for (long ledger : broker.ledgersOf(topic)) {
                    CompletableFuture<Integer> code = new CompletableFuture<>();
                    recovery.asyncRecoverBookieData(
                            ledger,
                            Set.of(BookieId.parse(bookies.ids(List.of(bookie)))),
                            false,
                            false,
                            (result, context) -> code.complete(result),
                            null);
                    assertThat(code.get(20, TimeUnit.SECONDS)).isZero();
                }
                bookies.stop(List.of(bookie));
            }
        } finally {
            recovery.close();
        }
    }

    private static String topic(String name) {
        return "persistent://public/default/" + name;
    }

    private static String withBacklog(String name) throws Exception {
        broker.client().subscribe(topic(name)).close();
        broker.client().produce(topic(name), 0, 3);
        return topic(name);
    }

    private static long schemaLedger(String topic) throws Exception {
        return ((BookkeeperSchemaStorage) broker.broker().getSchemaStorage())
                .getStoreLedgerIdsBySchemaId(TopicName.get(topic).getSchemaName())
                .get()
                .get(0);
    }

    private static void uploadSchema(JsonNode finding) throws Exception {
        Files.writeString(folder.resolve("FILE"), "{\"type\":\"INT32\",\"schema\":\"\",\"properties\":{}}");
        String text = finding.findValuesAsText("text").stream()
                .filter(each -> each.contains("schemas upload"))
                .findFirst()
                .orElseThrow();
        shell.paste(text.substring(text.indexOf("pulsar-admin")));
    }

    private static Consumer<Integer> readCompacted(String topic) throws Exception {
        return broker.broker()
                .getClient()
                .newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName("table")
                .subscriptionInitialPosition(SubscriptionInitialPosition.Earliest)
                .readCompacted(true)
                .subscribe();
    }

    private static List<Integer> receive(Consumer<Integer> consumer, int count) throws Exception {
        return TransactionClient.receive(consumer, count).stream()
                .map(Message::getValue)
                .toList();
    }

    private static String diagnose(String topic) throws Exception {
        return shell.paste("pulsar-admin ack-recovery diagnose " + topic).replaceAll("\\s+", " ");
    }

    private static void paste(JsonNode finding) throws Exception {
        assertThat(commands(finding)).isNotEmpty();
        for (String command : commands(finding)) {
            shell.paste(command);
        }
    }
}
