package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.Release;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.ClientCnx;
import org.apache.pulsar.client.impl.PulsarClientImpl;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.TxnMeta;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Two brokers find hanging transactions, and the printed commands end them. The near one has the coordinator. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("version")
class HangingIT {

    private static final String NEAR = "persistent://public/default/";
    private static final String FAR = "persistent://public/far/";
    private static final Duration HOUR = Duration.ofHours(1);

    private static final int SEARCHED = 20;

    private static BrokerCluster cluster;
    private static RunningBroker near;
    private static RunningBroker far;
    private static OperatorShell shell;

    private final HangingCases cases = new HangingCases(near);
    private final HangingResource nearApi = new HangingResource(near);
    private final HangingResource farApi = new HangingResource(far);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        cluster = new BrokerCluster();
        near = cluster.run(BrokerCluster.OURS, HangingIT::configure);
        HangingCases.own(near.broker(), "public/default");
        far = cluster.run(BrokerCluster.OURS, HangingIT::configure);
        far.broker().getAdminClient().namespaces().createNamespace("public/far");
        HangingCases.own(far.broker(), "public/far");
        shell = new OperatorShell(folder, far.broker().getWebServiceAddress());
    }

    private static void configure(ServiceConfiguration conf) {
        HangingResource.configure(conf);
        HangingCases.allowForcedDeletion(conf);
        conf.setManagedLedgerMaxEntriesPerLedger(1000);
        conf.getProperties().setProperty("ackRecoveryHangingMaxSearchEntries", String.valueOf(SEARCHED));
    }

    @AfterAll
    static void stop() throws Exception {
        far.close();
        near.close();
        cluster.close();
    }

    @Test
    void anOperatorDecidesWhatASkipHasErasedFromTheCoordinator() throws Exception {
        String oddName = FAR + "erased, caf\u00e9";
        Transaction committed = cases.send(oddName, HOUR);
        cases.acknowledge(NEAR + "erased-commit", committed);
        Transaction aborted = cases.send(NEAR + "erased", HOUR);
        cases.acknowledge(FAR + "erased-abort", aborted);
        cases.loseCoordinatorLog();

        JsonNode whileStopped =
                farApi.awaitReport(report -> report.get("notKnown").toString().contains("not loaded"));
        RecoveryResource recovery = new RecoveryResource(near, Coordinators.log(0));
        recovery.await("stopped");
        assertThat(whileStopped.get("transactions")).isEmpty();
        assertThat(nearApi.report().get("transactions")).isEmpty();
        recovery.skip();

        JsonNode found = farApi.awaitHanging(committed.getTxnID());
        nearApi.awaitHanging(committed.getTxnID());
        assertThat(found.get("kind").asText()).isEqualTo("unknown_to_coordinator");
        assertThat(found.get("commands")).hasSize(2);
        String withTopicsOfBothBrokers = command(found).replace("--topics ", "--topics " + NEAR + "erased-commit,");
        assertThat(shell.paste("pulsar-admin ack-recovery find-hanging"))
                .contains(
                        withTopicsOfBothBrokers, "erased-commit, subscription sub: holds back", "Decision: undecided");

        assertThat(shell.paste(command(found))).contains("is committed");
        assertThat(delivered(oddName)).containsExactly(0, 1);
        assertThat(near.subscription(NEAR + "erased-commit").getNumberOfEntriesInBacklog(true))
                .isOne();
        assertThat(delivered(NEAR + "erased-commit")).containsExactly(1);

        assertThat(nearApi.send(aborted.getTxnID(), "abort")).startsWith("200");
        assertThat(farApi.send(aborted.getTxnID(), "commit"))
                .startsWith("409")
                .contains("an operator has decided to abort");
        assertThat(farApi.send(aborted.getTxnID(), "abort")).startsWith("200");
        assertThat(delivered(NEAR + "erased")).containsExactly(1);
        assertThat(delivered(FAR + "erased-abort")).containsExactly(0, 1);
        awaitNone();
    }

    @Test
    void aTransactionInDoubtAlsoEndsWhereItsCoordinatorDoesNotListIt() throws Exception {
        Transaction transaction = cases.send(FAR + "unlisted", HOUR);
        long beginning = endLedgerOfCoordinator();
        cases.acknowledge(FAR + "listed", transaction);
        loseAndSkip(beginning);

        // Until the coordinator has loaded, the kind is in_doubt.
        nearApi.awaitReport(report -> report.findValuesAsText("kind").contains("overdue"));
        JsonNode found = nearApi.awaitHanging(transaction.getTxnID());
        TxnMeta inCoordinator = near.broker()
                .getTransactionMetadataStoreService()
                .getTxnMeta(transaction.getTxnID())
                .get();
        assertThat(found.get("kind").asText()).isEqualTo("overdue");
        assertThat(found.get("commands")).hasSize(2);
        shell.paste(command(found));

        // Otherwise a low-water mark could abort it there once the coordinator has forgotten it.
        assertThat(inCoordinator.producedPartitions()).containsExactly(FAR + "unlisted");
        assertThat(delivered(FAR + "unlisted")).containsExactly(0, 1);
        assertThat(far.subscription(FAR + "listed").getNumberOfEntriesInBacklog(true))
                .isOne();
        awaitNone();
    }

    @Test
    void aTransactionInDoubtIsNotAbortedIfATopicHasCommittedIt() throws Exception {
        String topic = FAR + "half-committed";
        Transaction transaction = cases.send(NEAR + "half-open", HOUR);
        long beginning = endLedgerOfCoordinator();
        near.client().subscribe(topic).close();
        near.client().produce(topic, transaction, 0, 1);
        far.loaded(topic)
                .endTxn(transaction.getTxnID(), TxnAction.COMMIT_VALUE, -1)
                .get();
        loseAndSkip(beginning);
        nearApi.awaitHanging(transaction.getTxnID());
        String end = endCommand(transaction.getTxnID());

        assertThat(shell.pasteRefused(end + " --abort")).contains("the recorded decision is commit");
        near.client().produce(topic, 1, SEARCHED);
        assertThat(shell.pasteRefused(end + " --abort")).contains("Searched ", "the recorded decision is commit");
        shell.paste(end + " --commit");

        assertThat(delivered(topic)).hasSize(1 + SEARCHED);
        assertThat(delivered(NEAR + "half-open")).containsExactly(0, 1);
        awaitNone();
    }

    @Test
    void aCommitSaysWherePulsarHasAlreadyAborted() throws Exception {
        TxnID transaction = cases.sendAfterCommit(NEAR + "part-open");
        String aborted = FAR + "part-aborted";
        TransactionClient.abort(cases.send(aborted, HOUR));
        far.loaded(aborted).endTxn(transaction, TxnAction.ABORT_VALUE, -1).get();

        assertThat(shell.pasteRefused(endCommand(transaction) + " --commit --topics " + aborted))
                .contains("committed only in part", aborted);

        assertThat(delivered(NEAR + "part-open")).containsExactly(0, 1, 2, 3);
        awaitNone();
    }

    @Test
    void aSlowCoordinatorDoesNotCloseTheConnectionsOfTheBrokersClient() throws Exception {
        Transaction transaction = cases.send(FAR + "slow", HOUR);
        ClientCnx shared = ((PulsarClientImpl) far.broker().getClient())
                .getConnection(NEAR + "any")
                .get();
        Coordinators coordinators = Coordinators.of(near.broker());
        List<Long> ledgers = coordinators.ledgers(0);
        CompletableFuture<Void> slow = new CompletableFuture<>();
        CompletableFuture<Void> answered = CompletableFuture.completedFuture(null);
        near.tap().gate(ledger -> answered, ledger -> ledgers.contains(ledger) ? slow : answered);
        coordinators.unload(0);

        String load = farApi.send(transaction.getTxnID(), "load-coordinator", Map.of("decision", "abort"));
        slow.complete(null);
        coordinators.loadEventually(0);
        TransactionClient.commit(transaction);

        assertThat(load).startsWith("503").contains("does not load");
        assertThat(delivered(FAR + "slow")).containsExactly(0, 1);
        assertThat(shared.ctx().channel().isActive()).isTrue();
    }

    @Test
    void anAcknowledgementAfterTheAbortIsReleased() throws Exception {
        String topic = FAR + "late-ack";
        TxnID transaction = cases.acknowledgeAfterAbort(topic);

        JsonNode found = farApi.awaitHanging(transaction);
        assertThat(farApi.send(transaction, "commit")).startsWith("409").contains("recorded its abort");
        try (Consumer<Integer> consumer = near.client().subscribe(topic)) {
            assertThat(near.client().deliveredBeforeNext(consumer)).containsExactly(0);
            shell.paste(command(found));
            assertThat(near.client().deliveredBeforeNext(consumer)).containsExactly(1);
        }
        awaitNone();
    }

    @Test
    void aMessageAfterTheCommitIsCommittedToo() throws Exception {
        String topic = NEAR + "late-message";
        TxnID transaction = cases.sendAfterCommit(topic);

        JsonNode found = nearApi.awaitHanging(transaction);
        Map<String, Double> metrics = Metrics.ofPlugin(near.broker().getWebServiceAddress());
        assertThat(metrics).containsEntry("ack_recovery_hanging_transactions", 1.0);
        assertThat(metrics.get("ack_recovery_hanging_oldest_seconds")).isGreaterThan(1);
        assertThat(nearApi.send(transaction, "abort")).startsWith("409").contains("recorded its commit");
        assertThat(nearApi.send(transaction, "preview")).contains("holds back all messages");
        near.unload(topic);
        nearApi.awaitEnded(transaction);
        assertThat(near.broker().getBrokerService().getTopicReference(topic)).isEmpty();

        shell.paste(command(found) + " --yes");
        Position end = near.loaded(topic).getLastPosition();
        assertThat(nearApi.send(transaction, "commit", topic)).startsWith("200");
        assertThat(near.loaded(topic).getLastPosition()).isEqualTo(end);
        assertThat(delivered(topic)).containsExactly(0, 1, 2, 3);
        awaitNone();
    }

    @Test
    void anOlderTransactionDoesNotHideAForgottenOneFromAnotherBroker() throws Exception {
        Transaction older = cases.send(FAR + "older", HOUR);
        TxnID forgotten = cases.sendAfterCommit(FAR + "behind-older");

        shell.paste(command(farApi.awaitHanging(forgotten)) + " --yes");

        assertThat(delivered(FAR + "behind-older")).containsExactly(0, 1, 2, 3);
        awaitNone();
        TransactionClient.commit(older);
    }

    @Test
    void laterReleasesLeaveOutADeletedNamespaceByThemselves() throws Exception {
        assumeTrue(Release.skipsOnlyDeletedTopics());
        TxnID transaction = cases.sendAndDeleteNamespace(FAR + "survivor", "public/deleted", HOUR);

        near.broker().getTransactionMetadataStoreService().endTransactionForTimeout(transaction);

        Pause.until(() -> !Coordinators.of(near.broker()).unfinished(0).contains(transaction.getLeastSigBits()));
        assertThat(delivered(FAR + "survivor")).containsExactly(1);
    }

    @Test
    void thePrintedCommandGivesUpADeletedNamespace() throws Exception {
        assumeFalse(Release.skipsOnlyDeletedTopics());
        TxnID transaction = cases.sendAndDeleteNamespace(FAR + "survivor", "public/deleted", HOUR);
        cases.disown("public/deleted", near, far);
        near.broker().getTransactionMetadataStoreService().endTransactionForTimeout(transaction);

        JsonNode found = nearApi.awaitHanging(transaction);

        assertThat(found.get("kind").asText()).isEqualTo("stuck_aborting");
        assertThat(found.at("/participants/0").toString()).contains("public/deleted/gone", "was deleted");
        assertThat(nearApi.send(transaction, "commit")).startsWith("409").contains("recorded its abort");
        assertThat(nearApi.send(transaction, "abort")).startsWith("409").contains("--give-up");
        shell.paste(command(found));
        Coordinators coordinators = Coordinators.of(near.broker());
        coordinators.unload(0);
        coordinators.loadEventually(0);
        assertThat(coordinators.unfinished(0)).doesNotContain(transaction.getLeastSigBits());
        assertThat(delivered(FAR + "survivor")).containsExactly(1);
        awaitNone();
    }

    @Test
    void aRunningTransactionIsRefused() throws Exception {
        Transaction transaction = cases.send(FAR + "running", HOUR);

        assertThat(nearApi.send(transaction.getTxnID(), "abort"))
                .startsWith("409")
                .contains("still running");
        assertThat(farApi.send(transaction.getTxnID(), "abort"))
                .startsWith("409")
                .contains("on another broker");

        TransactionClient.commit(transaction);
        assertThat(delivered(FAR + "running")).containsExactly(0, 1);
    }

    @Test
    void wrongInputCreatesNothing() throws Exception {
        assertThat(nearApi.send("17", "abort")).startsWith("400");
        assertThat(nearApi.send("(0,1)", "abort", "a/b")).startsWith("400");
        assertThat(nearApi.send("(0,1)", "abort?broker=none")).startsWith("404");
        assertThat(nearApi.send("(7,1)", "abort")).startsWith("409").contains("no transaction coordinator 7");
        assertThat(farApi.send("(0,999999999999)", "abort")).startsWith("409").contains("has not assigned");
        assertThat(nearApi.send("(0,1)", "preview", "typo")).contains("\"missingTopics\":[\"" + NEAR + "typo\"]");

        assertThat(Coordinators.of(near.broker()).managedLedger(7)).isNull();
        assertThat(near.broker().getAdminClient().topics().getList("public/default"))
                .doesNotContain(NEAR + "typo");
    }

    @Test
    void anEndDoesNotLetALowWaterMarkAbortTheNextTransaction() throws Exception {
        String topic = NEAR + "low-water-mark";
        TransactionClient client = near.client();
        Transaction older = cases.send(topic, HOUR);
        Transaction newer = client.begin();
        client.produce(topic, newer, 2, 1);
        client.end(newer.getTxnID(), true);
        client.end(older.getTxnID(), true);
        client.produce(topic, newer, 3, 1);
        client.produce(topic, older, 4, 1);
        // As the end of another transaction would have left it.
        near.loaded(topic)
                .getTransactionBuffer()
                .getStats(true)
                .lowWaterMarks
                .put(0L, older.getTxnID().getLeastSigBits());

        assertThat(nearApi.send(newer.getTxnID(), "commit")).startsWith("409").contains("would also abort");
        near.unload(topic);
        assertThat(nearApi.send(newer.getTxnID(), "commit", topic)).startsWith("200");
        assertThat(nearApi.send(older.getTxnID(), "commit", topic)).startsWith("200");

        assertThat(delivered(topic)).containsExactly(0, 1, 2, 3, 4);
        awaitNone();
    }

    /** Returns the ledger that has its records so far. */
    private static long endLedgerOfCoordinator() throws Exception {
        Coordinators coordinators = Coordinators.of(near.broker());
        long last = Collections.max(coordinators.ledgers(0));
        coordinators.unload(0);
        coordinators.loadEventually(0);
        return last;
    }

    private static void loseAndSkip(long ledgerOfCoordinator) throws Exception {
        near.broker().getBookKeeperClient().deleteLedger(ledgerOfCoordinator);
        Coordinators.of(near.broker()).unload(0);
        RecoveryResource recovery = new RecoveryResource(near, Coordinators.log(0));
        recovery.await("stopped");
        recovery.skip();
    }

    private static String endCommand(TxnID transaction) {
        return "pulsar-admin ack-recovery end-transaction --yes --transaction '" + transaction + "'";
    }

    private void awaitNone() {
        nearApi.awaitReport(report -> report.get("transactions").isEmpty());
        farApi.awaitReport(report -> report.get("transactions").isEmpty());
    }

    private static String command(JsonNode hanging) {
        return hanging.at("/commands/0").asText();
    }

    /** After a reload, so that only what is durable counts. */
    private static List<Integer> delivered(String topic) throws Exception {
        near.unload(topic);
        try (Consumer<Integer> consumer = near.client().subscribe(topic)) {
            return near.client().deliveredBeforeNext(consumer);
        }
    }
}
