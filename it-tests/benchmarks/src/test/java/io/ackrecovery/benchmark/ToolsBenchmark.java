package io.ackrecovery.benchmark;

import com.google.common.base.Stopwatch;
import com.google.common.collect.ImmutableMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Times the commands and routes. Each scale has a new process with a {@link ToolCluster}, and with {@code --earlier} a
 * second one. The sides take turns after each group of cases.
 */
final class ToolsBenchmark implements Sides.Workload {

    /** Writes its data, and times its cases. */
    private interface Group {
        void run(ToolCluster cluster, ToolData data, ToolTimer timer) throws Exception;
    }

    /** In this order, because a search or an audit also reads what earlier groups have written. */
    private static final Map<String, Group> GROUPS = ImmutableMap.<String, Group>builder()
            .put("topics", TransactionCases::topics)
            .put("brokers", BrokerCases::run)
            .put("hanging", TransactionCases::hanging)
            .put("overdue", AuditCases::overdue)
            .put("partitions", AuditCases::partitions)
            .put("ledgers", AuditCases::ledgers)
            .put("doubts", TransactionCases::doubts)
            .put("ends", EndCases::run)
            .put("stopped", RecoveryCases::stopped)
            .put("preview", RecoveryCases::preview)
            .put("repair", RecoveryCases::repair)
            .put("local", LocalCases::run)
            .build();

    private final ToolCluster cluster;
    private final ToolData data;
    private final Options options;

    ToolsBenchmark(ToolCluster cluster, Options options) {
        this.cluster = cluster;
        this.options = options;
        data = new ToolData(cluster);
    }

    @Override
    public Map<String, Double> run(List<String> command) throws Exception {
        ToolTimer timer = new ToolTimer(cluster, options, command.get(0));
        Objects.requireNonNull(GROUPS.get(command.get(0))).run(cluster, data, timer);
        return timer.figures();
    }

    static void run(Options options) throws Exception {
        List<String> selected = options.list("--case", String.join(",", GROUPS.keySet()));
        List<String> groups = selected.stream().map(name -> name.split("/")[0]).toList();
        if (!GROUPS.keySet().containsAll(groups)) {
            throw new IllegalArgumentException("--case takes GROUP or GROUP/CASE; the groups are " + GROUPS.keySet());
        }
        ToolResults results = new ToolResults(new Findings(options));
        List<String> sides = options.hasEarlier() ? Sides.inOrder(0) : List.of("ours");
        for (String scale : options.list("--scales", "1,10")) {
            List<String> words = new ArrayList<>(options.words());
            words.addAll(List.of("--scale", scale));
            try (Sides processes = new Sides(new Options(words), sides)) {
                for (String group :
                        GROUPS.keySet().stream().filter(groups::contains).toList()) {
                    for (String side : sides) {
                        processes.awaitCompilers();
                        Stopwatch since = Stopwatch.createStarted();
                        results.add(!side.equals("ours"), scale, processes.ask(side, group));
                        System.err.printf(
                                "  %s took %d s with its set-up%n",
                                group, since.elapsed().toSeconds());
                    }
                }
            }
        }
        results.finish(selected);
    }
}
