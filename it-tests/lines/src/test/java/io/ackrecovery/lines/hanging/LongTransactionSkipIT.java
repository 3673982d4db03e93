package io.ackrecovery.lines.hanging;

import static io.ackrecovery.lines.fixtures.TwoBrokers.FAR;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows one transaction with a long timeout through a coordinator's skip. No tool gives an all-clear before its end. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("on-4.0")
class LongTransactionSkipIT {

    private static final String TOPIC = FAR + "orders";
    private static final String FIND = "pulsar-admin ack-recovery find-hanging";
    private static final String ALL_CLEAR = "No hanging transaction";

    private static TwoBrokers brokers;
    private static TxnID id;

    private final RunningBroker near = brokers.near();
    private final OperatorShell shell = brokers.shell();
    private final Coordinators coordinators = brokers.coordinators();

    @BeforeAll
    static void loseTheRecordOfACommit(@TempDir Path folder) throws Exception {
        brokers = TwoBrokers.start(folder);
        id = new HangingCases(brokers.near()).send(TOPIC, Duration.ofHours(3)).getTxnID();
        brokers.endLedgerOfCoordinator();
        Coordinators coordinators = brokers.coordinators();
        coordinators.update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
        long lost = Collections.max(coordinators.ledgers(0));
        brokers.near().unload(TOPIC);
        brokers.near().broker().getBookKeeperClient().deleteLedger(lost);
        coordinators.unload(0);
        coordinators.connect(0);
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.stop();
    }

    @Test
    @Order(1)
    void aStoppedCoordinatorIsNotExamined() throws Exception {
        RecoveryResource recovery = new RecoveryResource(near, Coordinators.log(0));
        recovery.await("stopped");

        OperatorShell.Result found = shell.run(FIND);

        recovery.skip();
        coordinators.loadEventually(0);
        assertThat(found.output()).contains("coordinator 0 is not recovered").doesNotContain(ALL_CLEAR);
        assertThat(found.succeeded()).isFalse();
    }

    @Test
    @Order(2)
    void thePeriodicCheckNeedsNoOperatorsLook() {
        HangingResource api = new HangingResource(near);

        Pause.until(() -> api.report().findValuesAsText("kind").equals(List.of("in_doubt")));
    }

    @Test
    @Order(3)
    void theAuditListsItBeforeItsTimeout() throws Exception {
        assertThat(audit())
                .contains("Transaction " + id + ": in doubt", "1 transaction is hanging.")
                .doesNotContain(ALL_CLEAR);
    }

    @Test
    @Order(4)
    void bothChecksListItWithoutLoadingItsCoordinator() throws Exception {
        coordinators.unload(0);
        awaitPeriodicFinding();
        assertThat(shell.paste(FIND))
                .contains("Transaction " + id + " on broker ")
                .doesNotContain(ALL_CLEAR);

        near.broker().getAdminClient().namespaces().unload("pulsar/system");
        awaitPeriodicFinding();
        List<String> commands = brokers.findHanging().get(id.toString());

        assertThat(coordinators.managedLedger(0)).isNull();
        assertThat(commands).hasSize(2).allMatch(command -> command.contains(TOPIC));
        shell.paste(commands.get(0));
        assertThat(brokers.delivered(TOPIC)).containsExactly(0, 1);
        assertThat(List.of(shell.paste(FIND), audit())).allMatch(output -> output.contains(ALL_CLEAR));
    }

    @Test
    @Order(5)
    void aPartialAuditIsNoAllClear() throws Exception {
        assertThat(audit("--namespace=public/far"))
                .contains("audit without a filter")
                .doesNotContain(ALL_CLEAR);
        assertThat(audit("--shard=2/2"))
                .contains("merge the results of all shards")
                .doesNotContain(ALL_CLEAR);
    }

    /** As after skipped records have returned: the log has no gap, and lacks the commit. */
    @Test
    @Order(6)
    void theAuditListsAnOpenTransactionWhoseCommitAnOperatorHasStored() throws Exception {
        TxnID open = new HangingCases(near).send(TOPIC, Duration.ofHours(3)).getTxnID();
        assertThat(audit()).contains(ALL_CLEAR);

        near.broker()
                .getLocalMetadataStore()
                .put("/ack-recovery/decisions/0-" + open.getLeastSigBits(), "COMMIT".getBytes(UTF_8), Optional.empty())
                .get();

        assertThat(audit()).contains("Transaction " + open + ": in doubt").doesNotContain(" --abort ");
    }

    /** In a check that begins after this call. Either broker may own the coordinator. */
    private void awaitPeriodicFinding() {
        Instant begun = Instant.now();
        Pause.until(() -> hasFoundSince(near, begun) || hasFoundSince(brokers.far(), begun));
    }

    private static boolean hasFoundSince(RunningBroker broker, Instant time) throws Exception {
        JsonNode report = new HangingResource(broker).report();
        return Instant.parse(report.get("checkedAt").asText()).isAfter(time)
                && report.get("count").asInt() == 1
                && report.findValuesAsText("kind").equals(List.of("in_doubt"));
    }

    private static String audit(String... options) throws Exception {
        List<String> arguments = new ArrayList<>(List.of(
                "audit",
                "--metadata-url=" + brokers.cluster().metadataUrl(),
                "--connect-timeout=1m",
                "--confirm-after=0s"));
        arguments.addAll(List.of(options));
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(brokers.folder(), "run"), arguments.toArray(String[]::new))) {
            assertThat(process.awaitExit()).as("%s", process.err()).isIn(0, 2);
            return String.join("\n", process.out());
        }
    }
}
