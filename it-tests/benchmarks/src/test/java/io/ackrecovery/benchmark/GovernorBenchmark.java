package io.ackrecovery.benchmark;

import io.ackrecovery.supervisor.cluster.OutageFigures;
import io.ackrecovery.supervisor.cluster.WireFigures;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Simulates brokers that start during an outage, with and without a governor. Uses the real accounting of leases. */
final class GovernorBenchmark {

    private GovernorBenchmark() {}

    static void run(Options options) throws IOException {
        int logs = options.number("--stores", 16);
        int entries = options.number("--entries", 400);
        Duration outage = Duration.ofMinutes(options.number("--minutes", 1));
        Findings findings = new Findings(options);
        for (String count : options.list("--brokers", "16,100,1000")) {
            int brokers = Integer.parseInt(count);
            // The default is the capacity of ClusterLoadBenchmark.
            double capacity = (double) brokers * options.number("--rate-per-broker", 375);
            for (boolean governed : List.of(false, true)) {
                findings.add(
                        brokers + " brokers, " + (governed ? "governor" : "none"),
                        OutageFigures.of(brokers, logs, entries, capacity, outage, governed));
            }
        }
        findings.add("messages", WireFigures.of(200_000));
        findings.write();
    }
}
