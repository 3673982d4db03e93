package io.ackrecovery.benchmark;

import io.ackrecovery.benchmark.Rounds.Side;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.TopicWriter;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import org.apache.bookkeeper.mledger.Position;
import org.apache.commons.lang3.tuple.MutablePair;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.namespace.NamespaceService;
import org.apache.pulsar.broker.service.persistent.PersistentSubscription;
import org.apache.pulsar.broker.service.persistent.PersistentTopic;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.api.proto.CommandSubscribe.InitialPosition;
import org.apache.pulsar.common.api.proto.TxnAction;
import org.apache.pulsar.common.naming.TopicName;

/**
 * How long a new broker process takes to load all its subscriptions at once: nothing is warm then. Before, another broker has used
 * the subscriptions and was stopped. Bookies and metadata are those of a {@link ProductionCluster} in this process.
 */
final class ColdStartBenchmark {

    private static final int SUBSCRIPTIONS_IN_TOPIC = 10;
    private static final int USERS = 64;
    private static final long TIMEOUT_SECONDS = 600;
    private static final String KEEP_CLOSED = "--keep-idle-logs-closed";
    private static final String SHARED = "shared";
    private static final String CPU = "  CPU seconds of the broker: ";
    private static final String STARTED = "  seconds until the broker had started: ";
    private static final String RESULT = "seconds until ready: ";

    private ColdStartBenchmark() {}

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        int transactions = options.number("--transactions", 10);
        int open = options.number("--open", 0);
        for (String subscriptions :
                options.text("--subscriptions", "10,100,1000").split(",")) {
            findings.add(
                    "%s subscriptions, %d transactions each, %d open".formatted(subscriptions, transactions, open),
                    compare(Integer.parseInt(subscriptions), transactions, open, options));
        }
        findings.write();
    }

    private static boolean keepsIdleLogsClosed(Options options) {
        return Boolean.parseBoolean(options.text(KEEP_CLOSED, "false"));
    }

    private static Map<String, Double> compare(int subscriptions, int transactions, int open, Options options)
            throws Exception {
        try (ProductionCluster production = ProductionCluster.withoutBrokers(BookieSettings.ofPulsar())) {
            BrokerCluster cluster = production.storage();
            int topics = Math.max(1, subscriptions / SUBSCRIPTIONS_IN_TOPIC);
            // A start leaves the log of an open transaction in place, so all starts can load the same ones.
            boolean isShared = open > 0;
            if (isShared) {
                prepare(cluster, BrokerCluster.OURS, SHARED, topics, subscriptions / topics, transactions, open);
            }

            Map<String, Side> sides = new LinkedHashMap<>();
            Samples samples = new Samples();
            for (String name : options.list("--sides", "ours,cluster,stock")) {
                String provider = name.equals("stock") ? BrokerCluster.STOCK : BrokerCluster.OURS;
                List<String> words = new ArrayList<>(options.words());
                words.addAll(List.of("--side", name, "--production", production.metadataUrl()));
                sides.put(name + " s", () -> {
                    if (!isShared) {
                        prepare(cluster, provider, name, topics, subscriptions / topics, transactions, open);
                    }
                    List<String> out =
                            output(cluster, provider, isShared ? SHARED : name, topics, words.toArray(String[]::new));
                    samples.add(name + " start s", figure(out, STARTED));
                    samples.add(name + " CPU s", figure(out, CPU));
                    return figure(out, RESULT);
                });
            }
            new Rounds(0, options.number("--rounds", 3)).addTo(samples, sides);
            for (String side : List.of("ours", "cluster")) {
                if (sides.containsKey(side + " s") && sides.containsKey("stock s")) {
                    samples.withRatio(side + "/stock speed", "stock s", side + " s");
                }
            }
            return samples.medians();
        }
    }

    /** It would shorten the logs for later starts, depending on how long a broker happens to run. */
    private static void withoutHousekeeping(ServiceConfiguration conf) {
        conf.getProperties().setProperty("ackRecoverySupervisorHousekeepingInterval", "1h");
    }

    static String topic(String name, int number) {
        return "persistent://public/default/" + name + "-" + number;
    }

    private static void prepare(
            BrokerCluster cluster,
            String provider,
            String name,
            int topics,
            int subscriptions,
            int transactions,
            int open)
            throws Exception {
        ExecutorService users = Executors.newFixedThreadPool(USERS);
        try (PulsarService broker = cluster.start(provider, conf -> {
            ProductionCluster.configure(conf, cluster.metadataUrl());
            withoutHousekeeping(conf);
        })) {
            acquireNamespace(broker);
            List<Future<?>> used = new ArrayList<>();
            for (int i = 0; i < topics; i++) {
                String topic = topic(name, i);
                used.add(users.submit(() -> {
                    use(broker, topic, subscriptions, transactions, open);
                    return null;
                }));
            }
            for (Future<?> topic : used) {
                topic.get();
            }
        } finally {
            users.shutdownNow();
        }
    }

    /** Since Pulsar 5.0.2, loading a topic does not acquire its bundle. The namespace has one. */
    static void acquireNamespace(PulsarService broker) throws Exception {
        NamespaceService namespaces = broker.getNamespaceService();
        namespaces
                .getOwnershipCache()
                .tryAcquiringOwnership(namespaces.getBundle(TopicName.get(topic(SHARED, 0))))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }

    /** Each transaction acknowledges one message. The last ones stay open. */
    private static void use(PulsarService broker, String name, int subscriptions, int transactions, int open)
            throws Exception {
        PersistentTopic topic = (PersistentTopic)
                broker.getBrokerService().getOrCreateTopic(name).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        for (int i = 0; i < subscriptions; i++) {
            topic.createSubscription("sub-" + i, InitialPosition.Earliest, false, null)
                    .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        }
        TopicWriter writer = new TopicWriter(topic);
        for (int i = 0; i < transactions; i++) {
            Position message = writer.send(null).get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
            TxnID transaction = new TxnID(0, 1_000_000L + i);
            for (PersistentSubscription subscription : topic.getSubscriptions().values()) {
                subscription
                        .transactionIndividualAcknowledge(transaction, List.of(MutablePair.of(message, 0)))
                        .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                if (i < transactions - open) {
                    subscription
                            .endTxn(0, transaction.getLeastSigBits(), TxnAction.COMMIT_VALUE, 0)
                            .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
                }
            }
        }
    }

    /**
     * Returns the seconds that a new broker process takes to load the subscriptions of these topics.
     *
     * @param name the topics without their numbers
     */
    static double start(BrokerCluster cluster, String provider, String name, int topics, String... options)
            throws Exception {
        return figure(output(cluster, provider, name, topics, options), RESULT);
    }

    private static List<String> output(
            BrokerCluster cluster, String provider, String name, int topics, String... options) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(ProcessHandle.current().info().command().orElse("java")));
        ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                .filter(option ->
                        option.startsWith("-X") || option.startsWith("--add-opens") || option.startsWith("-D"))
                .forEach(command::add);
        command.addAll(List.of(
                "-cp",
                System.getProperty("java.class.path"),
                Benchmarks.class.getName(),
                "cold-child",
                "--provider",
                provider,
                "--metadata",
                cluster.metadataUrl(),
                "--name",
                name,
                "--topics",
                Integer.toString(topics)));
        command.addAll(List.of(options));
        Process child = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        String out = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        out.lines()
                .filter(line -> line.startsWith(CPU) || line.startsWith(STARTED))
                .forEach(System.err::println);
        return out.lines().toList();
    }

    private static double figure(List<String> out, String label) throws IOException {
        return out.stream()
                .filter(line -> line.startsWith(label))
                .map(line -> Double.parseDouble(line.substring(label.length())))
                .findFirst()
                .orElseThrow(() -> new IOException("the broker process has failed:\n" + String.join("\n", out)));
    }

    /** Runs in the new process. */
    static void child(Options options) throws Exception {
        ServiceConfiguration conf =
                BrokerCluster.configuration(options.text("--metadata", ""), options.text("--provider", ""));
        conf.setNumTransactionReplayThreadPoolSize(Runtime.getRuntime().availableProcessors());
        if (options.words().contains("--production")) {
            ProductionCluster.configure(conf, options.text("--production", ""));
        }
        if (options.text("--side", "").equals("cluster")) {
            conf.getProperties().setProperty("ackRecoveryClusterEnabled", "true");
            conf.getProperties().setProperty("ackRecoveryClusterPort", "0");
        }
        if (options.text("--provider", "").equals(BrokerCluster.OURS)) {
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("additionalServletDirectory", "broker-plugin/target");
        }
        options.configure(conf);
        if (keepsIdleLogsClosed(options)) {
            BrokerCluster.keepIdleLogsClosed(conf);
        }
        withoutHousekeeping(conf);
        PulsarService broker = new PulsarService(conf);
        broker.start();
        System.out.println(STARTED + ManagementFactory.getRuntimeMXBean().getUptime() / 1e3);
        // Clients find the broker, connect and look up their topics first.
        acquireNamespace(broker);
        TimeUnit.SECONDS.sleep(options.number("--pause", 2));
        String directory = options.text("--jfr", "");
        if (directory.isEmpty()) {
            loadAll(broker, options);
        } else {
            try (Recording recording = new Recording()) {
                boolean isOurs = options.text("--provider", "").equals(BrokerCluster.OURS);
                Profile.start(recording, Path.of(directory, isOurs ? "ours.jfr" : "stock.jfr"));
                loadAll(broker, options);
                recording.stop();
            }
        }
        broker.close();
    }

    private static void loadAll(PulsarService broker, Options options) throws Exception {
        long cpuBefore = ThreadUse.nanosOfProcess();
        long began = System.nanoTime();
        CompletableFuture.allOf(IntStream.range(0, options.number("--topics", 1))
                        .mapToObj(number -> load(broker, topic(options.text("--name", ""), number)))
                        .toArray(CompletableFuture[]::new))
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        System.out.println(RESULT + (System.nanoTime() - began) / 1e9);
        System.out.println(CPU + (ThreadUse.nanosOfProcess() - cpuBefore) / 1e9);
    }

    static CompletableFuture<?> load(PulsarService broker, String name) {
        return broker.getBrokerService()
                .getTopic(name, false)
                .thenApply(Optional::orElseThrow)
                .thenCompose(topic -> CompletableFuture.allOf(((PersistentTopic) topic)
                        .getSubscriptions().values().stream()
                                .map(subscription ->
                                        subscription.getPendingAckHandle().pendingAckHandleFuture())
                                .toArray(CompletableFuture[]::new)));
    }
}
