package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.lines.fixtures.DiagnosisResource.commands;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.commons.lang3.reflect.FieldUtils;
import org.apache.pulsar.broker.transaction.buffer.impl.TopicTransactionBufferState;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** States in which consumers wait, although no recovery and no transaction shows a cause. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
@Tag("version")
class FalseAllClearsIT {

    private static BrokerCluster cluster;
    private static RunningBroker broker;

    private final DiagnosisResource diagnosis = new DiagnosisResource(broker);

    @TempDir
    private Path folder;

    @BeforeAll
    static void start() throws Exception {
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            SnapshotNamespace.configure(conf);
        });
    }

    @AfterAll
    static void stop() throws Exception {
        try {
            broker.close();
        } finally {
            cluster.close();
        }
    }

    /** Pulsar stays in this state if it does not learn that the first snapshot was written. */
    @Test
    void aBufferThatWaitsForItsFirstSnapshot() throws Exception {
        String topic = "persistent://public/default/first-snapshot";
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            var buffer = broker.loaded(topic).getTransactionBuffer();
            buffer.checkIfTBRecoverCompletely().get();
            FieldUtils.writeField(buffer, "state", TopicTransactionBufferState.State.FirstSnapshotting, true);
            broker.client().produce(topic, 3);

            List<String> steps = commands(diagnosis.ofTopic(topic, "not_dispatched"));
            assertThat(diagnosis.get("?topic=" + topic).toString()).doesNotContain("has read all");
            assertThat(steps.get(steps.size() - 1)).contains("topics unload");
            new OperatorShell(folder, broker.broker().getWebServiceAddress()).paste(steps.get(steps.size() - 1));

            assertThat(TransactionClient.receive(consumer, 3))
                    .map(Message::getValue)
                    .containsExactly(0, 1, 2);
        }
    }

    @Test
    void aBacklogThatWasDeliveredAndDoesNotShrink() throws Exception {
        String topic = "persistent://public/default/held";
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 1);
            Message<Integer> held = TransactionClient.receive(consumer, 1).get(0);

            diagnosis.ofTopic(topic, "not_acknowledged");

            consumer.acknowledge(held);
            Pause.until(() -> diagnosis.get("?topic=" + topic).get("findings").isEmpty());
            assertThat(diagnosis.get("?topic=" + topic).get("incomplete")).isEmpty();
        }
    }

    /** As a payload processor stores them. */
    @Test
    void anAuditThatMeetsEntriesWithoutMetadata() throws Exception {
        String topic = "persistent://public/default/transformed";
        broker.client().subscribe(topic).close();
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, 0, 1);
        TransactionClient.commit(transaction);
        assertThat(audit(topic)).contains("Nothing hangs");

        broker.loaded(topic).getManagedLedger().addEntry("encrypted by a processor".getBytes(UTF_8));
        broker.unload(topic);

        assertThat(audit(topic)).doesNotContain("Nothing hangs").contains("pass --broker-conf");
    }

    private String audit(String topic) throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(folder, "audit"),
                "audit",
                "--metadata-url=" + cluster.metadataUrl(),
                "--fail-on-hanging",
                "--topic=" + topic)) {
            process.awaitExit();
            return String.join(" ", process.out()).replaceAll("\\s+", " ");
        }
    }
}
