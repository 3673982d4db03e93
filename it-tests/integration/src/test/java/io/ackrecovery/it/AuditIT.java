package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.Acknowledger;
import io.ackrecovery.it.support.Acks;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BookieRequests;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.DamagedLogs;
import io.ackrecovery.it.support.DamagedLogs.Expected;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.ZooKeeperWrites;
import io.ackrecovery.log.LogKind;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.bookkeeper.client.api.LedgerMetadata.State;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.transaction.pendingack.PendingAckHandle;
import org.apache.pulsar.broker.transaction.pendingack.impl.PendingAckHandleImpl;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.policies.data.TransactionBufferStats;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Audits the logs of hundreds of subscriptions, seven of them damaged in different ways, while their broker appends to another log. Then
 * restarts the broker and compares. Needs its own cluster: a broker loads every
 * topic of a namespace when it takes it over, so each later broker would load them again.
 */
@Tag("long")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class AuditIT {

    private static final String TOPIC = "persistent://public/default/audited";
    private static final String LIVE = "persistent://public/default/live";
    private static final int SUBSCRIPTIONS = Integer.getInteger("audit.subscriptions", 500);
    private static final int ENTRIES = 40;

    @TempDir
    private Path folder;

    @Test
    void theAuditPredictsWhichLogsTheBrokerLoads() throws Exception {
        try (BrokerCluster cluster = BrokerCluster.withoutGarbageCollection(2)) {
            Map<String, Expected> damaged;
            AuditDocument audit;
            try (RunningBroker broker = cluster.run(BrokerCluster.OURS, AuditIT::configure)) {
                ManySubscriptions many = new ManySubscriptions(broker, TOPIC, SUBSCRIPTIONS - 7, ENTRIES);
                List<String> names =
                        IntStream.range(0, 7).mapToObj(i -> "damaged-" + i).toList();
                many.subscribe(names);
                damaged = DamagedLogs.write(broker, TOPIC, names);
                SubscriptionLogs.write(broker.broker(), TOPIC, "orphan", 20, Acks.distinct(30));
                many.unload();

                audit = auditWhileTheBrokerAppends(cluster, broker);
            }
            assertThat(audit.damageOf(TOPIC)).isEqualTo(damaged);
            assertThat(audit.logsOf(TOPIC)).hasSize(SUBSCRIPTIONS);
            assertThat(audit.log(SubscriptionLogs.name(TOPIC, "orphan"))
                            .get("kind")
                            .asText())
                    .isEqualTo("orphan");

            try (RunningBroker restarted = cluster.run(BrokerCluster.OURS, AuditIT::configure)) {
                Map<String, JsonNode> audited = audit.logsOf(TOPIC);
                Map<String, CompletableFuture<PendingAckHandle>> loading =
                        ManySubscriptions.of(restarted, TOPIC).load();
                assertThat(loading.keySet()).isEqualTo(audited.keySet());
                for (Map.Entry<String, JsonNode> log : audited.entrySet()) {
                    assertBrokerAgrees(loading.get(log.getKey()), log.getValue());
                }
            }
        }
    }

    @Test
    void findsCoordinatorsAndTopicsWhoseTransactionsWouldNotLoad() throws Exception {
        String damaged = "persistent://public/default/damaged";
        String healthy = "persistent://public/default/healthy";
        try (BrokerCluster cluster = new BrokerCluster(1);
                RunningBroker broker = cluster.run(
                        BrokerCluster.OURS, conf -> conf.setTransactionBufferSnapshotMaxTransactionCount(1))) {
            Coordinators coordinators = Coordinators.of(broker.broker());
            for (long id = 1; id <= 2; id++) {
                coordinators.load(id);
                coordinators.beginMany(id, 35);
                coordinators.commit(new TxnID(id, 3));
            }
            long lostLog = coordinators.ledgers(1).get(1);
            broker.client().subscribe(damaged).close();
            broker.client().subscribe(healthy).close();
            broker.client().produce(damaged, broker.client().begin(), 0, 5);
            broker.client().produce(damaged, 5, 30);
            broker.client().produce(healthy, 0, 30);
            broker.client().produce(healthy, broker.client().begin(), 30, 5);
            Pause.until(() ->
                    snapshotOf(broker, healthy) > broker.ledgersOf(healthy).get(1));
            long lostMessages = broker.ledgersOf(damaged).get(1);
            long notNeeded = broker.ledgersOf(healthy).get(1);
            for (long ledger : List.of(lostLog, lostMessages, notNeeded)) {
                broker.broker().getBookKeeperClient().deleteLedger(ledger);
            }

            AuditDocument audit;
            try (JavaProcess process = JavaProcess.audit(folder, "--metadata-url", cluster.metadataUrl())) {
                assertThat(process.awaitExit()).isEqualTo(2);
                audit = AuditDocument.of(process.out());
            }

            JsonNode coordinator = audit.log(Coordinators.log(1));
            assertThat(coordinator.get("kind").asText()).isEqualTo("coordinator");
            assertThat(coordinator.get("verdict").asText()).isEqualTo("stops");
            assertThat(coordinator.get("cause").get("ledger").asLong()).isEqualTo(lostLog);
            assertThat(audit.log(Coordinators.log(2)).get("verdict").asText()).isEqualTo("loads");
            assertThat(audit.log(Coordinators.log(2)).get("openTransactions").asInt())
                    .isEqualTo(34);
            JsonNode topic = audit.log(bufferOf(damaged));
            assertThat(topic.get("kind").asText()).isEqualTo("topic");
            assertThat(topic.get("topic").asText()).isEqualTo(damaged);
            assertThat(topic.get("verdict").asText()).isEqualTo("stops");
            assertThat(topic.get("cause").get("ledger").asLong()).isEqualTo(lostMessages);
            JsonNode loads = audit.log(bufferOf(healthy));
            assertThat(loads.get("verdict").asText()).isEqualTo("loads");
            assertThat(loads.get("openTransactions").asInt()).isEqualTo(1);
            assertThat(loads.get("goneLedgers").get(0).asLong()).isEqualTo(notNeeded);
        }
    }

    private static String bufferOf(String topic) {
        return LogKind.bufferOf(TopicName.get(topic).getPersistenceNamingEncoding());
    }

    /** The ledger up to which the last snapshot covers the topic. */
    private static long snapshotOf(RunningBroker broker, String topic) {
        TransactionBufferStats stats = broker.loaded(topic).getTransactionBufferStats(false);
        return stats.lastSnapshotTimestamps == 0
                ? -1
                : Long.parseLong(stats.maxReadPosition.substring(0, stats.maxReadPosition.indexOf(':')));
    }

    /** Large ledgers avoid rollover by size. Each entry has a single copy on one of two bookies, so it can be lost. */
    private static void configure(ServiceConfiguration conf) {
        conf.setManagedLedgerMaxEntriesPerLedger(50_000);
        conf.setManagedLedgerDefaultEnsembleSize(2);
        // They remove entries that the test counts.
        conf.getProperties().setProperty("ackRecoveryCheckpointEnabled", "false");
    }

    private AuditDocument auditWhileTheBrokerAppends(BrokerCluster cluster, RunningBroker broker) throws Exception {
        try (Acknowledger live = new Acknowledger(broker, LIVE)) {
            Pause.until(() -> live.acknowledged() > 100);
            List<Long> ledgers = broker.ledgersOfLog(LIVE);
            List<Long> messages = broker.ledgersOf(LIVE);
            int created = broker.tap().created().size();
            int before = live.acknowledged();
            ZooKeeperWrites written = ZooKeeperWrites.watch(cluster.zooKeeper());
            BookieRequests requests = BookieRequests.watch(cluster.bookies());
            AuditDocument audit;
            try (JavaProcess process = JavaProcess.audit(
                    Files.createDirectory(folder.resolve("audit")), "--metadata-url", cluster.metadataUrl())) {
                int code = process.awaitExit();
                assertThat(process.err()).isEmpty();
                assertThat(code).isEqualTo(2);
                audit = AuditDocument.of(process.out());
            }
            assertThat(written.kinds())
                    .as("changes by the audit in ZooKeeper")
                    .containsExactlyInAnyOrder("createSession", "closeSession");
            assertThat(requests.kinds())
                    .as("requests of the audit to bookies")
                    .contains("read")
                    .isSubsetOf("read", "read batch", "read last confirmed", "authenticate");
            int after = live.acknowledged();
            assertThat(after).as("acknowledged during the audit").isGreaterThan(before);
            Pause.until(() -> live.acknowledged() > after);
            live.end();

            assertThat(broker.ledgersOfLog(LIVE)).isEqualTo(ledgers);
            assertThat(broker.ledgersOf(LIVE)).isEqualTo(messages);
            // The broker may create one for the cursor of the log.
            assertThat(broker.tap().created().stream().skip(created)).isSubsetOf(SubscriptionLogs.name(LIVE));
            assertThat(broker.broker()
                            .getBookKeeperClient()
                            .getLedgerMetadata(ledgers.get(ledgers.size() - 1))
                            .get()
                            .getState())
                    .isEqualTo(State.OPEN);
            JsonNode log = audit.log(SubscriptionLogs.name(LIVE));
            assertThat(log.get("verdict").asText()).isEqualTo("loads");
            assertThat(log.get("entries").asInt()).isBetween(before, live.acknowledged());
            return audit;
        }
    }

    private static void assertBrokerAgrees(CompletableFuture<PendingAckHandle> loading, JsonNode audited)
            throws Exception {
        String subscription = audited.get("subscription").asText();
        try {
            PendingAckHandleImpl handle =
                    (PendingAckHandleImpl) loading.get(Pause.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            assertThat(audited.get("verdict").asText()).as(subscription).isEqualTo("loads");
            assertThat(handle.getIndividualAckPositions())
                    .as(subscription)
                    .hasSize(audited.get("entries").asInt());
        } catch (ExecutionException failed) {
            assertThat(audited.get("verdict").asText()).as(subscription).isEqualTo("stops");
            JsonNode cause = audited.get("cause");
            String where = cause.get("entry").isNull()
                    ? "ledger " + cause.get("ledger").asLong()
                    : cause.get("ledger").asLong() + ":" + cause.get("entry").asLong();
            assertThat(failed.getCause().getMessage()).as(subscription).contains(where);
        }
    }
}
