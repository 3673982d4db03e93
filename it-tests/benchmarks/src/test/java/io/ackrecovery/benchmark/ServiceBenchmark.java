package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RunningBroker;
import java.io.BufferedReader;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClient;

/**
 * How long consumers wait because of a faulty bookie, in a {@link ProductionCluster}. {@code return}: from the return
 * of one copy after an outage of both. {@code slow-copy}: from the load of the topic, while one copy hangs. Each side of
 * each round has its own JVM.
 */
final class ServiceBenchmark {
    private static final String RESULT = "result\t";
    private static final int LIMIT_MINUTES = 10;

    private final ProductionCluster cluster;
    private final RunningBroker broker;
    private final PulsarClient client;
    private final Options options;
    private int namespaces;

    private record Topic(String name, int subscriptions, ManySubscriptions logs) {}

    private ServiceBenchmark(ProductionCluster cluster, PulsarClient client, Options options) {
        this.cluster = cluster;
        this.broker = cluster.brokers().get(0);
        this.client = client;
        this.options = options;
    }

    static void run(Options options) throws Exception {
        Map<String, Samples> cases = new LinkedHashMap<>();
        for (int round = 0; round < options.number("--rounds", 3); round++) {
            for (String side : round % 2 == 0 ? List.of("ours", "stock") : List.of("stock", "ours")) {
                runSide(side, options, cases);
            }
        }
        Findings findings = new Findings(options);
        cases.forEach((name, samples) -> findings.add(name, samples.medians()));
        findings.write();
    }

    private static void runSide(String side, Options options, Map<String, Samples> cases) throws Exception {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Benchmarks.class.getName()));
        command.addAll(List.of("service-child", "--side", side, "--case"));
        command.addAll(options.words());
        Process child = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader out = child.inputReader()) {
            out.lines().filter(line -> line.startsWith(RESULT)).forEach(line -> {
                System.err.println("  " + side + " " + line);
                String[] cells = line.split("\t", -1);
                cases.computeIfAbsent(cells[1], first -> new Samples())
                        .add(side + " " + cells[2], Double.parseDouble(cells[3]));
            });
        }
        if (child.waitFor() != 0) {
            throw new IOException("the process of the side '" + side + "' has failed");
        }
    }

    /** Runs in the new process. */
    static void child(Options options) throws Exception {
        String provider = options.text("--side", "").equals("ours") ? BrokerCluster.OURS : BrokerCluster.STOCK;
        try (ProductionCluster cluster = new ProductionCluster(provider, conf -> {});
                PulsarClient client = PulsarClient.builder()
                        .serviceUrl(cluster.serviceUrl())
                        .operationTimeout(LIMIT_MINUTES, TimeUnit.MINUTES)
                        .maxBackoffInterval(200, TimeUnit.MILLISECONDS)
                        .build()) {
            ServiceBenchmark benchmark = new ServiceBenchmark(cluster, client, options);
            if (options.text("--case", "").equals("slow-copy")) {
                benchmark.slowCopy();
                return;
            }
            for (String fault : options.list("--faults", "stop,cut")) {
                for (String logs : options.list("--logs", "1,3,200")) {
                    benchmark.outage(Fault.valueOf(fault.toUpperCase(Locale.ROOT)), Integer.parseInt(logs));
                }
            }
        }
    }

    private void outage(Fault fault, int logs) throws Exception {
        List<Integer> copies = List.of(0, 1);
        Topic topic = cluster.writeOn(copies, () -> write(Quorums.MIRRORED, logs, options.number("--entries", 20)));
        cluster.inject(fault, copies);
        int failedBefore = failedReads();
        List<CompletableFuture<Consumer<byte[]>>> consumers = subscribe(topic);
        Pause.of(Duration.ofSeconds(options.number("--outage", 130)));
        if (consumers.stream().anyMatch(CompletableFuture::isDone)) {
            throw new IllegalStateException("a consumer has not waited for the end of the outage");
        }
        cluster.heal(copies.get(0));
        String name = fault.name().toLowerCase(Locale.ROOT) + ", " + logs + " logs";
        print(name, "s", secondsToLast(consumers, System.nanoTime()));
        print(name, "failed reads", failedReads() - failedBefore);
        cluster.heal();
        topic.logs().unload();
    }

    /** Striped, because a reader of a mirrored ledger meets the hanging bookie only by chance. */
    private void slowCopy() throws Exception {
        int entries = options.number("--entries", 1_000);
        Topic topic = write(Quorums.STRIPED, 1, entries);
        cluster.inject(
                Fault.HANG,
                cluster.bookiesOf(topic.logs().ledgersOfLogs().get(0)).subList(0, 1));
        long began = System.nanoTime();
        print("one hanging bookie, " + entries + " entries", "s", secondsToLast(subscribe(topic), began));
    }

    /** Also loads the logs once, to warm up. */
    private Topic write(Quorums quorums, int subscriptions, int entries) throws Exception {
        String name = cluster.createNamespace(broker, "service-" + namespaces++, quorums) + "topic";
        Topic topic = new Topic(name, subscriptions, new ManySubscriptions(broker, name, subscriptions, entries));
        topic.logs().unload();
        secondsToLast(subscribe(topic), System.nanoTime());
        topic.logs().unload();
        return topic;
    }

    private List<CompletableFuture<Consumer<byte[]>>> subscribe(Topic topic) {
        return IntStream.range(0, topic.subscriptions())
                .mapToObj(i -> client.newConsumer()
                        .topic(topic.name())
                        .subscriptionName("sub-" + i)
                        .subscribeAsync())
                .toList();
    }

    /** Closes the consumers afterwards. */
    private static double secondsToLast(List<CompletableFuture<Consumer<byte[]>>> consumers, long began)
            throws Exception {
        CompletableFuture.allOf(consumers.toArray(CompletableFuture<?>[]::new)).get(LIMIT_MINUTES, TimeUnit.MINUTES);
        double seconds = (System.nanoTime() - began) / 1e9;
        for (CompletableFuture<Consumer<byte[]>> consumer : consumers) {
            consumer.get().close();
        }
        return seconds;
    }

    private int failedReads() {
        return broker.tap().failedReads() + broker.tap().failedProbes();
    }

    private static void print(String name, String figure, double value) {
        System.out.println(RESULT + name + "\t" + figure + "\t" + value);
    }
}
