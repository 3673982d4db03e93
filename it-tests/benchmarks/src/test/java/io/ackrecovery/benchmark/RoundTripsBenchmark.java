package io.ackrecovery.benchmark;

import io.ackrecovery.it.support.CountedLoads;
import io.ackrecovery.it.support.CountedLoads.After;
import io.ackrecovery.it.support.CountedLoads.Load;
import io.ackrecovery.it.support.StorageRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Counts the round trips in a row and the requests of {@link CountedLoads}, on one of the {@link Sides} after the other. */
final class RoundTripsBenchmark implements Sides.Workload {
    static final String NAME = "round-trips";

    private static final String PLAIN = "plain";
    private static final List<String> CASES = List.of(PLAIN, "first-ack", "pending-ack", "buffer", "coordinator");
    private static final List<String> WITHOUT_RECORDS = List.of(PLAIN, "first-ack");

    /** Begins the name of a figure that counts one kind of request. */
    private static final String KIND = "kind ";

    private final CountedLoads loads;

    RoundTripsBenchmark(CountedLoads loads, Options options) {
        this.loads = loads;
        if (options.text("--caches", "warm").equals("cold")) {
            loads.clearCachesBeforeLoads();
        }
    }

    static void compare(Options options) throws IOException {
        String other = options.hasEarlier() ? "earlier" : "stock";
        List<String> sides = choice(options, "--sides", List.of(other, "ours"));
        List<String> commands = commands(options);
        choice(options, "--caches", List.of("warm", "cold"));
        Rounds rounds = new Rounds(options.number("--warm-ups", 1), options.number("--rounds", 3));
        boolean traces = Boolean.parseBoolean(options.text("--trace", "false"));
        Findings findings = new Findings(options);
        Map<String, Map<String, Double>> kinds = new LinkedHashMap<>();
        for (String side : sides) {
            String process = side.equals("ours") ? side : "stock";
            try (Sides running = new Sides(options, List.of(process))) {
                for (String command : commands) {
                    List<Map<String, Double>> counted = new ArrayList<>();
                    for (int round = -rounds.warmUps(); round < rounds.counted(); round++) {
                        Map<String, Double> figures = running.ask(
                                process, command + (traces && round == rounds.counted() - 1 ? " trace" : ""));
                        if (round >= 0) {
                            counted.add(figures);
                        }
                    }
                    kinds.put(side + " " + command, report(side + " " + command, counted, findings));
                }
            }
        }
        for (String command : commands) {
            if (command.startsWith(PLAIN) && sides.contains(other) && sides.contains("ours")) {
                int differences = printDifferences(kinds.get(other + " " + command), kinds.get("ours " + command));
                findings.add(
                        "ours against " + other + " " + command, Map.of("differing requests", (double) differences));
            }
        }
        findings.write();
    }

    private static List<String> commands(Options options) {
        List<String> commands = new ArrayList<>();
        for (String name : choice(options, "--case", CASES)) {
            for (String after : choice(options, "--after", List.of("unload", "crash"))) {
                for (String records :
                        WITHOUT_RECORDS.contains(name) ? List.of("0") : options.list("--records", "42,442")) {
                    commands.add(name + " " + after + " " + Integer.parseUnsignedInt(records));
                }
            }
        }
        return commands;
    }

    private static List<String> choice(Options options, String name, List<String> valid) {
        List<String> chosen = options.list(name, String.join(",", valid));
        if (!valid.containsAll(chosen)) {
            throw new IllegalArgumentException(name + " must be some of " + valid + ", not " + chosen);
        }
        return chosen;
    }

    /** Adds the medians to the findings, and returns those of each kind of request. */
    private static Map<String, Double> report(String name, List<Map<String, Double>> counted, Findings findings) {
        Map<String, Double> figures = new LinkedHashMap<>();
        Map<String, Double> kinds = new LinkedHashMap<>();
        Map<String, List<Double>> series = new LinkedHashMap<>();
        counted.stream().flatMap(round -> round.keySet().stream()).distinct().forEach(figure -> {
            List<Double> values = counted.stream()
                    .map(round -> round.getOrDefault(figure, 0.0))
                    .toList();
            double median = Rounds.median(
                    values.stream().mapToDouble(Double::doubleValue).toArray());
            if (figure.startsWith(KIND)) {
                kinds.put(figure.substring(KIND.length()), median);
            } else {
                figures.put(figure, median);
                series.put(figure + " in each load", values);
                if (Set.copyOf(values).size() > 1) {
                    System.err.println("  " + name + ": '" + figure + "' has varied: " + values);
                }
            }
        });
        findings.add(name, figures, series);
        return kinds;
    }

    private static int printDifferences(Map<String, Double> other, Map<String, Double> ours) {
        Set<String> kinds = new TreeSet<>(other.keySet());
        kinds.addAll(ours.keySet());
        int differences = 0;
        for (String kind : kinds) {
            int more = (int) (ours.getOrDefault(kind, 0.0) - other.getOrDefault(kind, 0.0));
            if (more != 0) {
                System.out.printf("  ours %+d %s%n", more, kind);
                differences += Math.abs(more);
            }
        }
        return differences;
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        After after = After.valueOf(command.get(1).toUpperCase(Locale.ROOT));
        int records = Integer.parseInt(command.get(2));
        Load load = switch (command.get(0)) {
            case PLAIN -> loads.ofPlainTopic(after);
            case "buffer" -> loads.ofBuffer(records, after);
            case "coordinator" -> loads.ofCoordinator(records, after);
            default -> loads.ofSubscription(records, after);
        };
        if (command.contains("trace")) {
            System.err.println(String.join(" ", command) + ", the log has the ledgers " + load.ledgers());
            System.err.print(load.trace());
        }
        return figuresOf(load);
    }

    private static Map<String, Double> figuresOf(Load load) {
        Map<String, Double> figures = new LinkedHashMap<>();
        figures.put("trips to service", (double) load.toService().size());
        if (!load.toWrite().isEmpty()) {
            figures.put(
                    "trips to write",
                    (double) load.toService().size() + load.toWrite().size());
        }
        if (!load.ledgers().isEmpty()) {
            figures.put("requests for log", (double) load.requestsForLog());
        }
        long forBookies =
                load.requests().stream().filter(StorageRequest::isForBookie).count();
        figures.put("bookie requests", (double) forBookies);
        figures.put("metadata requests", (double) load.requests().size() - forBookies);
        load.requests().forEach(request -> figures.merge(KIND + request.kind(), 1.0, Double::sum));
        return figures;
    }
}
