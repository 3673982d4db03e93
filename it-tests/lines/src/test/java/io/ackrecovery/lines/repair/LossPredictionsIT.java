package io.ackrecovery.lines.repair;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static io.ackrecovery.lines.fixtures.DoomedBookies.SAFE;
import static io.ackrecovery.lines.fixtures.KeyedTopic.range;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.KeyedTopic;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the tools say before a choice is what then happens. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("layout")
class LossPredictionsIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final int UNCOMMITTED = 7;

    @AutoClose
    private static DoomedBookies bookies;

    @TempDir
    private Path folder;

    private final RunningBroker broker = bookies.broker();

    @BeforeAll
    static void start() throws Exception {
        bookies = new DoomedBookies(HangingResource::configure);
    }

    @AfterEach
    void restore() throws Exception {
        bookies.restore();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aCompleteLedgerEndsEarlierIfItsLastKeyWasDeleted(boolean adopts) throws Exception {
        String namespace = "public/deleted-key-" + adopts;
        KeyedTopic topic = KeyedTopic.in(bookies, namespace);
        topic.put(0, 31);
        try (Producer<Integer> producer = broker.client().producer(topic.name())) {
            producer.newMessage().key("30").value(null).send();
        }
        topic.compact();
        topic.trim();
        long ledger = topic.crash();
        bookies.stop(DOOMED);
        Object choice = adopts ? ledger : "none";

        JsonNode undecided = bookies.repairOf(namespace).run(true, "incomplete");
        String preview = unwrapped(bookies.shell(folder)
                .paste(TOOL + "repair -n " + namespace + " --bookies " + bookies.ids(DOOMED) + " --compacted "
                        + topic.name() + "=" + choice));
        RepairResource repair = bookies.repairOf(namespace).choosing(topic.name(), choice);
        JsonNode result = repair.repair();
        repair.repair();
        topic.put(40, 41);
        topic.compact();
        bookies.reload(topic.name());

        assertThat(topic.tableView()).isEqualTo(range(0, adopts ? 30 : 0, 40, 41));
        assertThat(preview)
                .doesNotContain("damaged", "Copy what", "come again", "Check the keys")
                .contains(
                        "ledger " + ledger + " (30 readable entries)",
                        adopts ? "were deleted" : "All these keys are lost")
                .containsPattern(
                        "LEDGER CREATED .* " + ledger + " \\S+ 30 0 \\S+ \\S+ no " + (adopts ? "use" : "give up"));
        assertThat(result.get("consequences"))
                .hasSize(adopts ? 0 : 1)
                .allMatch(text -> preview.contains(text.asText()));
        assertThat(undecided.get("problems")).hasSize(1);
        assertThat(undecided.at("/candidates/0/lastMessage")).isNotEqualTo(undecided.at("/candidates/0/compactedTo"));
    }

    @Test
    void aNamespaceThatWaitsForItsPoliciesIsNamedOnce() throws Exception {
        String namespace = "public/waiting";
        String first = bookies.newTopic(namespace);
        List<String> topics = List.of(first, first + "-2", first + "-3");
        for (String topic : topics) {
            broker.client().subscribe(topic).close();
            bookies.commit(topic, 0);
        }
        String snapshots = "persistent://" + namespace + "/__transaction_buffer_snapshot";
        bookies.placeOn(DOOMED, () -> {
            bookies.reload(snapshots);
            SnapshotNamespace.takeSnapshot(broker, first);
            return bookies.admin()
                    .topicPolicies()
                    .setMaxProducersAsync(first, 5)
                    .get();
        });
        bookies.stop(DOOMED);

        JsonNode result = bookies.repairOf(namespace).run(true, "incomplete");
        bookies.shell(folder).paste(result.at("/next/0/command").asText());

        assertThat(bookies.repairOf(namespace).repair().get("totals").findValuesAsText("kind"))
                .contains("snapshots", "topic_policies");
        for (String topic : topics) {
            assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
        }
        assertThat(result.get("problems"))
                .extracting(JsonNode::asText)
                .satisfiesExactly(
                        cause -> assertThat(cause).contains("__change_events stays damaged"),
                        effect -> assertThat(effect)
                                .startsWith("Namespace " + namespace)
                                .contains("snapshots"));
    }

    @Test
    void aReadErrorIsNoEmptyDisk() throws Exception {
        String topic = bookies.newTopic("public/sector");
        long ledger = bookies.newLedgerOn(DOOMED, topic);
        broker.client().produce(topic, 0, 1);
        bookies.newLedgerOn(SAFE, topic);
        bookies.stop(List.of(0));
        try (BookieDisk disk = bookies.diskOf(1)) {
            disk.makeUnreadable(ledger, 0);

            assertThat(bookies.repairOf("public/sector").preview().toString())
                    .contains("are running: " + bookies.ids(List.of(1)) + ". If one has come back with an empty disk");
        }
    }

    @Test
    void anAuditDoesNotPromiseTheLoadOfATopicThatLacksALedger() throws Exception {
        String namespace = "public/deduplicated";
        String topic = bookies.newTopic(namespace);
        bookies.admin().namespaces().setDeduplicationStatus(namespace, true);
        Pause.until(() -> broker.loaded(topic).getMessageDeduplication().isEnabled());
        bookies.commit(topic, 0);
        long lost = broker.ledgersOf(topic).get(0);
        bookies.reload(topic);
        bookies.commit(topic, 1);
        SnapshotNamespace.takeSnapshot(broker, topic);
        broker.unload(topic);
        bookies.bookKeeper().deleteLedger(lost);
        try {
            assertThatThrownBy(() -> SnapshotNamespace.load(broker, topic)).hasMessageContaining("No such ledger");

            assertThat(audit(topic))
                    .contains("1 topic lacks a ledger, and may not load")
                    .doesNotContain("would load");
            new DiagnosisResource(broker).ofTopic(topic, "load_failing", "deduplication must read ledger " + lost);
        } finally {
            bookies.admin().namespaces().setDeduplicationStatus(namespace, false);
        }
    }

    @Test
    void noToolConfirmsTheCommitOfAnIdThatTwoTransactionsHave() throws Exception {
        String topic = bookies.newTopic("public/reused");
        TxnID id = reuseCommittedId(topic);
        HangingResource api = new HangingResource(broker);
        JsonNode hanging = api.awaitHanging(id);
        String command = hanging.at("/commands/0").asText();
        OperatorShell shell = bookies.shell(folder);
        String[] costs = {"may belong to two transactions", "uncommitted", "would hide"};

        assertThat(command).endsWith(" --commit");
        assertThat(List.of(
                        hanging.toString(),
                        shell.paste(TOOL + "find-hanging"),
                        new DiagnosisResource(broker)
                                .ofTopic(topic, "transaction_hanging")
                                .toString(),
                        audit(topic)))
                .allSatisfy(text -> assertThat(unwrapped(text))
                        .contains(costs)
                        .contains(command)
                        .doesNotContain(command + " --", "Commit it.", "Abort it."));
        assertThat(shell.paste(command)).contains(costs).contains("Nothing was ended");
        assertThat(api.send(id, "abort")).startsWith("409").contains(costs[0]).doesNotContain("end it with");

        shell.paste(command + " --yes");
        assertThat(api.send(id, "commit", topic)).startsWith("200");
        bookies.reload(topic);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, UNCOMMITTED);
    }

    @Test
    void pulsarsOwnAbortOfSuchAnIdHidesTheCommittedMessage() throws Exception {
        String topic = bookies.newTopic("public/passed");
        reuseCommittedId(topic);

        bookies.commit(topic, 1);

        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(1);
    }

    /** Commits 0. Then a client from another Pulsar cluster sends with the same id. */
    private TxnID reuseCommittedId(String topic) throws Exception {
        bookies.commit(topic, 0);
        Transaction foreign = broker.client().begin();
        broker.client().produce(topic, foreign, SnapshotNamespace.ABORTED, 1);
        TxnID id = new HangingCases(broker).failOver(foreign, 0, -1);
        // The topic forgets the low-water mark, with which it would refuse the message.
        bookies.reload(topic);
        broker.client().produce(topic, foreign, UNCOMMITTED, 1);
        return id;
    }

    private String audit(String topic) throws Exception {
        try (JavaProcess audit = JavaProcess.ackRecovery(
                folder,
                "audit",
                bookies.cluster().connectOption(folder),
                "--connect-timeout=1m",
                "--hanging-after=0s",
                "--confirm-after=0s",
                "--topic=" + topic)) {
            assertThat(audit.awaitExit()).as("%s%s", audit.out(), audit.err()).isZero();
            return String.join("\n", audit.out());
        }
    }

    private static String unwrapped(String text) {
        return text.replaceAll("\\s+", " ");
    }
}
