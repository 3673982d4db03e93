package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.BookieLoad;
import io.ackrecovery.it.support.OtherReads;
import io.ackrecovery.it.support.ProductionCluster;
import io.ackrecovery.it.support.ProductionCluster.Fault;
import io.ackrecovery.it.support.ProductionCluster.Quorums;
import io.ackrecovery.it.support.Takeover;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Brokers load many healthy logs at once while a neighbour reads other ledgers, on each of two {@link Sides}. */
final class TakeoverBenchmark implements Sides.Workload {
    private static final List<String> CASES = List.of(
            "small",
            "large",
            "long",
            "hanging",
            "busy-small",
            "busy-large",
            ServerTakeover.NAME,
            SlowSmallTakeover.NAME,
            SlowPeersTakeover.NAME);
    private static final List<String> WITH_OWN_SIDES =
            List.of(ServerTakeover.NAME, SlowSmallTakeover.NAME, SlowPeersTakeover.NAME);
    private static final List<String> COUNTS = List.of("failed others", "refused", "quarantines");
    private static final int SUBSCRIPTIONS = 10;
    private static final int RECORDS = 400;
    private static final int SHORT_LOADS = 3;
    private static final int LONG_LOGS = 10;
    private static final int LONG_RECORDS = 10_000;
    private static final int LARGE_TOPICS = 100;
    private static final int LARGE_ENTRIES = 30;
    private static final int LARGE_BYTES = 128_000;
    private static final int HANGING_BOOKIE = 0;
    private static final List<Integer> BUSY_BOOKIES = List.of(0, 1);
    private static final int BUSY_LOGS = 32;
    private static final int BUSY_TOPICS = 8;
    private static final int BUSY_ENTRIES = 200;

    private final ProductionCluster cluster;
    private final Options options;
    private OtherReads neighbour;
    private boolean isBusy;
    private Takeover takeover;
    private Meter meter;

    TakeoverBenchmark(ProductionCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
    }

    static void compare(Options options) throws Exception {
        List<String> cases = options.list("--case", String.join(",", CASES));
        if (!CASES.containsAll(cases)) {
            throw new IllegalArgumentException("--case must be some of " + CASES + ", not " + cases);
        }
        Findings findings = new Findings(options);
        List<String> usual =
                cases.stream().filter(name -> !WITH_OWN_SIDES.contains(name)).toList();
        if (!usual.isEmpty()) {
            compare(usual, options, findings);
        }
        if (cases.contains(ServerTakeover.NAME)) {
            ServerTakeover.compare(options, findings);
        }
        if (cases.contains(SlowSmallTakeover.NAME)) {
            SlowSmallTakeover.compare(options, findings);
        }
        if (cases.contains(SlowPeersTakeover.NAME)) {
            SlowPeersTakeover.compare(options, findings);
        }
        findings.write();
    }

    private static void compare(List<String> cases, Options options, Findings findings) throws IOException {
        try (Sides sides = new Sides(options).awaitingCompilers()) {
            for (String name : cases) {
                for (String brokers : options.list("--brokers", "1,2")) {
                    sides.prepare("write " + name + " " + brokers);
                    for (int round = 0; round < options.number("--warm-ups", 2); round++) {
                        sides.prepare("healthy " + BookieLoad.UNLIMITED);
                    }
                    for (String rate : rates(name, options)) {
                        boolean hangs = name.equals("hanging");
                        // A stock broker avoids a bookie for a while after it has hung.
                        Rounds rounds = new Rounds(0, options.number("--rounds", hangs ? 1 : 3));
                        Samples samples = sides.measure((hangs ? "hanging " : "healthy ") + rate, rounds);
                        findings.add(name + " brokers=" + brokers + " rate=" + rate, compared(samples, hangs));
                    }
                }
            }
        }
    }

    private static List<String> rates(String name, Options options) {
        return isBusy(name)
                ? options.list("--busy-rates", "1500")
                : options.list("--rates", "2000,6000," + BookieLoad.UNLIMITED);
    }

    private static boolean isBusy(String name) {
        return name.startsWith("busy");
    }

    private static Map<String, Double> compared(Samples samples, boolean hangs) {
        for (String figure : hangs ? List.of("spared", "all") : List.of("half", "all", "slowest other", "broker CPU")) {
            samples.withRatio("ours/stock " + figure, "ours " + figure + " s", "stock " + figure + " s");
        }
        Map<String, Double> figures = samples.medians();
        // A median would hide a failure in one round.
        figures.replaceAll((name, median) ->
                COUNTS.stream().anyMatch(name::endsWith) ? samples.of(name).getSum() : median);
        return figures;
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        if (command.get(0).equals("write")) {
            isBusy = isBusy(command.get(1));
            Callable<Takeover> write = () -> write(command.get(1), Integer.parseInt(command.get(2)));
            takeover = isBusy ? cluster.writeOn(BUSY_BOOKIES, write) : write.call();
            cluster.flushBookies();
            return Map.of();
        }
        boolean hangs = command.get(0).equals("hanging");
        meter = new Meter(options);
        Samples loads = new Samples();
        int rate = Integer.parseInt(command.get(1));
        // The faster side must not get more loads, and so more compiled code, than the other.
        int least = hangs || isBusy || rate != BookieLoad.UNLIMITED ? 1 : SHORT_LOADS;
        for (int load = 0; load < least || (!hangs && meter.needsMore()); load++) {
            loadOnce(hangs, rate).forEach(loads::add);
        }
        Map<String, Double> figures = loads.medians();
        figures.replaceAll((name, median) ->
                COUNTS.contains(name) ? loads.of(name).getSum() : loads.of(name).getAverage());
        figures.putAll(meter.cpuSeconds());
        return figures;
    }

    private Map<String, Double> loadOnce(boolean hangs, int rate) throws Exception {
        cluster.loads().forEach(bookie -> bookie.reset(rate));
        Map<String, Double> figures =
                hangs ? withHangingBookie() : withNeighbour(isBusy && rate != BookieLoad.UNLIMITED);
        figures.put("reads per entry", takeover.readsPerEntry());
        figures.put("refused", (double)
                cluster.loads().stream().mapToInt(BookieLoad::refused).sum());
        figures.put("quarantines", (double) cluster.quarantines());
        cluster.loads().forEach(bookie -> bookie.reset(BookieLoad.UNLIMITED));
        takeover.unload();
        return figures;
    }

    private Takeover write(String name, int brokers) throws Exception {
        neighbour = new OtherReads(cluster.brokers().get(0).broker().getBookKeeperClient());
        Takeover written = new Takeover(cluster, name + brokers, brokers, Quorums.MIRRORED);
        switch (name) {
            case "large" ->
                written.withMessages(
                        options.number("--logs", LARGE_TOPICS),
                        options.number("--entries", LARGE_ENTRIES),
                        LARGE_BYTES);
            case "busy-large" -> written.withMessages(BUSY_TOPICS, BUSY_ENTRIES, LARGE_BYTES);
            case "busy-small" -> written.withClientLogs(BUSY_LOGS, RECORDS);
            default -> written.withSubscriptions(options.number("--logs", 300) / SUBSCRIPTIONS, SUBSCRIPTIONS, RECORDS);
        }
        if (name.equals("long")) {
            written.withSubscriptions(LONG_LOGS, 1, LONG_RECORDS);
        }
        written.unload();
        return written;
    }

    private Map<String, Double> withNeighbour(boolean hasBacklogs) throws Exception {
        OtherReads.Seen<List<Double>> seen =
                neighbour.during(() -> hasBacklogs ? neighbour.withBacklogs(this::load) : load());
        List<Double> seconds = seen.result().stream().sorted().toList();
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("first s", seconds.get(0));
        figures.put("half s", seconds.get(seconds.size() / 2));
        figures.put("all s", seconds.get(seconds.size() - 1));
        figures.put("slowest other s", seen.slowestSeconds());
        figures.put("failed others", (double) seen.failed());
        return figures;
    }

    /** A log is spared if none of its entries is on the hanging bookie. */
    private Map<String, Double> withHangingBookie() throws Exception {
        List<Boolean> spared = new ArrayList<>();
        for (Takeover.Log log : takeover.logs()) {
            spared.add(!cluster.bookiesOf(log.ledgers().iterator().next()).contains(HANGING_BOOKIE));
        }
        cluster.inject(Fault.HANG, List.of(HANGING_BOOKIE));
        List<Double> seconds = load();
        cluster.heal();
        Map<String, Double> figures = new LinkedHashMap<>();
        for (int log = 0; log < seconds.size(); log++) {
            figures.merge("spared s", spared.get(log) ? seconds.get(log) : 0, Math::max);
            figures.merge("all s", seconds.get(log), Math::max);
        }
        return figures;
    }

    /** A log that is not loaded after {@code --seconds} counts as loaded then. */
    private List<Double> load() throws Exception {
        int limit = options.number("--seconds", 600);
        return meter.measure(() -> {
            List<CompletableFuture<Double>> loading = takeover.load();
            loading.forEach(log -> log.completeOnTimeout((double) limit, limit, TimeUnit.SECONDS));
            return loading.stream().map(CompletableFuture::join).toList();
        });
    }
}
