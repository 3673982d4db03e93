package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.Bookies;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Etcd;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A broker and bookies whose metadata is in etcd. Pulsar 5 no longer has that metadata store. */
@Tag("long")
@Timeout(value = 8, unit = TimeUnit.MINUTES)
class EtcdIT {

    private static final String DAMAGED = "persistent://public/default/damaged";
    private static final String HEALTHY = "persistent://public/default/healthy";
    private static final String LOG = SubscriptionLogs.name(DAMAGED);
    private static final int ACKNOWLEDGED = 25;

    /** The messages whose acknowledgements were in the second of three ledgers, and the one that had none. */
    private static final List<Integer> AFTER_THE_SKIP = IntStream.rangeClosed(0, ACKNOWLEDGED)
            .filter(message -> message / BrokerCluster.ENTRIES_PER_LEDGER == 1 || message == ACKNOWLEDGED)
            .boxed()
            .toList();

    @TempDir
    Path folder;

    @Test
    void aLostLedgerIsFoundAndItsSkipLastsThroughARestart() throws Exception {
        assumeTrue(Etcd.isInstalled(), "etcd is not installed: Debian has it as etcd-server");
        try (Etcd etcd = new Etcd(folder);
                Bookies bookies = new Bookies(etcd.metadataUrl())) {
            Transaction open;
            try (RunningBroker broker = BrokerCluster.runOn(etcd.metadataUrl(), BrokerCluster::serveApi)) {
                open = acknowledgeInBothTopics(broker.client());
                JsonNode diagnosis = new ObjectMapper()
                        .readTree(URI.create(broker.api() + "/api/v1/diagnosis/cluster")
                                .toURL()
                                .openStream());
                assertThat(diagnosis.get("checked").toString()).contains("come back empty", "protection is off");
                assertThat(diagnosis.get("incomplete")).isEmpty();
                long lost = broker.ledgersOfLog(DAMAGED).get(1);
                broker.unload(DAMAGED);
                broker.unload(HEALTHY);
                bookies.client().deleteLedger(lost);

                AuditDocument audit = audit(etcd);
                JsonNode healthy = audit.log(SubscriptionLogs.name(HEALTHY));
                assertThat(audit.log(LOG).at("/cause/ledger").asLong()).isEqualTo(lost);
                assertThat(healthy.path("verdict").asText()).isEqualTo("loads");
                assertThatThrownBy(() -> broker.client().subscribe(DAMAGED)).hasMessageContaining("ledger " + lost);
                assertThat(delivered(broker, HEALTHY)).containsExactly(ACKNOWLEDGED);

                RecoveryResource recovery = new RecoveryResource(broker, LOG);
                recovery.await("stopped");
                recovery.skip();
                recovery.awaitRecovered();
                assertThat(delivered(broker, DAMAGED)).isEqualTo(AFTER_THE_SKIP);
            }
            try (RunningBroker restarted = BrokerCluster.runOn(etcd.metadataUrl(), BrokerCluster::serveApi)) {
                assertThat(delivered(restarted, DAMAGED)).isEqualTo(AFTER_THE_SKIP);
                assertThat(delivered(restarted, HEALTHY)).containsExactly(ACKNOWLEDGED);

                restarted.client().end(open.getTxnID(), false);
                restarted.unload(DAMAGED);
                assertThat(delivered(restarted, DAMAGED)).as("after the abort").hasSize(ACKNOWLEDGED + 1);
            }
        }
    }

    private static Transaction acknowledgeInBothTopics(TransactionClient client) throws Exception {
        Transaction transaction = client.begin(Duration.ofHours(1));
        for (String topic : List.of(DAMAGED, HEALTHY)) {
            try (Consumer<Integer> consumer = client.subscribe(topic)) {
                client.produce(topic, ACKNOWLEDGED + 1);
                TransactionClient.ack(consumer, transaction, ACKNOWLEDGED);
            }
        }
        return transaction;
    }

    private static List<Integer> delivered(RunningBroker broker, String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return TransactionClient.delivered(consumer);
        }
    }

    private AuditDocument audit(Etcd etcd) throws Exception {
        try (JavaProcess audit =
                JavaProcess.audit(Files.createTempDirectory(folder, "audit"), "--metadata-url", etcd.metadataUrl())) {
            assertThat(audit.awaitExit()).as("%s", audit.err()).isEqualTo(2);
            return AuditDocument.of(audit.out());
        }
    }
}
