package io.ackrecovery.lines.diagnosis;

import static io.ackrecovery.it.support.SecuredBrokers.FIRST;
import static io.ackrecovery.it.support.SecuredBrokers.SECOND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Compactions;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.Roles;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SecuredBrokers;
import io.ackrecovery.it.support.SnapshotReaders;
import io.ackrecovery.it.support.TransactionClient;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.SubscriptionType;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.transaction.coordinator.proto.TxnStatus;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * For each cause, both brokers give the same advice, and its command releases the right messages through a balancer.
 * The first broker has the coordinator. The second has most topics, and runs with replay only.
 */
@Timeout(value = 6, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class DiagnoseIT {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LONG = Duration.ofHours(3);
    private static final String BACKSPACE = "\uE003";

    private static SecuredBrokers brokers;
    private static OperatorShell shell;

    private final RunningBroker first = brokers.first();
    private final RunningBroker second = brokers.second();
    private final TransactionClient client = second.client();
    private final HangingCases cases = new HangingCases(second);

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        AtomicBoolean isSecond = new AtomicBoolean();
        brokers = new SecuredBrokers(folder, 1, conf -> {
            conf.getProperties().setProperty("ackRecoveryBrokerReplayOnly", String.valueOf(isSecond.getAndSet(true)));
            conf.getProperties().setProperty("ackRecoveryAccessMonitoringRoles", Roles.READER);
            // The check would load the coordinator, and this guard would end what a test has left in it.
            conf.getProperties().setProperty("ackRecoveryHangingInterval", "1h");
            conf.getProperties().setProperty("ackRecoveryBrokerDisabledGuards", "given-up-end");
            conf.getProperties().setProperty("ackRecoveryDiagnoseHeldBackAfter", "100ms");
            conf.setMaxUnackedMessagesPerConsumer(100);
            conf.setMaxUnackedMessagesPerSubscription(250);
            conf.setDispatcherMaxReadBatchSize(10);
            conf.setMetricsBufferResponse(false);
            // Topics are replayed from their first snapshot.
            conf.setTransactionBufferSnapshotMinTimeInMillis((int) LONG.toMillis());
            BrokerCluster.keepMessages(conf);
        });
        shell = new OperatorShell(folder, brokers.clientConf(Roles.ADMIN));
    }

    @AfterAll
    static void stop() throws Exception {
        brokers.close();
    }

    @Test
    @Order(1)
    void aRunningTransactionWithALongTimeout() throws Exception {
        String topic = FIRST + "orders";
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            client.produce(topic, 31);
            client.produce(topic, client.begin(LONG), 1000, 1);
            client.produce(topic, 31, 40);
            TransactionClient.receive(consumer, 31);
            JsonNode found = await("orders", "transaction_running");
            assertThat(found.get("entries").asInt()).isEqualTo(41);
            Pause.until(() -> heldBack(first) > 0);

            String printed = shell.paste("pulsar-admin ack-recovery diagnose orders");
            assertThat(printed).contains("holds back all messages", "at its timeout in 2 h");
            shell.paste(printed.lines()
                    .filter(line -> line.contains("abort-transaction"))
                    .findFirst()
                    .orElseThrow());

            assertThat(client.deliveredBeforeNext(consumer)).isEqualTo(range(31, 71));
            Pause.until(() -> heldBack(first) == 0);
            await("orders", "not_acknowledged");
            admin().topics().skipAllMessages(topic, "sub");
            assertThat(shell.paste("pulsar-admin ack-recovery diagnose orders --subscription sub"))
                    .contains("Found nothing", "1 of 1 consumers");
        }
    }

    @Test
    void aTransactionInSeveralPartitionsWhileTheirLocksAreHeld() throws Exception {
        String topic = SECOND + "parts";
        admin().topics().createPartitionedTopic(topic, 3);
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            Transaction open = client.begin(LONG);
            client.produce(topic + "-partition-1", 1);
            TransactionClient.ack(consumer, open, 1);
            client.produce(topic + "-partition-1", open, 1, 1);
            client.produce(topic + "-partition-2", open, 2, 1);
            Pause.until(() -> heldBack(second) > 0);
            assertThat(diagnose(first, topic + "-partition-0").get("findings")).isEmpty();
            PersistentTopic loaded = second.loaded(topic + "-partition-1");
            PersistentSubscription subscription = second.subscription(loaded.getName());
            JsonNode found = holding(
                    List.of(
                            loaded,
                            subscription,
                            subscription.getDispatcher(),
                            subscription.getPendingAckHandle(),
                            loaded.getTransactionBuffer(),
                            loaded.getManagedLedger()),
                    () -> await("public/second/parts", "transaction_running"));
            assertThat(found.toString()).contains("In partitions 1, 2.", "acknowledged in subscription sub");
            TransactionClient.commit(open);
            assertThat(TransactionClient.receive(consumer, 2))
                    .extracting(message -> message.getValue())
                    .containsExactlyInAnyOrder(1, 2);
        }
    }

    private static <T> T holding(List<Object> locks, Callable<T> steps) throws Exception {
        if (locks.isEmpty()) {
            return steps.call();
        }
        synchronized (locks.get(0)) {
            return holding(locks.subList(1, locks.size()), steps);
        }
    }

    @Test
    void aForgottenTransactionInABrowser() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        String topic = SECOND + "payments";
        TxnID transaction = cases.sendAfterCommit(topic);
        await(topic, "transaction_hanging");
        String command;
        try (Browser browser = Browser.start()) {
            browser.show(1280, 800, false);
            browser.open(brokers.dashboard());
            Pause.until(() -> !browser.text("#token-dialog").isEmpty());
            browser.type("#token", Roles.token(Roles.READER));
            browser.click("#token-form [type=submit]");
            Pause.until(() -> browser.text("#live").equals("live"));
            browser.click("#diagnose");
            browser.type("#diagnose-topic", "public/second/payments<i>\n");
            Pause.until(() -> browser.text("#diagnose-error").contains("payments<i> does not exist"));
            browser.type("#diagnose-topic", BACKSPACE.repeat(3) + "\n");
            Pause.until(() -> browser.text("#diagnose-result").contains(transaction + " holds back"));
            command = browser.text("#diagnose-result code");
            for (boolean dark : List.of(false, true)) {
                browser.show(dark ? 390 : 1280, 800, dark);
                browser.screenshot(Path.of("target/screenshots/diagnose" + (dark ? "-phone" : "") + ".png"));
                assertThat(browser.script("return document.querySelector('.bar').scrollWidth <= innerWidth")
                                .asBoolean())
                        .isTrue();
            }
        }
        shell.paste(command + " --yes");
        assertThat(delivered(topic)).containsExactly(0, 1, 2, 3);
    }

    @Test
    void aCumulativeAcknowledgementHoldsBackNothingAfterAnUnload() throws Exception {
        String topic = SECOND + "cumulative";
        Transaction open = client.begin(LONG);
        try (Consumer<Integer> consumer = client.subscribe(topic, SubscriptionType.Exclusive)) {
            client.produce(topic, 2);
            consumer.acknowledgeCumulativeAsync(
                            TransactionClient.receive(consumer, 2).get(1).getMessageId(), open)
                    .get();
        }
        reload(topic);

        try (Consumer<Integer> consumer = client.subscribe(topic, SubscriptionType.Exclusive)) {
            assertThat(TransactionClient.receive(consumer, 2))
                    .extracting(Message::getValue)
                    .containsExactly(0, 1);
            assertThat(await(topic, "transaction_running", "cumulative").toString())
                    .doesNotContain("holds back");
        }
        TransactionClient.commit(open);
    }

    @Test
    void aLateAcknowledgement() throws Exception {
        String topic = SECOND + "late-ack";
        cases.acknowledgeAfterAbort(topic);
        paste(await(topic, "transaction_hanging"), "--abort");
        assertThat(delivered(topic)).containsExactlyInAnyOrder(0, 1);
    }

    @Test
    void aCommitThatWaitsForAStoppedSubscriptionOnAnotherBroker() throws Exception {
        String input = SECOND + "input";
        String output = FIRST + "output";
        Transaction transaction = cases.send(output, LONG);
        try (Consumer<Integer> consumer = client.subscribe(input)) {
            client.produce(input, 40);
            TransactionClient.ack(consumer, transaction, 35);
        }
        long lost = second.loseMiddleLedgerOfLog(input);
        reload(input);
        JsonNode stopped = await(input, "recovery_stopped");
        assertThat(stopped.get("details").toString()).contains("ledger " + lost);
        Coordinators.of(first.broker()).update(transaction.getTxnID(), TxnStatus.OPEN, TxnStatus.COMMITTING);

        JsonNode waiting = await(output, "transaction_ending");
        assertThat(waiting.get("steps")).isEqualTo(stopped.get("steps"));
        paste(waiting, " skip ");
        paste(await(output, "transaction_ending", "--commit"), "--commit");

        assertThat(delivered(output)).containsExactly(0, 1);
        assertThat(delivered(input))
                .containsExactlyElementsOf(Stream.concat(range(20, 30).stream(), range(35, 40).stream())
                        .toList());
    }

    @Test
    void aLostLedgerOfTheTopicStopsItsRecoveryThenLeavesADoubt() throws Exception {
        String topic = SECOND + "gap";
        client.subscribe(topic).close();
        Transaction transaction = client.begin();
        client.produce(topic, transaction, 0, 10);
        TransactionClient.commit(transaction);
        client.produce(topic, 11, 14);
        long lost = second.ledgersOf(topic).get(1);
        second.broker().getBookKeeperClient().deleteLedger(lost);
        reload(topic);

        paste(await(topic, "recovery_stopped"), " skip ");
        paste(await(topic, "transaction_in_doubt"), "--commit");

        assertThat(delivered(topic))
                .isEqualTo(Stream.concat(range(0, 10).stream(), range(20, 25).stream())
                        .toList());
    }

    @Test
    void aLostLedgerThatNoRecoveryReadsStopsItsConsumers() throws Exception {
        String topic = SECOND + "plain-gap";
        client.subscribe(topic).close();
        client.produce(topic, 25);
        long lost = second.ledgersOf(topic).get(1);
        second.broker().getBookKeeperClient().deleteLedger(lost);
        reload(topic);

        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            List<Message<Integer>> readable = TransactionClient.receive(consumer, 10);
            assertThat(readable).extracting(Message::getValue).isEqualTo(range(0, 10));
            paste(await(topic, "messages_lost", "ledger " + lost), " skip ");
        }
        assertThat(delivered(topic)).hasSize(15).startsWith(0).contains(9, 20).endsWith(24);
    }

    @Test
    void aReplayThatWaitsAndThenFindsItsBookieUnavailable() throws Exception {
        String topic = SECOND + "unavailable";
        cases.acknowledge(topic, client.begin());
        long ledger = second.ledgersOfLog(topic).get(0);
        CompletableFuture<Void> read = new CompletableFuture<>();
        CompletableFuture<Void> open = CompletableFuture.completedFuture(null);
        second.tap().gate(id -> id == ledger ? read : open, id -> open);
        try {
            reload(topic);
            await(topic, "recovering", "Its read waits for ");
            read.completeExceptionally(new IOException("unavailable"));
            await(topic, "storage_unavailable", "(registered)");
        } finally {
            second.tap().gate(id -> open, id -> open);
        }
        assertThat(delivered(topic)).containsExactly(1);
    }

    @Test
    void aSnapshotThatIsUnavailableAndThenLost() throws Exception {
        SnapshotReaders readers = new SnapshotReaders(second.broker());
        String topic = inNewNamespace(second.broker(), "snapshots");
        Compactions.onlyOnRequest(admin(), "public/snapshots");
        TransactionClient.abort(cases.send(topic, LONG));
        readers.fail(Integer.MAX_VALUE);
        try {
            reload(topic);
            paste(await(topic, "snapshot_unavailable"), "--snapshot");
            assertThat(delivered(topic)).containsExactly(1);
        } finally {
            readers.heal();
        }
        String snapshots = "persistent://public/snapshots/__transaction_buffer_snapshot";
        reload(snapshots);
        long lost = second.ledgersOf(snapshots).get(0);
        second.broker().getBookKeeperClient().deleteLedger(lost);
        assertThat(await(topic, "snapshot_damaged").at("/details/0").asText()).contains(snapshots, "ledger " + lost);
        admin().topics().delete(snapshots, true);
    }

    @Test
    void theReasonsOfPulsarItself() throws Exception {
        String topic = SECOND + "consumers";
        client.produce(topic, 300);
        await(topic, "no_subscription");
        client.subscribe(topic).close();
        assertThat(await(topic, "no_consumer").get("entries").asInt()).isEqualTo(300);
        try (Consumer<byte[]> idle = second.broker()
                .getClient()
                .newConsumer()
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .receiverQueueSize(2)
                .subscribe()) {
            assertThat(paste(await(topic, "no_permits"), " stats ")).contains(idle.getConsumerName());
        }
        List<Consumer<Integer>> consumers = new ArrayList<>(List.of(client.subscribe(topic)));
        assertThat(await(topic, "unacked_limit", "per consumer").hasNonNull("since"))
                .isTrue();
        consumers.addAll(List.of(client.subscribe(topic), client.subscribe(topic)));
        await(topic, "unacked_limit", "per subscription");
        for (Consumer<Integer> consumer : consumers) {
            consumer.close();
        }
    }

    @Test
    void loadsAssignsAndCreatesNothing() throws Exception {
        admin().namespaces().createNamespace("public/unowned");
        TopicName topic = TopicName.get("public/unowned/cold");
        first.broker()
                .getPulsarResources()
                .getTopicResources()
                .createPersistentTopicAsync(topic)
                .get();
        await(topic.toString(), "not_loaded");
        assertThat(request(second, "public/unowned/missing").statusCode()).isEqualTo(404);
        assertThat(request(second, "no/such/namespace").statusCode()).isEqualTo(404);
        for (String invalid : List.of("", "a/b", "non-persistent://a/b/c", "..")) {
            assertThat(request(second, invalid).statusCode()).as(invalid).isEqualTo(400);
        }
        assertThat(first.broker().getPulsarResources().getLocalPolicies().getLocalPolicies(topic.getNamespaceObject()))
                .isEmpty();
        NamespaceService namespaces = first.broker().getNamespaceService();
        assertThat(namespaces.getOwnerAsync(namespaces.getBundle(topic)).get()).isEmpty();
        assertThat(namespaces
                        .getListOfPersistentTopics(topic.getNamespaceObject())
                        .get())
                .containsExactly(topic.toString());

        String unloaded = SECOND + "unloaded";
        client.subscribe(unloaded).close();
        second.unload(unloaded);
        await(unloaded, "not_loaded");
        assertThat(second.broker().getBrokerService().getTopics()).doesNotContainKey(unloaded);
    }

    @Test
    @Order(Integer.MAX_VALUE - 2)
    void aCoordinatorThatIsNotLoadedThenStopsAndThenIsInDoubt() throws Exception {
        String topic = SECOND + "coordinated";
        Coordinators coordinators = Coordinators.of(first.broker());
        cases.send(topic, LONG);
        coordinators.unload(0);
        await(topic, "coordinator_unavailable", "No broker has loaded");
        assertThat(first.broker().getTransactionMetadataStoreService().getStores())
                .isEmpty();

        coordinators.loadEventually(0);
        coordinators.begin(0);
        long lost = Collections.max(coordinators.ledgers(0));
        coordinators.beginMany(0, BrokerCluster.ENTRIES_PER_LEDGER);
        coordinators.unload(0);
        first.broker().getBookKeeperClient().deleteLedger(lost);
        coordinators.connect(0);
        paste(await(topic, "coordinator_unavailable", "restore ledger " + lost), " skip ");
        coordinators.loadEventually(0);
        paste(await(topic, "transaction_in_doubt"), "--commit");
        assertThat(delivered(topic)).containsExactly(0, 1);
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void anOwnerThatIsStockAndThenDown() throws Exception {
        try (PulsarService stock = brokers.cluster().start(BrokerCluster.STOCK, conf -> {
            brokers.configure(conf);
            conf.getProperties().remove("additionalServlets");
            conf.setAdditionalServlets(Set.of());
        })) {
            String topic = inNewNamespace(stock, "stock");
            client.subscribe(topic).close();
            await(topic, "owner_not_examined", stock.getBrokerId() + " does not have the plug-in");
            stock.getWebService().close();
            await(topic, "owner_not_examined", stock.getBrokerId() + " did not answer");
            assertThat(shell.pasteRefused("pulsar-admin ack-recovery diagnose --json " + topic))
                    .contains("\"cause\" : \"owner_not_examined\"", "Not examined: broker " + stock.getBrokerId());
        }
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aBookieThatIsDown() throws Exception {
        String topic = SECOND + "outage";
        client.subscribe(topic).close();
        client.produce(topic, 5);
        reload(topic);
        try (Consumer<Integer> consumer = second.broker()
                .getClient()
                .newConsumer(Schema.INT32)
                .topic(topic)
                .subscriptionName(TransactionClient.SUBSCRIPTION)
                .startPaused(true)
                .subscribe()) {
            await(topic, "no_permits");
            brokers.cluster().stopBookies();
            try {
                consumer.resume();
                await(topic, "messages_unavailable", "(down)");
            } finally {
                brokers.cluster().startBookies();
            }
            assertThat(TransactionClient.delivered(consumer, Set.copyOf(range(0, 5))))
                    .hasSize(5);
        }
    }

    private JsonNode await(String topic, String cause) {
        return await(topic, cause, "");
    }

    /** Returns the finding with this text, for which both brokers must give the same advice. */
    private JsonNode await(String topic, String cause, String text) {
        List<JsonNode> found = new ArrayList<>();
        for (RunningBroker asked : List.of(first, second)) {
            Function<JsonNode, Optional<JsonNode>> find = diagnosis -> diagnosis.findParents("cause").stream()
                    .filter(each -> each.get("cause").asText().equals(cause)
                            && each.toString().contains(text))
                    .findFirst();
            JsonNode diagnosis = Awaitility.await(cause)
                    .atMost(Pause.TIMEOUT)
                    .until(
                            () -> diagnose(asked, topic),
                            answer -> find.apply(answer).isPresent());
            System.out.println("Diagnosis: " + diagnosis);
            found.add(find.apply(diagnosis).orElseThrow());
        }
        assertThat(found.get(1).findValuesAsText("command"))
                .isEqualTo(found.get(0).findValuesAsText("command"));
        return found.get(0);
    }

    private static JsonNode diagnose(RunningBroker asked, String topic) throws Exception {
        HttpResponse<String> response = request(asked, topic);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return JSON.readTree(response.body());
    }

    private static HttpResponse<String> request(RunningBroker asked, String topic) throws Exception {
        return brokers.get(
                asked.broker(), Roles.READER, "diagnosis?topic=" + URLEncoder.encode(topic, StandardCharsets.UTF_8));
    }

    private static String paste(JsonNode finding, String part) throws Exception {
        List<String> commands = finding.findValuesAsText("command").stream()
                .filter(command -> command.contains(part))
                .toList();
        assertThat(commands).as("%s", finding).hasSize(1);
        return shell.paste(commands.get(0));
    }

    private static double heldBack(RunningBroker broker) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(broker.broker().getWebServiceAddress() + "/metrics/"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body()
                .lines()
                .filter(line -> line.startsWith("ack_recovery_held_back_longest_seconds"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElseThrow();
    }

    private PulsarAdmin admin() throws Exception {
        return second.broker().getAdminClient();
    }

    private String inNewNamespace(PulsarService owner, String name) throws Exception {
        owner.getAdminClient().namespaces().createNamespace("public/" + name);
        HangingCases.own(owner, "public/" + name);
        return "persistent://public/" + name + "/orders";
    }

    private void reload(String topic) throws Exception {
        second.unload(topic);
        admin().topics().getSubscriptions(topic);
    }

    private List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = client.subscribe(topic)) {
            return client.deliveredBeforeNext(consumer);
        }
    }

    private static List<Integer> range(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }
}
