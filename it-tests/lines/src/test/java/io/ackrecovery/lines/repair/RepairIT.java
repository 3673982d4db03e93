package io.ackrecovery.lines.repair;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.log.bookkeeper.BookieDisk;
import io.ackrecovery.log.bookkeeper.LedgerDamage;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.proto.BookieProtocol;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferProvider;
import org.apache.pulsar.client.admin.Namespaces;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The command {@code repair} on single cases. The drill of the fault test has the whole disaster. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("I15")
@Tag("slow")
@Tag("layout")
class RepairIT {

    @AutoClose
    private static DoomedBookies bookies;

    private static RunningBroker broker;

    @BeforeAll
    static void start() throws Exception {
        bookies = new DoomedBookies();
        broker = bookies.broker();
    }

    @AfterEach
    void restore() throws Exception {
        bookies.restore();
    }

    @Test
    void keepsWhatIsWrittenToADamagedLedger(@TempDir Path folder) throws Exception {
        String topic = bookies.newTopic("public/written");
        bookies.newLedgerOn(DOOMED, topic);
        bookies.commit(topic, 0);
        bookies.stop(DOOMED);
        bookies.commit(topic, 1);
        bookies.abort(topic);
        OperatorShell shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        String repair = "pulsar-admin ack-recovery repair --namespace public/written --bookies " + bookies.ids(DOOMED);

        assertThat(shell.paste(repair))
                .containsPattern("1 +2 +0 +0 +0 +0 +topic: public/written/orders")
                .contains("Nothing was changed");
        bookies.commit(topic, 2);
        // The standard error has the progress.
        assertThat(shell.paste(repair + " --yes 2>/dev/null"))
                .startsWith("The repair is complete")
                .containsSubsequence("Left to you", "bookkeeper shell recover", "Given up:", "public/written/orders")
                .doesNotContain("Start them", "ack-recovery repair")
                .satisfies(result -> assertThat(result.lines()).hasSizeLessThanOrEqualTo(25));
        bookies.commit(topic, 3);

        bookies.reload(topic);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(1, 2, 3);
        assertThat(bookies.repairOf("public/written").repair().get("totals")).isEmpty();
        assertThat(shell.paste("pulsar-admin ack-recovery history --topic " + topic))
                .containsOnlyOnce("  repair")
                .containsSubsequence("by 127.0.0.1", "repaired", "topic public/written/orders: lost (topic): entries");
    }

    @Test
    void keepsTheBeginningOfALedgerThatHasLostItsEnd(@TempDir Path folder) throws Exception {
        String topic = bookies.newTopic("public/end");
        long ledger = Collections.max(broker.ledgersOf(topic));
        bookies.commit(topic, 0);
        Transaction doubtful = broker.client().begin();
        broker.client().produce(topic, doubtful, 1, 1);
        bookies.placeOn(DOOMED, () -> {
            broker.client().produce(topic, 2, 1);
            return null;
        });
        TransactionClient.commit(doubtful);
        bookies.crash(topic, ledger);
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf("public/end").repair().at("/totals/0/ends").asInt())
                .isOne();

        assertThat(broker.broker()
                        .getLocalMetadataStore()
                        .get("/ack-recovery/saved-ledgers/" + ledger)
                        .get())
                .isPresent();
        RecoveryResource recovery = new RecoveryResource(broker, "public/end/persistent/orders__transaction_buffer");
        assertThat(recovery.get().get("inDoubt"))
                .extracting(JsonNode::asText)
                .containsExactly(doubtful.getTxnID().toString());
        recovery.end(doubtful.getTxnID().toString(), "commit");
        bookies.restore();
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 1);
        assertThat(new OperatorShell(folder, broker.broker().getWebServiceAddress())
                        .paste("pulsar-admin ack-recovery history --topic " + topic))
                .containsSubsequence("commit of transaction " + doubtful.getTxnID(), "repair", "ends of ledgers 1");
    }

    @Test
    void saysThatNoReaderHasPassedAnOpenTransaction() throws Exception {
        String topic = bookies.newTopic("public/held");
        Transaction open = broker.client().begin();
        broker.client().produce(topic, open, 0, 1);
        bookies.newLedgerOn(DOOMED, topic);
        broker.client().produce(topic, 1, 1);
        bookies.stop(DOOMED);

        assertThat(bookies.repairOf("public/held").repair().at("/next/0/text").asText())
                .contains(topic, "not checked");

        TransactionClient.commit(open);
        assertThat(bookies.repairOf("public/held").repair().get("next").toString())
                .doesNotContain("not checked");
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
    }

    @Test
    void anAbortOutlastsTheLedgerOfItsMarker() throws Exception {
        broker.broker().getAdminClient().namespaces().createNamespace("public/marker");
        // Pulsar forgets aborts in their order, so this topic has no earlier one.
        String topic = "persistent://public/marker/orders";
        Transaction aborted = broker.client().begin();
        broker.client().produce(topic, aborted, SnapshotNamespace.ABORTED, 1);
        long ledger = bookies.newLedgerOn(DOOMED, topic);
        TransactionClient.abort(aborted);
        SnapshotNamespace.takeSnapshot(broker, topic);
        bookies.crash(topic, ledger);
        bookies.stop(DOOMED);

        bookies.repairOf("public/marker").repair();

        bookies.commit(topic, 0);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
    }

    /** With three copies, BookKeeper cannot close the ledger although the third bookie has all of it. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void keepsEveryEntryThatHasACopyOnAThirdBookie(int copies) throws Exception {
        String namespace = "public/copies-" + copies;
        String topic = bookies.newTopic(namespace);
        Namespaces namespaces = broker.broker().getAdminClient().namespaces();
        namespaces.setPersistence(namespace, new PersistencePolicies(3, copies, 2, 0));
        // Its cursor reads the topic at each load.
        namespaces.setDeduplicationStatus(namespace, true);
        long ledger = bookies.newLedgerOn(List.of(0, 1, 2), topic);
        broker.client().produce(topic, 300);
        bookies.crash(topic, ledger);
        bookies.stop(DOOMED);
        LedgerMetadata metadata = bookies.bookKeeper().getLedgerMetadata(ledger).get();

        bookies.repairOf(namespace).repair();

        assertThat(bookies.delivered(topic, SUBSCRIPTION))
                .hasSize(100 * copies)
                .isSorted()
                .allMatch(value -> LedgerDamage.copiesOf(metadata, value).anyMatch(bookies.ids(List.of(2))::equals));
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aCoordinatorDoesNotBelieveBookiesThatHaveComeBackEmpty(int empty) throws Exception {
        long id = 20L + empty;
        Coordinators coordinators = Coordinators.of(broker.broker());
        long ledger = bookies.placeOn(DOOMED, () -> {
            coordinators.load(id);
            return coordinators.ledgers(id).get(0);
        });
        coordinators.beginMany(id, 3);
        coordinators.unload(id);
        // The unload does not wait for this.
        Pause.until(() -> bookies.bookKeeper().getLedgerMetadata(ledger).get().isClosed());
        LedgerDamage.reopen(bookies.bookKeeper(), ledger);
        bookies.empty(DOOMED.subList(0, empty), ledger);
        CompletableFuture<Void> loaded = coordinators.connect(id);

        assertThat(loaded).succeedsWithin(Pause.TIMEOUT);
        assertThat(coordinators.unfinished(id)).hasSize(empty == 1 ? 3 : 0);
        assertThat(coordinators.begin(id).getLeastSigBits()).isGreaterThan(2);
    }

    @Test
    void changesNothingUnlessTheFactsAgreeWithTheOperator() throws Exception {
        String namespace = "public/healthy";
        String topic = bookies.newTopic(namespace);
        bookies.newLedgerOn(DOOMED, topic);
        bookies.commit(topic, 0);
        PersistentTopic loaded = broker.loaded(topic);
        RepairResource ofFirst = new RepairResource(broker, bookies.ids(List.of(0)), namespace);

        assertThat(new RepairResource(broker, "mistyped:3181", namespace).refusal())
                .contains("unknown: mistyped:3181");
        assertThat(bookies.repairOf(namespace).refusal()).contains("still serve their data");
        bookies.stop(List.of(0));
        assertThat(ofFirst.repair().get("steps")).isEmpty();
        bookies.stop(List.of(1));
        assertThat(ofFirst.refusal()).contains("down, but not named: " + bookies.ids(List.of(1)));
        assertThat(bookies.repairOf(namespace).preview().get("steps")).isNotEmpty();
        ServiceConfiguration conf = broker.broker().getConfiguration();
        String ours = conf.getTransactionBufferProviderClassName();
        conf.setTransactionBufferProviderClassName(TopicTransactionBufferProvider.class.getName());
        try {
            assertThat(bookies.repairOf(namespace).refusal()).contains("uses Pulsar's own recovery");
        } finally {
            conf.setTransactionBufferProviderClassName(ours);
        }
        bookies.restore();
        assertThat(bookies.repairOf(namespace).refusal()).contains("still serve their data");

        assertThat(broker.loaded(topic)).isSameAs(loaded);
        bookies.reload(topic);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
    }

    @Test
    void replacesSnapshotsWithALostCompactedLedgerOnceTheClientsHaveStopped() throws Exception {
        String namespace = "public/compacted";
        String topic = bookies.newTopic(namespace);
        bookies.commit(topic, 0);
        SnapshotNamespace snapshots = new SnapshotNamespace(broker, namespace);
        bookies.placeOn(DOOMED, () -> snapshots.compact(snapshots.topic(SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT)));
        bookies.stop(DOOMED);
        try (Producer<Integer> running = broker.client().producer(topic)) {
            assertThat(bookies.repairOf(namespace).refusal()).contains("Stop the producers", running.getTopic());
        }

        bookies.repairOf(namespace).repair();

        bookies.commit(topic, 1);
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 1);
    }

    @Test
    void reportsWhatItHasGivenUpAndUnknownLossesFirst() throws Exception {
        String counted = bookies.newTopic("public/account");
        String unknown = counted + "-unknown";
        bookies.commit(unknown, 0);
        bookies.newLedgerOn(DOOMED, counted);
        long ledger = bookies.newLedgerOn(DOOMED, unknown);
        broker.client().produce(counted, 7);
        broker.client().produce(unknown, 50);
        bookies.crash(unknown, ledger);
        bookies.stop(DOOMED);

        // Only the unload shows how many entries the open ledger of a loaded topic has.
        assertThat(bookies.repairOf("public/account").repair().get("losses"))
                .extracting(loss -> loss.get("topic").asText() + " " + loss.get("entries") + " " + loss.get("ends"))
                .containsExactly(unknown + " 0 1", counted + " 7 0");
    }

    @Test
    void refusesToCloseALedgerWhoseLastCopyCannotBeRead() throws Exception {
        String topic = bookies.newTopic("public/sector");
        long ledger = bookies.newLedgerOn(DOOMED, topic);
        bookies.commit(topic, 0);
        bookies.crash(topic, ledger);
        bookies.stop(List.of(0));
        try (BookieDisk disk = bookies.diskOf(1)) {
            disk.makeUnreadable(ledger, BookieProtocol.LAST_ADD_CONFIRMED);

            assertThat(bookies.repairOf("public/sector").refusal()).contains("may have the others");
        }
        assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
    }
}
