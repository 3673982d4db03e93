package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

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
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An operator does only what the tools show, and every confirmed commit is delivered. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class CoordinatorCautionsIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String ORDERS = "persistent://public/default/orders";
    private static final String DEBITS = "persistent://public/default/debits";
    private static final String CREDITS = "persistent://public/default/credits";
    private static final String KEEP_STOPPED = "Stop transactional clients, and keep them stopped"
            + " until both find-hanging and audit say that no hanging transaction was found. Pulsar's own";
    private static final String IF_STOCK = "If Pulsar's own transaction buffer or pending-ack store runs";
    private static final String MAY_RUN = "Transactional clients can then keep running";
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

    private void start(boolean stockBuffers) throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            if (stockBuffers) {
                conf.setTransactionBufferProviderClassName(
                        new ServiceConfiguration().getTransactionBufferProviderClassName());
            }
        });
        shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aNewCoordinatorStartsAboveAnIdThatAnOperatorHasEnded(boolean isAddedFirst) throws Exception {
        start(false);
        bringIdOfMissingCoordinator();
        String abort = command(shell.paste(TOOL + "find-hanging"), " --abort ");

        for (String command : isAddedFirst ? List.of(SCALE, abort) : List.of(abort, SCALE)) {
            shell.paste(command);
        }

        List<TxnID> ids = commitLater(ORDERS);
        assertThat(delivered(ORDERS)).hasSize(1 + LATER.size()).containsAll(LATER);
        assertThat(ids)
                .filteredOn(id -> id.getMostSigBits() == FOREIGN.getMostSigBits())
                .isNotEmpty()
                .allMatch(id -> id.getLeastSigBits() > FOREIGN.getLeastSigBits());
    }

    @Test
    void aJumpOfTheCounterAbortsNoOtherForeignId() throws Exception {
        start(false);
        HangingCases cases = new HangingCases(broker);
        List<TxnID> foreign = new ArrayList<>();
        for (String topic : List.of(DEBITS, CREDITS)) {
            Transaction transaction = cases.send(topic, Duration.ofHours(1));
            foreign.add(cases.failOver(transaction, 0, 1_000));
            broker.client().produce(topic, transaction, TRANSFER, 1);
        }
        String commit = TOOL + "end-transaction --commit --search --yes --transaction ";

        assertThat(shell.paste(commit + "'" + foreign.get(0) + "'")).contains("is committed");
        commitLater(CREDITS);

        assertThat(shell.paste(commit + "'" + foreign.get(1) + "'")).contains("is committed", MAY_RUN);
        assertThat(delivered(CREDITS)).hasSize(2 + LATER.size()).startsWith(1, TRANSFER);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theToolsSayWhetherClientsMustStopAfterASkip(boolean stockBuffers) throws Exception {
        start(stockBuffers);
        String caution = stockBuffers ? KEEP_STOPPED : MAY_RUN;
        RecoveryResource recovery = loseCoordinatorWithinATransfer();

        String diagnosed = shell.paste(TOOL + "diagnose");
        String skip = command(diagnosed, TOOL + "skip ");
        assertThat(diagnosed).containsSubsequence(caution, skip);
        assertThat(audit()).containsSubsequence(IF_STOCK, skip);
        assertThat(shell.paste(skip.replace(" --yes", ""))).contains(caution);
        assertThat(shell.paste(skip)).contains(caution);
        recovery.awaitRecovered();

        // The topic is not loaded, so only one of the two tools sees it.
        assertThat(shell.paste(TOOL + "find-hanging")).contains(NONE_FOUND);
        String audited = audit();
        String commit = command(audited, " --commit ");
        assertThat(audited).containsSubsequence(IF_STOCK, commit).doesNotContain(NONE_FOUND);
        assertThat(shell.paste(commit.replace(" --yes", ""))).contains("Decision: commit", caution);
        assertThat(shell.paste(TOOL + "find-hanging")).containsSubsequence(caution, " --commit ");
        assertThat(shell.paste(TOOL + "diagnose " + CREDITS)).containsSubsequence(caution, " --commit ");
        assertThat(shell.paste(commit)).contains("is committed", caution);

        assertThat(List.of(shell.paste(TOOL + "find-hanging"), audit()))
                .allSatisfy(output -> assertThat(output).contains(NONE_FOUND).doesNotContain("Lasting caution"));
        commitLater(CREDITS);
        assertThat(delivered(DEBITS)).containsExactly(TRANSFER);
        assertThat(delivered(CREDITS)).hasSize(1 + LATER.size()).startsWith(TRANSFER);
    }

    /** Shows that the caution is needed. */
    @Test
    void withPulsarsBufferClientsThatStartRightAfterASkipLoseTheCredit() throws Exception {
        start(true);
        RecoveryResource recovery = loseCoordinatorWithinATransfer();
        recovery.skip();
        recovery.awaitRecovered();

        commitLater(CREDITS);

        Pause.until(() -> admin().transactions().getTransactionBufferStats(CREDITS).ongoingTxnSize == 0);
        assertThat(delivered(DEBITS)).containsExactly(TRANSFER);
        assertThat(delivered(CREDITS)).isEqualTo(LATER);
    }

    @Test
    void aTransactionInDoubtThatItsClientStillRunsIsNotEnded() throws Exception {
        start(false);
        Transaction running = new HangingCases(broker).send(ORDERS, Duration.ofHours(1));
        broker.unload(ORDERS);
        broker.client().produce(ORDERS, 2, 1);
        long lost = broker.loaded(ORDERS).getLastPosition().getLedgerId();
        broker.unload(ORDERS);
        broker.client().produce(ORDERS, 3, 1);
        broker.unload(ORDERS);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        broker.client().load(ORDERS);
        RecoveryResource recovery = new RecoveryResource(
                broker, TopicName.get(ORDERS).getPersistenceNamingEncoding() + "__transaction_buffer");
        recovery.await("stopped");
        recovery.skip();
        String id = running.getTxnID().toString();
        assertThat(recovery.awaitRecovered().get("inDoubt").toString()).contains(id);

        String commit = TOOL + "end-transaction --commit --transaction '" + id + "'";
        assertThat(shell.pasteRefused(commit)).contains("Nothing was ended");
        assertThat(shell.pasteRefused(commit + " --search --yes")).contains("still running it");
        assertThatThrownBy(() -> recovery.end(id, "commit")).hasMessageContaining("still running it");

        assertThat(broker.loaded(ORDERS).getTransactionBuffer().getOngoingTxnCount())
                .isEqualTo(1);
        TransactionClient.abort(running);
        try (Consumer<Integer> consumer = broker.client().subscribe(ORDERS)) {
            assertThat(TransactionClient.receive(consumer, 1).get(0).getValue()).isEqualTo(1);
        }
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
