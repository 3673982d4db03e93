package io.ackrecovery.lines.hanging;

import static io.ackrecovery.lines.fixtures.TwoBrokers.FAR;
import static io.ackrecovery.lines.fixtures.TwoBrokers.NEAR;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.BrokerProcess;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.bookkeeper.proto.BookieServer;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TransactionBufferClient;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.util.FutureUtil;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** One command ends a large incident on two brokers. Each transaction has one input, and a result on each broker. */
@Timeout(value = 8, unit = TimeUnit.MINUTES)
@Tag("on-5.0")
class ManyEndsIT {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String ALL = TOOL + "end-transaction --all-decided";
    private static final String INPUTS = FAR + "inputs";
    private static final String BYSTANDER = NEAR + "bystander";
    private static final int DECIDED = Integer.getInteger("ackrecovery.it.ending.count", 500);
    private static final int UNDECIDED = 3;
    private static final int TOPICS_OF_A_BROKER = 25;
    private static final int BYSTANDERS_ENTRIES = 100;
    private static final Duration HOUR = Duration.ofHours(1);
    private static final List<String> SETTINGS = List.of(
            "additionalServlets=ack-recovery",
            "additionalServletDirectory=brokerAdditionalServlet",
            "brokerDeleteInactiveTopicsEnabled=false");

    /** What each topic must deliver in the end. */
    private final Map<String, List<Integer>> expected = new TreeMap<>();

    private final List<TxnID> ids = new ArrayList<>();
    private BrokerCluster cluster;
    private RunningBroker near;
    private BrokerProcess far;
    private OperatorShell shell;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = new BrokerCluster();
        near = cluster.runOwnerOf("public/default", conf -> {
            BrokerCluster.serveApi(conf);
            conf.setManagedLedgerMaxEntriesPerLedger(50_000);
            conf.setBrokerDeleteInactiveTopicsEnabled(false);
        });
        far = BrokerProcess.start(cluster, folder.resolve("far"), SETTINGS);
        near.broker().getAdminClient().namespaces().createNamespace("public/far", Set.of("it"));
        far.own(INPUTS);
        shell = new OperatorShell(folder, near.broker().getWebServiceAddress());
    }

    @AfterEach
    void stop() throws Exception {
        far.close();
        near.close();
        cluster.close();
    }

    @Test
    void oneCommandEndsAllWithOneSearch() throws Exception {
        crash();
        near.client().subscribe(BYSTANDER).close();
        near.client().produce(BYSTANDER, BYSTANDERS_ENTRIES);
        long ledger = near.ledgersOf(BYSTANDER).get(0);
        near.unload(BYSTANDER);
        String printed = shell.paste(TOOL + "find-hanging")
                .lines()
                .filter(line -> line.contains(ALL))
                .findFirst()
                .orElseThrow();
        BookieLoad load = new BookieLoad();
        for (BookieServer bookie : cluster.bookies()) {
            load.attach(bookie);
        }

        assertThat(shell.paste(printed.replace(" --yes", "")))
                .contains(
                        DECIDED / 5 + " to abort, " + DECIDED * 4 / 5 + " to commit, 3 undecided.", "Nothing was ended")
                .containsOnlyOnce("Lasting caution");
        assertThat(decisions()).isZero();
        assertThat(shell.paste(printed))
                .contains(DECIDED / 5 + " aborted, " + DECIDED * 4 / 5 + " committed, 3 undecided.");

        assertThat(load.reads(ledger)).isBetween(1, 2 * BYSTANDERS_ENTRIES - 1);
        JsonNode record = json(shell.paste(TOOL + "history --json --topic " + FAR + "results-1"))
                .findParent("by");
        assertThat(record.get("by").asText()).startsWith("127.0.0.1:");
        endTheOthersAndRead();
    }

    @Test
    void theBrokerGoesOnIfTheCommandIsKilled() throws Exception {
        crash();
        ExecutorService terminal = Executors.newSingleThreadExecutor();
        var unused = terminal.submit(() -> shell.run(ALL + " --yes"));
        awaitHalfOfTheEnd();
        terminal.shutdownNow();
        assertThat(terminal.awaitTermination(1, TimeUnit.MINUTES)).isTrue();

        Pause.until(() -> decisions() == DECIDED);
        assertThat(shell.paste(ALL + " --yes")).contains("3 undecided.");
        endTheOthersAndRead();
    }

    /** No client loads the topics of the killed broker again, so only the search shows what they hold. */
    @Test
    void theCommandCanBeRepeatedIfItsBrokerIsKilled() throws Exception {
        crash();
        var unused = HttpClient.newHttpClient()
                .sendAsync(
                        HttpRequest.newBuilder(URI.create(
                                        "http://127.0.0.1:" + far.webPort() + "/admin/v3/ack-recovery/api/v1/ends"))
                                .POST(BodyPublishers.ofString("{\"allDecided\": true, \"confirmed\": true}"))
                                .build(),
                        BodyHandlers.discarding());
        awaitHalfOfTheEnd();
        far.kill();
        assertThat(shell.pasteRefused(ALL + " --yes")).contains("127.0.0.1:" + far.webPort());
        far.close();
        Pause.until(() -> near.broker()
                        .getLocalMetadataStore()
                        .getChildren("/loadbalance/brokers")
                        .get()
                        .size()
                == 1);

        assertThat(shell.paste(ALL + " --yes")).contains("3 undecided.");
        endTheOthersAndRead();
    }

    @Test
    void foreignIdsShareOneJump() throws Exception {
        TransactionClient client = near.client();
        for (int i = 0; i < 10; i++) {
            String topic = (i % 2 == 0 ? NEAR : FAR) + "foreign";
            client.subscribe(topic).close();
            Transaction transaction = client.begin(HOUR);
            client.produce(topic, transaction, 99, 1);
            ids.add(new HangingCases(near).failOver(transaction, 0, 1_000));
            client.produce(topic, transaction, i, 1);
            expected.computeIfAbsent(topic, first -> new ArrayList<>()).add(i);
        }

        String commit = TOOL + "end-transaction --commit --yes --transaction '" + joined(ids) + "'";
        assertThat(shell.paste(commit)).contains("10 transactions: 10 committed.");
        assertThat(shell.paste(commit)).contains("10 transactions: 10 no longer open.");

        assertThat(client.begin().getTxnID().getLeastSigBits()).isBetween(100_000_000_000_000L, 6_600_000_000_000_000L);
        read();
    }

    /** Four of five have a commit marker on one broker, the others all their abort markers. The coordinator loses its log. */
    private void crash() throws Exception {
        TransactionClient client = near.client();
        Map<String, Producer<Integer>> producers = new HashMap<>();
        for (int i = 0; i < 2 * TOPICS_OF_A_BROKER; i++) {
            String topic = topic(i < TOPICS_OF_A_BROKER ? NEAR : FAR, i);
            client.subscribe(topic).close();
            producers.put(topic, client.producer(topic));
            expected.put(topic, new ArrayList<>());
        }
        expected.put(INPUTS, new ArrayList<>());
        try (Consumer<Integer> consumer = client.subscribe(INPUTS)) {
            client.produce(INPUTS, DECIDED + UNDECIDED);
            for (Message<Integer> input : TransactionClient.receive(consumer, DECIDED + UNDECIDED)) {
                int value = input.getValue();
                Transaction transaction = client.begin(HOUR);
                ids.add(transaction.getTxnID());
                List<String> topics = List.of(topic(NEAR, value), topic(FAR, value));
                List<CompletableFuture<?>> sent =
                        new ArrayList<>(List.of(consumer.acknowledgeAsync(input.getMessageId(), transaction)));
                topics.forEach(topic -> sent.add(producers
                        .get(topic)
                        .newMessage(transaction)
                        .value(value)
                        .sendAsync()));
                FutureUtil.waitForAll(sent).get(1, TimeUnit.MINUTES);
                boolean commits = value < DECIDED && value % 5 != 0;
                (commits ? topics : List.of(INPUTS))
                        .forEach(topic -> expected.get(topic).add(value));
                if (value < DECIDED) {
                    writeMarkers(transaction.getTxnID(), commits ? List.of(topics.get(value % 2)) : topics, commits);
                }
            }
        }
        for (Producer<Integer> producer : producers.values()) {
            producer.close();
        }
        new HangingCases(near).loseCoordinatorLog();
        Coordinators.of(near.broker()).connect(0);
        RecoveryResource recovery = new RecoveryResource(near, Coordinators.log(0));
        recovery.await("stopped");
        recovery.skip();
        Coordinators.of(near.broker()).loadEventually(0);
    }

    private static String topic(String namespace, int value) {
        return namespace + "results-" + value % TOPICS_OF_A_BROKER;
    }

    private void writeMarkers(TxnID id, List<String> topics, boolean commit) throws Exception {
        TransactionBufferClient markers = near.broker().getTransactionBufferClient();
        for (String topic : topics) {
            (commit
                            ? markers.commitTxnOnTopic(topic, 0, id.getLeastSigBits(), -1)
                            : markers.abortTxnOnTopic(topic, 0, id.getLeastSigBits(), -1))
                    .get(1, TimeUnit.MINUTES);
        }
    }

    private int decisions() throws Exception {
        return near.broker()
                .getLocalMetadataStore()
                .getChildrenFromStore("/ack-recovery/decisions")
                .get()
                .size();
    }

    /** The first abort is stored when all messages are committed, and before the far broker has ended its acknowledgements. */
    private void awaitHalfOfTheEnd() {
        Awaitility.await()
                .atMost(HangingResource.PROMISED)
                .pollInterval(Duration.ofMillis(10))
                .until(() -> decisions() > DECIDED * 4 / 5);
    }

    private void endTheOthersAndRead() throws Exception {
        assertThat(shell.paste(TOOL + "end-transaction --abort --yes --transaction '"
                        + joined(ids.subList(DECIDED, ids.size())) + "'"))
                .contains("3 transactions: 3 aborted.");
        assertThat(shell.paste(ALL + " --yes")).contains("No hanging transaction was found");
        read();
    }

    /** After a reload, so that only what is durable counts. */
    private void read() throws Exception {
        for (Map.Entry<String, List<Integer>> topic : expected.entrySet()) {
            near.unload(topic.getKey());
            try (Consumer<Integer> consumer = near.client().subscribe(topic.getKey())) {
                assertThat(near.client().deliveredBeforeNext(consumer))
                        .as(topic.getKey())
                        .isEqualTo(topic.getValue());
            }
        }
    }

    private static String joined(List<TxnID> some) {
        return some.stream().map(TxnID::toString).collect(Collectors.joining(","));
    }

    private static JsonNode json(String output) throws Exception {
        return new ObjectMapper().readTree(output.replaceAll("(?m)^(SLF4J|WARNING).*$", ""));
    }
}
