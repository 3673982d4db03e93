package io.ackrecovery.lines.skips;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.FaultScene;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows "Remove the plug-in" of the runbook to its end, with a skipped gap at each place in each kind of log. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class ClearedGapsIT {

    private static final int LEDGERS = 3;
    private static final int PER_LEDGER = BrokerCluster.ENTRIES_PER_LEDGER;
    private static final int MESSAGES = LEDGERS * PER_LEDGER / 2;
    private static final int BACKLOG = 101;
    private static final long UNAVAILABLE_COORDINATOR = 1;
    private static final String ONE_MORE = "acknowledge one more message in a transaction";

    /** The ledgers that are lost, of the three that a replay needs. */
    private enum Place {
        FIRST(0, 1),
        MIDDLE(1, 2),
        LAST(2, 3),
        ALL(0, 3);

        private final int from;
        private final int to;

        Place(int from, int to) {
            this.from = from;
            this.to = to;
        }

        List<Long> of(List<Long> ledgers) {
            return ledgers.subList(from, to);
        }

        boolean isAtEnd() {
            return to == LEDGERS;
        }

        String withAcks() {
            return "persistent://public/default/acks-" + this;
        }

        String withMessages() {
            return "persistent://public/default/messages-" + this;
        }

        long coordinator() {
            return from + 2L * to;
        }

        String subscriptionLog() {
            return TopicName.get(withAcks()).getPersistenceNamingEncoding() + "-sub__transaction_pending_ack";
        }

        String topicLog() {
            return TopicName.get(withMessages()).getPersistenceNamingEncoding() + "__transaction_buffer";
        }
    }

    @TempDir
    private Path folder;

    private final BrokerCluster cluster = BrokerCluster.withoutGarbageCollection(1);
    private final List<Long> lost = new ArrayList<>();
    private RunningBroker broker;
    private long unavailable;

    ClearedGapsIT() throws Exception {}

    @AfterEach
    void stop() throws Exception {
        try (cluster) {
            broker.close();
        }
    }

    @Test
    void aStockBrokerLoadsEachLogAfterTheSteps() throws Exception {
        writeAndLose();
        skipAll();
        Map<String, String> found = risks(audit());
        for (Place place : Place.values()) {
            assertThat(found.get(place.subscriptionLog())).contains("skipped gap");
            assertThat(found.get(place.subscriptionLog()).contains(ONE_MORE))
                    .as("%s", found.get(place.subscriptionLog()))
                    .isEqualTo(place.isAtEnd());
        }

        for (Place place : Place.values()) {
            clearSubscription(place);
            clearTopic(place);
        }
        clearCoordinators();
        for (Place place : Place.values()) {
            // A load moves a cursor that stands at the end of a ledger, which puts off the trim.
            reload(place.withAcks());
        }
        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
            JsonNode audit = audit();
            assertThat(risks(audit)).isEmpty();
            assertThat(audit.get("exit").asInt()).as("%s", audit).isZero();
        });

        restart(BrokerCluster.STOCK, BrokerCluster::keepMessages);
        for (Place place : Place.values()) {
            try (Consumer<Integer> consumer = broker.client().subscribe(place.withAcks())) {
                assertThat(acknowledgeOne(consumer)).isEqualTo(BACKLOG);
            }
            assertWorks(place.withAcks());
            assertWorks(place.withMessages());
        }
        for (long id : coordinatorIds()) {
            coordinators().loadEventually(id);
            assertThat(coordinators().unfinished(id)).isEmpty();
            coordinators().commit(coordinators().begin(id));
        }
    }

    /** This broker takes only the first snapshot of a topic, and trims no idle log. */
    private void writeAndLose() throws Exception {
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            conf.setTransactionBufferSnapshotMinTimeInMillis(
                    (int) Duration.ofHours(1).toMillis());
            conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "1h");
        });
        for (Place place : Place.values()) {
            lost.addAll(place.of(writeAcks(place.withAcks())));
            lost.addAll(place.of(writeMessages(place.withMessages())));
            lost.addAll(place.of(writeCoordinator(place.coordinator())));
        }
        unavailable = writeCoordinator(UNAVAILABLE_COORDINATOR).get(1);
        restart(BrokerCluster.OURS, conf -> {
            BrokerCluster.keepMessages(conf);
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "1s");
            conf.getProperties().setProperty("ackRecoveryStoreSuspectAfter", "2");
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "300ms");
        });
        for (long ledger : lost) {
            broker.broker().getBookKeeperClient().deleteLedger(ledger);
        }
        broker.tap().failReads(unavailable, Integer.MAX_VALUE);
    }

    /** The first message stays unacknowledged, which keeps the whole log. */
    private List<Long> writeAcks(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            broker.client().produce(topic, 1 + MESSAGES);
            TransactionClient.receive(consumer, 1);
            for (int i = 0; i < MESSAGES; i++) {
                acknowledgeOne(consumer);
            }
        }
        List<Long> ledgers = broker.ledgersOfLog(topic);
        broker.unload(topic);
        broker.client().load(topic);
        return ledgers.subList(0, LEDGERS);
    }

    private List<Long> writeMessages(String topic) throws Exception {
        broker.client().load(topic);
        for (int i = 0; i < MESSAGES; i++) {
            Transaction transaction = broker.client().begin();
            broker.client().produce(topic, transaction, i, 1);
            TransactionClient.commit(transaction);
        }
        List<Long> ledgers = broker.ledgersOf(topic);
        broker.unload(topic);
        broker.client().load(topic);
        return ledgers.subList(0, LEDGERS);
    }

    private List<Long> writeCoordinator(long id) throws Exception {
        coordinators().load(id);
        coordinators().beginMany(id, LEDGERS * PER_LEDGER);
        List<Long> ledgers = coordinators().ledgers(id);
        coordinators().unload(id);
        coordinators().load(id);
        return ledgers.subList(0, LEDGERS);
    }

    private void skipAll() throws Exception {
        broker.client();
        for (Place place : Place.values()) {
            admin().topics().getStats(place.withAcks());
            admin().topics().getStats(place.withMessages());
            assertThat(recovery(place.subscriptionLog()).skipAll()).isNotEmpty();
            assertThat(recovery(place.topicLog()).skipAll()).isNotEmpty();
        }
        for (long id : coordinatorIds()) {
            coordinators().connect(id);
            assertThat(recovery(Coordinators.log(id)).skipAll()).isNotEmpty();
        }
    }

    private void clearSubscription(Place place) throws Exception {
        String topic = place.withAcks();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            consumer.acknowledge(TransactionClient.receive(consumer, 1).get(0));
            Pause.until(() -> broker.subscription(topic).getNumberOfEntriesInBacklog(true) == 0);
            if (place.isAtEnd()) {
                broker.client().produce(topic, 100, 1);
                acknowledgeOne(consumer);
            }
        }
        broker.client().produce(topic, BACKLOG, 1);
        reload(topic);
    }

    private void reload(String topic) throws Exception {
        broker.unload(topic);
        admin().topics().getStats(topic);
    }

    private void clearTopic(Place place) throws Exception {
        String topic = place.withMessages();
        assertThat(recovery(place.topicLog()).awaitRecovered().path("inDoubt")).isEmpty();
        if (place == Place.ALL) {
            broker.client().produce(topic, 100, 1);
        }
        // A backlog would keep the skipped ledgers from being trimmed.
        admin().topics().resetCursor(topic, TransactionClient.SUBSCRIPTION, MessageId.latest);
    }

    private void clearCoordinators() throws Exception {
        for (long id : coordinatorIds()) {
            coordinators().loadEventually(id);
            RecoveryResource recovery = recovery(Coordinators.log(id));
            for (JsonNode transaction : recovery.get().path("inDoubt")) {
                recovery.end(transaction.asText(), "abort");
            }
            Pause.until(() -> recovery.get().path("inDoubt").isEmpty());
            for (long running : coordinators().unfinished(id)) {
                coordinators().commit(new TxnID(id, running));
            }
        }
        reloadCoordinators();
        assertThat(recovery(Coordinators.log(UNAVAILABLE_COORDINATOR))
                        .awaitRecovered()
                        .get("gaps"))
                .as("a gap that may return stays")
                .isNotEmpty();

        broker.broker().getBookKeeperClient().deleteLedger(unavailable);
        reloadCoordinators();
    }

    private void reloadCoordinators() throws Exception {
        admin().namespaces().unload(FaultScene.SYSTEM);
        for (long id : coordinatorIds()) {
            // Pulsar unloads only the coordinators that its metadata lists.
            coordinators().unload(id);
        }
        lookUpCoordinators();
        for (long id : coordinatorIds()) {
            coordinators().loadEventually(id);
        }
    }

    private void assertWorks(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            Transaction transaction = broker.client().begin();
            broker.client().produce(topic, transaction, 200, 1);
            TransactionClient.commit(transaction);
            assertThat(acknowledgeOne(consumer)).as("next message of %s", topic).isEqualTo(200);
        }
    }

    private int acknowledgeOne(Consumer<Integer> consumer) throws Exception {
        Transaction transaction = broker.client().begin();
        int message = TransactionClient.ack(consumer, transaction, 1).get(0).getValue();
        TransactionClient.commit(transaction);
        return message;
    }

    private static List<Long> coordinatorIds() {
        return Stream.concat(Stream.of(Place.values()).map(Place::coordinator), Stream.of(UNAVAILABLE_COORDINATOR))
                .toList();
    }

    private void restart(String provider, java.util.function.Consumer<ServiceConfiguration> change) throws Exception {
        broker.close();
        broker = cluster.runWithoutClient(provider, change);
        lookUpCoordinators();
    }

    private void lookUpCoordinators() throws Exception {
        admin().lookups().lookupPartitionedTopic(SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN.toString());
    }

    /** The document of {@code audit --for-stock}, with its exit code as {@code exit}. */
    private JsonNode audit() throws Exception {
        try (JavaProcess process = JavaProcess.ackRecovery(
                Files.createTempDirectory(folder, "audit"),
                "audit",
                "--for-stock",
                "--output=json",
                "--metadata-url=" + cluster.metadataUrl(),
                "--connect-timeout=1m")) {
            int exit = process.awaitExit();
            ObjectNode document = (ObjectNode) new ObjectMapper().readTree(String.join("\n", process.out()));
            System.out.println("Risks: " + risks(document));
            return document.put("exit", exit);
        }
    }

    private static Map<String, String> risks(JsonNode audit) {
        Map<String, String> byLog = new TreeMap<>();
        for (JsonNode log : audit.get("logs")) {
            if (!log.get("onStock").isEmpty()) {
                byLog.put(log.get("log").asText(), log.get("onStock").toString());
            }
        }
        return byLog;
    }

    private RecoveryResource recovery(String log) {
        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(new RecoveryResource(broker, log)::get);
        return new RecoveryResource(broker, log);
    }

    private Coordinators coordinators() {
        return Coordinators.of(broker.broker());
    }

    private PulsarAdmin admin() throws Exception {
        return broker.broker().getAdminClient();
    }
}
