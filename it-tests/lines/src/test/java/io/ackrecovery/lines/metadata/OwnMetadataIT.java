package io.ackrecovery.lines.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.it.support.ZooKeeperRelay;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.LostLedger;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.server.DataTree;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The requests that the plug-in makes and a stock broker does not, while ZooKeeper is away or refuses them. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class OwnMetadataIT {
    private static final String TOPICS = "persistent://public/default/";
    private static final String ROOT = "/ack-recovery";
    private static final String AWAITED = "metadata_awaited";
    private static final String NOT_STORED = "metadata_not_stored";
    private static final String GRANT = "Give the brokers the rights";
    private static final String BRING_BACK = "Check the metadata store and the network";
    private static final int NOTHING = 0;

    private static final ZooKeeperRelay RELAY = new ZooKeeperRelay();

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static TransactionClient client;
    private static Coordinators coordinators;
    private static DiagnosisResource diagnosis;

    /** Does not pass the relay. */
    private static MetadataStore store;

    @BeforeAll
    static void start() throws Exception {
        cluster = BrokerCluster.withoutGarbageCollection(1);
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            configure(conf, RELAY);
            HangingResource.configure(conf);
            conf.getProperties().setProperty("ackRecoverySupervisorBackoffMax", "2s");
        });
        client = broker.client();
        coordinators = Coordinators.of(broker.broker());
        diagnosis = new DiagnosisResource(broker);
        store = MetadataStoreFactory.create(
                cluster.metadataUrl(), MetadataStoreConfig.builder().build());
        for (String node : List.of("losses", "forgotten", "decisions", "approvals", "kept-open", "long-transactions")) {
            store.put(ROOT + "/" + node, new byte[0], Optional.empty()).get();
        }
        LostLedger.writeHealthy(broker);
    }

    private static void configure(ServiceConfiguration conf, ZooKeeperRelay relay) {
        relay.configure(conf);
        BrokerCluster.useDefaults(conf);
        BrokerCluster.keepMessages(conf);
        LostLedger.configure(conf);
        conf.setBrokerDeleteInactiveTopicsEnabled(false);
    }

    @AfterEach
    void grantAllRights() throws Exception {
        allow(ROOT, Perms.ALL);
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
        RELAY.close();
        store.close();
        cluster.close();
    }

    @Test
    void transactionsGoOnWhileTheStoreIsAway() throws Exception {
        String output = transferWhileAway(broker, RELAY, () -> {
            diagnosis.ofCluster(AWAITED, "the read of " + ROOT + "/used-ledgers/0 has had no answer", BRING_BACK);
            diagnosis.ofCluster(NOT_STORED, "/managed-ledgers/public/default/persistent/output", BRING_BACK);
        });

        awaitUsedLedger(0);
        assertThat(broker.loaded(output).getManagedLedger().getProperties()).containsKey("ackRecoveryTransactions");
        awaitNoFinding();
    }

    @Test
    @Tag("control")
    void soTheyDoOnAStockBroker() throws Exception {
        try (BrokerCluster own = new BrokerCluster();
                ZooKeeperRelay relay = new ZooKeeperRelay();
                RunningBroker stock = own.run(BrokerCluster.STOCK, conf -> configure(conf, relay))) {
            LostLedger.writeHealthy(stock);
            transferWhileAway(stock, relay, () -> {});
        }
    }

    /** The coordinator has an empty ledger, and the output has had no transaction. Returns that topic. */
    private static String transferWhileAway(RunningBroker running, ZooKeeperRelay relay, RunningBroker.Steps then)
            throws Exception {
        String input = TOPICS + "input";
        String output = TOPICS + "output";
        TransactionClient own = running.client();
        try (Consumer<Integer> inputs = own.subscribe(input);
                Consumer<Integer> outputs = own.subscribe(output);
                Producer<Integer> results = own.producer(output)) {
            own.produce(input, 21);
            // Creates the ledgers of the log and of the cursors, and fills the caches of Pulsar's lookups.
            Transaction first = own.begin();
            TransactionClient.ack(inputs, first, 1);
            TransactionClient.commit(first);
            Coordinators.of(running.broker()).rollOver(0);

            relay.whileAway(() -> {
                List<Integer> committed = new ArrayList<>();
                for (Message<Integer> each : TransactionClient.receive(inputs, 20)) {
                    Transaction aborted = own.begin();
                    results.newMessage(aborted).value(-1).send();
                    TransactionClient.abort(aborted);
                    Transaction transfer = own.begin();
                    results.newMessage(transfer).value(each.getValue()).send();
                    TransactionClient.ack(inputs, transfer, List.of(each));
                    TransactionClient.commit(transfer);
                    committed.add(each.getValue());
                }
                assertThat(TransactionClient.receive(outputs, 20))
                        .map(Message::getValue)
                        .isEqualTo(committed);
                then.run();
            });
        }
        return output;
    }

    @Test
    void theCleanUpOfALeftoverWaitsWhileTheStoreIsAway() throws Exception {
        String topic = TOPICS + "leftover-away";
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            RunningBroker.Steps cleanUp = leaveOver(topic);

            RELAY.whileAway(() -> {
                cleanUp.run();
                diagnosis.ofCluster(AWAITED, ROOT + "/kept-open/0 has had no answer", "clean-up", BRING_BACK);
            });

            assertThat(client.deliveredBefore(consumer, 5)).containsExactly(1);
        }
        awaitNoFinding();
    }

    @Test
    void theCleanUpOfALeftoverWaitsWhileItsReadIsRefused() throws Exception {
        String topic = TOPICS + "leftover-refused";
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            RunningBroker.Steps cleanUp = leaveOver(topic);
            store.put(ROOT + "/kept-open/0", "1 0:0".getBytes(UTF_8), Optional.empty())
                    .get();
            allow(ROOT + "/kept-open", NOTHING);

            cleanUp.run();

            diagnosis.ofTopic(topic, AWAITED, ROOT + "/kept-open/0 has been failing", GRANT);
            allow(ROOT, Perms.ALL);
            assertThat(client.deliveredBefore(consumer, 5)).containsExactly(1);
        }
        awaitNoFinding();
    }

    /** Sends 0 in a transaction, 1 outside, and 5 in another one. Returns the commit whose low-water mark passes the first. */
    private static RunningBroker.Steps leaveOver(String topic) throws Exception {
        TxnID left = new HangingCases(broker).send(topic, Duration.ofHours(1)).getTxnID();
        Transaction next = client.begin();
        client.produce(topic, next, 5, 1);
        return () -> broker.loaded(topic)
                .getTransactionBuffer()
                .commitTxn(next.getTxnID(), left.getLeastSigBits())
                .get();
    }

    @Test
    void nothingWaitsWhileAllWritesAreRefused() throws Exception {
        allow(ROOT, Perms.READ);
        long id = 30;
        coordinators.load(id);
        coordinators.begin(id);
        coordinators.rollOver(0);

        assertServes(TOPICS + "read-only");
        coordinators.unload(id);
        coordinators.load(id);
        coordinators.commit(coordinators.begin(id));

        JsonNode finding = diagnosis.ofCluster(
                NOT_STORED,
                "the write of " + ROOT + "/used-ledgers/",
                "can overlook the loss of its last ledger",
                "hanging transactions can be reported late",
                GRANT);
        assertThat(finding.toString()).contains("NoAuth").doesNotContain(BRING_BACK);
        assertThat(causes()).doesNotContain(AWAITED);
        allow(ROOT, Perms.ALL);
        awaitUsedLedger(0);
        awaitUsedLedger(id);
        awaitNoFinding();
    }

    @Test
    void healthyTopicsAndSubscriptionsNeedNoRight() throws Exception {
        allow(ROOT, NOTHING);
        broker.clearMetadataCaches();

        assertServes(TOPICS + "no-rights");

        allow(ROOT, Perms.ALL);
        assertServes(TOPICS + "all-rights");
        awaitNoFinding();
    }

    /** Each of these can show that a transaction was committed, or that records are lost. */
    @ParameterizedTest
    @CsvSource({"41, used-ledgers/41", "42, kept-open/42", "43, decisions", "44, forgotten"})
    void aCoordinatorWaitsForARefusedRead(long id, String node) throws Exception {
        coordinators.load(id);
        TxnID open = coordinators.begin(id);
        awaitUsedLedger(id);
        coordinators.unload(id);
        store.put(ROOT + "/kept-open/" + id, "1 0:0".getBytes(UTF_8), Optional.empty())
                .get();
        allow(ROOT + "/" + node, NOTHING);

        CompletableFuture<Void> load = coordinators.connect(id);

        diagnosis.ofCluster(AWAITED, "the read of " + ROOT + "/" + node + " has been failing", "NoAuth", GRANT);
        assertThat(load).isNotCompleted();
        allow(ROOT, Perms.ALL);
        coordinators.loadEventually(id);
        coordinators.commit(open);
        awaitNoFinding();
    }

    @ParameterizedTest
    @CsvSource({"51, true", "52, false"})
    void theEndOfAForgottenTransactionDoesNotWaitForItsDeletion(long id, boolean isAway) throws Exception {
        coordinators.load(id);
        TxnID forgotten = coordinators.begin(id);
        coordinators.commit(forgotten);
        coordinators.unload(id);
        String node = ROOT + "/forgotten/" + id + "-" + forgotten.getLeastSigBits();
        store.put(node, new byte[0], Optional.empty()).get();
        coordinators.load(id);

        if (isAway) {
            RELAY.whileAway(() -> coordinators.commit(forgotten));
            Pause.until(() -> store.get(node).get().isEmpty());
        } else {
            allow(ROOT + "/forgotten", Perms.READ);
            coordinators.commit(forgotten);
            diagnosis.ofCluster(NOT_STORED, "the deletion of " + node, "in doubt again", GRANT);
            allow(ROOT, Perms.ALL);
            coordinators.unload(id);
            coordinators.load(id);
            coordinators.commit(forgotten);
        }

        awaitNoFinding();
    }

    /** Without them, the topic could deliver aborted messages. */
    @Test
    void aTopicWaitsUntilItsSkipIsStoredAndRead() throws Exception {
        LostLedger kind = LostLedger.TOPIC;
        ServiceConfiguration conf = broker.broker().getConfiguration();
        conf.setManagedLedgerMaxEntriesPerLedger(BrokerCluster.ENTRIES_PER_LEDGER);
        conf.setManagedLedgerMinLedgerRolloverTimeMinutes(0);
        kind.create(broker);
        BrokerCluster.useDefaults(conf);
        kind.loadOnce(broker);
        RecoveryResource recovery = new RecoveryResource(broker, kind.recovery());
        recovery.await("stopped");
        allow(ROOT, Perms.READ);

        recovery.skip();

        diagnosis.ofCluster(AWAITED, "the write of " + ROOT + "/losses", GRANT);
        allow(ROOT, Perms.ALL);
        recovery.awaitRecovered();
        broker.unload(kind.topic());
        allow(ROOT + "/losses", NOTHING);

        kind.loadOnce(broker);

        diagnosis.ofCluster(AWAITED, "the read of " + ROOT + "/losses/", GRANT);
        allow(ROOT, Perms.ALL);
        assertThat(recovery.awaitRecovered().get("gaps")).hasSize(1);
        broker.clearMetadataCaches();
        broker.broker().getAdminClient().topics().delete(kind.topic(), true);
        assertServes(TOPICS + "after-the-skip");
        awaitNoFinding();
    }

    @Test
    void anEndDoesNotWaitForItsRecord() throws Exception {
        String topic = TOPICS + "on-record";
        TxnID late = new HangingCases(broker).sendAfterCommit(topic);
        store.put(ROOT + "/history", new byte[0], Optional.empty()).get();
        allow(ROOT + "/history", NOTHING);

        assertThat(new HangingResource(broker).send(late, "commit", topic)).startsWith("200");

        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3);
        }
        diagnosis.ofCluster(NOT_STORED, "the write of " + ROOT + "/history", "the history can lack", GRANT);
        assertThat(history()).contains("The stored records cannot be read", "could not store");
        allow(ROOT, Perms.ALL);
        Pause.until(() -> history().contains(topic));
        awaitNoFinding();
    }

    private static String history() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(broker.api() + "/api/v1/history?stored=true"))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }

    @Test
    void aBrokerServesThatMayNotRegisterInItsCluster() throws Exception {
        allow(ROOT, Perms.READ);
        try (RunningBroker member = cluster.runOwnerOf("public/member", conf -> {
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoveryClusterEnabled", "true");
            conf.getProperties().setProperty("ackRecoveryClusterPort", "0");
        })) {
            String topic = "persistent://public/member/orders";
            Transaction transaction = member.client().begin();
            new HangingCases(member).acknowledge(topic, transaction);
            TransactionClient.commit(transaction);

            diagnosis.ofCluster(NOT_STORED, "join the cluster", GRANT);
        }
    }

    @Test
    void theFirstAcknowledgementWaitsForNoWriteOfItsClaim() throws Exception {
        String ambiguous = TOPICS + "claimed-eu";
        String plain = TOPICS + "plain";

        assertThat(writesForFirstAcknowledgement(ambiguous)).hasSameSizeAs(writesForFirstAcknowledgement(plain));
        assertThat(store.get("/managed-ledgers/" + SubscriptionLogs.name(ambiguous))
                        .get()
                        .orElseThrow()
                        .getValue())
                .asString()
                .contains("ackRecoveryTopic", ambiguous);
    }

    private static List<ZooKeeperRelay.Write> writesForFirstAcknowledgement(String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 1);
            Transaction transaction = client.begin();
            TransactionClient.ack(consumer, transaction, 1);
            TransactionClient.commit(transaction);
        }
        return RELAY.writes().stream()
                .filter(write ->
                        write.kind() == ZooKeeperRelay.Kind.SET && write.path().endsWith(SubscriptionLogs.name(topic)))
                .toList();
    }

    /** A topic and its subscription are loaded again while a transaction is open in both, and then deleted. */
    private static void assertServes(String topic) throws Exception {
        Transaction transaction = client.begin();
        new HangingCases(broker).acknowledge(topic, transaction);
        client.produce(topic, transaction, 2, 1);
        broker.unload(topic);
        TransactionClient.commit(transaction);
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(client.deliveredBefore(consumer, 2)).containsExactly(1);
        }
        broker.broker().getAdminClient().topics().delete(topic, true);
    }

    private static void awaitUsedLedger(long coordinator) {
        String newest = String.valueOf(
                coordinators.managedLedger(coordinator).getLastConfirmedEntry().getLedgerId());
        Pause.until(() -> store.get(ROOT + "/used-ledgers/" + coordinator)
                .get()
                .filter(stored -> new String(stored.getValue(), UTF_8).equals(newest))
                .isPresent());
    }

    /** A list of long transactions is not written again once they have ended, so its failure is only forgotten. */
    private static void awaitNoFinding() {
        Pause.until(() -> diagnosis.get("/cluster").findParents("cause").stream()
                .filter(finding -> finding.get("cause").asText().startsWith("metadata_"))
                .flatMap(finding -> finding.findValuesAsText("text").stream())
                .noneMatch(line -> line.startsWith("Broker ") && !line.contains("/long-transactions/")));
    }

    private static List<String> causes() throws Exception {
        return diagnosis.get("/cluster").findValuesAsText("cause");
    }

    /** Sets what everyone may do with this node and all below it. */
    private static void allow(String node, int permissions) throws Exception {
        DataTree tree = cluster.zooKeeper().getZKDatabase().getDataTree();
        tree.setACL(node, List.of(new ACL(permissions, Ids.ANYONE_ID_UNSAFE)), 0);
        for (String child : tree.getChildren(node, null, null)) {
            allow(node + "/" + child, permissions);
        }
    }
}
