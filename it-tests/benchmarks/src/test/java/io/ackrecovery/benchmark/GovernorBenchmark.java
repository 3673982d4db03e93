package io.ackrecovery.benchmark;

import io.ackrecovery.supervisor.cluster.OutageFigures;
import io.ackrecovery.supervisor.cluster.WireFigures;
import java.io.IOException;
import java.time.Duration;

/** Simulates brokers that start during an outage, with and without a governor. Uses the real accounting of leases. */
final class GovernorBenchmark {

    private GovernorBenchmark() {}

    static void run(Options options) throws IOException {
        int brokers = options.number("--brokers", 1_000);
        int stores = options.number("--stores", 1_000);
        Duration outage = Duration.ofMinutes(options.number("--minutes", 15));
        int attempts = options.number("--attempts", 4 * brokers);
        int starts = options.number("--starts", 1_000);
        Findings findings = new Findings(options);
        String cluster = "%,d brokers with %,d logs each".formatted(brokers, stores);
        findings.add(
                cluster + ", without a governor", OutageFigures.of(brokers, stores, outage, attempts, starts, false));
        findings.add(cluster + ", with a governor", OutageFigures.of(brokers, stores, outage, attempts, starts, true));
        findings.add("messages", WireFigures.of(200_000));
        findings.write();
    }
}
