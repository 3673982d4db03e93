package io.ackrecovery.lines.repair;

import static io.ackrecovery.it.support.TransactionClient.SUBSCRIPTION;
import static io.ackrecovery.lines.fixtures.DoomedBookies.DOOMED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DoomedBookies;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.impl.ManagedLedgerImpl;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.loadbalance.extensions.ExtensibleLoadManagerImpl;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.intercept.AppendIndexMetadataInterceptor;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.transaction.coordinator.exceptions.CoordinatorException.TransactionNotFoundException;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The repairs of a whole Pulsar cluster, with restarts of its broker. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("layout")
class RepairRestartIT {

    private static final String SEGMENTED = "persistent://public/segments/orders";

    @Test
    void aForgottenTransactionStaysOpenUntilAnOperatorEndsIt(@TempDir Path folder) throws Exception {
        try (DoomedBookies bookies = new DoomedBookies()) {
            String debit = bookies.newTopic("public/debit");
            String credit = bookies.newTopic("public/credit");
            TransactionClient client = bookies.broker().client();
            client.produce(debit, 0, 1);
            Transaction forgotten;
            try (Consumer<Integer> consumer = client.subscribe(debit)) {
                // Creates the subscription's log on the safe bookies.
                Transaction first = client.begin();
                TransactionClient.ack(consumer, first, 1);
                TransactionClient.commit(first);
                client.produce(debit, 1, 1);
                forgotten = bookies.placeOn(DOOMED, client::begin);
                TransactionClient.ack(consumer, forgotten, 1);
            }
            TxnID id = forgotten.getTxnID();
            client.produce(debit, forgotten, 2, 1);
            client.produce(credit, forgotten, 2, 1);
            bookies.broker()
                    .loaded(debit)
                    .endTxn(id, TxnAction.COMMIT_VALUE, -1)
                    .get();
            bookies.stop(DOOMED);
            Transaction later = client.begin();
            client.produce(credit, later, SnapshotNamespace.ABORTED, 1);
            Coordinators.of(bookies.broker().broker()).update(later.getTxnID(), TxnStatus.OPEN, TxnStatus.ABORTING);
            bookies.restart(conf -> {});

            bookies.repairOf("").repair();
            bookies.commit(credit, 3);
            bookies.restart(conf -> {});
            bookies.commit(credit, 4);

            OperatorShell shell = bookies.shell(folder);
            assertThat(shell.run("pulsar-admin ack-recovery find-hanging")
                            .output()
                            .lines())
                    .filteredOn(line -> line.contains(id.toString()) && line.contains(" --commit "))
                    .singleElement()
                    .satisfies(command -> shell.paste(command.strip()));
            assertThat(bookies.delivered(credit, SUBSCRIPTION)).containsExactly(2, 3, 4);
            assertThat(bookies.delivered(debit, SUBSCRIPTION)).containsExactly(2);
            Coordinators coordinators = Coordinators.of(bookies.broker().broker());
            coordinators.unload(0);
            coordinators.loadEventually(0);
            assertThatThrownBy(() -> coordinators.status(id)).isInstanceOf(TransactionNotFoundException.class);
        }
    }

    @Test
    void aCoordinatorThatHasLoadedBeforeTheRepairTakesItsTransactionBack() throws Exception {
        try (DoomedBookies bookies = new DoomedBookies()) {
            String debit = bookies.newTopic("public/debit");
            String credit = bookies.newTopic("public/credit");
            TransactionClient client = bookies.broker().client();
            Transaction forgotten = bookies.placeOn(DOOMED, client::begin);
            TxnID id = forgotten.getTxnID();
            client.produce(debit, forgotten, 0, 1);
            client.produce(credit, forgotten, 0, 1);
            bookies.broker()
                    .loaded(debit)
                    .endTxn(id, TxnAction.COMMIT_VALUE, -1)
                    .get();
            bookies.stop(DOOMED);
            bookies.restart(conf -> {});
            bookies.repairOf("").repair();
            // Leaves what version 1.2.0 does: a loaded coordinator that has forgotten the transaction.
            Coordinators coordinators = Coordinators.of(bookies.broker().broker());
            coordinators.unload(0);
            bookies.broker()
                    .broker()
                    .getLocalMetadataStore()
                    .deleteRecursive("/ack-recovery/forgotten")
                    .get();
            coordinators.loadEventually(0);
            assertThatThrownBy(() -> coordinators.status(id)).isInstanceOf(TransactionNotFoundException.class);

            assertThat(bookies.repairOf("").repair().get("next").toString())
                    .contains("coordinators [0] have already loaded");
            bookies.commit(credit, 1);

            assertThat(coordinators.status(id)).isEqualTo(TxnStatus.OPEN);
            assertThatAStoredCommitForbidsTheAbort(bookies, id);
            assertThat(new HangingResource(bookies.broker()).send(id, "commit", "persistent://public/credit/orders"))
                    .startsWith("200");
            assertThat(bookies.delivered(credit, SUBSCRIPTION)).containsExactly(0, 1);
        }
    }

    /** Lets a command store its commit, and then fail at the log of the loaded coordinator. */
    private static void assertThatAStoredCommitForbidsTheAbort(DoomedBookies bookies, TxnID id) throws Exception {
        Coordinators coordinators = Coordinators.of(bookies.broker().broker());
        ManagedLedger log = coordinators.managedLedger(0);
        Interception.setField(ManagedLedgerImpl.class, "state", log, ManagedLedgerImpl.State.Terminated);
        assertThat(new HangingResource(bookies.broker()).send(id, "commit", "persistent://public/credit/orders"))
                .startsWith("5");
        Interception.setField(ManagedLedgerImpl.class, "state", log, ManagedLedgerImpl.State.LedgerOpened);

        assertThatThrownBy(() -> coordinators.update(id, TxnStatus.OPEN, TxnStatus.ABORTING))
                .hasMessageContaining("An operator has committed");
    }

    @Test
    void aTopicWithAnInterceptorLoadsWithoutItsNewestEntry() throws Exception {
        try (DoomedBookies bookies = new DoomedBookies(conf ->
                conf.setBrokerEntryMetadataInterceptors(Set.of(AppendIndexMetadataInterceptor.class.getName())))) {
            String topic = bookies.newTopic("public/index");
            bookies.commit(topic, 0);
            bookies.newLedgerOn(DOOMED, topic);
            bookies.commit(topic, 1);
            long lost = index(bookies, topic);
            bookies.stop(DOOMED);

            bookies.repairOf("").repair();

            assertThat(index(bookies, topic)).isGreaterThan(lost);
            bookies.reload(topic);
            bookies.commit(topic, 2);
            assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 2);
        }
    }

    @Test
    void abortedMessagesStayHiddenWithoutIndexesAndThenWithoutSegments() throws Exception {
        String topic = SEGMENTED;
        try (DoomedBookies bookies = new DoomedBookies(RepairRestartIT::useSegments)) {
            bookies.newTopic("public/segments");
            bookies.commit(topic, 0);
            for (String lost : List.of(
                    SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_INDEXES,
                    SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS)) {
                bookies.restore();
                bookies.newLedgerOn(DOOMED, "persistent://public/segments/" + lost);
                bookies.abort(topic);
                bookies.abort(topic);
                SnapshotNamespace.takeSnapshot(bookies.broker(), topic);
                bookies.stop(DOOMED);

                assertThat(bookies.repairOf("public/segments")
                                .repair()
                                .get("losses")
                                .toString())
                        .contains(lost);

                assertThat(bookies.delivered(topic, lost.substring(2))).containsExactly(0);
            }
            bookies.restore();
            assertThatASnapshotWithoutSegmentsIsKept(bookies, topic);
        }
    }

    /** Only that snapshot knows of an abort whose marker is lost. */
    private static void assertThatASnapshotWithoutSegmentsIsKept(DoomedBookies bookies, String segmented)
            throws Exception {
        String topic = segmented.replace("orders", "others");
        bookies.commit(topic, 0);
        Transaction aborted = bookies.broker().client().begin();
        bookies.broker().client().produce(topic, aborted, SnapshotNamespace.ABORTED, 1);
        bookies.newLedgerOn(DOOMED, topic);
        TransactionClient.abort(aborted);
        SnapshotNamespace.takeSnapshot(bookies.broker(), topic);
        bookies.newLedgerOn(
                DOOMED, "persistent://public/segments/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT_SEGMENTS);
        bookies.abort(segmented);
        bookies.abort(segmented);
        SnapshotNamespace.takeSnapshot(bookies.broker(), segmented);
        bookies.stop(DOOMED);
        bookies.restart(RepairRestartIT::useSegments);

        bookies.repairOf("public/segments").repair();

        assertThat(bookies.broker().loaded(topic).getTransactionBuffer().getOngoingTxnCount())
                .isZero();
        assertThat(bookies.delivered(topic, "new")).containsExactly(0);
        assertThat(bookies.delivered(segmented, "new")).containsExactly(0);
    }

    private static void useSegments(ServiceConfiguration conf) {
        conf.setTransactionBufferSegmentedSnapshotEnabled(true);
        // Two aborts fill a segment.
        conf.setTransactionBufferSnapshotSegmentSize(8 + SEGMENTED.length() + 2 * 3);
    }

    private static long index(DoomedBookies bookies, String topic) {
        Map<String, String> properties = new HashMap<>();
        bookies.broker()
                .loaded(topic)
                .getManagedLedger()
                .getManagedLedgerInterceptor()
                .onUpdateManagedLedgerInfo(properties);
        return Long.parseLong(properties.get("index"));
    }

    @Test
    void theExtensibleLoadManagerStartsAfterThePrintedSteps(@TempDir Path folder) throws Exception {
        try (DoomedBookies bookies = new DoomedBookies(RepairRestartIT::useExtensibleLoadManager)) {
            String topic = bookies.newTopic("public/owned");
            bookies.commit(topic, 0);
            bookies.admin().namespaces().createNamespace("public/assigned");
            bookies.placeOn(DOOMED, () -> bookies.admin().lookups().lookupTopic("public/assigned/any"));
            bookies.stop(DOOMED);
            bookies.restart(conf -> {});

            JsonNode report = bookies.repairOf("").run(true, "incomplete");
            assertThat(report.get("problems").toString()).contains("loadbalancer-service-unit-state stays damaged");
            bookies.shell(folder).paste(report.at("/next/0/command").asText());
            bookies.repairOf("").repair();

            bookies.restart(RepairRestartIT::useExtensibleLoadManager);
            // Pulsar fails a lookup that comes before the leader reads its load data.
            Pause.until(() -> bookies.broker()
                    .broker()
                    .getBrokerService()
                    .getTopicReference(ExtensibleLoadManagerImpl.TOP_BUNDLES_LOAD_DATA_STORE_TOPIC)
                    .filter(data -> !data.getSubscriptions().isEmpty())
                    .isPresent());
            bookies.commit(topic, 1);
            assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0, 1);
        }
    }

    private static void useExtensibleLoadManager(ServiceConfiguration conf) {
        conf.setLoadManagerClassName(ExtensibleLoadManagerImpl.class.getName());
    }

    @Test
    void theFunctionsWorkerStartsAfterARepairWithoutIt() throws Exception {
        // Pulsar's worker cannot parse the address of a store for BookKeeper alone.
        try (DoomedBookies bookies = new DoomedBookies(MetadataLayout.ONE_STORE, conf -> {})) {
            String topic = bookies.newTopic("public/worker");
            bookies.restart(conf -> conf.setFunctionsWorkerEnabled(true));
            bookies.commit(topic, 0);
            String assignments = "persistent://public/functions/assignments";
            bookies.placeOn(DOOMED, () -> {
                // The worker has the only producer. A message without a payload deletes an assignment.
                MessageMetadata deletion = new MessageMetadata()
                        .setProducerName("test")
                        .setSequenceId(0)
                        .setPublishTime(1)
                        .setPartitionKey("public/default/f:0");
                ByteBuf entry = Commands.serializeMetadataAndPayload(
                        Commands.ChecksumType.Crc32c, deletion, Unpooled.EMPTY_BUFFER);
                bookies.broker().loaded(assignments).getManagedLedger().addEntry(ByteBufUtil.getBytes(entry));
                entry.release();
                return bookies.reload("persistent://public/functions/" + SystemTopicNames.TRANSACTION_BUFFER_SNAPSHOT);
            });
            bookies.stop(DOOMED);
            assertThat(bookies.repairOf("").refusal()).contains("functionsWorkerEnabled=false");

            bookies.restart(conf -> {});
            assertThat(bookies.repairOf("").repair().get("losses").toString()).contains(assignments);

            bookies.restart(conf -> conf.setFunctionsWorkerEnabled(true));
            assertThat(bookies.admin().functions().getFunctions("public", "default"))
                    .isEmpty();
            assertThat(bookies.delivered(topic, SUBSCRIPTION)).containsExactly(0);
        }
    }
}
