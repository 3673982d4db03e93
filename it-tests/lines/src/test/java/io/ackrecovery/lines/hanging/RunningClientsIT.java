package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The tools say to stop the clients exactly if later transactions would make a broker abort the hanging one. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class RunningClientsIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String DEBITS = "persistent://public/default/debits";
    private static final String CREDITS = "persistent://public/default/credits";
    private static final String STOP = "Stop transactional clients";
    private static final String MAY_RUN = "can then keep running";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final int TRANSFER = 777;

    /** Also how far a foreign id is ahead. */
    private static final int EARLIER = 5;

    enum Way {
        DELETED_COORDINATOR_LOG,
        FOREIGN_ID,
        FOREIGN_ID_AFTER_A_JUMP,
        ID_WITHOUT_COORDINATOR,
        ERASED_BY_A_SKIP,
        IN_DOUBT_IN_ITS_COORDINATOR,
        IN_DOUBT_IN_ITS_TOPIC,
        IN_DOUBT_ONLY_IN_ANOTHER_TOPIC,
        MESSAGE_AFTER_ITS_COMMIT,
        STUCK_COMMITTING
    }

    private BrokerCluster cluster;
    private RunningBroker broker;
    private OperatorShell shell;
    private TransactionClient client;
    private Coordinators coordinators;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(1000);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            // Keeps the snapshots before the markers that a test loses.
            conf.setTransactionBufferSnapshotMinTimeInMillis((int) HOUR.toMillis());
            conf.getProperties().setProperty("ackRecoveryBrokerDisabledGuards", "given-up-end");
        });
        shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        client = broker.client();
        coordinators = Coordinators.of(broker.broker());
        for (String topic : List.of(DEBITS, CREDITS)) {
            client.subscribe(topic).close();
        }
        for (int i = 0; i < EARLIER; i++) {
            TransactionClient.abort(client.begin());
        }
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @ParameterizedTest
    @EnumSource
    void whatWasPrintedHappens(Way way) throws Exception {
        TxnID id = hang(way);
        new HangingResource(broker).awaitHanging(id);
        String found = shell.paste(TOOL + "find-hanging");
        boolean saysStop = found.contains(STOP);
        assertThat(List.of(found, shell.paste(TOOL + "diagnose " + CREDITS), shell.paste(TOOL + "diagnose")))
                .allSatisfy(output -> {
                    assertThat(output.contains(STOP)).as(output).isEqualTo(saysStop);
                    assertThat(output.contains(MAY_RUN) && saysStop).as(output).isFalse();
                });

        runClients();

        if (saysStop) {
            Pause.until(() -> broker.loaded(CREDITS).getTransactionBuffer().getOngoingTxnCount() == 0);
            assertThat(delivered(CREDITS)).doesNotContain(TRANSFER);
        } else {
            shell.paste(commit(found, id));
            assertThat(delivered(CREDITS)).contains(TRANSFER);
        }
    }

    @Test
    void oneTransactionAtRiskIsTheAnswerForAll() throws Exception {
        TxnID safe = hang(Way.IN_DOUBT_IN_ITS_TOPIC);
        TxnID atRisk = new HangingCases(broker).sendAfterCommit(DEBITS);
        List.of(safe, atRisk).forEach(new HangingResource(broker)::awaitHanging);

        assertThat(List.of("find-hanging", "diagnose", "end-transaction --transaction '" + safe + "'"))
                .allSatisfy(command ->
                        assertThat(shell.paste(TOOL + command)).contains(STOP).doesNotContain(MAY_RUN));
    }

    @ParameterizedTest
    @EnumSource(TxnAction.class)
    void aPrintedEndIsRefusedIfATopicThatIsNotLoadedHasTheOtherOne(TxnAction recorded) throws Exception {
        TxnID id = transfer().getTxnID();
        broker.loaded(DEBITS).endTxn(id, recorded.getValue(), -1).get();
        broker.unload(DEBITS);
        deleteCoordinatorLog();
        new HangingResource(broker).awaitHanging(id);
        String commit = commit(shell.paste(TOOL + "find-hanging"), id);
        String abort = commit.replace("--commit", "--abort");
        boolean isCommitted = recorded == TxnAction.COMMIT;

        assertThat(commit).doesNotContain("--search");
        assertThat(shell.pasteRefused(isCommitted ? abort : commit))
                .contains("recorded its " + (isCommitted ? "commit" : "abort"));
        shell.paste(isCommitted ? commit : abort);

        assertThat(List.of(delivered(DEBITS), delivered(CREDITS)))
                .containsOnly(isCommitted ? List.of(TRANSFER) : List.of());
    }

    /** Its application has committed it, or will say so, and its credit is not delivered. */
    private TxnID hang(Way way) throws Exception {
        return switch (way) {
            case DELETED_COORDINATOR_LOG -> {
                TxnID id = halfCommitted();
                deleteCoordinatorLog();
                yield id;
            }
            case FOREIGN_ID -> foreign(CREDITS, 0);
            case FOREIGN_ID_AFTER_A_JUMP -> {
                TxnID first = foreign(DEBITS, 0);
                TxnID second = foreign(CREDITS, 0);
                shell.paste(TOOL + "end-transaction --abort --yes --transaction '" + first + "'");
                yield second;
            }
            case ID_WITHOUT_COORDINATOR -> foreign(CREDITS, 3);
            case ERASED_BY_A_SKIP -> {
                TxnID id = halfCommitted();
                new HangingCases(broker).loseCoordinatorLog();
                skipInCoordinator();
                yield id;
            }
            case IN_DOUBT_IN_ITS_COORDINATOR -> {
                TxnID id = halfCommitted();
                coordinators.unload(0);
                coordinators.loadEventually(0);
                coordinators.update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
                long last = Collections.max(coordinators.ledgers(0));
                coordinators.unload(0);
                broker.broker().getBookKeeperClient().deleteLedger(last);
                skipInCoordinator();
                yield id;
            }
            case IN_DOUBT_IN_ITS_TOPIC -> {
                Transaction transfer = transfer();
                loseCommitMarker(CREDITS, transfer);
                yield transfer.getTxnID();
            }
            case IN_DOUBT_ONLY_IN_ANOTHER_TOPIC -> {
                Transaction transfer = client.begin(HOUR);
                client.produce(DEBITS, transfer, TRANSFER, 1);
                client.produce(CREDITS, transfer, 0, 1);
                loseCommitMarker(DEBITS, transfer);
                client.produce(CREDITS, transfer, TRANSFER, 1);
                yield transfer.getTxnID();
            }
            case MESSAGE_AFTER_ITS_COMMIT -> {
                Transaction transfer = client.begin(HOUR);
                client.produce(CREDITS, transfer, 0, 1);
                client.end(transfer.getTxnID(), true);
                client.produce(CREDITS, transfer, TRANSFER, 1);
                yield transfer.getTxnID();
            }
            case STUCK_COMMITTING -> {
                TxnID id = transfer().getTxnID();
                coordinators.update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
                yield id;
            }
        };
    }

    private Transaction transfer() throws Exception {
        Transaction transfer = client.begin(HOUR);
        for (String topic : List.of(DEBITS, CREDITS)) {
            client.produce(topic, transfer, TRANSFER, 1);
        }
        return transfer;
    }

    private TxnID halfCommitted() throws Exception {
        TxnID id = transfer().getTxnID();
        broker.loaded(DEBITS).endTxn(id, TxnAction.COMMIT_VALUE, -1).get();
        return id;
    }

    private TxnID foreign(String topic, long coordinator) throws Exception {
        Transaction transaction = client.begin(HOUR);
        client.produce(topic, transaction, 0, 1);
        TxnID id = new HangingCases(broker).failOver(transaction, coordinator, EARLIER);
        client.produce(topic, transaction, TRANSFER, 1);
        return id;
    }

    /** As operators of stock brokers revive a coordinator. Its counter starts over. */
    private void deleteCoordinatorLog() throws Exception {
        coordinators.unload(0);
        broker.broker().getDefaultManagedLedgerFactory().delete(Coordinators.log(0));
        coordinators.loadEventually(0);
    }

    private void skipInCoordinator() throws Exception {
        coordinators.connect(0);
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
        recovery.await("stopped");
        assertThat(recovery.preview().toString()).contains(MAY_RUN).doesNotContain(STOP);
        recovery.skip();
        coordinators.loadEventually(0);
    }

    private void loseCommitMarker(String topic, Transaction transaction) throws Exception {
        broker.unload(topic);
        client.produce(topic, 1, 1);
        broker.loaded(topic).checkIfTransactionBufferRecoverCompletely().get(1, TimeUnit.MINUTES);
        client.end(transaction.getTxnID(), true);
        long lost = broker.loaded(topic).getLastPosition().getLedgerId();
        broker.unload(topic);
        client.produce(topic, 1, 1);
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        client.load(topic);
        RecoveryResource recovery = new RecoveryResource(
                broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
        recovery.await("stopped");
        assertThat(recovery.preview().toString()).doesNotContain(STOP);
        recovery.skip();
        assertThat(recovery.awaitRecovered().get("inDoubt").toString())
                .contains(transaction.getTxnID().toString());
    }

    /** The counter passes the id in another topic, and later transactions then end in that of the hanging one. */
    private void runClients() throws Exception {
        try (TransactionClient later = new TransactionClient(broker.broker())) {
            List<String> topics = new ArrayList<>(Collections.nCopies(3 * EARLIER, CREDITS + "-other"));
            topics.addAll(Collections.nCopies(EARLIER, CREDITS));
            for (String topic : topics) {
                Transaction transaction = later.begin();
                later.produce(topic, transaction, 2, 1);
                TransactionClient.commit(transaction);
            }
        }
    }

    private static String commit(String found, TxnID id) {
        return found.lines()
                .filter(line -> line.contains("'" + id + "'") && line.contains(" --commit"))
                .findFirst()
                .orElseThrow();
    }

    private List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            return client.deliveredBeforeNext(consumer);
        }
    }
}
