package io.ackrecovery.lines.metadata;

import static io.ackrecovery.lines.metadata.MetadataWrite.APPROVAL;
import static io.ackrecovery.lines.metadata.MetadataWrite.APPROVAL_DELETION;
import static io.ackrecovery.lines.metadata.MetadataWrite.APPROVED_GAPS;
import static io.ackrecovery.lines.metadata.MetadataWrite.CLAIM;
import static io.ackrecovery.lines.metadata.MetadataWrite.CLUSTER;
import static io.ackrecovery.lines.metadata.MetadataWrite.COUNTER;
import static io.ackrecovery.lines.metadata.MetadataWrite.DECISION;
import static io.ackrecovery.lines.metadata.MetadataWrite.HAD_TRANSACTIONS;
import static io.ackrecovery.lines.metadata.MetadataWrite.HISTORY;
import static io.ackrecovery.lines.metadata.MetadataWrite.HISTORY_DELETION;
import static io.ackrecovery.lines.metadata.MetadataWrite.IDLE_CURSOR;
import static io.ackrecovery.lines.metadata.MetadataWrite.KEPT_OPEN;
import static io.ackrecovery.lines.metadata.MetadataWrite.LONG_TRANSACTIONS;
import static io.ackrecovery.lines.metadata.MetadataWrite.LOSSES;
import static io.ackrecovery.lines.metadata.MetadataWrite.LOSSES_DELETION;
import static io.ackrecovery.lines.metadata.MetadataWrite.NODE;
import static io.ackrecovery.lines.metadata.MetadataWrite.NODE_DELETION;
import static io.ackrecovery.lines.metadata.MetadataWrite.REQUIRED_FROM;
import static io.ackrecovery.lines.metadata.MetadataWrite.USED_LEDGER;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Throwables;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.it.support.ZooKeeperRelay.Write;
import io.ackrecovery.lines.fixtures.LostLedger;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import io.ackrecovery.lines.metadata.LostAnswers.Loses;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.bookkeeper.mledger.ManagedCursor;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.admin.PulsarAdminException.NotFoundException;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * ZooKeeper carries out a write of the plug-in, and its answer is lost. Traffic goes on without a person, and a command
 * succeeds or can be repeated. {@link LostRepairAnswersIT} has the writes after lost disks.
 */
@Timeout(value = 3, unit = TimeUnit.MINUTES)
@Tag("on-4.0")
class LostAnswersIT {

    private static final String TOPICS = "persistent://public/default/";
    private static final Pattern STORED_COUNTER = Pattern.compile(COUNTER.row + "\\x12[\\x01-\\x13](\\d+)");
    private static final Duration HOUR = Duration.ofHours(1);

    @RegisterExtension
    static final LostAnswers ANSWERS = new LostAnswers();

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static TransactionClient client;

    /** Does not pass the relay. */
    private static MetadataStore store;

    private static OptionalLong session;

    @BeforeAll
    static void start() throws Exception {
        cluster = BrokerCluster.withoutGarbageCollection(1);
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            ANSWERS.configure(conf);
            HangingResource.configure(conf);
            LostLedger.configure(conf);
            BrokerCluster.keepMessages(conf);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
        });
        client = broker.client();
        store = MetadataStoreFactory.create(
                cluster.metadataUrl(), MetadataStoreConfig.builder().build());
        session = cluster.sessionOfBroker(broker.broker().getBrokerId());
        // Creates the system topics, whose writes would otherwise lose their answers with ours.
        LostLedger.writeHealthy(broker);
    }

    @AfterEach
    void theSessionHasStayed() {
        assertThat(cluster.sessionOfBroker(broker.broker().getBrokerId()))
                .isPresent()
                .isEqualTo(session);
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
        ANSWERS.close();
        store.close();
        cluster.close();
    }

    @Test
    void eachWriteOfTheManualHasATest() throws Exception {
        List<String> rows = Files.readString(Path.of("../../../docs/development/stored-data.md"))
                .split("## Writes to the metadata store", 2)[1]
                .lines()
                .filter(line -> line.startsWith("| "))
                .skip(1)
                .map(line -> line.split("\\|", 3)[1].strip().replace("`", ""))
                .toList();
        List<MetadataWrite> tested = Stream.of(LostAnswersIT.class, LostRepairAnswersIT.class)
                .flatMap(tests -> Stream.of(tests.getDeclaredMethods()))
                .map(method -> method.getAnnotation(Loses.class))
                .filter(Objects::nonNull)
                .flatMap(loses -> Stream.of(loses.value()))
                .toList();

        assertThat(tested).containsOnly(MetadataWrite.values());
        assertThat(tested).map(write -> write.row).hasSameElementsAs(rows);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Loses(HAD_TRANSACTIONS)
    void theFirstTransactionOfATopicCommits(boolean getsError) throws Exception {
        String topic = TOPICS + "first-" + getsError;
        try (Consumer<Integer> consumer = client.subscribe(topic);
                Producer<Integer> producer = client.producer(topic)) {
            ManagedLedger first = broker.loaded(topic).getManagedLedger();
            Transaction transaction = client.begin();
            if (getsError) {
                ANSWERS.fail(HAD_TRANSACTIONS, first.getName());
            } else {
                ANSWERS.lose(HAD_TRANSACTIONS, first.getName());
            }

            producer.newMessage(transaction).value(0).send();
            awaitFence(first);
            TransactionClient.commit(transaction);

            assertThat(TransactionClient.delivered(consumer)).containsExactly(0);
        }
    }

    /** A former owner gets the same failure, and must not open the topic again. */
    @Test
    @Loses(HAD_TRANSACTIONS)
    void aTopicOfAStockBrokerIsClosedUntilAClientLoadsIt() throws Exception {
        String topic = TOPICS + "adopted";
        broker.withStockBuffers(() -> {
            client.subscribe(topic).close();
            commit(client, topic, 0);
        });
        broker.unload(topic);
        ANSWERS.lose(HAD_TRANSACTIONS, "/adopted");

        ManagedLedger first = SnapshotNamespace.load(broker, topic).getManagedLedger();
        awaitFence(first);

        Awaitility.await()
                .atMost(Pause.TIMEOUT)
                .during(Duration.ofSeconds(1))
                .until(() -> !broker.broker().getBrokerService().getTopics().containsKey(topic));
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(TransactionClient.delivered(consumer)).containsExactly(0);
        }
    }

    @Test
    @Loses(CLAIM)
    void aSubscriptionWithAnAmbiguousLogNameAcknowledges() throws Exception {
        ANSWERS.lose(CLAIM, "/claimed-eu");

        assertAcknowledges(client, TOPICS + "claimed-eu", 0);
    }

    @Test
    @Loses(APPROVED_GAPS)
    void aSkipInASubscription() throws Exception {
        LostLedger kind = LostLedger.SUBSCRIPTION;
        kind.create(broker);
        kind.loadOnce(broker);
        ANSWERS.lose(APPROVED_GAPS, kind.recovery());

        new RecoveryResource(broker, kind.recovery()).skipAll();

        try (Consumer<Integer> consumer = client.subscribe(kind.topic())) {
            Transaction transaction = client.begin();
            TransactionClient.ack(consumer, transaction, 1);
            TransactionClient.commit(transaction);
        }
    }

    @Test
    @Loses({APPROVAL, LOSSES, APPROVAL_DELETION, LOSSES_DELETION})
    void aSkipInATopicAndTheDeletionOfThatTopic() throws Exception {
        LostLedger kind = LostLedger.TOPIC;
        kind.create(broker);
        RecoveryResource recovery = new RecoveryResource(broker, kind.recovery());
        try (Producer<Integer> producer = client.producer(kind.topic())) {
            ANSWERS.loseEach(APPROVAL, LOSSES);

            recovery.skipAll();

            ANSWERS.await();
            producer.send(25);
        }
        broker.unload(kind.topic());
        commit(client, kind.topic(), 26);
        assertThat(recovery.awaitRecovered().get("gaps")).hasSize(1);

        ANSWERS.loseEach(APPROVAL_DELETION, LOSSES_DELETION);
        // The broken connection can also fail a read of Pulsar's own.
        Pause.until(() -> broker.broker()
                .getAdminClient()
                .topics()
                .deleteAsync(kind.topic(), true)
                .handle((deleted, failure) -> failure == null
                        || Throwables.getCausalChain(failure).stream().anyMatch(NotFoundException.class::isInstance))
                .get());

        ANSWERS.await();
        assertThat(store.getChildrenFromStore("/ack-recovery/approvals").get()).isEmpty();
        assertThat(store.getChildrenFromStore("/ack-recovery/losses").get()).isEmpty();
    }

    /** Without its last ledger, the coordinator stores the counter as it opens the log. Otherwise it does after the replay. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Loses({APPROVED_GAPS, COUNTER, KEPT_OPEN})
    void aSkipInACoordinator(boolean isLastLedger) throws Exception {
        long id = isLastLedger ? 21 : 20;
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.load(id);
        coordinators.beginMany(id, 24);
        long last = coordinators.begin(id).getLeastSigBits();
        long ledger = coordinators.ledgers(id).get(isLastLedger ? 2 : 0);
        coordinators.unload(id);
        Pause.until(() -> broker.broker()
                .getBookKeeperClient()
                .getLedgerMetadata(ledger)
                .get()
                .isClosed());
        broker.broker().getBookKeeperClient().deleteLedger(ledger);
        assertThat(coordinators.connect(id)).failsWithin(Pause.TIMEOUT);
        ANSWERS.lose(APPROVED_GAPS, Coordinators.log(id));
        ANSWERS.lose(COUNTER, counterAbove(id, last));
        ANSWERS.loseEach(KEPT_OPEN);

        new RecoveryResource(broker, Coordinators.log(id)).skipAll();

        coordinators.loadEventually(id);
        TxnID next = coordinators.begin(id);
        coordinators.commit(next);
        assertThat(next.getLeastSigBits()).isGreaterThan(last);
        assertThat(store.get("/ack-recovery/kept-open/" + id).get()).isPresent();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Loses(USED_LEDGER)
    void theFirstAppendToACoordinatorsLedger(boolean getsError) throws Exception {
        long id = getsError ? 23 : 22;
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.load(id);
        ManagedLedger log = coordinators.managedLedger(id);
        String path = "/ack-recovery/used-ledgers/" + id;
        if (getsError) {
            ANSWERS.fail(USED_LEDGER, path);
        } else {
            ANSWERS.lose(USED_LEDGER, path);
        }

        TxnID first = coordinators.begin(id);

        ANSWERS.await();
        assertThat(store.get(path).get().orElseThrow().getValue())
                .asString()
                .isEqualTo(String.valueOf(coordinators.ledgers(id).get(0)));
        coordinators.commit(first);
        assertThat(coordinators.managedLedger(id)).isSameAs(log);
    }

    @Test
    @Loses({COUNTER, DECISION, KEPT_OPEN})
    void theEndOfATransactionFromAnotherPulsarCluster() throws Exception {
        String topic = TOPICS + "foreign";
        HangingCases cases = new HangingCases(broker);
        Transaction transaction = cases.send(topic, HOUR);
        TxnID foreign = cases.failOver(transaction, 0, 1_000_000);
        client.produce(topic, transaction, 2, 1);
        ANSWERS.lose(COUNTER, counterAbove(0, foreign.getLeastSigBits()));
        ANSWERS.loseEach(DECISION, KEPT_OPEN);

        HangingResource api = new HangingResource(broker);
        assertThat(api.send(foreign, "commit", topic)).startsWith("503").contains("may be repeated");
        assertThat(api.send(foreign, "commit", topic)).startsWith("200");

        assertThat(commit(client, topic, 3).getLeastSigBits()).isGreaterThan(foreign.getLeastSigBits());
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(1, 2, 3);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Loses({HISTORY, HISTORY_DELETION})
    void theRecordOfAnEndIsStoredOnceAndReplacesTheOldest(boolean getsError) throws Exception {
        String topic = TOPICS + "on-record-" + getsError;
        TxnID id = new HangingCases(broker).sendAfterCommit(topic);
        List<String> old = IntStream.range(0, 1_000)
                .mapToObj(time -> HISTORY.row + "%013d-end-%016x".formatted(time, 0))
                .toList();
        store.put("/ack-recovery/history", new byte[0], Optional.empty()).get();
        CompletableFuture.allOf(old.stream()
                        .map(path -> store.put(path, new byte[0], Optional.empty()))
                        .toArray(CompletableFuture<?>[]::new))
                .get();
        if (getsError) {
            ANSWERS.fail(HISTORY, "-end-");
        } else {
            ANSWERS.lose(HISTORY, "-end-");
        }
        ANSWERS.loseEach(HISTORY_DELETION);

        assertThat(new HangingResource(broker).send(id, "commit", topic)).startsWith("200");

        ANSWERS.await();
        Pause.until(() -> store.get(old.get(0)).get().isEmpty());
        List<String> contents = new ArrayList<>();
        for (String name : store.getChildrenFromStore("/ack-recovery/history").get()) {
            if (!name.startsWith("0")) {
                contents.add(textOf(HISTORY.row + name));
            }
        }
        assertThat(contents).filteredOn(text -> text.contains(topic)).hasSize(1);
    }

    @Test
    @Loses(DECISION)
    void theEndOfATransactionWhoseStoredDecisionIsWrong() throws Exception {
        String topic = TOPICS + "overruled";
        TxnID id = new HangingCases(broker).sendAfterCommit(topic);
        String decision = DECISION.row + "0-" + id.getLeastSigBits();
        store.put(decision, "ABORT".getBytes(StandardCharsets.UTF_8), Optional.empty())
                .get();
        ANSWERS.loseEach(DECISION);

        assertThat(new HangingResource(broker).send(id, "commit", topic)).startsWith("200");

        assertThat(textOf(decision)).isEqualTo("COMMIT");
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            assertThat(client.deliveredBeforeNext(consumer)).containsExactly(0, 1, 2, 3);
        }
    }

    @Test
    @Loses(LONG_TRANSACTIONS)
    void theListOfLongTransactionsStaysCurrent() throws Exception {
        String list = LONG_TRANSACTIONS.row + 22;
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.load(22);
        ANSWERS.lose(LONG_TRANSACTIONS, list);

        TxnID transaction = coordinators.begin(22);
        ANSWERS.await();
        assertThat(textOf(list)).endsWith(" " + transaction.getLeastSigBits());
        coordinators.commit(transaction);

        Pause.until(() -> !textOf(list).contains(" "));
    }

    @Test
    @Loses({REQUIRED_FROM, CLUSTER, NODE, NODE_DELETION})
    void aBrokerFoundsItsClusterAndReplacesAStaleEntry() throws Exception {
        store.delete(REQUIRED_FROM.row, Optional.empty()).get();
        ANSWERS.loseEach(REQUIRED_FROM, CLUSTER, NODE);
        try (RunningBroker member = cluster.runOwnerOf("public/member", conf -> {
            ANSWERS.configure(conf);
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("ackRecoveryClusterEnabled", "true");
            conf.getProperties().setProperty("ackRecoveryClusterPort", "0");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryInterval", "200ms");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryRetryMax", "500ms");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryTimeout", "1s");
            conf.getProperties().setProperty("ackRecoveryBrokerDiscoveryFoundAfter", "2s");
        })) {
            assertAcknowledges(member.client(), "persistent://public/member/orders", 0);

            ANSWERS.await();
            HttpRequest status = HttpRequest.newBuilder(URI.create(member.api() + "/api/v1/cluster"))
                    .build();
            HttpClient http = HttpClient.newHttpClient();
            Pause.until(() -> http.send(status, BodyHandlers.ofString()).body().contains("\"joined\""));

            String entry = NODE.row + member.broker().getBrokerId();
            ANSWERS.loseEach(NODE_DELETION);
            Pause.until(() -> replaceByPersistent(entry));
            ANSWERS.await();
            Pause.until(() -> cluster.sessionOf(entry)
                    .equals(cluster.sessionOfBroker(member.broker().getBrokerId())));
        }
    }

    /** A broker takes such an entry for one of an earlier session. False if the broker has written its own in between. */
    private static boolean replaceByPersistent(String entry) throws Exception {
        return store.deleteIfExists(entry, Optional.empty())
                .thenCompose(deleted -> store.put(entry, new byte[0], Optional.of(-1L)))
                .handle((created, exists) -> exists == null)
                .get();
    }

    @Test
    @Loses(IDLE_CURSOR)
    void aSubscriptionWhoseIdleLogIsTrimmedAcknowledges() throws Exception {
        String topic = "persistent://public/idle/orders";
        try (RunningBroker other = cluster.runOwnerOf("public/idle", conf -> {
            ANSWERS.configure(conf);
            BrokerCluster.keepIdleLogsClosed(conf);
        })) {
            assertAcknowledges(other.client(), topic, 0);
            ManagedCursor cursor = other.subscription(topic).getCursor();
            Position last = cursor.getManagedLedger().getLastConfirmedEntry();
            Pause.until(() -> last.equals(cursor.getPersistentMarkDeletedPosition()));
            other.unload(topic);
            ANSWERS.lose(IDLE_CURSOR, SubscriptionLogs.name(topic));

            other.client().load(topic);

            ANSWERS.await();
            assertAcknowledges(other.client(), topic, 1);
        }
    }

    private static void awaitFence(ManagedLedger log) {
        Pause.until(() -> log.getManagedLedgerInternalStats(false).get().state.equals("Fenced"));
    }

    private static Predicate<Write> counterAbove(long coordinator, long number) {
        return write -> write.path().endsWith(Coordinators.log(coordinator))
                && STORED_COUNTER
                        .matcher(write.content())
                        .results()
                        .anyMatch(counter -> Long.parseLong(counter.group(1)) > number);
    }

    private static String textOf(String path) throws Exception {
        return new String(store.get(path).get().orElseThrow().getValue(), StandardCharsets.UTF_8);
    }

    private static TxnID commit(TransactionClient client, String topic, int value) throws Exception {
        Transaction transaction = client.begin();
        client.produce(topic, transaction, value, 1);
        TransactionClient.commit(transaction);
        return transaction.getTxnID();
    }

    /** Sends a message, which must be the next of its subscription, and acknowledges it in a transaction. */
    private static void assertAcknowledges(TransactionClient client, String topic, int value) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, value, 1);
            Transaction transaction = client.begin();
            assertThat(TransactionClient.ack(consumer, transaction, 1).get(0).getValue())
                    .isEqualTo(value);
            TransactionClient.commit(transaction);
        }
    }
}
