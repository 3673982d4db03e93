package io.ackrecovery.lines.skips;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.LogLines;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pulsar drops a missing last ledger when it opens a log or a topic. Nothing stops, but nothing is called complete. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class MissingLastLedgerIT {

    /** Its snapshot has a position in the lost ledger. */
    private static final String PASSED = "persistent://public/default/passed";

    /** An open transaction keeps its snapshot before the lost ledger, so only the abort shows that ledger. */
    private static final String BEHIND = "persistent://public/default/behind";

    private static final String INTACT = "persistent://public/default/intact";

    /** The size at which Pulsar gives each abort of these topics its own segment. */
    private static final int SEGMENT_SIZE = PASSED.length() + 11;

    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path folder;

    /** Of the audits. Checked last, so that a wrong one does not hide what consumers receive. */
    private final List<Integer> exitCodes = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTopicKeepsAnAbortWhoseMarkerIsLostUntilItsMessagesAreTrimmed(boolean segmented) throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.useDefaults(conf);
                    BrokerCluster.serveApi(conf);
                    SnapshotNamespace.configure(conf);
                    conf.setTransactionBufferSegmentedSnapshotEnabled(segmented);
                    conf.setTransactionBufferSnapshotSegmentSize(SEGMENT_SIZE);
                })) {
            Transaction open = broker.client().begin(HOUR);
            Map<String, Long> lost = new HashMap<>();
            for (String topic : List.of(PASSED, BEHIND, INTACT)) {
                lost.put(topic, abortInTheLastLedger(broker, topic, topic.equals(BEHIND) ? open : null));
            }
            lost.remove(INTACT);
            for (long ledger : lost.values()) {
                broker.broker().getBookKeeperClient().deleteLedger(ledger);
            }

            AuditDocument beforeLoad = audit(cluster);
            Map<String, JsonNode> status = new HashMap<>();
            for (String topic : List.of(PASSED, BEHIND, INTACT)) {
                status.put(topic, load(broker, topic));
            }
            AuditDocument afterLoad = audit(cluster);
            TransactionClient.commit(open);

            for (String topic : lost.keySet()) {
                commit(broker, topic, 2);
                assertThat(readAll(broker, topic, 2)).as(topic).containsExactly(1);
                for (int load = 0; load < 2; load++) {
                    SnapshotNamespace.takeSnapshot(broker, topic);
                    broker.unload(topic);
                    assertThat(load(broker, topic).get("gaps")).as(topic).isEmpty();
                    commit(broker, topic, 3 + load);
                    assertThat(readAll(broker, topic, 3 + load))
                            .as(topic)
                            .contains(1, 2)
                            .doesNotContain(0);
                }

                assertOnlyGap(status.get(topic), lost.get(topic));
                assertThat(status.get(topic).get("inDoubt")).isEmpty();
                assertOnlyGap(beforeLoad.log(bufferOf(topic)), lost.get(topic));
                assertOnlyGap(afterLoad.log(bufferOf(topic)), lost.get(topic));
                assertThat(afterLoad.log(bufferOf(topic)).get("onStock"))
                        .singleElement()
                        .asString()
                        .contains("forgets the aborts");

                assertThat(knownAborts(broker, topic)).isEqualTo(1);
                long first = broker.ledgersOf(topic).get(0);
                Pause.until(() -> {
                    broker.broker().getAdminClient().topics().truncate(topic);
                    return !broker.ledgersOf(topic).contains(first);
                });
                commit(broker, topic, 5);
                assertThat(knownAborts(broker, topic)).isZero();
            }
            assertThat(status.get(INTACT).get("gaps")).isEmpty();
            assertThat(afterLoad.log(bufferOf(INTACT)).get("verdict").asText()).isEqualTo("loads");
            assertThat(afterLoad.log(bufferOf(INTACT)).get("onStock")).isEmpty();
            assertThat(exitCodes).containsExactly(2, 2);
        }
    }

    /** Pulsar gives it no new ledger, so the lost one does not lie between two others. */
    @Test
    void aTerminatedTopicShowsItsLostLastLedger() throws Exception {
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, conf -> {
                    BrokerCluster.useDefaults(conf);
                    BrokerCluster.serveApi(conf);
                })) {
            Map<String, Long> last = new HashMap<>();
            for (String topic : List.of(PASSED, INTACT)) {
                broker.client().subscribe(topic).close();
                commit(broker, topic, 0);
                broker.unload(topic);
                load(broker, topic);
                commit(broker, topic, 1);
                last.put(
                        topic,
                        ((MessageIdAdv) broker.broker()
                                        .getAdminClient()
                                        .topics()
                                        .terminateTopicAsync(topic)
                                        .get())
                                .getLedgerId());
                broker.unload(topic);
            }
            broker.broker().getBookKeeperClient().deleteLedger(last.get(PASSED));

            assertOnlyGap(load(broker, PASSED), last.get(PASSED));
            assertThat(load(broker, INTACT).get("gaps")).isEmpty();
        }
    }

    @Test
    void aSubscriptionAndACoordinatorLoadWithoutTheirLastLedgerAndSaySo() throws Exception {
        String log = SubscriptionLogs.name(PASSED, TransactionClient.SUBSCRIPTION);
        try (BrokerCluster cluster = new BrokerCluster();
                RunningBroker broker = cluster.run(BrokerCluster.OURS, BrokerCluster::serveApi);
                LogLines lines = new LogLines()) {
            TransactionClient client = broker.client();
            try (Consumer<Integer> consumer = client.subscribe(PASSED)) {
                client.produce(PASSED, 1);
                TransactionClient.ack(consumer, client.begin(HOUR), 1);
            }
            long lost = Collections.max(broker.ledgersOfLog(PASSED));
            broker.unload(PASSED);
            broker.broker().getBookKeeperClient().deleteLedger(lost);
            collectGarbage(cluster);
            // No client knows this coordinator, so none loads it before the audit.
            Coordinators coordinators = Coordinators.of(broker.broker());
            coordinators.load(1);
            TxnID open = coordinators.begin(1, HOUR.toMillis());
            coordinators.unload(1);
            coordinators.loadEventually(1);
            long unused = Collections.max(coordinators.ledgers(1));
            coordinators.unload(1);
            broker.broker().getBookKeeperClient().deleteLedger(unused);

            AuditDocument audit = audit(cluster);
            client.load(PASSED);
            coordinators.loadEventually(1);

            for (var missing : Map.of(log, lost, Coordinators.log(1), unused).entrySet()) {
                JsonNode status = new RecoveryResource(broker, missing.getKey()).awaitRecovered();
                assertOnlyGap(status, missing.getValue());
                assertThat(status.get("inDoubt")).isEmpty();
                Pause.until(() -> lines.at(Level.WARN).stream()
                        .anyMatch(line -> line.startsWith("Recovery partial: id=" + missing.getKey())
                                && line.contains(gap(missing.getValue()))));
                JsonNode audited = audit.log(missing.getKey());
                assertOnlyGap(audited, missing.getValue());
                assertThat(audited.get("verdict").asText()).isEqualTo("partial");
                assertThat(audited.get("goneNote").asText()).contains("never used, or its records are lost");
                assertThat(audited.get("onStock")).isEmpty();
            }
            assertThat(new OperatorShell(folder, broker.broker().getWebServiceAddress())
                            .paste("pulsar-admin ack-recovery status --topic " + PASSED))
                    .contains(gap(lost));
            coordinators.commit(open);
            assertThat(coordinators.unfinished(1)).isEmpty();
            try (Consumer<Integer> consumer = client.subscribe(PASSED)) {
                Transaction next = client.begin();
                TransactionClient.ack(consumer, next, 1);
                TransactionClient.commit(next);
            }
            assertThat(exitCodes).containsExactly(2);
        }
    }

    /**
     * Leaves the topic unloaded, with the aborted message 0 and the plain message 1 before its last ledger.
     *
     * @param open sends 1 instead, unless it is null
     * @return the last ledger
     */
    private static long abortInTheLastLedger(RunningBroker broker, String topic, Transaction open) throws Exception {
        TransactionClient client = broker.client();
        client.subscribe(topic).close();
        Transaction aborted = client.begin(HOUR);
        client.produce(topic, aborted, 0, 1);
        if (open == null) {
            client.produce(topic, 1, 1);
        } else {
            client.produce(topic, open, 1, 1);
        }
        broker.unload(topic);
        load(broker, topic);
        TransactionClient.abort(aborted);
        SnapshotNamespace.takeSnapshot(broker, topic);
        long last = Collections.max(broker.ledgersOf(topic));
        broker.unload(topic);
        return last;
    }

    private static String bufferOf(String topic) {
        return TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer";
    }

    /** Returns the status of the topic's recovery. */
    private static JsonNode load(RunningBroker broker, String topic) throws Exception {
        broker.broker().getAdminClient().topics().getStats(topic);
        broker.loaded(topic).getTransactionBuffer().checkIfTBRecoverCompletely().get();
        return new RecoveryResource(broker, bufferOf(topic)).awaitRecovered();
    }

    /** The end of a transaction is when Pulsar forgets aborts. */
    private static void commit(RunningBroker broker, String topic, int message) throws Exception {
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, message, 1);
        TransactionClient.commit(transaction);
    }

    private static List<Integer> readAll(RunningBroker broker, String topic, int end) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic, "before-" + end)) {
            return broker.client().deliveredBefore(consumer, end);
        }
    }

    private static long knownAborts(RunningBroker broker, String topic) {
        return broker.loaded(topic).getTransactionBuffer().getStats(false, false).totalAbortedTransactions;
    }

    private static void collectGarbage(BrokerCluster cluster) throws Exception {
        var storage = cluster.bookies().get(0).getBookie().getLedgerStorage();
        storage.flush();
        storage.forceGC();
        Pause.until(() -> !storage.isInForceGC());
    }

    private static String gap(long ledger) {
        return "missing last ledger " + ledger + ", which may be lost";
    }

    /** For the status of a recovery, or a log of an audit. */
    private static void assertOnlyGap(JsonNode log, long ledger) {
        assertThat(log.get("gaps").findValuesAsText("where")).as("%s", log).containsExactly(gap(ledger));
    }

    private AuditDocument audit(BrokerCluster cluster) throws Exception {
        try (JavaProcess process = JavaProcess.audit(
                Files.createTempDirectory(folder, "audit"), "--metadata-url", cluster.metadataUrl())) {
            exitCodes.add(process.awaitExit());
            return AuditDocument.of(process.out());
        }
    }
}
