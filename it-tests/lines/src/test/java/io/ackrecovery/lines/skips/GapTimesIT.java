package io.ackrecovery.lines.skips;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.LostLedger;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.MessageIdAdv;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A preview and its skip say when the lost data was sent. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("on-4.0")
class GapTimesIT {

    private static final String TOPICS = "persistent://public/default/";
    private static final Pattern RANGE = Pattern.compile("sent between (\\S+Z) and (\\S+Z)\\.");
    private static final Duration SKEW = Duration.ofMinutes(20);

    /** The allowed delay of a client, and the rounding. */
    private static final Duration MARGIN = Duration.ofSeconds(62);

    private static Instant started;
    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static OperatorShell shell;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        started = Instant.now();
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, conf -> {
            BrokerCluster.serveApi(conf);
            BrokerCluster.keepMessages(conf);
            LostLedger.configure(conf);
        });
        shell = new OperatorShell(folder, broker.broker().getWebServiceAddress());
    }

    @AfterAll
    static void stop() throws Exception {
        broker.close();
        cluster.close();
    }

    /** The ledgers of the topic and the coordinator are the first that their replays need. */
    @ParameterizedTest
    @ValueSource(strings = {"SUBSCRIPTION", "TOPIC", "COORDINATOR"})
    @Order(Order.DEFAULT + 1)
    void eachKindOfLogHasARange(LostLedger log) throws Exception {
        Instant before = Instant.now();
        log.create(broker);
        Instant after = Instant.now();
        log.loadOnce(broker);
        RecoveryResource recovery = new RecoveryResource(broker, log.recovery());
        recovery.await("stopped");

        JsonNode preview = recovery.awaitPreview();

        assertThat(preview.has("times")).as("%s", preview).isTrue();
        assertThat(time(preview, "from")).isBetween(started.minus(MARGIN), before);
        assertThat(time(preview, "to")).isBetween(before, after.plus(MARGIN));
        assertThat(preview.get("notes").get(0)).isEqualTo(preview.at("/times/text"));
        assertThat(skip(log.recovery(), preview)).contains(preview.get("times").toString());
    }

    @Test
    void theRangeCoversProducersWithWrongClocks() throws Exception {
        String topic = TOPICS + "clocks";
        beginReplayHere(topic);
        Map<Integer, Long> ledgers = new HashMap<>();
        try (PulsarClient behind = client(SKEW.negated());
                PulsarClient ahead = client(SKEW);
                Producer<Integer> slow =
                        behind.newProducer(Schema.INT32).topic(topic).create();
                Producer<Integer> fast =
                        ahead.newProducer(Schema.INT32).topic(topic).create()) {
            for (int value = 0; value < 30; value++) {
                ledgers.put(value, ledgerOf((value % 2 == 0 ? slow : fast).send(value)));
            }
        }
        List<Instant> lost = new ArrayList<>();
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            TransactionClient.receive(consumer, 31).stream()
                    .filter(message -> ledgerOf(message.getMessageId()) == ledgers.get(12))
                    .forEach(message -> lost.add(Instant.ofEpochMilli(message.getPublishTime())));
        }

        JsonNode preview = lose(topic, ledgers.get(12)).awaitPreview();

        assertThat(preview.has("times")).as("%s", preview).isTrue();
        Instant from = time(preview, "from");
        Instant to = time(preview, "to");
        assertThat(lost)
                .hasSize(BrokerCluster.ENTRIES_PER_LEDGER)
                .allSatisfy(time -> assertThat(time).isBetween(from, to));
        assertThat(from).isAfter(started.minus(SKEW).minus(MARGIN));
        assertThat(to).isBefore(Instant.now().plus(SKEW).plus(MARGIN));
    }

    /** Follows "Redo lost results" in docs/applications.md, twice. */
    @Test
    void lostResultsAreRedoneFromTheInputsOfThePrintedRange() throws Exception {
        String orders = TOPICS + "orders";
        String payments = TOPICS + "payments";
        try (PulsarClient yesterday = client(Duration.ofDays(-1));
                Producer<Integer> old =
                        yesterday.newProducer(Schema.INT32).topic(orders).create()) {
            old.send(-1);
        }
        broker.client().produce(orders, 30);
        beginReplayHere(payments);
        Map<Integer, Long> paid = new HashMap<>();
        Map<Integer, Instant> sent = new HashMap<>();
        try (Producer<Integer> results = broker.client().producer(payments)) {
            for (int order = 0; order < 30; order++) {
                sent.put(order, Instant.now());
                paid.put(order, ledgerOf(results.send(order)));
            }
        }
        long lost = paid.get(12);
        paid.values().removeIf(ledger -> ledger == lost);
        RecoveryResource recovery = lose(payments, lost);

        String skip = "pulsar-admin ack-recovery skip --topic " + payments;
        Matcher range = RANGE.matcher(shell.paste(skip));
        assertThat(range.find()).as("the preview has a range").isTrue();
        assertThat(shell.paste(skip + " --yes")).contains(range.group());
        recovery.awaitRecovered();
        Instant from = Instant.parse(range.group(1));
        Instant to = Instant.parse(range.group(2));
        List<Integer> missing =
                sent.keySet().stream().filter(order -> !paid.containsKey(order)).toList();
        assertThat(missing)
                .isNotEmpty()
                .allSatisfy(order -> assertThat(sent.get(order)).isBetween(from, to));

        assertThat(redo(orders, payments, from, to, paid)).containsExactlyInAnyOrderElementsOf(missing);
        broker.unload(orders);
        assertThat(redo(orders, payments, from, to, paid)).isEmpty();
    }

    /** Returns the inputs that had no result. */
    private static List<Integer> redo(String inputs, String results, Instant from, Instant to, Map<Integer, Long> paid)
            throws Exception {
        Matcher id = Pattern.compile("\"ledgerId\" : (\\d+),\\s+\"entryId\" : (\\d+)")
                .matcher(shell.paste("pulsar-admin topics get-message-id --datetime "
                        + from.minus(Duration.ofMinutes(10)) + " " + inputs));
        assertThat(id.find()).isTrue();
        shell.paste(
                "pulsar-admin topics create-subscription -s redo -m " + id.group(1) + ":" + id.group(2) + " " + inputs);
        List<Integer> redone = new ArrayList<>();
        try (Consumer<Integer> consumer = broker.client().subscribe(inputs, "redo");
                Producer<Integer> producer = broker.client().producer(results)) {
            for (Message<Integer> input : TransactionClient.receive(consumer, 30)) {
                assertThat(Instant.ofEpochMilli(input.getPublishTime())).isBetween(started, to);
                Transaction transaction = broker.client().begin();
                if (!paid.containsKey(input.getValue())) {
                    MessageId result = producer.newMessage(transaction)
                            .value(input.getValue())
                            .send();
                    paid.put(input.getValue(), ledgerOf(result));
                    redone.add(input.getValue());
                }
                TransactionClient.ack(consumer, transaction, List.of(input));
                TransactionClient.commit(transaction);
            }
        }
        shell.paste("pulsar-admin topics unsubscribe -s redo " + inputs);
        return redone;
    }

    /** The first transaction of a topic takes the snapshot from which its next load replays. */
    private static void beginReplayHere(String topic) throws Exception {
        broker.client().subscribe(topic).close();
        Transaction transaction = broker.client().begin();
        broker.client().produce(topic, transaction, -1, 1);
        TransactionClient.commit(transaction);
    }

    private static RecoveryResource lose(String topic, long ledger) throws Exception {
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(ledger);
        broker.broker().getAdminClient().topics().getStats(topic);
        RecoveryResource recovery = new RecoveryResource(
                broker, TopicName.get(topic).getPersistenceNamingEncoding() + "__transaction_buffer");
        recovery.await("stopped");
        return recovery;
    }

    private static String skip(String log, JsonNode preview) throws Exception {
        URI url = URI.create(
                broker.api() + "/api/v1/recoveries/" + URLEncoder.encode(log, StandardCharsets.UTF_8) + "/skip");
        HttpRequest request = HttpRequest.newBuilder(url)
                .POST(BodyPublishers.ofString("{\"preview\": " + preview.get("preview") + "}"))
                .build();
        return HttpClient.newHttpClient().send(request, BodyHandlers.ofString()).body();
    }

    private static PulsarClient client(Duration skew) throws Exception {
        return PulsarClient.builder()
                .serviceUrl(broker.broker().getBrokerServiceUrl())
                .clock(Clock.offset(Clock.systemUTC(), skew))
                .build();
    }

    private static long ledgerOf(MessageId id) {
        return ((MessageIdAdv) id).getLedgerId();
    }

    private static Instant time(JsonNode preview, String bound) {
        return Instant.parse(preview.get("times").get(bound).asText());
    }
}
