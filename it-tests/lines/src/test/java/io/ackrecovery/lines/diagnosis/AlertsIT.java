package io.ackrecovery.lines.diagnosis;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.OperatorShell;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.it.support.TransactionClient;
import io.ackrecovery.lines.fixtures.DiagnosisResource;
import io.ackrecovery.lines.fixtures.SnapshotNamespace;
import java.math.BigDecimal;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates the shipped alert rules on what a broker exports before and after each event of an incident. */
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@Tag("version")
class AlertsIT {

    private static final String TOPIC = "persistent://public/default/payments";
    private static final String READ_ERRORS = "pulsar_ml_ReadEntriesErrors";
    private static final Pattern SAMPLE = Pattern.compile(
            "(?m)^(ack_recovery_\\w+|" + READ_ERRORS + "|pulsar_broker_topics_count)(?:\\{(.*?),?})? (\\S+)");

    @TempDir
    private Path folder;

    private RunningBroker broker;
    private Map<String, Double> earlier = Map.of();

    @Test
    void eachEventRaisesOneAlert() throws Exception {
        assumeTrue(
                Stream.of(System.getenv("PATH").split(":"))
                        .anyMatch(each -> Files.isExecutable(Path.of(each, "promtool"))),
                "promtool is not installed");
        try (BrokerCluster cluster = BrokerCluster.withoutGarbageCollection(1)) {
            try (RunningBroker first = start(cluster, BrokerCluster.OURS)) {
                broker.client().subscribe(TOPIC).close();
                for (int message = 0; message < 13; message++) {
                    Transaction transaction = broker.client().begin();
                    broker.client().produce(TOPIC, transaction, message, 1);
                    TransactionClient.commit(transaction);
                }
                SnapshotNamespace.takeSnapshot(broker, TOPIC);
                List<Long> ledgers = first.ledgersOf(TOPIC);
                assertFiring();

                loadWithout(ledgers.get(2));
                Pause.until(() -> sum("missing_ledger") == 1);
                assertFiring("AckRecoveryDataLost critical");

                loadWithout(ledgers.get(0));
                try (Consumer<Integer> consumer = broker.client().subscribe(TOPIC)) {
                    Pause.until(() -> sum(READ_ERRORS) > 0);
                    assertFiring("AckRecoveryConsumersCannotRead critical");

                    new OperatorShell(folder, broker.broker().getWebServiceAddress())
                            .paste("pulsar-admin ack-recovery skip --yes --topic " + TOPIC);
                    assertThat(TransactionClient.receive(consumer, 1).get(0).getValue())
                            .isEqualTo(5);
                }
                Pause.until(() -> sum(READ_ERRORS) == 0);
                assertFiring("AckRecoveryDataSkipped warning");
            }
            try (RunningBroker restarted = start(cluster, BrokerCluster.OURS)) {
                SnapshotNamespace.load(restarted, TOPIC);
                new DiagnosisResource(broker).ofTopic(TOPIC, "ledger_missing", "was sent between");
                assertThat(sum("ack_recovery_gaps_total")).isPositive();
                assertFiring();
            }
            try (RunningBroker stock = start(cluster, BrokerCluster.STOCK)) {
                stock.client().subscribe(TOPIC + "-other").close();
                assertFiring("AckRecoveryMissing critical");
            }
        }
    }

    private RunningBroker start(BrokerCluster cluster, String provider) throws Exception {
        broker = cluster.run(provider, conf -> {
            if (provider.equals(BrokerCluster.OURS)) {
                BrokerCluster.serveApi(conf);
            }
            BrokerCluster.keepMessages(conf);
            SnapshotNamespace.configure(conf);
            conf.setManagedLedgerCacheSizeMB(0);
            conf.setManagedLedgerStatsPeriodSeconds(1);
            conf.setDispatcherReadFailureBackoffInitialTimeInMs(100);
            conf.setDispatcherReadFailureBackoffMaxTimeInMs(200);
        });
        return broker;
    }

    private void loadWithout(long ledger) throws Exception {
        broker.unload(TOPIC);
        broker.broker().getBookKeeperClient().deleteLedger(ledger);
        SnapshotNamespace.load(broker, TOPIC);
    }

    private double sum(String part) throws Exception {
        return scrape().entrySet().stream()
                .filter(series -> series.getKey().contains(part))
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    private Map<String, Double> scrape() throws Exception {
        String text = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(broker.broker().getWebServiceAddress() + "/metrics/"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString())
                .body();
        Map<String, Double> samples = new HashMap<>(Map.of("up{instance=\"b\"}", 1.0));
        SAMPLE.matcher(text)
                .results()
                .forEach(sample -> samples.put(
                        sample.group(1) + "{instance=\"b\"," + Objects.toString(sample.group(2), "") + "}",
                        Double.valueOf(sample.group(3))));
        return samples;
    }

    /** The last scrape lasts for half an hour, and this one follows. Checks what fires from its 5th to its 17th minute. */
    private void assertFiring(String... alerts) throws Exception {
        Map<String, Double> now = scrape();
        List<Map<String, String>> series = Stream.concat(earlier.keySet().stream(), now.keySet().stream())
                .distinct()
                .map(name -> Map.of(
                        "series",
                        name,
                        "values",
                        values(earlier.get(name), 30, "_") + " " + values(now.get(name), 20, "stale _")))
                .toList();
        Map<String, Object> check = Map.of(
                "expr",
                "max by (alertname, severity) (last_over_time(ALERTS{alertstate=\"firing\"}[12m]))",
                "eval_time",
                "48m",
                "exp_samples",
                Stream.of(alerts)
                        .map(alert -> Map.of(
                                "labels",
                                "{alertname=\"%s\",severity=\"%s\"}".formatted((Object[]) alert.split(" ")),
                                "value",
                                1))
                        .toList());
        Path tests = folder.resolve("tests.json");
        new ObjectMapper()
                .writeValue(
                        tests.toFile(),
                        Map.of(
                                "rule_files",
                                List.of(Path.of("../../../docs/monitoring/alerts.yml")
                                        .toAbsolutePath()
                                        .toString()),
                                "tests",
                                List.of(Map.of(
                                        "interval",
                                        "1m",
                                        "input_series",
                                        series,
                                        "promql_expr_test",
                                        List.of(check)))));
        Process promtool = new ProcessBuilder("promtool", "test", "rules", tests.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(promtool.getInputStream().readAllBytes(), UTF_8);
        assertThat(promtool.waitFor()).as(output).isZero();
        earlier = now;
    }

    private static String values(Double value, int minutes, String ifAbsent) {
        return (value == null ? ifAbsent : BigDecimal.valueOf(value).toPlainString()) + "x" + minutes;
    }
}
