package io.ackrecovery.lines.diagnosis;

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
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the tools advise has its warning, and leads somewhere. Each test damages its own Pulsar cluster. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class SkipAndSearchAdviceIT {

    private static final String PREFIX = "persistent://public/default/";
    private static final String STOP_ON_STOCK = "pending-ack store runs, keep transactional clients stopped until";
    private static final String MAY_RUN = "Transactional clients can then keep running";
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    Path folder;

    private BrokerCluster cluster;
    private RunningBroker broker;
    private OperatorShell shell;
    private HangingCases cases;
    private HangingResource api;

    @BeforeEach
    void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            HangingResource.configure(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
            conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
        });
        shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
        cases = new HangingCases(broker);
        api = new HangingResource(broker);
    }

    @AfterEach
    void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    @Test
    void onlyALogWithTransactionsBlocksASearchAndNoRefusalLoops() throws Exception {
        String plain = PREFIX + "plain";
        broker.client().subscribe(plain).close();
        broker.client().produce(plain, 1);
        loseFirstLedger(plain);
        String first = abortOfForgotten("first");

        assertThat(shell.paste(first)).contains("is aborted");
        assertThat(shell.paste("pulsar-admin ack-recovery skip --topic " + plain))
                .contains("stop at lost entries")
                .doesNotContain("unload");

        String damaged = PREFIX + "damaged";
        // Keeps the snapshot before the loss.
        cases.send(damaged, HOUR);
        loseFirstLedger(damaged);
        String second = abortOfForgotten("second");

        assertThat(shell.pasteRefused(second))
                .contains("Not searched: " + damaged, "audit", "--accept-loss")
                .doesNotContain("add --search", "--search reads them");

        shell.paste(printedSkip(audit(2)));
        Pause.until(() -> shell.paste("pulsar-admin ack-recovery status --topic " + damaged)
                .contains("recovered"));

        assertThat(shell.paste(second)).contains("is aborted");
        assertThat(delivered(PREFIX + "second")).containsExactly(1);
    }

    @Test
    void aLossThatNoReplayReadsBlocksNoSearch() throws Exception {
        String old = PREFIX + "old";
        broker.broker().getConfiguration().setTransactionBufferSnapshotMaxTransactionCount(1);
        TransactionClient.commit(cases.send(old, HOUR));
        long lost = broker.ledgersOf(old).get(0);
        broker.unload(old);
        Transaction partly = cases.send(PREFIX + "partly", HOUR);
        TransactionClient.commit(cases.send(old, HOUR));
        broker.client().produce(old, partly, 5, 1);
        broker.loaded(old).endTxn(partly.getTxnID(), TxnAction.COMMIT_VALUE, -1).get();
        Coordinators.of(broker.broker()).commit(partly.getTxnID());
        broker.unload(old);
        broker.broker().getBookKeeperClient().deleteLedger(lost);

        assertThat(audit(0)).doesNotContain("ack-recovery skip");
        assertThat(shell.paste(abortOfForgotten("other"))).contains("is aborted");
        assertThat(delivered(PREFIX + "other")).containsExactly(1);
        assertThat(shell.pasteRefused(
                        api.awaitHanging(partly.getTxnID()).at("/commands/1").asText()))
                .as("a marker after the loss still counts")
                .contains("recorded its commit");
    }

    @Test
    void aSearchKeepsTheMarkersOfALogThatHasLostItsLastLedger() throws Exception {
        String topic = PREFIX + "cut";
        Transaction committed = broker.client().begin();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 3);
            // Keeps the log from being trimmed.
            TransactionClient.ack(consumer, broker.client().begin(), 1);
            TransactionClient.ack(consumer, committed, 1);
            TransactionClient.commit(committed);
        }
        broker.unload(topic);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            TransactionClient.ack(consumer, broker.client().begin(), 1);
        }
        long last = Collections.max(broker.ledgersOfLog(topic));
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(last);

        String result = Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .until(() -> api.send(committed.getTxnID(), "search"), answer -> !answer.contains("\"done\":false"));

        assertThat(result).contains("commit_marker", "ledger " + last).doesNotContain("searched_all");
    }

    private List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    @Test
    void everyToolSaysWhetherClientsMustStopBeforeASkipInACoordinator() throws Exception {
        String topic = PREFIX + "held";
        Transaction first = cases.send(topic, HOUR);
        broker.client().produce(topic, broker.client().begin(), 5, 1);
        cases.loseCoordinatorLog();
        Coordinators.of(broker.broker()).connect(0);
        RecoveryResource recovery = new RecoveryResource(broker, Coordinators.log(0));
        recovery.await("stopped");

        String diagnosed = shell.paste("pulsar-admin ack-recovery diagnose " + topic);
        String skip = printedSkip(diagnosed);

        assertThat(audit(2)).containsSubsequence(STOP_ON_STOCK, skip);
        assertThat(recovery.preview().get("notes").toString()).contains(MAY_RUN);
        assertThat(diagnosed).contains(first.getTxnID().toString()).containsOnlyOnce(skip);
        assertThat(diagnosed.replaceAll("\\s+", " ")).containsSubsequence(MAY_RUN, skip);
        assertThat(shell.paste(skip.replace(" --yes", ""))).contains(MAY_RUN);
        assertThat(shell.paste(skip)).contains(MAY_RUN);
    }

    @Test
    void aBlockedSubscriptionFitsATerminalAndItsStepsUnblockIt() throws Exception {
        String topic = PREFIX + "orders";
        broker.writeDamagedLog(topic);
        broker.unload(topic);
        broker.broker().getAdminClient().topics().getSubscriptions(topic);
        RecoveryResource recovery = new RecoveryResource(broker, SubscriptionLogs.name(topic));
        recovery.await("stopped");

        String diagnosed = shell.paste("COLUMNS=100 pulsar-admin ack-recovery diagnose");
        String skip = "COLUMNS=100 " + printedSkip(diagnosed);
        assertThat(List.of(diagnosed, shell.paste(skip.replace(" --yes", "")))).allSatisfy(output -> {
            assertThat(output)
                    .containsSubsequence(
                            "Consumers of sub on public/default/orders are blocked.",
                            "Cause: ",
                            "twice",
                            "--yes",
                            "#restore-or-skip-lost-data");
            assertThat(OperatorShell.rowsOf100(output)).isLessThanOrEqualTo(30);
        });
        assertThat(shell.paste(skip)).contains("Skipped ledger").doesNotContain("Cause: ");
        recovery.awaitRecovered();
        assertThat(delivered(topic)).contains(20, 29, 39).doesNotContain(19, 30);
    }

    @Test
    void pulsarAdminSkipsALedgerThatStaysUnavailable() throws Exception {
        String topic = PREFIX + "unavailable";
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 40);
            TransactionClient.ack(consumer, broker.client().begin(), 35);
        }
        long gone = broker.ledgersOfLog(topic).get(1);
        broker.unload(topic);
        broker.tap().failReads(gone, Integer.MAX_VALUE);
        CompletableFuture<Consumer<Integer>> waiting = broker.client().subscribeAsync(topic);
        RecoveryResource recovery = new RecoveryResource(broker, SubscriptionLogs.name(topic));
        Pause.until(() -> recovery.await("backing_off").get("skippable").asBoolean());

        assertThat(shell.paste("pulsar-admin ack-recovery diagnose " + topic))
                .contains("The cause is not known")
                .doesNotContain("--unavailable", "repair");
        String skip = "pulsar-admin ack-recovery skip --unavailable --topic " + topic + " --subscription sub --yes";

        assertThat(shell.paste(skip.replace(" --yes", ""))).contains("not known to be lost", "Nothing was skipped");
        assertThat(shell.paste(skip)).contains("continues without this data");
        assertThat(recovery.awaitRecovered().get("gaps").toString()).contains("ledger " + gone);
        waiting.thenAccept(Consumer::closeAsync);
        assertThat(shell.pasteRefused(skip.replace(" --unavailable", ""))).contains("already skipped");
    }

    /** Release f582c965 of the extension sends no facts, and prints the notes of the preview. */
    @Test
    void theNotesSayThatACommitReleasesAcknowledgements() throws Exception {
        String topic = PREFIX + "released";
        Transaction transaction = broker.client().begin();
        cases.acknowledge(topic, transaction);
        Coordinators.of(broker.broker()).commit(transaction.getTxnID());

        assertThat(api.send(transaction.getTxnID(), "preview", topic)).contains("come again");
        assertThat(api.send(transaction.getTxnID(), "commit", topic))
                .startsWith("200")
                .contains("come again");
    }

    private String abortOfForgotten(String name) throws Exception {
        TxnID transaction = cases.send(PREFIX + name, HOUR).getTxnID();
        Coordinators.of(broker.broker()).commit(transaction);
        return api.awaitHanging(transaction).at("/commands/1").asText();
    }

    private void loseFirstLedger(String topic) throws Exception {
        long lost = broker.ledgersOf(topic).get(0);
        broker.unload(topic);
        broker.client().produce(topic, 1);
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
    }

    private static String printedSkip(String output) {
        return output.lines()
                .map(line -> line.replaceFirst("^\\s*(\\w+:\\s+)?", ""))
                .filter(line -> line.startsWith("pulsar-admin ack-recovery skip"))
                .findFirst()
                .orElseThrow();
    }

    private String audit(int exitCode) throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(folder, "run"),
                "audit",
                "--metadata-url=" + cluster.metadataUrl(),
                "--connect-timeout=1m")) {
            assertThat(process.awaitExit()).as("%s", process.err()).isEqualTo(exitCode);
            return String.join("\n", process.out());
        }
    }
}
