package io.ackrecovery.benchmark;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.base.Stopwatch;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.ProductionCluster;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufAllocatorMetricProvider;
import io.netty.buffer.PooledByteBufAllocator;
import io.prometheus.client.CollectorRegistry;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.broker.PulsarService;
import org.apache.pulsar.broker.ServiceConfiguration;
import org.apache.pulsar.broker.service.Topic;
import org.apache.pulsar.common.allocator.PulsarByteBufAllocator;

/** A broker alone in its process, which reports what it uses. Blocking. */
final class MeasuredBroker implements AutoCloseable {
    static final double MIB = 1 << 20;
    static final String REPLAY_THREADS = "numTransactionReplayThreadPoolSize";

    private static final String RESULT = "result\t";
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final long MIN_SAMPLE_NANOS = TimeUnit.SECONDS.toNanos(1);

    record Addresses(String service, String web) {}

    /** @param seconds until all topics are ready, without the pauses in which the live heap was sampled */
    record Load(double seconds, long peakBytes, long peakPinnedBytes) {}

    /** @param requests to the metadata store since the start */
    record Use(Histogram heap, long pinnedBytes, int threads, double requests) {

        Map<String, Double> figuresSince(Use before) {
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("retained heap MiB", heap.bytes() / MIB);
            figures.put("heap growth MiB", (heap.bytes() - before.heap.bytes()) / MIB);
            figures.put("pinned MiB", pinnedBytes / MIB);
            figures.put("pinned growth MiB", (pinnedBytes - before.pinnedBytes) / MIB);
            figures.put("threads", (double) threads);
            figures.put("metadata requests", requests - before.requests);
            return figures;
        }
    }

    final Addresses addresses;
    private final Process process;

    /** @param settings lines of {@code broker.conf} */
    MeasuredBroker(ProductionCluster cluster, String side, List<String> jvm, List<String> settings, Options options)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(ProcessHandle.current().info().command().orElse("java"));
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(jvm);
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-cp", options.classPath(side.equals("earlier"))));
        command.addAll(List.of(Benchmarks.class.getName(), "footprint-child", "--side", side));
        command.addAll(List.of("--metadata", cluster.metadataUrl()));
        command.addAll(List.of("--set", String.join(",", settings) + "," + options.text("--set", "")));
        process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        addresses = receive(Addresses.class);
    }

    Use use() throws IOException {
        return ask("use", Use.class);
    }

    /**
     * Loads the topics with this name and a number together.
     *
     * @param sick how many of them the load does not wait for; see {@link #isSick}
     */
    Load load(String name, int topics, int sick) throws IOException {
        return ask("load " + name + " " + topics + " " + sick, Load.class);
    }

    /** Spreads the sick topics evenly, beginning with the first. */
    static boolean isSick(int number, int topics, int sick) {
        return number * sick % topics < sick;
    }

    private <T> T ask(String command, Class<T> answer) throws IOException {
        new PrintWriter(process.outputWriter(), true).println(command);
        return receive(answer);
    }

    private <T> T receive(Class<T> answer) throws IOException {
        BufferedReader out = process.inputReader();
        String last = "";
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.startsWith(RESULT)) {
                return JSON.readValue(line.substring(RESULT.length()), answer);
            }
            last = line;
        }
        throw new IOException("the broker process has ended: " + last);
    }

    @Override
    public void close() throws IOException {
        process.getOutputStream().close();
        process.onExit().completeOnTimeout(process, 2, TimeUnit.MINUTES).join().destroyForcibly();
    }

    /** The main loop of the process. Ends with its input. */
    static void serve(Options options) throws Exception {
        boolean isOurs = !options.text("--side", "").equals("stock");
        String metadata = options.text("--metadata", "");
        ServiceConfiguration conf =
                BrokerCluster.configuration(metadata, isOurs ? BrokerCluster.OURS : BrokerCluster.STOCK);
        ProductionCluster.configure(conf, metadata);
        conf.setTransactionPendingAckBatchedWriteEnabled(true);
        if (isOurs) {
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("additionalServletDirectory", "broker-plugin/target");
        }
        options.configure(conf);
        Optional.ofNullable(conf.getProperties().getProperty(REPLAY_THREADS))
                .map(Integer::valueOf)
                .ifPresent(conf::setNumTransactionReplayThreadPoolSize);
        try (PulsarService broker = new PulsarService(conf)) {
            broker.start();
            ColdStartBenchmark.acquireNamespace(broker);
            reply(new Addresses(broker.getBrokerServiceUrl(), broker.getWebServiceAddress()));
            BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                reply(execute(broker, line.split(" ", -1)));
            }
        }
    }

    private static void reply(Object answer) throws IOException {
        System.out.println(RESULT + JSON.writeValueAsString(answer));
    }

    private static Object execute(PulsarService broker, String[] command) throws Exception {
        if (command[0].equals("use")) {
            return new Use(
                    Histogram.take(),
                    pinnedBytes(),
                    ManagementFactory.getThreadMXBean().getThreadCount(),
                    metadataRequests());
        }
        return measureLoad(broker, command[1], Integer.parseInt(command[2]), Integer.parseInt(command[3]));
    }

    private static Load measureLoad(PulsarService broker, String name, int topics, int sick) throws Exception {
        Stopwatch running = Stopwatch.createStarted();
        List<CompletableFuture<Void>> healthy = new ArrayList<>();
        for (int number = 0; number < topics; number++) {
            CompletableFuture<Void> ready = ready(broker, ColdStartBenchmark.topic(name, number));
            if (!isSick(number, topics, sick)) {
                healthy.add(ready);
            }
        }
        CompletableFuture<Void> loading = CompletableFuture.allOf(healthy.toArray(CompletableFuture<?>[]::new))
                .orTimeout(1, TimeUnit.HOURS);
        long peak = 0;
        long peakPinned = 0;
        while (true) {
            long interval = Math.max(MIN_SAMPLE_NANOS, running.elapsed(TimeUnit.NANOSECONDS) / 2);
            boolean isReady = loading.thenApply(all -> true)
                    .completeOnTimeout(false, interval, TimeUnit.NANOSECONDS)
                    .get();
            running.stop();
            peakPinned = Math.max(peakPinned, pinnedBytes());
            Histogram heap = Histogram.take();
            peak = Math.max(peak, heap.bytes());
            if (isReady) {
                return new Load(running.elapsed(TimeUnit.NANOSECONDS) / 1e9, peak, peakPinned);
            }
            running.start();
        }
    }

    private static CompletableFuture<Void> ready(PulsarService broker, String topic) {
        return ColdStartBenchmark.load(broker, topic)
                .thenCompose(subscriptions -> loaded(broker, topic).checkIfTransactionBufferRecoverCompletely());
    }

    private static Topic loaded(PulsarService broker, String topic) {
        return broker.getBrokerService().getTopicReference(topic).orElseThrow();
    }

    /** An allocator other than Netty's pooled one reports only what it has reserved. */
    private static long pinnedBytes() {
        ByteBuf sample = PulsarByteBufAllocator.DEFAULT.directBuffer(1);
        ByteBufAllocator allocator = sample.alloc();
        sample.release();
        return allocator instanceof PooledByteBufAllocator pool
                ? pool.pinnedDirectMemory()
                : ((ByteBufAllocatorMetricProvider) allocator).metric().usedDirectMemory();
    }

    /** ZooKeeper sees only the batches in which Pulsar sends them. */
    private static double metadataRequests() {
        return Collections.list(CollectorRegistry.defaultRegistry.filteredMetricFamilySamples(
                        Set.of("pulsar_batch_metadata_store_batch_size_sum")))
                .stream()
                .flatMap(family -> family.samples.stream())
                .map(sample -> sample.value)
                .reduce(Double::sum)
                .orElseThrow();
    }
}
