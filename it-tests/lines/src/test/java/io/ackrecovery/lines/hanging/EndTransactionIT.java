package io.ackrecovery.lines.hanging;

import static io.ackrecovery.lines.fixtures.TwoBrokers.FAR;
import static io.ackrecovery.lines.fixtures.TwoBrokers.NEAR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Interception;
import io.ackrecovery.it.support.Metrics;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.MessageMetadata;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.protocol.Commands;
import org.apache.pulsar.transaction.coordinator.TransactionCoordinatorID;
import org.apache.pulsar.transaction.coordinator.impl.MLTransactionMetadataStore;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No command loses a message, whatever the reason for which a transaction hangs. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("slow")
class EndTransactionIT {

    private static final Duration HOUR = Duration.ofHours(1);

    private static TwoBrokers brokers;

    private final RunningBroker near = brokers.near();
    private final TransactionClient client = near.client();
    private final OperatorShell shell = brokers.shell();
    private final HangingCases cases = new HangingCases(near);
    private final HangingResource nearApi = new HangingResource(near);
    private final HangingResource farApi = new HangingResource(brokers.far());

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers = TwoBrokers.start(folder);
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.stop();
    }

    @Test
    void aShortNameIsTheSameTopic() throws Exception {
        Transaction transaction = cases.send("short", HOUR);
        cases.acknowledge("public/far/short", transaction);
        brokers.coordinators().update(transaction.getTxnID(), TxnStatus.OPEN, TxnStatus.COMMITTING);

        shell.paste(command(nearApi, transaction.getTxnID(), 0));

        assertThat(brokers.delivered(NEAR + "short")).containsExactly(0, 1);
        assertThat(brokers.delivered(FAR + "short")).containsExactly(1);
    }

    @Test
    void anAcknowledgementAfterTheCommitIsReleased() throws Exception {
        TxnID transaction = cases.acknowledgeAfterCommit(FAR + "late");

        String output = shell.paste(command(farApi, transaction, 0));

        assertThat(brokers.delivered(FAR + "late")).containsExactly(1);
        assertThat(output).contains("acknowledged after its end", "may still hold it");
    }

    @Test
    void aCommitReachesAResultInATopicThatIsNotLoaded() throws Exception {
        TxnID transaction = erased("unloaded");
        near.unload(FAR + "unloaded");

        String output = shell.paste(command(nearApi, transaction, 0));
        passWithLowWaterMark(FAR + "unloaded", transaction, 0);

        assertThat(brokers.delivered(FAR + "unloaded")).containsExactly(0, 1);
        assertThat(brokers.delivered(NEAR + "unloaded")).containsExactly(1);
        assertThat(output).containsPattern("Searched (\\d+) of \\1 logs");
    }

    @Test
    void oneSearchServesTheTransactionsOfAnIncident() throws Exception {
        brokers.endLedgerOfCoordinator();
        List<TxnID> incident = new ArrayList<>();
        for (String name : List.of("first", "second", "third")) {
            Transaction transaction = cases.send(FAR + name, HOUR);
            cases.acknowledge(NEAR + name, transaction);
            incident.add(transaction.getTxnID());
        }
        brokers.loseAndSkip(brokers.endLedgerOfCoordinator());
        List<String> commits =
                incident.stream().map(each -> command(nearApi, each, 0)).toList();

        String first = shell.paste(commits.get(0));
        client.produce(NEAR + "not-searched", 1);
        brokers.endIn(FAR + "third", incident.get(2), TxnAction.ABORT);
        near.unload(FAR + "second");
        String second = shell.paste(commits.get(1));

        assertThat(first.lines())
                .containsAll(second.lines()
                        .filter(line -> line.startsWith("Searched"))
                        .toList());
        assertThat(brokers.delivered(FAR + "second")).containsExactly(0, 1);
        assertThat(brokers.delivered(NEAR + "second")).containsExactly(1);
        assertThat(shell.pasteRefused(commits.get(2))).contains("recorded its abort");
        assertThat(nearApi.send(incident.get(2), "abort")).startsWith("200");
    }

    @Test
    void aCommitIsRefusedIfATopicHasAbortedTheResult() throws Exception {
        TxnID transaction = erased("aborted");
        brokers.endIn(FAR + "aborted", transaction, TxnAction.ABORT);

        assertThat(shell.pasteRefused(command(nearApi, transaction, 0))).contains("recorded its abort");
        assertThat(nearApi.send(transaction, "abort")).startsWith("200");

        assertThat(brokers.delivered(NEAR + "aborted")).containsExactly(0, 1);
    }

    @Test
    void aStoredCommitHoldsInATopicThatLoadsLater() throws Exception {
        brokers.endLedgerOfCoordinator();
        Transaction first = cases.send(FAR + "later", HOUR);
        cases.acknowledge(NEAR + "later", first);
        Transaction second = client.begin();
        client.produce(FAR + "later", second, 2, 1);
        brokers.loseAndSkip(brokers.endLedgerOfCoordinator());
        near.unload(FAR + "later");

        assertThat(nearApi.send(first.getTxnID(), "commit", Map.of("facts", List.of("erased"))))
                .startsWith("409")
                .contains("--search", "--accept-loss");
        shell.paste(command(nearApi, first.getTxnID(), 0) + " --accept-loss");
        // The coordinator has lost the second one too, so it waits for an operator.
        passWithLowWaterMark(FAR + "later", second.getTxnID(), 1);
        shell.paste(command(farApi, second.getTxnID(), 1) + " --accept-loss");

        assertThat(brokers.delivered(FAR + "later")).containsExactly(0, 1);
        assertThat(brokers.delivered(NEAR + "later")).containsExactly(1);
    }

    @Test
    void theAbortOfAnAuditIsRefusedIfAnotherTopicHasCommitted() throws Exception {
        TxnID transaction = committedOnlyOnFar("skipped", cases.send(NEAR + "skipped", HOUR));
        brokers.coordinators().commit(transaction);

        assertThat(shell.pasteRefused(
                        brokers.audit().get(transaction.toString()).get(1)))
                .contains("recorded its commit");
        assertThat(nearApi.send(transaction, "commit")).startsWith("200");

        assertThat(brokers.delivered(NEAR + "skipped")).containsExactly(0, 1);
    }

    @Test
    void aMarkerBeyondTheLimitOfTheCheckStillForbidsTheAbort() throws Exception {
        String topic = FAR + "far-back";
        Transaction transaction = cases.send(topic, HOUR);
        client.end(transaction.getTxnID(), true);
        client.produce(topic, 2, TwoBrokers.SEARCHED);
        client.produce(topic, transaction, 50, 1);

        assertThat(shell.pasteRefused(command(farApi, transaction.getTxnID(), 1)))
                .contains("recorded its commit");
        assertThat(farApi.awaitHanging(transaction.getTxnID()).get("reason").asText())
                .contains("incomplete");
        assertThat(farApi.send(transaction.getTxnID(), "abort"))
                .startsWith("409")
                .contains("recorded its commit");
        assertThat(farApi.send(transaction.getTxnID(), "commit")).startsWith("200");

        assertThat(brokers.delivered(topic)).contains(0, 50);
    }

    @Test
    void aLostLedgerLeavesTheSearchIncomplete() throws Exception {
        String topic = NEAR + "lost";
        // Keeps the snapshot before the loss.
        Transaction open = cases.send(topic, HOUR);
        long lost = near.ledgersOf(topic).get(0);
        near.unload(topic);
        client.produce(topic, 1);
        // A producer does not wait for the replay, which the loss would stop.
        near.loaded(topic).checkIfTransactionBufferRecoverCompletely().get(1, TimeUnit.MINUTES);
        near.broker().getBookKeeperClient().deleteLedger(lost);

        String result = Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .until(() -> nearApi.send("(0,0)", "search"), answer -> !answer.contains("\"done\":false"));
        TransactionClient.abort(open);
        near.broker().getAdminClient().topics().delete(topic, true);

        assertThat(result).contains(topic + ": entries are lost").doesNotContain("searched_all");
    }

    @Test
    void aCommitMarkerCountsBeforeATimeoutInEveryTool() throws Exception {
        TransactionClient.abort(cases.send(FAR + "timed-out", HOUR));
        Interception.wrapField(
                MLTransactionMetadataStore.class,
                "timeoutTracker",
                near.broker().getTransactionMetadataStoreService().getStores().get(TransactionCoordinatorID.get(0)),
                (tracker, method, arguments) -> method.getName().equals("addTransaction")
                        ? null
                        : Interception.proceed(tracker, method, arguments));
        TxnID transaction = committedOnlyOnFar("timed-out", cases.send(NEAR + "timed-out", Duration.ofSeconds(10)));

        shell.paste(agreedCommand(transaction));

        assertThat(brokers.delivered(NEAR + "timed-out")).containsExactly(0, 1);
    }

    @Test
    void theDoubtAfterALostLastLedgerLastsAndRespectsAMarker() throws Exception {
        TxnID transaction = committedOnlyOnFar("doubt", cases.send(NEAR + "doubt", HOUR));
        brokers.endLedgerOfCoordinator();
        brokers.coordinators().update(transaction, TxnStatus.OPEN, TxnStatus.COMMITTING);
        JsonNode preview =
                brokers.loseAndSkip(Collections.max(brokers.coordinators().ledgers(0)));
        RecoveryResource recovery = new RecoveryResource(near, Coordinators.log(0));

        brokers.endLedgerOfCoordinator();
        assertThat(recovery.awaitRecovered().get("inDoubt").toString()).contains(transaction.toString());
        assertThat(preview.findValuesAsText("transaction")).contains(transaction.toString());

        brokers.coordinators().unload(0);
        nearApi.awaitReport(report -> report.get("notKnown").toString().contains("in doubt"));
        assertThat(brokers.coordinators().managedLedger(0)).isNull();
        assertThat(Metrics.ofPlugin(near.broker().getWebServiceAddress()).get("ack_recovery_hanging_not_known"))
                .isPositive();

        brokers.coordinators().loadEventually(0);
        assertThatThrownBy(() -> recovery.end(transaction.toString(), "abort"))
                .hasMessageContaining("recorded its commit");
        shell.paste("pulsar-admin ack-recovery end-transaction --commit --search --yes --transaction '" + transaction
                + "'");
        assertThat(brokers.delivered(NEAR + "doubt")).containsExactly(0, 1);
    }

    @Test
    void aTerminatedTopicIsNamedAndCanBeGivenUp() throws Exception {
        String terminated = FAR + "terminated";
        Transaction transaction = cases.send(terminated, HOUR);
        TxnID id = transaction.getTxnID();
        cases.acknowledge(NEAR + "terminated", transaction);
        near.broker().getAdminClient().topics().terminateTopic(terminated);
        brokers.coordinators().update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
        // Pulsar now sends the commit itself, and the guard for skipped topics repeats it.
        brokers.endLedgerOfCoordinator();

        assertThat(nearApi.awaitHanging(id).toString()).contains("is terminated");
        assertThat(nearApi.send(id, "commit")).startsWith("409").contains("--give-up");
        assertThat(shell.paste(agreedCommand(id)))
                .contains("never delivers its messages", "without its terminated topics")
                .doesNotContain("come again");
        assertThat(brokers.delivered(NEAR + "terminated"))
                .as("Pulsar has acknowledged the input")
                .containsExactly(1);

        assertThat(brokers.coordinators().unfinished(0)).doesNotContain(id.getLeastSigBits());
        assertThat(farApi.look().toString()).doesNotContain(id.toString());
    }

    @ParameterizedTest
    @CsvSource({"0, 30", "0, 1000000", "5, 0"})
    void anIdOfAnotherPulsarClusterIsCountedAndCanBeAborted(long coordinator, long numbersAhead) throws Exception {
        String topic = FAR + "foreign-" + numbersAhead;
        Transaction transaction = cases.send(topic, HOUR);
        TxnID foreign = cases.failOver(transaction, coordinator, numbersAhead);
        client.produce(topic, transaction, 2, 1);

        JsonNode report = farApi.awaitReport(found -> found.toString().contains(foreign.toString())
                || !found.get("notKnown").isEmpty());
        assertThat(report.get("notKnown")).isEmpty();
        assertThat(Metrics.ofPlugin(brokers.far().broker().getWebServiceAddress())
                        .get("ack_recovery_hanging_transactions"))
                .isPositive();
        assertThat(brokers.audit().get(foreign.toString()))
                .containsExactly(command(farApi, foreign, 0), command(farApi, foreign, 1));
        shell.paste(command(farApi, foreign, 1));

        assertThat(brokers.delivered(topic)).containsExactly(1);
        // The topic would hide the messages of a transaction with the aborted id.
        brokers.endLedgerOfCoordinator();
        Transaction next = client.begin();
        TransactionClient.abort(next);
        assertThat(next.getTxnID().getLeastSigBits()).isGreaterThan(foreign.getLeastSigBits());
    }

    @Test
    void aParticipantThatIsNotPersistentCanBeGivenUp() throws Exception {
        TxnID transaction = cases.send(NEAR + "persistent", HOUR).getTxnID();
        near.broker()
                .getTransactionMetadataStoreService()
                .addProducedPartitionToTxn(transaction, List.of("non-persistent://public/far/volatile"))
                .get();
        brokers.coordinators().update(transaction, TxnStatus.OPEN, TxnStatus.ABORTING);

        shell.paste(agreedCommand(transaction));

        assertThat(brokers.delivered(NEAR + "persistent")).containsExactly(1);
    }

    /** The Go client puts the id only into its request. */
    @Test
    void anAbortDoesNotPromiseToHideMessagesWithoutAnId() throws Exception {
        String topic = NEAR + "without-id";
        TxnID id = client.begin(HOUR).getTxnID();
        client.subscribe(topic).close();
        near.broker()
                .getTransactionMetadataStoreService()
                .addProducedPartitionToTxn(id, List.of(topic))
                .get();
        MessageMetadata metadata =
                new MessageMetadata().setProducerName("go").setSequenceId(0).setPublishTime(1);
        ByteBuf message =
                Commands.serializeMetadataAndPayload(Commands.ChecksumType.Crc32c, metadata, Unpooled.copyInt(7));
        near.loaded(topic)
                .getTransactionBuffer()
                .appendBufferToTxn(id, 0, message)
                .get();
        brokers.coordinators().update(id, TxnStatus.OPEN, TxnStatus.ABORTING);
        String abort = command(nearApi, id, 0);

        assertThat(List.of(
                        "pulsar-admin ack-recovery find-hanging",
                        "pulsar-admin ack-recovery diagnose " + topic,
                        abort.replace(" --yes", ""),
                        abort))
                .allSatisfy(command -> assertThat(shell.paste(command))
                        .contains("An abort cannot hide its messages")
                        .doesNotContain("An abort hides"));
        assertThat(brokers.delivered(topic)).containsExactly(7);
    }

    /** Its input is on the near broker, and its result on the far one. */
    private TxnID erased(String name) throws Exception {
        brokers.endLedgerOfCoordinator();
        Transaction transaction = cases.send(FAR + name, HOUR);
        cases.acknowledge(NEAR + name, transaction);
        brokers.loseAndSkip(brokers.endLedgerOfCoordinator());
        return transaction.getTxnID();
    }

    private TxnID committedOnlyOnFar(String name, Transaction transaction) throws Exception {
        client.subscribe(FAR + name).close();
        client.produce(FAR + name, transaction, 0, 1);
        brokers.endIn(FAR + name, transaction.getTxnID(), TxnAction.COMMIT);
        return transaction.getTxnID();
    }

    /** As the end of a later transaction does. */
    private void passWithLowWaterMark(String topic, TxnID leftover, int stayOpen) throws Exception {
        long number = leftover.getLeastSigBits();
        near.broker()
                .getTransactionBufferClient()
                .commitTxnOnTopic(topic, 0, number + 1, number)
                .get();
        Pause.until(() -> brokers.far().loaded(topic).getTransactionBuffer().getOngoingTxnCount() == stayOpen);
    }

    /** The only command of {@code audit}, which must be that of the coordinator's broker. */
    private String agreedCommand(TxnID transaction) throws Exception {
        List<String> ofBroker = new ArrayList<>();
        nearApi.awaitHanging(transaction).get("commands").forEach(command -> ofBroker.add(command.asText()));
        List<String> ofAudit = brokers.audit().get(transaction.toString());
        assertThat(TwoBrokers.withoutTopics(ofAudit)).hasSize(1).isEqualTo(TwoBrokers.withoutTopics(ofBroker));
        return ofAudit.get(0);
    }

    private static String command(HangingResource api, TxnID transaction, int index) {
        return api.awaitHanging(transaction).get("commands").get(index).asText();
    }
}
