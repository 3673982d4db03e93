package io.ackrecovery.lines.audit;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions that begin and end while {@code audit} reads, or that run for long, do not hang. */
@Timeout(value = 20, unit = TimeUnit.MINUTES)
@Tag("weekly")
class AuditUnderTrafficIT {

    private static final int AUDITS = Integer.getInteger("ackrecovery.it.audits", 2);
    private static final String TOPIC = "persistent://public/default/healthy-";

    @TempDir
    private Path folder;

    private volatile boolean stopped;

    @Test
    void healthyTrafficGivesNoFinding() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    conf.setTransactionLogBatchedWriteEnabled(true);
                    conf.setTransactionBufferSnapshotMaxTransactionCount(1);
                })) {
            begin(broker.client(), TOPIC + "slow");
            sendAfterAbort(broker.client(), TOPIC + "aborted");
            FutureTask<Integer> traffic = new FutureTask<>(() -> runTransactions(broker));
            new Thread(traffic, "traffic").start();
            try {
                for (int i = 0; i < AUDITS; i++) {
                    assertNoFinding(cluster);
                }
            } finally {
                stopped = true;
            }
            assertThat(traffic.get()).as("ended transactions").isGreaterThan(AUDITS);
        }
    }

    private void assertNoFinding(BrokerCluster cluster) throws Exception {
        try (JavaProcess process = JavaProcess.audit(
                Files.createTempDirectory(folder, "audit"),
                "--metadata-url=" + cluster.metadataUrl(),
                "--fail-on-hanging",
                "--confirm-after=0s")) {
            assertThat(process.awaitExit())
                    .as("%s%s", process.out(), process.err())
                    .isZero();
            assertThat(AuditDocument.of(process.out()).root().get("logs"))
                    .filteredOn(log -> log.get("openTransactions").asInt() > 0)
                    .extracting(log -> log.get("topic").asText())
                    .contains(TOPIC + "slow", TOPIC + "aborted");
        }
    }

    /** The snapshot is between the abort marker and the message, so a replay alone finds an open transaction. */
    private static void sendAfterAbort(TransactionClient client, String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            Transaction transaction = client.begin();
            client.produce(consumer.getTopic(), transaction, 0, 1);
            client.end(transaction.getTxnID(), false);
            client.produce(consumer.getTopic(), transaction, 1, 1);
        }
    }

    /** Alternates between two topics, so that a transaction is open at any time. */
    private int runTransactions(RunningBroker broker) throws Exception {
        Transaction open = begin(broker.client(), TOPIC + 1);
        int ended = 0;
        for (; !stopped; ended++) {
            String topic = TOPIC + ended % 2;
            Transaction next = begin(broker.client(), topic);
            if (ended % 5 == 0) {
                broker.unload(topic);
            }
            broker.client().end(open.getTxnID(), ended % 3 != 0);
            open = next;
        }
        return ended;
    }

    private static Transaction begin(TransactionClient client, String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 1);
            Transaction transaction = client.begin();
            TransactionClient.ack(consumer, transaction, 1);
            client.produce(topic, transaction, 0, 1);
            return transaction;
        }
    }
}
