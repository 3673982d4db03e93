package io.ackrecovery.lines;

import static org.assertj.core.api.Assertions.assertThat;

import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.SubscriptionLogs;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.LostDisks.Loss;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.bookkeeper.mledger.ManagedLedger;
import org.apache.bookkeeper.mledger.Position;
import org.apache.pulsar.client.admin.Namespaces;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.TypedMessageBuilder;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.client.impl.MessageIdImpl;
import org.apache.pulsar.common.naming.SystemTopicNames;
import org.apache.pulsar.common.naming.TopicName;
import org.apache.pulsar.common.partition.PartitionedTopicMetadata;
import org.apache.pulsar.common.util.FutureUtil;
import org.awaitility.Awaitility;

/**
 * Logs of each kind that a stock broker writes on {@link LostDisks}. Add them, then {@link #lose} the disks. A log with
 * a tail goes on writing, which gives its ledger a second fragment. Blocking.
 */
final class LogsOnLostDisks {

    /** The number of messages that a subscription acknowledges, or a topic stores, after the loss. */
    static final int TAIL = 5;

    /** Of the transaction in a coordinator's tail. The writer ends before that. */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /** Describes a log whose ledger has this many entries before the loss. */
    record Log(String topic, String recovery, ManagedLedger written, long ledger, int entries, Loss loss) {
        @Override
        public String toString() {
            return topic;
        }
    }

    private final LostDisks disks;
    private final RunningBroker writer;
    private final TransactionClient client;
    private final List<RunningBroker.Steps> tails = new ArrayList<>();
    private final List<Log> coordinators = new ArrayList<>();
    private final Map<Log, List<TxnID>> open = new HashMap<>();
    private Instant timesOutAt;
    private int lastEnd;

    LogsOnLostDisks(LostDisks disks) throws Exception {
        this.disks = disks;
        writer = disks.runWriter();
        client = writer.client();
    }

    /** In entry n, an open transaction acknowledges message n. So a consumer gets the ids of the skipped entries. */
    Log subscription(String name, Loss loss, int entries, boolean hasTail) throws Exception {
        String topic = newTopic(name, loss);
        Consumer<Integer> consumer = client.subscribe(topic);
        send(topic, 0, entries + (hasTail ? TAIL : 0), Producer::newMessage);
        Transaction holder = client.begin();
        String log = SubscriptionLogs.name(topic);
        disks.place(writer, log, loss, () -> TransactionClient.ack(consumer, holder, 1));
        for (int done = 1; done < entries; done += 500) {
            FutureUtil.waitForAll(TransactionClient.receive(consumer, Math.min(500, entries - done)).stream()
                            .map(message -> consumer.acknowledgeAsync(message.getMessageId(), holder))
                            .toList())
                    .get();
        }
        tails.add(() -> TransactionClient.ack(consumer, holder, hasTail ? TAIL : 0));
        return describe(
                topic,
                log,
                writer.subscription(topic).getPendingAckManageLedger().get(),
                loss);
    }

    /** One transaction is open from before the ledger until the loss. Another commits the numbers from 0 in the tail. */
    Log topic(String name, Loss loss, int entries) throws Exception {
        String topic = newTopic(name, loss);
        Transaction holder = client.begin();
        client.produce(topic, holder, TAIL, 1);
        writer.unload(topic);
        String stored = TopicName.get(topic).getPersistenceNamingEncoding();
        disks.place(writer, stored, loss, () -> send(topic, TAIL, entries, producer -> producer.newMessage(holder)));
        tails.add(() -> {
            Transaction committed = client.begin();
            client.produce(topic, committed, 0, TAIL);
            TransactionClient.commit(committed);
        });
        Log log = describe(
                topic, stored + "__transaction_buffer", writer.loaded(topic).getManagedLedger(), loss);
        open.put(log, List.of(holder.getTxnID()));
        return log;
    }

    /** Each entry begins a transaction. In the tail, one with a short timeout sends 0 to the topic, and stays open. */
    Log coordinator(String name, Loss loss, int entries) throws Exception {
        long id = coordinators.size() + 1L;
        Coordinators service = Coordinators.of(writer.broker());
        disks.place(writer, Coordinators.log(id), loss, () -> service.load(id));
        service.beginMany(id, entries);
        Log log = describe(newTopic(name, loss), Coordinators.log(id), service.managedLedger(id), loss);
        coordinators.add(log);
        return log;
    }

    /** Stores what 1.1.0 has stored for any skip in a ledger: the property, and for a topic its confirmation. */
    Log skippedWhole(Log log) throws Exception {
        String approval = "1 " + log.ledger();
        log.written().setProperty("ack-recovery.approved-gaps", approval);
        if (log.recovery().endsWith("__transaction_buffer")) {
            String path =
                    "/ack-recovery/approvals/" + URLEncoder.encode(log.written().getName(), StandardCharsets.UTF_8);
            writer.broker()
                    .getLocalMetadataStore()
                    .put(path, approval.getBytes(StandardCharsets.UTF_8), Optional.empty())
                    .get();
        }
        return log;
    }

    /** The transactions that are open in the topic of this log. */
    List<TxnID> openIn(Log log) {
        return open.getOrDefault(log, List.of());
    }

    private String newTopic(String name, Loss loss) throws Exception {
        String topic = "persistent://public/" + name + "-" + loss;
        Namespaces namespaces = writer.broker().getAdminClient().namespaces();
        String namespace = TopicName.get(topic).getNamespace();
        if (!namespaces.getNamespaces("public").contains(namespace)) {
            namespaces.createNamespace(namespace);
        }
        client.subscribe(topic).close();
        return topic;
    }

    private void send(
            String topic, int first, int count, Function<Producer<Integer>, TypedMessageBuilder<Integer>> message)
            throws Exception {
        try (Producer<Integer> producer = client.producer(topic)) {
            FutureUtil.waitForAll(IntStream.range(first, first + count)
                            .mapToObj(value ->
                                    message.apply(producer).value(value).sendAsync())
                            .toList())
                    .get();
        }
    }

    private static Log describe(String topic, String recovery, ManagedLedger written, Loss loss) {
        Position last = written.getLastConfirmedEntry();
        return new Log(topic, recovery, written, last.getLedgerId(), (int) last.getEntryId() + 1, loss);
    }

    /** Kills the bookies, writes the tails, stops the writer, and starts the wiped bookies. */
    void lose() throws Exception {
        disks.kill();
        for (RunningBroker.Steps tail : tails) {
            tail.run();
        }
        writer.broker()
                .getPulsarResources()
                .getNamespaceResources()
                .getPartitionedTopicResources()
                .updatePartitionedTopicAsync(
                        SystemTopicNames.TRANSACTION_COORDINATOR_ASSIGN,
                        one -> new PartitionedTopicMetadata(coordinators.size() + 1))
                .get();
        try (TransactionClient ofAll = new TransactionClient(writer.broker())) {
            // A client uses the coordinators in turn.
            for (int turn = 0; turn <= coordinators.size(); turn++) {
                Transaction late = ofAll.begin(TIMEOUT);
                int id = (int) late.getTxnID().getMostSigBits();
                if (id > 0) {
                    ofAll.produce(coordinators.get(id - 1).topic(), late, 0, 1);
                    open.put(coordinators.get(id - 1), List.of(late.getTxnID()));
                }
            }
        }
        writer.close();
        timesOutAt = Instant.now().plus(TIMEOUT);
        disks.startWiped();
    }

    /** Waits until each coordinator has acted on the timeouts of the tails, if it knows them. */
    void awaitTimeouts(TransactionClient ofAll, PulsarAdmin admin) throws Exception {
        List<TxnID> later = new ArrayList<>();
        for (int turn = 0; turn <= coordinators.size(); turn++) {
            long left = Math.max(0, Duration.between(Instant.now(), timesOutAt).toMillis());
            later.add(ofAll.begin(Duration.ofMillis(left).plusSeconds(1)).getTxnID());
        }
        for (TxnID id : later) {
            Pause.until(() -> admin.transactions()
                    .getTransactionMetadataAsync(id)
                    .handle((known, failure) -> FutureUtil.unwrapCompletionException(failure)
                            instanceof PulsarAdminException.NotFoundException)
                    .get());
        }
    }

    /** Commits the transaction of a coordinator's tail as {@code end-transaction} does. */
    void commit(String api, Log coordinator) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(
                        api + "/api/v1/transactions/" + openIn(coordinator).get(0) + "/commit"))
                .POST(HttpRequest.BodyPublishers.ofString("{\"topics\": [\"" + coordinator.topic() + "\"]}"))
                .build();
        HttpClient http = HttpClient.newHttpClient();
        Awaitility.await().atMost(Pause.TIMEOUT).untilAsserted(() -> {
            HttpResponse<String> response = http.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        });
    }

    /** Sends a new negative number, and returns the others that the consumer gets before it. Closes the consumer. */
    List<Integer> delivered(TransactionClient ofAll, Consumer<Integer> consumer) throws Exception {
        try (consumer) {
            ofAll.produce(consumer.getTopic(), --lastEnd, 1);
            return ofAll.deliveredBefore(consumer, lastEnd).stream()
                    .filter(value -> value >= 0)
                    .sorted()
                    .toList();
        }
    }

    /** What a reader gets of a topic's tail. */
    List<Integer> tailOf(Log topic, TransactionClient ofAll, PulsarAdmin admin) throws Exception {
        String name = "tail" + lastEnd;
        admin.topics().createSubscription(topic.topic(), name, new MessageIdImpl(topic.ledger(), topic.entries(), -1));
        return delivered(ofAll, ofAll.subscribe(topic.topic(), name));
    }
}
