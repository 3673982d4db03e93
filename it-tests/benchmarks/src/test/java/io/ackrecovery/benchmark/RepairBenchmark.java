package io.ackrecovery.benchmark;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.LocalZooKeeper;
import io.ackrecovery.it.support.RepairResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.log.embedded.EmbeddedBookKeeper;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Compares the preview of a repair, after two of four bookies are gone, with the audit of the same logs before that.
 * The logs are those of {@link AuditBenchmark}.
 */
final class RepairBenchmark {

    private static final int ROUNDS = 3;

    private RepairBenchmark() {}

    static void run(Options options) throws Exception {
        Findings findings = new Findings(options);
        System.setProperty("zookeeper.forceSync", "no");
        for (String logs : options.list("--logs", "100,1000")) {
            try (LocalZooKeeper zooKeeper = new LocalZooKeeper();
                    EmbeddedBookKeeper bookKeeper = EmbeddedBookKeeper.builder()
                            .bookies(4)
                            .metadataUrl(zooKeeper.url("/repair"))
                            .start()) {
                findings.add(
                        "preview of " + logs + " logs",
                        measure(bookKeeper, zooKeeper.url("/repair"), Integer.parseInt(logs)));
            }
        }
        findings.write();
    }

    private static Map<String, Double> measure(EmbeddedBookKeeper bookKeeper, String metadata, int logs)
            throws Exception {
        double audit = AuditBenchmark.writeAndAudit(bookKeeper, metadata, logs);
        try (RunningBroker broker = BrokerCluster.runOn(metadata, conf -> {
            BrokerCluster.serveApi(conf);
            conf.getProperties().setProperty("additionalServletDirectory", "broker-plugin/target");
        })) {
            bookKeeper.stopBookie(0);
            bookKeeper.stopBookie(1);
            Rounds.Side preview = () -> {
                long start = System.nanoTime();
                JsonNode report = new RepairResource(broker, "bookie-0,bookie-1", "t/n").preview();
                assertThat(report.get("logs").asInt()).isEqualTo(logs);
                assertThat(report.get("losses")).isNotEmpty();
                return (System.nanoTime() - start) / 1e9;
            };
            double slowest = 0;
            for (int round = 0; round < ROUNDS; round++) {
                slowest = Math.max(slowest, preview.run());
            }
            Map<String, Double> figures = new LinkedHashMap<>();
            figures.put("slowest s", slowest);
            figures.put("audit s", audit);
            figures.put("of the audit's time", slowest / audit);
            figures.put("more live heap MiB", LiveHeap.whileRunning(preview));
            return figures;
        }
    }
}
