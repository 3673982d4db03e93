package io.ackrecovery.rules;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Evaluates the queries of the Grafana dashboard with promtool, on series that are scraped once a minute. */
@Timeout(value = 2, unit = TimeUnit.MINUTES)
class GrafanaTest {

    private static final String LOSSES = "Losses skipped (24 h)";
    private static final String FAILURES = "Failures per second by cause and verdict";
    private static final String DURATIONS = "Time to recover";

    private static final Map<String, String> PANELS_OF_ALERTS = Map.ofEntries(
            entry("AckRecoveryNotActive", "Not active"),
            entry("AckRecoveryMissing", "Without the plug-in"),
            entry("AckRecoveryConsumersCannotRead", "Failed reads of topics"),
            entry("AckRecoveryDataLost", "New losses (24 h)"),
            entry("AckRecoveryStopped", "Stopped"),
            entry("AckRecoveryOutage", "Outage"),
            entry("AckRecoveryDataSkipped", LOSSES),
            entry("AckRecoveryStuck", "Recoveries by phase"),
            entry("AckRecoveryUnforeseenFailure", FAILURES),
            entry("AckRecoverySlow", DURATIONS),
            entry("AckRecoveryLong", "Longest recovery in progress"),
            entry("AckRecoveryLogNotTrimmed", "Longest time without trimming"),
            entry("AckRecoveryHangingTransactions", "Hanging transactions"),
            entry("AckRecoveryTopicHeldBack", "Longest hold on a topic"),
            entry("AckRecoveryHangingNotKnown", "Hanging transactions"),
            entry("AckRecoveryHangingCheckStopped", "Oldest hanging transaction"),
            entry("AckRecoveryOutsideCluster", "Outside the cluster"),
            entry("AckRecoveryCertificateExpires", "Certificate valid for"));

    @TempDir
    private Path folder;

    @Test
    void eachQueryHasDataBetweenTwoScrapes() throws Exception {
        List<Object> checks = queries(Promtool.read("grafana-dashboard.json")).stream()
                .map(query -> expect("count((" + query + ") >= 0) > bool 0", "20m30s", 1))
                .toList();

        assertThat(checks).hasSizeGreaterThan(20);
        assertPasses(List.of(test(exposed("%1$s+%1$sx30"), checks)));
    }

    /** A broker replays its logs as it starts. These series do not exist before their first event. */
    @Test
    void failuresAndRecoveriesBeforeTheFirstScrapeAreShown() throws Exception {
        List<Object> checks = new ArrayList<>();
        for (String title : List.of(FAILURES, DURATIONS)) {
            for (String query : queries(panel(title))) {
                checks.add(expect("count((" + query + ") > 0)", "2m30s", 1));
                checks.add(expect("absent((" + query + ") > 0)", "20m30s", 1));
            }
        }

        assertPasses(List.of(test(exposed("%s+0x30"), checks)));
    }

    /** Takes the series from the tests of the alerts. A graph may show the cause in the 15 minutes before. */
    @Test
    void aPanelShowsEachAlertThatFires() throws Exception {
        List<Object> tests = new ArrayList<>();
        for (JsonNode scenario : Promtool.read("alerts.test.yml").get("tests")) {
            List<Object> checks = new ArrayList<>();
            for (JsonNode check : scenario.get("alert_rule_test")) {
                if (!check.get("exp_alerts").isEmpty()) {
                    JsonNode panel =
                            panel(PANELS_OF_ALERTS.get(check.get("alertname").asText()));
                    String form =
                            panel.get("type").asText().equals("stat") ? "(%s) > 0" : "max_over_time((%s)[15m:1m]) > 0";
                    String shown = queries(panel).stream().map(form::formatted).collect(Collectors.joining(" or "));
                    checks.add(expect(
                            "count(" + shown + ") > bool 0",
                            check.get("eval_time").asText(),
                            1));
                }
            }
            tests.add(test(scenario.get("input_series"), checks));
        }

        assertThat(PANELS_OF_ALERTS)
                .containsOnlyKeys(Promtool.read("alerts.yml").findValuesAsText("alert"));
        assertPasses(tests);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            none                             | 0+0x60                  | 0+0x60                | 1h  | 0
            two after the first scrape       | 0+0x20 1 2+0x40         | 0+0x60                | 1h  | 2
            before the first scrape          | 1+0x60                  | 0+0x60                | 1h  | 1
            before it and after it           | 1+0x20 3+0x40           | 0+0x60                | 1h  | 3
            with failed scrapes              | 1+0x20 stale _x8 1+0x30 | 0+0x20 stale _x8 0x30 | 1h  | 1
            again after a restart            | 1+0x29 1+0x30           | 0+0x29 1770+0x30      | 1h  | 2
            again in a late first load       | 1+0x29 stale _x4 1+0x30 | 0+0x29 1770+0x30      | 1h  | 2
            none after a restart             | 1+0x29 0+0x30           | 0+0x29 1770+0x30      | 1h  | 1
            in a pod that is gone            | 1+0x9 stale             | 0+0x9 stale           | 1h  | 1
            more than a day ago              | 1+0x1500                | 0+0x1500              | 25h | 0
            """)
    void eachSkipCountsOnce(String name, String gaps, String starts, String time, int skips) throws Exception {
        assertPasses(List.of(test(
                List.of(
                        series("ack_recovery_gaps_total{instance=\"b\"}", gaps),
                        series("process_start_time_seconds{instance=\"b\"}", starts)),
                List.of(expect(queries(panel(LOSSES)).get(0), time, skips)))));
    }

    /** @param values a format for the values of a series, which takes its value in the text of the metrics */
    private static List<Object> exposed(String values) {
        return MonitoringTest.exposed()
                .lines()
                .filter(line -> !line.startsWith("#"))
                .map(line -> {
                    String name = line.substring(0, line.lastIndexOf(' '));
                    String value = line.substring(line.lastIndexOf(' ') + 1);
                    return series(
                            name.contains("{") ? name.replace("{", "{instance=\"b\",") : name + "{instance=\"b\"}",
                            name.matches("\\w+_(total|bucket)\\b.*") ? values.formatted(value) : value + "+0x30");
                })
                .toList();
    }

    private static JsonNode panel(String title) throws IOException {
        return Promtool.read("grafana-dashboard.json").get("panels").findParents("title").stream()
                .filter(panel -> panel.get("title").asText().equals(title))
                .findFirst()
                .orElseThrow();
    }

    /** With all instances selected. */
    private static List<String> queries(JsonNode panels) {
        return panels.findValuesAsText("expr").stream()
                .map(query -> query.replace("$instance", ".*"))
                .toList();
    }

    private static Object series(String series, String values) {
        return Map.of("series", series, "values", values);
    }

    private static Object expect(String query, String time, int value) {
        return Map.of("expr", query, "eval_time", time, "exp_samples", List.of(Map.of("labels", "{}", "value", value)));
    }

    private static Object test(Object series, List<Object> checks) {
        return Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks);
    }

    private void assertPasses(List<Object> tests) throws Exception {
        Path file = folder.resolve("tests.json");
        new ObjectMapper().writeValue(file.toFile(), Map.of("tests", tests));
        Promtool.assertPasses(file);
    }
}
