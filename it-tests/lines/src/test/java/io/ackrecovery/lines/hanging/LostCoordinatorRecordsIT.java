package io.ackrecovery.lines.hanging;

import static io.ackrecovery.lines.fixtures.TwoBrokers.FAR;
import static io.ackrecovery.lines.fixtures.TwoBrokers.NEAR;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.BitSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.stream.StreamSupport;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.reflect.MethodUtils;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The tools claim only what they know. No periodic check runs. Losses stay, so the tests without one come first. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LostCoordinatorRecordsIT {

    private static final Duration HOUR = Duration.ofHours(1);
    private static final String DIAGNOSE = "pulsar-admin ack-recovery diagnose --fail-on-findings";
    private static final String JUMPS = "counter jumps";

    private static TwoBrokers brokers;

    private final RunningBroker near = brokers.near();
    private final TransactionClient client = near.client();
    private final OperatorShell shell = brokers.shell();
    private final HangingCases cases = new HangingCases(near);
    private final HangingResource nearApi = new HangingResource(near);
    private final HangingResource farApi = new HangingResource(brokers.far());

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers =
                TwoBrokers.start(folder, Map.of("ackRecoveryHangingInterval", "1h", "ackRecoveryHangingMinAge", "1h"));
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.stop();
    }

    @Test
    @Order(1)
    void onlyAfterASkipADiagnosisLetsAllBrokersLook() throws Exception {
        TxnID id = cases.send(FAR + "erased", HOUR).getTxnID();
        assertThat(shell.paste(DIAGNOSE)).contains("Not checked: hanging transactions on 2 brokers");

        brokers.loseAndSkip(brokers.endLedgerOfCoordinator());

        assertThat(shell.pasteRefused(DIAGNOSE)).contains(id + " in " + FAR + "erased");
        assertThat(farApi.send(id, "commit")).startsWith("200").doesNotContain("entries_lost");
        assertThat(shell.paste(DIAGNOSE)).contains("Found nothing wrong");
    }

    @Test
    @Order(2)
    void aRunningApplicationCastsNoDoubtOnTheCounter() throws Exception {
        String topic = FAR + "busy";
        TransactionClient.abort(cases.send(topic, HOUR));
        TxnID foreign = sendWithForeignId(FAR + "quiet");
        AtomicBoolean isRunning = new AtomicBoolean(true);
        FutureTask<Void> application = new FutureTask<>(() -> {
            while (isRunning.get()) {
                TxnID id = brokers.coordinators().begin(0);
                brokers.endIn(topic, id, TxnAction.COMMIT);
                brokers.coordinators().commit(id);
            }
            return null;
        });
        new Thread(application).start();
        try {
            for (int i = 0; i < 40; i++) {
                assertThat(farApi.send(foreign, "preview", topic))
                        .contains("never_assigned")
                        .doesNotContain("may have lost its log");
            }
        } finally {
            isRunning.set(false);
            application.get();
        }

        brokers.endIn(topic, new TxnID(0, foreign.getLeastSigBits() + 1), TxnAction.COMMIT);
        assertThat(farApi.send(foreign, "preview", topic)).contains("may have lost its log");
        brokers.endIn(FAR + "quiet", foreign, TxnAction.ABORT);
    }

    @Test
    void theToolsWarnBeforeTheCounterJumps() throws Exception {
        TxnID foreign = sendWithForeignId(NEAR + "foreign");
        JsonNode found = findHanging(foreign);
        String abort = command(found, "abort");

        assertThat(found.path("warnings").toString()).contains(JUMPS);
        assertThat(nearApi.send(foreign, "preview")).contains(JUMPS);
        assertThat(shell.paste(abort.replace(" --yes", ""))).containsSubsequence(JUMPS, "Nothing was ended");
        assertThat(shell.paste("pulsar-admin ack-recovery diagnose " + NEAR + "foreign")
                        .replaceAll("\\s+", " "))
                .containsSubsequence(JUMPS, abort);
        assertThat(nearApi.send(foreign, "abort")).startsWith("200");
    }

    @Test
    void anAbortAfterALostCommitIsNotTheDecision() throws Exception {
        String topic = FAR + "result";
        Transaction transaction = cases.send(topic, HOUR);
        TxnID id = transaction.getTxnID();
        cases.acknowledge(NEAR + "input", transaction);
        brokers.coordinators().commit(id);
        // As a low-water mark does where the commit is missing.
        near.subscription(NEAR + "input")
                .endTxn(0, id.getLeastSigBits(), TxnAction.ABORT_VALUE, -1)
                .get();
        loseLaterEntries(topic);

        JsonNode found = findHanging(id);
        String commit = command(found, "commit");

        assertThat(shell.paste(commit.replace(" --yes", "")))
                .contains(
                        "Passed over lost entries: " + topic,
                        "undecided",
                        "has aborted it",
                        "that is no proof",
                        "has lost entries");
        assertThat(found.get("facts").toString()).contains("entries_lost");
        assertThat(shell.paste("pulsar-admin ack-recovery end-transaction --commit --transaction '" + id + "'"))
                .contains("Nothing was ended");
        shell.paste(commit);
        assertThat(brokers.delivered(topic)).containsExactly(0, 1, 3);
    }

    @Test
    void aTransactionThatATopicHasInDoubtCanBeAborted() throws Exception {
        String topic = FAR + "doubt";
        TxnID id = cases.send(topic, HOUR).getTxnID();
        brokers.coordinators().update(id, TxnStatus.OPEN, TxnStatus.ABORTING);
        brokers.coordinators().update(id, TxnStatus.ABORTING, TxnStatus.ABORTED);
        loseLaterEntries(topic);

        String abort = command(findHanging(id), "abort");
        assertThat(shell.paste(abort.replace(" --yes", ""))).contains("lost entries may have recorded one");
        shell.paste(abort);
        assertThat(brokers.delivered(topic)).containsExactly(1, 3);
    }

    @Test
    void theTransactionsOfACoordinatorWithALostEndCanEndBeforeTheirTimeout() throws Exception {
        TxnID committed = cases.send(FAR + "committed", HOUR).getTxnID();
        TxnID aborted = cases.send(FAR + "aborted", HOUR).getTxnID();
        TxnID empty = brokers.coordinators().begin(0);
        Position last = brokers.coordinators().managedLedger(0).getLastConfirmedEntry();
        giveUp(Coordinators.log(0), "withEnd", last.getLedgerId(), last.getEntryId() + 1);
        brokers.endLedgerOfCoordinator();

        JsonNode all = findHanging();
        shell.paste(command(find(all, committed), "commit"));
        shell.paste(command(find(all, aborted), "abort"));
        String withoutTopics = command(find(all, empty), "abort");
        assertThat(withoutTopics).doesNotContain("--topics");
        assertThat(shell.paste(withoutTopics.replace(" --yes", ""))).contains("Nothing was ended");
        shell.paste(withoutTopics);

        assertThat(brokers.coordinators().unfinished(0)).isEmpty();
        assertThat(brokers.delivered(FAR + "committed")).containsExactly(0, 1);
        assertThat(brokers.delivered(FAR + "aborted")).containsExactly(1);
    }

    @Test
    void anAuditTakesNoIdOfALostEndForAForeignOne() throws Exception {
        // The lost entries must be in one ledger, and earlier tests may have nearly filled the current one.
        brokers.endLedgerOfCoordinator();
        TxnID empty = brokers.coordinators().begin(0);
        brokers.coordinators().update(empty, TxnStatus.OPEN, TxnStatus.ABORTING);
        ManagedLedger log = brokers.coordinators().managedLedger(0);
        long first = log.getLastConfirmedEntry().getEntryId() + 1;
        TxnID id = cases.send(FAR + "audited", HOUR).getTxnID();
        Position last = log.getLastConfirmedEntry();
        brokers.coordinators().unload(0);
        BitSet gone = new BitSet();
        gone.set((int) first, (int) last.getEntryId() + 1);
        giveUp(log.getName(), "withGone", last.getLedgerId(), gone);

        JsonNode audited = new AuditedHanging(brokers.cluster(), brokers.folder()).run(Set.of(0, 2), "audit");
        brokers.coordinators().loadEventually(0);

        assertThat(find(audited, id).get("facts").toString()).contains("erased", "entries_lost");
        assertThat(command(find(audited, empty), "abort")).doesNotContain("--topics");
        shell.paste(command(find(audited, id), "commit"));
        assertThat(brokers.delivered(FAR + "audited")).containsExactly(0, 1);
    }

    private TxnID sendWithForeignId(String topic) throws Exception {
        Transaction transaction = cases.send(topic, HOUR);
        TxnID foreign = cases.failOver(transaction, 0, 1_000_000);
        client.produce(topic, transaction, 2, 1);
        return foreign;
    }

    /** Sends 2 to 4, and reloads the topic with a gap that encloses 3. */
    private void loseLaterEntries(String topic) throws Exception {
        client.produce(topic, 2, 3);
        ManagedLedger log = brokers.far().loaded(topic).getManagedLedger();
        Position last = log.getLastConfirmedEntry();
        BitSet gone = new BitSet();
        gone.set((int) last.getEntryId() - 2);
        gone.set((int) last.getEntryId());
        giveUp(log.getName(), "withGone", last.getLedgerId(), gone);
        near.unload(topic);
        client.subscribe(topic).close();
        brokers.far()
                .loaded(topic)
                .getTransactionBuffer()
                .checkIfTBRecoverCompletely()
                .get();
    }

    /** Stores what a repair would, for exactly these entries. Only the plug-in's class loader has the classes. */
    private void giveUp(String log, String change, long ledger, Object entries) throws Exception {
        ClassLoader plugin = near.pluginLoader();
        Class<?> type = plugin.loadClass("io.ackrecovery.log.internal.loss.StoredLosses");
        Object stored = type.getConstructor(MetadataStore.class)
                .newInstance(near.broker().getLocalMetadataStore());
        UnaryOperator<Object> add = earlier -> {
            try {
                return MethodUtils.invokeMethod(earlier, change, ledger, entries);
            } catch (ReflectiveOperationException failed) {
                throw new IllegalStateException(failed);
            }
        };
        ((CompletableFuture<?>) type.getMethod("update", String.class, UnaryOperator.class)
                        .invoke(stored, log, add))
                .get();
        Pause.until(() -> brokers.far()
                .broker()
                .getLocalMetadataStore()
                .exists("/ack-recovery/losses")
                .get());
    }

    private JsonNode findHanging() throws Exception {
        String output = shell.paste("pulsar-admin ack-recovery find-hanging --json");
        return new ObjectMapper().readTree(output.substring(output.indexOf('{')));
    }

    private JsonNode findHanging(TxnID id) throws Exception {
        return find(findHanging(), id);
    }

    private static JsonNode find(JsonNode report, TxnID id) {
        return report.findParents("transaction").stream()
                .filter(each -> each.get("transaction").asText().equals(id.toString()))
                .findFirst()
                .orElseThrow(() -> new AssertionError(id + " is not in " + report));
    }

    private static String command(JsonNode found, String end) {
        return StreamSupport.stream(found.get("commands").spliterator(), false)
                .map(JsonNode::asText)
                .filter(command -> command.contains(" --" + end + " "))
                .findFirst()
                .orElseThrow(() -> new AssertionError("no " + end + " in " + found));
    }
}
