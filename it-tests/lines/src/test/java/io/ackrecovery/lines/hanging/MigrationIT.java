package io.ackrecovery.lines.hanging;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.policies.data.ClusterPolicies.ClusterUrl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A namespace moves from blue to green, while its producer's client keeps blue's coordinator. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class MigrationIT {

    private static final String TOPIC = "persistent://public/default/orders";
    private static final String FIND = "pulsar-admin ack-recovery find-hanging";

    @Test
    void thePrintedStepsDeliverWhatBlueHasCommitted(@TempDir Path atBlue, @TempDir Path atGreen) throws Exception {
        try (BrokerCluster ofBlue = new BrokerCluster();
                BrokerCluster ofGreen = new BrokerCluster();
                RunningBroker blue = ofBlue.run(BrokerCluster.OURS, HangingResource::configure);
                RunningBroker green = ofGreen.run(BrokerCluster.OURS, HangingResource::configure)) {
            OperatorShell shell = new OperatorShell(atGreen, green.broker().getWebServiceAddress());
            green.client().subscribe(TOPIC).close();
            Transaction waiting = blue.client().begin();
            Transaction confirmed = blue.client().begin();
            try (Producer<Integer> producer = blue.client().producer(TOPIC)) {
                migrate(blue, green);
                producer.newMessage(waiting).value(1).send();
                waiting.commit();
                new HangingResource(blue).awaitHanging(waiting.getTxnID());
                assertThat(new OperatorShell(atBlue, blue.broker().getWebServiceAddress()).paste(FIND))
                        .contains("the other Pulsar cluster may have them")
                        .doesNotContainIgnoringCase("lost");
                assertThat(shell.paste(question(blue, waiting.getTxnID()))).contains("COMMITTING");

                blue.broker().getAdminClient().topics().delete(TOPIC, true);
                producer.newMessage(confirmed).value(2).send();
                TransactionClient.commit(confirmed);
            }
            new HangingResource(green).awaitHanging(confirmed.getTxnID());

            String found = shell.paste("COLUMNS=100 " + FIND);
            // One screen, two rows for the first message of each transaction, and one that says where audit is.
            assertThat(OperatorShell.rowsOf100(found)).isLessThanOrEqualTo(40 + 2 * 2 + 1);
            List<String> commits =
                    found.lines().filter(line -> line.contains(" --commit ")).toList();
            assertThat(commits).hasSize(2);
            String abortPreview = commits.get(0).replace("--commit --yes", "--abort");
            assertThat(List.of(
                            found,
                            shell.paste("pulsar-admin ack-recovery diagnose " + TOPIC),
                            shell.paste(abortPreview)))
                    .allSatisfy(output -> assertThat(output.replaceAll("\\s+", " "))
                            .containsSubsequence(
                                    "migration",
                                    "may have been committed there",
                                    "ask that cluster's coordinator",
                                    "then the application",
                                    "--abort"));
            assertThat(shell.pasteRefused(question(blue, confirmed.getTxnID()))).contains("not found");
            for (String commit : commits) {
                assertThat(shell.paste(commit)).contains("is committed");
            }

            green.unload(TOPIC);
            try (Consumer<Integer> consumer = green.client().subscribe(TOPIC)) {
                assertThat(green.client().deliveredBeforeNext(consumer)).containsExactly(1, 2);
            }
        }
    }

    private static void migrate(RunningBroker blue, RunningBroker green) throws Exception {
        PulsarAdmin admin = blue.broker().getAdminClient();
        admin.clusters()
                .updateClusterMigration(
                        "it",
                        false,
                        new ClusterUrl(
                                green.broker().getWebServiceAddress(),
                                null,
                                green.broker().getBrokerServiceUrl(),
                                null));
        admin.namespaces().updateMigrationState("public/default", true);
        Pause.until(() -> {
            blue.loaded(TOPIC).checkClusterMigration().get();
            return !green.loaded(TOPIC).getProducers().isEmpty();
        });
    }

    /** The manual's question to the other coordinator. */
    private static String question(RunningBroker other, TxnID id) throws IOException {
        return Files.readAllLines(Path.of("../../../docs/migrations.md")).stream()
                .filter(line -> line.contains("--admin-url OTHER_URL"))
                .findFirst()
                .orElseThrow()
                .replace("900", String.valueOf(id.getLeastSigBits()))
                .replace("OTHER_URL", other.broker().getWebServiceAddress());
    }
}
