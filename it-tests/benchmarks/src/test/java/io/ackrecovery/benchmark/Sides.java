package io.ackrecovery.benchmark;

import com.fasterxml.jackson.core.type.TypeReference;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.common.util.concurrent.Uninterruptibles;
import io.ackrecovery.it.support.BookieSettings;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.CountedLoads;
import io.ackrecovery.it.support.ProductionCluster;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * One process with the plug-in and one without, each with its own {@link ProductionCluster}. They take turns, so that
 * drift of the machine affects both alike. With {@code --control true} both are stock, and the ratios show the noise.
 * With {@code --earlier JAR}, the side "stock" has that plug-in.
 * Blocking.
 */
final class Sides implements AutoCloseable {

    private static final String RESULT = "result\t";
    private static final Duration SAMPLE = Duration.ofMillis(500);
    private static final int MAX_SAMPLES = 40;
    private static final ObjectMapper JSON = new ObjectMapper();

    /** Runs in the process of a side. */
    interface Workload {

        /** Returns figures by name. */
        Map<String, Double> run(List<String> command) throws Exception;
    }

    private final Map<String, Process> processes = new LinkedHashMap<>();
    private boolean awaitsCompilers;

    /** @param jvmOptions in addition to those of this process */
    Sides(Options options, String... jvmOptions) throws IOException {
        this(options, inOrder(0), jvmOptions);
    }

    /** With only some of the sides, which suits {@link #ask}. */
    Sides(Options options, List<String> sides, String... jvmOptions) throws IOException {
        boolean isControl = Boolean.parseBoolean(options.text("--control", "false"));
        for (String side : sides) {
            String provider = (side.equals("ours") && !isControl) || options.hasEarlier()
                    ? BrokerCluster.OURS
                    : BrokerCluster.STOCK;
            List<String> command = new ArrayList<>();
            command.add(ProcessHandle.current().info().command().orElse("java"));
            command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
            command.addAll(List.of(jvmOptions));
            command.addAll(List.of("-cp", options.classPath(side.equals("stock")), Benchmarks.class.getName()));
            command.addAll(List.of("side", "--side", side, "--provider", provider, "--benchmark"));
            command.addAll(options.words());
            processes.put(
                    side,
                    new ProcessBuilder(command)
                            .redirectError(ProcessBuilder.Redirect.INHERIT)
                            .start());
        }
    }

    /** The compilers work for many seconds after a long replay, and would take the cores of the next measurement. */
    Sides awaitingCompilers() {
        awaitsCompilers = true;
        return this;
    }

    /** Waits until both sides together use less than half a core. */
    void awaitCompilers() {
        for (int sample = 0; sample < MAX_SAMPLES; sample++) {
            Duration before = cpuTime();
            Uninterruptibles.sleepUninterruptibly(SAMPLE);
            if (cpuTime().minus(before).compareTo(SAMPLE.dividedBy(2)) < 0) {
                return;
            }
        }
    }

    private Duration cpuTime() {
        return processes.values().stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .reduce(Duration.ZERO, Duration::plus);
    }

    static List<String> inOrder(int round) {
        return round % 2 == 0 ? List.of("ours", "stock") : List.of("stock", "ours");
    }

    /** Runs the command on both sides at once, which suits only work that is not measured. */
    void prepare(String command) throws IOException {
        inOrder(0).forEach(side -> send(side, command));
        for (String side : inOrder(0)) {
            receive(side);
        }
    }

    Map<String, Double> ask(String side, String command) throws IOException {
        send(side, command);
        return receive(side);
    }

    /** Runs the command on one side after the other. The name of each figure gets its side as a prefix. */
    void measure(String command, int round, Samples samples) throws IOException {
        for (String side : inOrder(round)) {
            if (awaitsCompilers) {
                awaitCompilers();
            }
            Map<String, Double> figures = ask(side, command);
            System.err.println("  " + side + " " + command + ": " + figures);
            figures.forEach((figure, value) -> samples.add(side + " " + figure, value));
        }
    }

    Samples measure(String command, Rounds rounds) throws IOException {
        for (int round = 0; round < rounds.warmUps(); round++) {
            prepare(command);
        }
        Samples samples = new Samples();
        for (int round = 0; round < rounds.counted(); round++) {
            measure(command, round, samples);
        }
        return samples;
    }

    private void send(String side, String command) {
        new PrintWriter(processes.get(side).outputWriter(), true).println(command);
    }

    private Map<String, Double> receive(String side) throws IOException {
        BufferedReader out = processes.get(side).inputReader();
        for (String line = out.readLine(); line != null; line = out.readLine()) {
            if (line.startsWith(RESULT)) {
                return JSON.readValue(line.substring(RESULT.length()), new TypeReference<>() {});
            }
        }
        throw new IOException("the process of the side '" + side + "' has failed");
    }

    /** The main loop of a side. Ends with its input. */
    static void serve(Options options) throws Exception {
        String benchmark = options.text("--benchmark", "");
        if (benchmark.equals("tools")) {
            try (ToolCluster cluster = new ToolCluster(options)) {
                answer(new ToolsBenchmark(cluster, options));
            }
            return;
        }
        if (benchmark.equals(RoundTripsBenchmark.NAME)) {
            try (CountedLoads loads = new CountedLoads(options.text("--provider", ""), options::configure)) {
                answer(new RoundTripsBenchmark(loads, options));
            }
            return;
        }
        try (ProductionCluster cluster =
                List.of(ServerTakeover.NAME, SlowSmallTakeover.NAME).contains(benchmark)
                        ? ServerTakeover.newCluster(options)
                        : new ProductionCluster(
                                options.text("--provider", ""), options::configure, BookieSettings.ofPulsar())) {
            Workload workload = switch (benchmark) {
                case ServerTakeover.NAME -> new ServerTakeover(cluster, options);
                case SlowSmallTakeover.NAME -> new SlowSmallTakeover(cluster, options);
                case SlowPeersTakeover.NAME -> new SlowPeersTakeover(cluster, options);
                case "steady" -> new SteadyBenchmark(cluster, options);
                case "long-replay" -> new LongReplayBenchmark(cluster, options);
                case "takeover" -> new TakeoverBenchmark(cluster, options);
                default -> new ServiceBenchmark(cluster, options);
            };
            answer(workload);
        }
    }

    private static void answer(Workload workload) throws Exception {
        BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String command = in.readLine(); command != null; command = in.readLine()) {
            System.out.println(RESULT + JSON.writeValueAsString(workload.run(List.of(command.split(" ")))));
        }
    }

    @Override
    public void close() throws IOException {
        for (Process process : processes.values()) {
            process.getOutputStream().close();
        }
        for (Process process : processes.values()) {
            process.onExit()
                    .completeOnTimeout(process, 1, TimeUnit.MINUTES)
                    .join()
                    .destroyForcibly();
        }
    }
}
