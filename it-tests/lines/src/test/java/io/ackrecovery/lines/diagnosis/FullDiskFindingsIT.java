package io.ackrecovery.lines.diagnosis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.FullDisks;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.policies.data.PersistencePolicies;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the tools say while bookies are read-only. Only the topic's namespace needs both of the two bookies. */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
class FullDiskFindingsIT {

    private static final String NAMESPACE = "public/two-copies";
    private static final String TOPIC = "persistent://" + NAMESPACE + "/orders";

    @TempDir
    private Path folder;

    private BrokerCluster cluster;
    private RunningBroker broker;

    @Test
    void theyNameWhatWaitsAndTheReadOnlyBookie() throws Exception {
        try (BrokerCluster bookies = new BrokerCluster(2);
                RunningBroker running = bookies.run(BrokerCluster.OURS, BrokerCluster::serveApi)) {
            cluster = bookies;
            broker = running;
            PulsarAdmin admin = broker.broker().getAdminClient();
            admin.namespaces().createNamespace(NAMESPACE);
            admin.namespaces().setPersistence(NAMESPACE, new PersistencePolicies(2, 2, 2, 0));

            onlyTransactionsWaitForAFirstLog();
            theTopicCannotLoadAgain();
            auditKnowsThatALoadWrites();
        }
    }

    private void onlyTransactionsWaitForAFirstLog() throws Exception {
        DiagnosisResource diagnosis = new DiagnosisResource(broker);
        TransactionClient client = broker.client();
        try (Consumer<Integer> consumer = client.subscribe(TOPIC)) {
            client.produce(TOPIC, 3);
            Message<Integer> first = TransactionClient.receive(consumer, 3).get(0);
            setWritable(0, false, 1);
            Transaction transaction = client.begin(Duration.ofHours(1));
            consumer.acknowledgeAsync(first.getMessageId(), transaction);

            for (JsonNode finding : List.of(
                    diagnosis.ofCluster("storage_unavailable"), diagnosis.ofTopic(TOPIC, "storage_unavailable"))) {
                assertThat(finding.get("summary").asText())
                        .startsWith("Transactions that acknowledge messages of sub on " + NAMESPACE + "/orders wait");
                assertThat(finding.toString())
                        .contains("Read-only: " + cluster.bookieIds().get(0), "Check the disks", "set-persistence")
                        .doesNotContain("blocked", "cannot read", "down", "repair", "Waiting: ");
            }
        }
        try (Consumer<Integer> another = client.subscribe(TOPIC)) {
            assertThat(TransactionClient.receive(another, 3))
                    .extracting(Message::getValue)
                    .containsExactly(0, 1, 2);
        }
    }

    private void theTopicCannotLoadAgain() throws Exception {
        broker.unload(TOPIC);
        assertThatThrownBy(
                () -> broker.broker().getBrokerService().getTopic(TOPIC, false).get());

        new DiagnosisResource(broker)
                .ofTopic(TOPIC, "load_failing", "are blocked", "could not create a ledger", "Read-only: ");
    }

    private void auditKnowsThatALoadWrites() throws Exception {
        assertThat(audit(0)).contains("would load if its ensemble needs no more than 1 writable bookie (1 read-only");

        setWritable(1, false, 0);
        assertThat(audit(2)).contains("2 bookies are read-only", "No log would load now");
        new DiagnosisResource(broker).ofCluster("too_few_bookies", "All sends and loads", "none is left");

        setWritable(0, true, 1);
        setWritable(1, true, 2);
        broker.client().subscribe(TOPIC).close();
        assertThat(audit(0)).contains("Every transaction log would load.");
    }

    private void setWritable(int bookie, boolean isWritable, int writableThen) throws Exception {
        new FullDisks(cluster).setWritable(bookie, isWritable);
        FullDisks.awaitWritable(broker.broker().getBookKeeperClient(), writableThen);
    }

    private String audit(int exitCode) throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(folder, "audit"),
                "audit",
                "--metadata-url=" + cluster.metadataUrl(),
                "--connect-timeout=1m")) {
            assertThat(process.awaitExit())
                    .as("%s%s", process.out(), process.err())
                    .isEqualTo(exitCode);
            return String.join("\n", process.out());
        }
    }
}
