package io.ackrecovery.lines.audit;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DamagedLogs;
import io.ackrecovery.it.support.DamagedLogs.Expected;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.MetadataLayout;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The command line reads the Pulsar cluster of a stock broker. */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("layout")
class AuditIT {

    private static final String TOPIC = "persistent://public/default/audited";

    private static final Pattern ABORT = Pattern.compile(
            "pulsar-admin transactions abort-transaction --most-sig-bits (\\d+) --least-sig-bits (\\d+)");
    private static final String DELETE = "pulsar-admin topics delete ";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "OXIA")
    void theAuditFindsSevenKindsOfDamage(MetadataLayout layout) throws Exception {
        // An entry with a single copy on one of two bookies can be lost.
        try (BrokerCluster cluster = BrokerCluster.with(layout, 2, null);
                RunningBroker stock =
                        cluster.run(BrokerCluster.STOCK, conf -> conf.setManagedLedgerDefaultEnsembleSize(2))) {
            try (Consumer<Integer> consumer = stock.client().subscribe(TOPIC)) {
                stock.client().produce(TOPIC, 15);
                TransactionClient.ack(consumer, stock.client().begin(), 15);
            }
            List<String> names =
                    IntStream.range(0, 7).mapToObj(i -> "damaged:" + i).toList();
            ManySubscriptions.of(stock, TOPIC).subscribe(names);
            Map<String, Expected> damaged = DamagedLogs.write(stock, TOPIC, names);

            AuditDocument audit = audit(cluster, 2);

            assertThat(audit.damageOf(TOPIC)).isEqualTo(damaged);
            assertThat(audit.logsOf(TOPIC)
                            .get(TransactionClient.SUBSCRIPTION)
                            .get("entries")
                            .asInt())
                    .isEqualTo(15);
        }
    }

    @Test
    void theSuggestedCommandsAbortATransactionAndDeleteAnOrphan() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.with(MetadataLayout.selected(), 1, null);
                RunningBroker stock = cluster.run(BrokerCluster.STOCK)) {
            try (Consumer<Integer> consumer = stock.client().subscribe(TOPIC)) {
                stock.client().produce(TOPIC, 5);
                TransactionClient.ack(consumer, stock.client().begin(), 5);
            }
            SubscriptionLogs.write(stock.broker(), TOPIC, "gone:subscription", 20, Acks.distinct(30));
            AuditDocument before = audit(cluster, 0);
            JsonNode orphan = before.log(SubscriptionLogs.name(TOPIC, "gone:subscription"));
            JsonNode held = before.logsOf(TOPIC).get(TransactionClient.SUBSCRIPTION);

            PulsarAdmin pulsarAdmin = stock.broker().getAdminClient();
            String abort = held.at("/shrinking/abortCommand").asText();
            Matcher transaction = ABORT.matcher(abort);
            assertThat(transaction.matches()).as(abort).isTrue();
            pulsarAdmin
                    .transactions()
                    .abortTransaction(
                            new TxnID(Long.parseLong(transaction.group(1)), Long.parseLong(transaction.group(2))));
            String delete = orphan.get("deleteCommand").asText();
            assertThat(delete).startsWith(DELETE);
            pulsarAdmin.topics().delete(delete.substring(DELETE.length()));

            AuditDocument after = audit(cluster, 0);
            assertThat(before.root().get("orphans").asInt()).isEqualTo(1);
            assertThat(after.root().get("orphans").asInt()).isZero();
            assertThat(held.get("openTransactions").asInt()).isEqualTo(1);
            assertThat(after.logsOf(TOPIC)
                            .get(TransactionClient.SUBSCRIPTION)
                            .get("openTransactions")
                            .asInt())
                    .isZero();
        }
    }

    @Test
    void theTableExplainsMissingLedgersOfACoordinatorAndOfSnapshots() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.with(MetadataLayout.selected(), 1, null);
                RunningBroker broker = cluster.run(BrokerCluster.OURS, SnapshotNamespace::configure)) {
            Coordinators coordinators = Coordinators.of(broker.broker());
            TxnID open = coordinators.begin(0);
            for (int i = 0; i < 12; i++) {
                coordinators.commit(coordinators.begin(0));
            }
            long lost = coordinators.ledgers(0).get(1);
            SnapshotNamespace namespace = SnapshotNamespace.create(broker, "public/table", false);
            namespace.write("topic");
            namespace.rollOver();
            SnapshotNamespace.Loss snapshots =
                    namespace.suffer(SnapshotNamespace.Fate.LOST_LEDGER).orElseThrow();
            coordinators.unload(0);
            broker.broker().getBookKeeperClient().deleteLedger(lost);

            try (JavaProcess audit =
                    JavaProcess.ackRecovery(folder, "audit", "--connect-timeout=1m", cluster.connectOption(folder))) {
                assertThat(audit.awaitExit()).isEqualTo(2);
                assertThat(String.join("\n", audit.out()))
                        .containsPattern("loads .*__transaction_log_0\n +missing: +ledger " + lost
                                + "\n +note: .*their transactions have ended")
                        .contains(
                                "Damaged snapshot topic " + snapshots.topic() + ": ledger " + snapshots.ledger(),
                                DELETE + "--force " + snapshots.topic());
            }
            coordinators.loadEventually(0);
            assertThat(coordinators.unfinished(0)).contains(open.getLeastSigBits());
        }
    }

    private AuditDocument audit(BrokerCluster cluster, int exitCode) throws Exception {
        try (JavaProcess process =
                JavaProcess.audit(Files.createTempDirectory(folder, "audit"), cluster.connectOption(folder))) {
            assertThat(process.awaitExit()).isEqualTo(exitCode);
            return AuditDocument.of(process.out());
        }
    }
}
