package io.ackrecovery.lines.hanging;

import static io.ackrecovery.lines.fixtures.TwoBrokers.FAR;
import static io.ackrecovery.lines.fixtures.TwoBrokers.NEAR;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.AuditedHanging;
import io.ackrecovery.lines.fixtures.TwoBrokers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a printed commit does to the inputs of a transaction that a skip has erased, and what the tools say before. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class CommittedInputsIT {

    private static final String APPLIES = "applies its acknowledgements";

    private static TwoBrokers brokers;

    private final TransactionClient client = brokers.near().client();
    private final HangingCases cases = new HangingCases(brokers.near());
    private final HangingResource api = new HangingResource(brokers.near());

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        brokers = TwoBrokers.start(folder);
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.stop();
    }

    @BeforeEach
    void beginALedger() throws Exception {
        brokers.coordinators().loadEventually(0);
        brokers.endLedgerOfCoordinator();
    }

    @Test
    void anInputWhoseResultIsCommittedDoesNotComeAgain() throws Exception {
        Transaction transaction = cases.send(FAR + "paid", Duration.ofHours(1));
        cases.acknowledge(NEAR + "paid", transaction);
        TxnID id = transaction.getTxnID();
        // As a broker that crashes between the two markers.
        brokers.coordinators().update(id, TxnStatus.OPEN, TxnStatus.COMMITTING);
        brokers.endIn(FAR + "paid", id, TxnAction.COMMIT);
        loseTheLedger();
        String commit = printed(id).get(0);
        JsonNode audited = new AuditedHanging(brokers.cluster(), brokers.folder()).run(Set.of(0, 2), "audit");

        String preview = paste(commit.replace(" --yes", ""));
        String result = paste(commit);

        assertThat(brokers.near().subscription(NEAR + "paid").getNumberOfEntriesInBacklog(true))
                .as("inputs that are left, of two")
                .isOne();
        assertThat(brokers.delivered(NEAR + "paid")).containsExactly(1);
        assertThat(brokers.delivered(FAR + "paid")).containsExactly(0, 1);
        assertThat(preview).contains(APPLIES);
        assertThat(result).contains("is committed").doesNotContain("come again");
        assertThat(audited.findValues("facts").toString()).contains("erased");
        assertThat(brokers.findHanging()).doesNotContainKey(id.toString());
    }

    @Test
    void aReleaseIsAnnouncedWithBothEnds() throws Exception {
        Transaction transaction = client.begin(Duration.ofHours(1));
        cases.acknowledge(NEAR + "unpaid", transaction);
        TxnID id = transaction.getTxnID();
        loseTheLedger();
        List<String> commands = printed(id);

        String preview = paste(commands.get(0).replace(" --yes", ""));
        List<String> outputs = List.of(
                preview,
                paste("pulsar-admin ack-recovery find-hanging"),
                oneLine(brokers.shell()
                        .run("pulsar-admin ack-recovery diagnose " + NEAR + "unpaid")
                        .output()),
                api.awaitHanging(id).get("warnings").toString(),
                api.send(id, "preview", NEAR + "unpaid"));
        paste(commands.get(0));

        assertThat(brokers.delivered(NEAR + "unpaid")).containsExactly(0, 1);
        assertThat(outputs)
                .allSatisfy(output -> assertThat(output)
                        .contains("are released and their messages come again")
                        .doesNotContain(APPLIES));
        assertThat(commands).hasSize(2);
        assertThat(preview).contains("--commit or --abort");
    }

    @Test
    void anAcknowledgementAfterTheCommitIsStillReleased() throws Exception {
        TxnID id = cases.acknowledgeAfterCommit(NEAR + "late");
        loseTheLedger();
        String commit = printed(id).get(0);

        String found = paste("pulsar-admin ack-recovery find-hanging");
        paste(commit);

        assertThat(brokers.delivered(NEAR + "late")).containsExactly(1);
        assertThat(found).contains("acknowledged after its end").doesNotContain(APPLIES);
    }

    private static void loseTheLedger() throws Exception {
        brokers.loseAndSkip(Collections.max(brokers.coordinators().ledgers(0)));
    }

    private List<String> printed(TxnID transaction) throws Exception {
        api.awaitHanging(transaction);
        return brokers.findHanging().get(transaction.toString());
    }

    private static String paste(String command) throws Exception {
        return oneLine(brokers.shell().paste(command));
    }

    private static String oneLine(String output) {
        return output.replaceAll("\\s+", " ");
    }
}
