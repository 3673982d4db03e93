package io.ackrecovery.faults;

import static io.ackrecovery.faults.PulsarCluster.RECOVERY;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.faults.Checker.Rule;
import io.ackrecovery.faults.Checker.Violation;
import io.ackrecovery.faults.Event.History;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.PluginFiles;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.Message;
import org.apache.pulsar.client.api.MessageId;
import org.apache.pulsar.client.api.Producer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;
import org.apache.pulsar.client.api.Schema;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Runs a cluster and an application, injects faults for some minutes, and checks afterwards that the application got what Pulsar promises.
 * Started by {@code bin/fault-test}.
 */
public final class FaultRun {

    private static final List<String> RESULT_READERS = List.of("reader-1", "reader-2");

    /** Lines of {@code broker.conf} with which a few minutes have many ledgers, checkpoints and waiting replays. */
    private static final List<String> STRESS = List.of(
            "managedLedgerMaxEntriesPerLedger=200",
            "managedLedgerMinLedgerRolloverTimeMinutes=0",
            "numTransactionReplayThreadPoolSize=1",
            StalledWrites.FEW_REQUESTS,
            "ackRecoveryCheckpointForSize=true",
            "ackRecoveryCheckpointMinEntries=200",
            "ackRecoveryCheckpointInterval=2s");

    private static final ObjectMapper JSON = new ObjectMapper().enable(SerializationFeature.INDENT_OUTPUT);

    private final Path folder;
    private final Options options;
    private final PulsarCluster cluster;
    private final PulsarClient client;
    private final PulsarAdmin admin;
    private final History history;
    /** What the {@link PatientClient}s have seen. */
    private final History patientHistory;

    private FaultRun(PulsarCluster cluster, Options options) throws Exception {
        this.cluster = cluster;
        this.options = options;
        folder = options.folder();
        client = Application.client(cluster.serviceUrl());
        admin = cluster.admin();
        history = new History(folder.resolve("test.json"));
        patientHistory = new History(folder.resolve("patient.json"));
    }

    public static void main(String[] arguments) throws Exception {
        Options options;
        try {
            options = Options.parse(Hosts.ISOLATED, arguments);
        } catch (IllegalArgumentException invalid) {
            System.err.println(invalid.getMessage());
            System.exit(2);
            return;
        }
        Path folder = options.folder();
        if (Files.exists(folder)) {
            System.err.println(folder + " exists: delete it, or choose another folder with --out");
            System.exit(2);
        }
        Files.createDirectories(folder);
        PulsarCluster cluster = new PulsarCluster(folder, reason -> say("%s, and is started again", reason));
        int status = 1;
        try {
            List<String> settings = options.drill() > 0 ? options.settings() : options.brokerSettings();
            say("Broker settings: %s", settings.isEmpty() ? "the defaults of this line" : String.join(",", settings));
            PluginFiles plugin = options.release().isPresent()
                    ? PluginFiles.released(options.release().get())
                    : PluginFiles.current();
            if (options.loss() == Loss.ALL_IN_TURN || options.loss() == Loss.ALL_WITHOUT_RESTART) {
                new ReplacementDrill(cluster, options).run(plugin);
                status = 0;
            } else if (options.loss() == Loss.VOLUME || options.loss() == Loss.VOLUME_AND_COOKIE) {
                new VolumeDrill(cluster, options).run(plugin);
                status = 0;
            } else if (options.drill() > 0) {
                status = new Drill(cluster, options).run(plugin) ? 0 : 1;
            } else if (options.applications().isEmpty()) {
                cluster.allowHanging();
                cluster.startAll(
                        options.provider(),
                        plugin,
                        Stream.concat(STRESS.stream(), settings.stream()).toList());
                FaultRun test = new FaultRun(cluster, options);
                status = test.report(test.run(plugin)) ? 0 : 1;
            } else {
                cluster.startAll(options.provider(), plugin, settings);
                status = new ApplicationRun(cluster, options).run() ? 0 : 1;
            }
        } catch (Exception | Error failed) {
            failed.printStackTrace();
        } finally {
            cluster.close();
            Runtime.getRuntime().halt(status);
        }
    }

    private List<Violation> run(PluginFiles plugin) throws Exception {
        for (String reader : RESULT_READERS) {
            Application.subscribe(client, Application.RESULTS, reader).close();
        }
        for (String topic : Application.TOPICS) {
            Application.subscribe(client, topic, Application.SINGLE).close();
            Application.subscribe(client, topic, Application.CUMULATIVE).close();
        }
        IdleSubscriptions idle = new IdleSubscriptions(client, history, options.seed(), options.subscriptions());
        LongTransaction open = new LongTransaction(cluster, admin);
        Path application = folder.resolve("application.json");
        cluster.runApplication(
                Application.class.getName(),
                cluster.serviceUrl(),
                application.toString(),
                Long.toString(options.seed()),
                Boolean.toString(SeededSettings.storesBatchIndexes(options.brokerSettings())));
        say("The cluster runs with %,d idle subscriptions.", options.subscriptions());

        List<Violation> violations = new ArrayList<>();
        try (PatientClient patient = new PatientClient(cluster.serviceUrl(), patientHistory)) {
            patient.commitSteadily();
            if (options.release().isPresent()) {
                new RollingUpgrade(cluster, admin).run(plugin);
            } else {
                violations.addAll(injectAll(open, idle));
            }
            cluster.awaitReady();
        }
        say("All servers run again.");

        idle.notAccepting(RECOVERY)
                .forEach(name -> violations.add(new Violation(Rule.NOT_SUBSCRIBED, name, "within " + RECOVERY, null)));
        violations.addAll(open.replayed().check());
        cluster.endApplication();
        violations.addAll(awaitEndOfTransactions());

        List<Event> events = eventsOfClients();
        violations.addAll(check(new Checker(events), "with the running brokers"));
        for (String broker : PulsarCluster.BROKERS) {
            cluster.kill(broker);
            cluster.start(broker);
        }
        cluster.awaitReady();
        Checker checker = new Checker(events);
        violations.addAll(check(checker, "after a restart"));
        violations.addAll(checker.checkReceived());
        violations.addAll(open.commitAndCheck());
        say("Checked: %s.", checker.summary());
        for (String broker : PulsarCluster.BROKERS) {
            try (Stream<String> lines = cluster.logLines(broker)) {
                violations.addAll(LogChecker.check(broker, lines));
            }
        }
        return violations;
    }

    private List<Event> eventsOfClients() throws IOException {
        List<Event> events = new ArrayList<>(History.read(folder.resolve("application.json")));
        events.addAll(History.read(folder.resolve("patient.json")));
        return events;
    }

    /** If a fault ends late, the next pauses are shorter. The faults themselves are not. */
    private List<Violation> injectAll(LongTransaction open, IdleSubscriptions idle) throws Exception {
        Faults faults = new Faults(
                cluster, admin, open.replayed(), open.damaged(), new StalledWrites(cluster, admin, patientHistory));
        List<Violation> violations = new ArrayList<>();
        Measurements measurements = new Measurements(cluster, folder.resolve("seconds.json"), idle, open.damaged());
        try {
            long start = System.nanoTime();
            for (Fault fault : options.faults()) {
                waitUntil(start + TimeUnit.SECONDS.toNanos(fault.at()));
                inject(faults, fault, violations);
            }
            waitUntil(start + options.time().toNanos());
        } finally {
            measurements.end();
        }
        return violations;
    }

    private void inject(Faults faults, Fault fault, List<Violation> violations) throws Exception {
        say("%s, %d s", fault.name(), fault.seconds());
        history.add(What.FAULT, fault.name());
        try {
            faults.inject(fault);
        } catch (PulsarAdminException refused) {
            say("Not possible now: %s", firstLine(refused));
        } catch (ExecutionException | TimeoutException unserved) {
            unserved.printStackTrace();
            violations.add(new Violation(Rule.NOT_SERVED, fault.name(), unserved.toString(), null));
        }
        if (fault.kind() != Fault.Kind.LOSE_LEDGER) {
            history.add(What.HEALED, fault.name());
        }
    }

    private static void waitUntil(long time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time - System.nanoTime());
    }

    private List<Violation> awaitEndOfTransactions() {
        try {
            PulsarCluster.awaitRecovery().until(() -> openTransactions().isEmpty());
            return List.of();
        } catch (ConditionTimeoutException endless) {
            return openAfterTimeout();
        }
    }

    private List<Violation> openAfterTimeout() {
        String detail = "open after " + RECOVERY;
        try {
            return openTransactions().stream()
                    .map(transaction -> new Violation(Rule.ENDLESS_TRANSACTION, "coordinator", detail, transaction))
                    .toList();
        } catch (PulsarAdminException unknown) {
            // For example, if one of their topics cannot be loaded.
            return List.of(new Violation(
                    Rule.ENDLESS_TRANSACTION, "coordinator", "perhaps " + detail + ", no list of them", null));
        }
    }

    /** Transactions of the clients, without the {@link LongTransaction}. */
    private List<String> openTransactions() throws PulsarAdminException {
        // Pulsar cannot list a transaction unless its topics are loaded.
        admin.topics().getStats(ReplayedLog.TOPIC);
        admin.topics().getStats(DamagedLog.TOPIC);
        for (String topic : LargeEntries.TOPICS) {
            admin.topics().getStats(topic);
        }
        return admin.transactions().getSlowTransactions(0, TimeUnit.SECONDS).values().stream()
                .filter(transaction -> transaction.timeoutAt <= StalledWrites.TRANSACTION_TIMEOUT.toMillis())
                .map(transaction -> transaction.txnId)
                .toList();
    }

    private List<Violation> check(Checker checker, String when) throws Exception {
        List<Callable<List<Violation>>> checks = new ArrayList<>();
        for (String topic : Application.TOPICS) {
            for (String subscription : List.of(Application.SINGLE, Application.CUMULATIVE)) {
                checks.add(() -> check(checker, topic, subscription));
            }
        }
        for (String reader : RESULT_READERS) {
            checks.add(() -> check(checker, Application.RESULTS, reader));
        }
        List<Violation> violations = new ArrayList<>();
        ExecutorService threads = Executors.newFixedThreadPool(checks.size());
        try {
            for (Future<List<Violation>> checked : threads.invokeAll(checks)) {
                violations.addAll(checked.get());
            }
        } finally {
            threads.shutdownNow();
        }
        violations.addAll(checker.checkUnknown());
        return violations.stream().map(violation -> violation.seen(when)).toList();
    }

    private List<Violation> check(Checker checker, String topic, String subscription) throws Exception {
        try (Consumer<String> consumer = subscribe(topic, subscription)) {
            Map<MessageKey, String> delivered = delivered(consumer, checker.expected(topic, subscription));
            List<Violation> violations = new ArrayList<>(checker.check(topic, subscription, delivered));
            if (topic.equals(Application.RESULTS)) {
                violations.addAll(checker.checkAnswers(subscription, delivered));
            }
            if (subscription.equals(Application.CUMULATIVE)) {
                violations.addAll(checkAcceptsTransactions(consumer));
            }
            return violations;
        } catch (PulsarClientException refused) {
            return List.of(new Violation(
                    Rule.NOT_SUBSCRIBED, Event.subscription(topic, subscription), firstLine(refused), null));
        }
    }

    private Consumer<String> subscribe(String topic, String subscription) throws Exception {
        return repeat(
                Event.subscription(topic, subscription),
                RECOVERY,
                () -> Application.subscribe(client, topic, subscription));
    }

    /**
     * Repeats a request for longer than the client does, because a broker may still be starting or loading the topic. When its time is up, the client
     * throws its last error, which need not be a timeout.
     */
    static <T> T repeat(String name, Duration limit, Callable<T> request) throws Exception {
        long start = System.nanoTime();
        while (true) {
            try {
                return request.call();
            } catch (PulsarClientException failed) {
                if (!PulsarClientException.isRetriableError(failed) || System.nanoTime() - start >= limit.toNanos()) {
                    throw failed;
                }
                say("%s is not available yet: %s", name, firstLine(failed));
            }
        }
    }

    /** Whether a transaction can acknowledge a new message cumulatively. It is aborted, so that the subscription stays as it is. */
    private List<Violation> checkAcceptsTransactions(Consumer<String> consumer) throws Exception {
        MessageId next;
        try (Producer<String> producer = repeat(
                consumer.getTopic(), RECOVERY, client.newProducer(Schema.STRING).topic(consumer.getTopic())::create)) {
            next = producer.send("next");
        }
        try {
            PulsarCluster.awaitRecovery().untilAsserted(() -> acknowledgeAndAbort(consumer, next));
            return List.of();
        } catch (ConditionTimeoutException refused) {
            return List.of(new Violation(
                    Rule.ACKNOWLEDGEMENT_REFUSED,
                    Event.subscription(consumer.getTopic(), consumer.getSubscription()),
                    "for " + RECOVERY + ": " + refused.getCause(),
                    null));
        }
    }

    /** Uses a new client, because one that has lived through the faults can be left without a connection to the coordinator. */
    private void acknowledgeAndAbort(Consumer<String> consumer, MessageId message) throws Exception {
        try (PulsarClient fresh = Application.client(cluster.serviceUrl())) {
            Transaction transaction = Application.begin(fresh);
            consumer.acknowledgeCumulativeAsync(message, transaction).get(10, TimeUnit.SECONDS);
            transaction.abort().get(10, TimeUnit.SECONDS);
        }
    }

    /** Receives until nothing is missing, or nothing has arrived for a long time, and then what is too much. */
    static Map<MessageKey, String> delivered(Consumer<String> consumer, Set<MessageKey> missing)
            throws PulsarClientException {
        Map<MessageKey, String> delivered = new TreeMap<>();
        while (true) {
            Message<String> next = consumer.receive(missing.isEmpty() ? 3 : 30, TimeUnit.SECONDS);
            if (next == null) {
                return delivered;
            }
            MessageKey key = MessageKey.of(next.getMessageId());
            delivered.put(key, next.getValue());
            missing.remove(key);
        }
    }

    /** Returns whether all rules hold, apart from what known defects of Pulsar have broken. */
    private boolean report(List<Violation> violations) throws IOException {
        KnownDefects defects = new KnownDefects(eventsOfClients(), cluster.stockUntil());
        for (String broker : PulsarCluster.BROKERS) {
            try (Stream<String> lines = cluster.logLines(broker)) {
                defects.read(broker, lines);
            }
        }
        Map<String, List<Violation>> byCause = violations.stream()
                .collect(Collectors.groupingBy(
                        violation -> violation.rule()
                                + defects.causeOf(violation)
                                        .map(defect -> " because of " + defect)
                                        .orElse(""),
                        TreeMap::new,
                        Collectors.toList()));
        byCause.forEach((cause, found) -> {
            say("%s: %,d times", cause, found.size());
            found.stream().limit(5).forEach(each -> {
                String transaction = each.transaction() == null ? "" : ", transaction " + each.transaction();
                say("  %s: %s%s", each.where(), each.detail(), transaction);
            });
        });
        boolean good = violations.stream()
                .allMatch(violation -> defects.causeOf(violation).isPresent());
        JSON.writeValue(
                folder.resolve("result.json").toFile(),
                Map.of(
                        "command",
                        System.getProperty("faults.command"),
                        "settings",
                        options.brokerSettings(),
                        "violations",
                        violations));
        if (options.json().isPresent()) {
            writeTimeline(options.json().get().toFile());
        }
        say(
                violations.isEmpty()
                        ? "No rule was broken."
                        : good
                                ? "No rule was broken, except by known defects of Pulsar."
                                : "Rules were broken. Repeat with the same options.");
        return good;
    }

    /** Adds this run to a file, which may have one of the other provider. */
    private void writeTimeline(File file) throws IOException {
        ObjectNode document = file.exists() ? (ObjectNode) JSON.readTree(file) : JSON.createObjectNode();
        document.put("command", System.getProperty("faults.command"));
        document.set(
                options.provider(),
                JSON.valueToTree(Timeline.of(
                        History.read(folder.resolve("test.json")),
                        History.read(folder.resolve("application.json")),
                        folder.resolve("seconds.json"))));
        JSON.writeValue(file, document);
    }

    /** Brokers send their stack trace after the reason. */
    private static String firstLine(Exception refused) {
        return String.valueOf(refused.getMessage())
                .lines()
                .filter(line -> !line.isBlank() && !line.contains("--- An unexpected error occurred in the server ---"))
                .findFirst()
                .orElse("");
    }

    static void say(String format, Object... arguments) {
        System.out.printf("%tT %s%n", System.currentTimeMillis(), format.formatted(arguments));
    }
}
