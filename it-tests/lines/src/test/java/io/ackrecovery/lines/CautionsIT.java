package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * An operator does only what the tools show, and every confirmed commit is delivered. For each caution, a second test
 * ignores it, and so shows that it is needed.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class CautionsIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String ORDERS = "persistent://public/default/orders";
    private static final String DEBITS = "persistent://public/default/debits";
    private static final String CREDITS = "persistent://public/default/credits";
    private static final String DO_NOT_ADD = "Do not add the id's coordinator with scale-transactionCoordinators"
            + " as long as a topic retains the transaction's messages or remembers its abort.";
    private static final String KEEP_STOPPED = "Stop transactional clients, and keep them stopped"
            + " until both find-hanging and audit say that no hanging transaction was found.";
    private static final String IS_ABORTED = "pulsar-admin transactions transaction-in-buffer-stats --topic " + ORDERS
            + " --most-sig-bits 1 --least-sig-bits 2";
    private static final String SCALE = "pulsar-admin transactions scale-transactionCoordinators --replicas 2";
    private static final String NONE_FOUND = "No hanging transaction was found";
    private static final TxnID FOREIGN = new TxnID(1, 2);
    private static final int TRANSFER = 7;
    private static final List<Integer> LATER = List.of(10, 11, 12, 13, 14, 15, 16, 17);

    @TempDir
    Path folder;

    private BrokerCluster cluster;
    private RunningBroker broker;
    private OperatorShell shell;

    @BeforeEach
    void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
        });
        shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @Test
    void aCoordinatorIsAddedOnlyWhenNoTopicRetainsItsForeignId() throws Exception {
        bringIdOfMissingCoordinator();
        String found = shell.paste(TOOL + "find-hanging");
        String abort = command(found, " --abort ");

        assertThat(List.of(found, audit(), shell.paste(TOOL + "diagnose " + ORDERS)))
                .allSatisfy(output -> assertThat(output)
                        .containsSubsequence(DO_NOT_ADD, abort)
                        .doesNotContain("jumps"));
        assertThat(shell.paste(TOOL + "diagnose")).contains(DO_NOT_ADD);
        assertThat(shell.paste(abort.replace(" --yes", "")))
                .contains(DO_NOT_ADD)
                .doesNotContain("jumps");
        assertThat(shell.paste(abort)).contains("is aborted", DO_NOT_ADD);
        new HangingResource(broker).awaitEnded(FOREIGN);
        assertThat(shell.paste(TOOL + "diagnose")).contains("Found nothing wrong", DO_NOT_ADD);
        assertThat(delivered(ORDERS)).containsExactly(1);
        assertThat(shell.paste(IS_ABORTED)).contains("\"aborted\" : true");

        // Retention deletes the ledger in time, and the next end of a transaction lets the topic forget the abort.
        long retained = broker.loaded(ORDERS).getLastPosition().getLedgerId();
        broker.unload(ORDERS);
        commitLater(ORDERS);
        admin().topics().truncate(ORDERS);
        assertThat(broker.ledgersOf(ORDERS)).doesNotContain(retained);
        commitLater(ORDERS);
        assertThat(shell.paste(IS_ABORTED)).contains("\"aborted\" : false");
        admin().topics().skipAllMessages(ORDERS, TransactionClient.SUBSCRIPTION);
        broker.broker()
                .getLocalMetadataStore()
                .delete("/ack-recovery/decisions/1-2", Optional.empty())
                .get();
        assertThat(shell.paste(TOOL + "diagnose")).doesNotContain(DO_NOT_ADD);
        shell.paste(SCALE);

        assertThat(commitLater(ORDERS)).contains(FOREIGN);
        assertThat(delivered(ORDERS)).isEqualTo(LATER);
    }

    /** The manual's way for an operator who needs the coordinator. */
    @Test
    void aCoordinatorThatIsAddedBeforeTheEndJumpsPastTheId() throws Exception {
        bringIdOfMissingCoordinator();
        String abort = command(shell.paste(TOOL + "find-hanging"), " --abort ");
        shell.paste(SCALE);

        assertThat(shell.paste(abort)).contains("is aborted", "counter jumps").doesNotContain(DO_NOT_ADD);

        assertThat(commitLater(ORDERS))
                .filteredOn(id -> id.getMostSigBits() == FOREIGN.getMostSigBits())
                .isNotEmpty()
                .allMatch(id -> id.getLeastSigBits() > FOREIGN.getLeastSigBits());
        assertThat(delivered(ORDERS)).hasSize(1 + LATER.size()).containsAll(LATER);
    }

    @Test
    void aCoordinatorThatIsAddedRightAfterTheEndLosesAConfirmedCommit() throws Exception {
        bringIdOfMissingCoordinator();
        assertThat(new HangingResource(broker).send(FOREIGN, "abort")).startsWith("200");
        admin().transactions().scaleTransactionCoordinators(2);

        Integer hidden = LATER.get(commitLater(ORDERS).indexOf(FOREIGN));

        assertThat(delivered(ORDERS)).hasSize(LATER.size()).doesNotContain(hidden);
    }

    @Test
    void clientsThatStayStoppedAfterASkipKeepBothHalvesOfATransfer() throws Exception {
        RecoveryResource recovery = loseCoordinatorWithinATransfer();
        String diagnosed = shell.paste(TOOL + "diagnose");
        String skip = command(diagnosed, TOOL + "skip ");

        assertThat(List.of(diagnosed, audit()))
                .allSatisfy(output -> assertThat(output).containsSubsequence(KEEP_STOPPED, skip));
        assertThat(shell.paste(skip.replace(" --yes", ""))).contains(KEEP_STOPPED);
        assertThat(shell.paste(skip)).contains(KEEP_STOPPED);
        recovery.awaitRecovered();

        // The topic is not loaded, so only one of the two tools sees it.
        assertThat(shell.paste(TOOL + "find-hanging")).contains(NONE_FOUND);
        String audited = audit();
        String commit = command(audited, " --commit ");
        assertThat(audited).containsSubsequence(KEEP_STOPPED, commit).doesNotContain(NONE_FOUND);
        assertThat(shell.paste(commit.replace(" --yes", ""))).contains("Decision: commit", KEEP_STOPPED);
        assertThat(shell.paste(TOOL + "find-hanging")).containsSubsequence(KEEP_STOPPED, " --commit ");
        assertThat(shell.paste(TOOL + "diagnose " + CREDITS)).containsSubsequence(KEEP_STOPPED, " --commit ");
        assertThat(shell.paste(commit)).contains("is committed", KEEP_STOPPED);
        assertThat(List.of(shell.paste(TOOL + "find-hanging"), audit()))
                .allSatisfy(output -> assertThat(output).contains(NONE_FOUND).doesNotContain(KEEP_STOPPED));

        commitLater(CREDITS);

        assertThat(delivered(DEBITS)).containsExactly(TRANSFER);
        assertThat(delivered(CREDITS)).hasSize(1 + LATER.size()).startsWith(TRANSFER);
    }

    @Test
    void clientsThatStartRightAfterASkipLoseTheCredit() throws Exception {
        RecoveryResource recovery = loseCoordinatorWithinATransfer();
        recovery.skip();
        recovery.awaitRecovered();

        commitLater(CREDITS);

        Pause.until(() -> admin().transactions().getTransactionBufferStats(CREDITS).ongoingTxnSize == 0);
        assertThat(delivered(DEBITS)).containsExactly(TRANSFER);
        assertThat(delivered(CREDITS)).isEqualTo(LATER);
    }

    /** The topic then has 1 outside any transaction, and 2 under the foreign id. */
    private void bringIdOfMissingCoordinator() throws Exception {
        HangingCases cases = new HangingCases(broker);
        Transaction transaction = cases.send(ORDERS, Duration.ofHours(1));
        long ahead = FOREIGN.getLeastSigBits() - transaction.getTxnID().getLeastSigBits();
        cases.failOver(transaction, FOREIGN.getMostSigBits(), ahead);
        broker.client().produce(ORDERS, transaction, 2, 1);
        new HangingResource(broker).awaitHanging(FOREIGN);
    }

    /** The commit has reached the debit, but not the credit. */
    private RecoveryResource loseCoordinatorWithinATransfer() throws Exception {
        Transaction transfer = broker.client().begin(Duration.ofHours(1));
        for (String topic : List.of(DEBITS, CREDITS)) {
            broker.client().subscribe(topic).close();
            broker.client().produce(topic, transfer, TRANSFER, 1);
        }
        broker.loaded(DEBITS)
                .endTxn(transfer.getTxnID(), TxnAction.COMMIT_VALUE, -1)
                .get();
        broker.unload(CREDITS);
        new HangingCases(broker).loseCoordinatorLog();
        Coordinators.of(broker.broker()).connect(0);
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
        recovery.await("stopped");
        return recovery;
    }

    /** A new client sends each of {@link #LATER} in a transaction whose commit is confirmed. Returns their ids. */
    private List<TxnID> commitLater(String topic) throws Exception {
        List<TxnID> ids = new ArrayList<>();
        try (TransactionClient client = new TransactionClient(broker.broker())) {
            for (int value : LATER) {
                Transaction transaction = client.begin();
                client.produce(topic, transaction, value, 1);
                TransactionClient.commit(transaction);
                ids.add(transaction.getTxnID());
            }
        }
        return ids;
    }

    private List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private static String command(String output, String part) {
        return output.lines()
                .filter(line -> line.contains(TOOL) && line.contains(part))
                .map(line -> line.substring(line.indexOf(TOOL)))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no command with '" + part + "' in: " + output));
    }

    /** With its defaults, as an operator runs it. */
    private String audit() throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(folder, "run"),
                "audit",
                "--metadata-url=" + cluster.metadataUrl(),
                "--connect-timeout=1m")) {
            assertThat(process.awaitExit()).as("%s", process.err()).isIn(0, 2);
            return String.join("\n", process.out());
        }
    }

    private PulsarAdmin admin() throws Exception {
        return broker.broker().getAdminClient();
    }
}
