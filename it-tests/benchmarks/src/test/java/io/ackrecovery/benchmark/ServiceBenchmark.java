package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BookKeeperTap;
import io.ackrecovery.it.support.ManySubscriptions;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.RunningBroker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.PulsarClient;
import org.apache.pulsar.client.api.PulsarClientException;

/** How long consumers wait because of a faulty bookie, on each of two {@link Sides}. */
final class ServiceBenchmark implements Sides.Workload {

    private static final int LIMIT_MINUTES = 10;
    private static final int GIVE_UP_SECONDS = 30;
    private static final List<Integer> COPIES = List.of(0, 1);

    /** Between the outages of the two sides, so that the first has ended before the second is due. */
    private static final Duration STAGGER = Duration.ofSeconds(15);

    private final ProductionCluster cluster;
    private final PulsarClient client;
    private final Options options;
    private final List<Topic> topics = new ArrayList<>();
    private List<Waiting> waiting = List.of();
    private long outageBegan;
    private int names;

    private record Topic(RunningBroker owner, String name, int subscriptions, ManySubscriptions logs) {}

    /** @param served completes with the time when the last consumer has subscribed */
    private record Waiting(
            Topic topic,
            int failedReads,
            int failedProbes,
            List<CompletableFuture<Consumer<byte[]>>> consumers,
            CompletableFuture<Long> served) {

        double secondsSince(long began) throws Exception {
            // A bookie can respond before its start has returned.
            return Math.max(0, served.get(LIMIT_MINUTES, TimeUnit.MINUTES) - began) / 1e9;
        }

        void close() throws Exception {
            for (CompletableFuture<Consumer<byte[]>> consumer : consumers) {
                consumer.get(LIMIT_MINUTES, TimeUnit.MINUTES).close();
            }
        }
    }

    ServiceBenchmark(ProductionCluster cluster, Options options) throws PulsarClientException {
        this.cluster = cluster;
        this.options = options;
        client = PulsarClient.builder()
                .serviceUrl(cluster.serviceUrl())
                .operationTimeout(LIMIT_MINUTES, TimeUnit.MINUTES)
                .maxBackoffInterval(200, TimeUnit.MILLISECONDS)
                .build();
    }

    /** From the return of one copy after an outage of both. Each number of logs has its own broker. */
    static void compareReturns(Options options) throws Exception {
        Findings findings = new Findings(options);
        try (Sides sides = new Sides(options)) {
            sides.prepare("write");
            for (String fault : options.list("--faults", "stop,cut")) {
                Samples samples = new Samples();
                for (int round = 0; round < options.number("--rounds", 3); round++) {
                    sides.prepare("unload");
                    sides.ask(Sides.inOrder(round).get(0), "fail " + fault);
                    Pause.of(STAGGER);
                    sides.ask(Sides.inOrder(round).get(1), "fail " + fault);
                    sides.measure("return", round, samples);
                }
                findings.add(fault, samples.medians());
            }
        }
        findings.write();
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        switch (command.get(0)) {
            case "write" -> topics.addAll(cluster.writeOn(COPIES, this::writeMirrored));
            case "unload" -> unload();
            case "fail" -> beginOutage(Fault.valueOf(command.get(1).toUpperCase(Locale.ROOT)));
            case "return" -> {
                return endOutage();
            }
            default -> throw new IllegalArgumentException("unknown command " + command);
        }
        return Map.of();
    }

    private List<Topic> writeMirrored() throws Exception {
        List<Topic> written = new ArrayList<>();
        Iterator<RunningBroker> brokers = cluster.brokers().iterator();
        for (String logs : options.list("--logs", "1,3,200")) {
            RunningBroker owner = brokers.hasNext() ? brokers.next() : cluster.addBroker();
            written.add(write(owner, Quorums.MIRRORED, Integer.parseInt(logs), options.number("--entries", 20)));
        }
        for (int copy : COPIES) {
            cluster.storage().bookies().get(copy).getBookie().getLedgerStorage().flush();
        }
        return written;
    }

    private void beginOutage(Fault fault) {
        cluster.inject(fault, COPIES);
        outageBegan = System.nanoTime();
        System.err.println("  an outage begins");
        waiting = topics.stream().map(this::subscribe).toList();
    }

    private Map<String, Double> endOutage() throws Exception {
        Duration left = Duration.ofSeconds(options.number("--outage", 130)).minusNanos(System.nanoTime() - outageBegan);
        Pause.of(left.isNegative() ? Duration.ZERO : left);
        if (waiting.stream().flatMap(topic -> topic.consumers().stream()).anyMatch(CompletableFuture::isDone)) {
            throw new IllegalStateException("a consumer has not waited for the end of the outage");
        }
        Map<String, Double> figures = new TreeMap<>();
        for (Waiting before : waiting) {
            BookKeeperTap tap = before.topic().owner().tap();
            String logs = before.topic().subscriptions() + " logs ";
            figures.put(logs + "failed reads", (double) tap.failedReads() - before.failedReads());
            figures.put(logs + "failed probes", (double) tap.failedProbes() - before.failedProbes());
        }
        cluster.heal(COPIES.get(0));
        long returned = System.nanoTime();
        for (Waiting consumers : waiting) {
            String logs = consumers.topic().subscriptions() + " logs ";
            try {
                consumers.served().get(GIVE_UP_SECONDS, TimeUnit.SECONDS);
                figures.put(logs + "s", consumers.secondsSince(returned));
            } catch (TimeoutException stuck) {
                // Its replay threads are lost, so the broker takes no part in later rounds.
                figures.put(logs + "not served", (double) consumers.consumers().stream()
                        .filter(consumer -> !consumer.isDone())
                        .count());
                topics.remove(consumers.topic());
            }
        }
        return figures;
    }

    private void unload() throws Exception {
        cluster.heal();
        // The outage also takes the schema of the snapshots. A neighbour keeps their reader and writer connected.
        for (Topic topic : topics) {
            client.newConsumer()
                    .topic(topic.name() + "Neighbour" + names++)
                    .subscriptionName("sub")
                    .subscribe()
                    .close();
        }
        for (Waiting consumers : waiting) {
            if (topics.contains(consumers.topic())) {
                consumers.close();
                consumers.topic().logs().unload();
            }
        }
    }

    /** Also loads the logs once, to warm up. */
    private Topic write(RunningBroker owner, Quorums quorums, int subscriptions, int entries) throws Exception {
        String name = cluster.createNamespace(owner, "service-" + names++, quorums) + "topic";
        Topic topic = new Topic(owner, name, subscriptions, new ManySubscriptions(owner, name, subscriptions, entries));
        topic.logs().unload();
        subscribe(topic).close();
        topic.logs().unload();
        return topic;
    }

    private Waiting subscribe(Topic topic) {
        int failedReads = topic.owner().tap().failedReads();
        int failedProbes = topic.owner().tap().failedProbes();
        List<CompletableFuture<Consumer<byte[]>>> consumers = IntStream.range(0, topic.subscriptions())
                .mapToObj(i -> client.newConsumer()
                        .topic(topic.name())
                        .subscriptionName("sub-" + i)
                        .subscribeAsync())
                .toList();
        CompletableFuture<Long> served = CompletableFuture.allOf(consumers.toArray(CompletableFuture<?>[]::new))
                .thenApply(all -> System.nanoTime());
        return new Waiting(topic, failedReads, failedProbes, consumers, served);
    }
}
