package io.ackrecovery.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.admin.ActiveMetric;
import io.ackrecovery.admin.BuildInfo;
import io.ackrecovery.admin.PrometheusText;
import io.ackrecovery.admin.RecoveryMetrics;
import io.ackrecovery.admin.diagnose.HeldBackMetric;
import io.ackrecovery.admin.hanging.HangingMetrics;
import io.ackrecovery.admin.hanging.HangingReport;
import io.ackrecovery.admin.internal.CertificateMetric;
import io.ackrecovery.admin.internal.JoinedMetric;
import io.ackrecovery.admin.internal.LossMetric;
import io.ackrecovery.admin.internal.ReadMetrics;
import io.ackrecovery.supervisor.policy.Verdict;
import io.ackrecovery.supervisor.status.Gap;
import io.ackrecovery.supervisor.status.Outcome;
import io.ackrecovery.supervisor.status.Progress;
import io.ackrecovery.supervisor.status.RecoveryPhase;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks that the Grafana dashboard and the alerts use existing metrics, and that every alert has a runbook entry. */
class MonitoringTest {
    private static final Pattern METRIC = Pattern.compile("ack_recovery_\\w+(?=[{\\[,) ])");
    private static final Pattern LABEL = Pattern.compile("(\\w+)(?:=~|!~|!=|=)\"");
    private static final Pattern SAMPLE = Pattern.compile("(?m)^(ack_recovery_\\w+)");
    private static final Pattern SAMPLE_LABEL = Pattern.compile("(\\w+)=\"");

    /** Label that Prometheus adds. */
    private static final String INSTANCE = "instance";

    private final String exposed = exposed();

    @Test
    void theDashboardUsesExistingMetrics() throws IOException {
        List<String> queries =
                expressions(new ObjectMapper().readTree(Project.read("docs/monitoring/grafana-dashboard.json")));
        assertThat(queries).hasSizeGreaterThan(8).allSatisfy(this::assertMetricsAndLabelsExist);
    }

    @Test
    void theAlertsUseExistingMetrics() throws IOException {
        assertThat(expressions(alerts())).hasSizeGreaterThan(4).allSatisfy(this::assertMetricsAndLabelsExist);
    }

    @Test
    void everyAlertLinksToItsRunbookEntry() throws IOException {
        String runbook = Project.read("docs/operations.md");
        for (JsonNode rule : alerts().at("/groups/0/rules")) {
            String name = rule.get("alert").asText();
            assertThat(runbook).contains("\n### " + name + "\n");
            assertThat(rule.at("/annotations/runbook").asText()).isEqualTo("docs/operations.md#" + name.toLowerCase());
            assertThat(rule.at("/annotations/summary").asText()).isNotEmpty();
            assertThat(rule.at("/labels/severity").asText()).isIn("critical", "warning");
        }
    }

    @Test
    void everyAlertHasATestInWhichItFiresAndOneInWhichItDoesNot() throws IOException {
        JsonNode tests = Promtool.read("alerts.test.yml");
        for (String alert : alerts().findValuesAsText("alert")) {
            assertThat(tests.findParents("alertname"))
                    .filteredOn(test -> test.get("alertname").asText().equals(alert))
                    .extracting(test -> test.get("exp_alerts").isEmpty())
                    .as(alert)
                    .contains(true, false);
        }
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void theAlertsPassTheirTests() throws Exception {
        Promtool.assertPasses(Promtool.FOLDER.resolve("alerts.test.yml"));
    }

    /** Repeats those tests with the labels that a pod of Pulsar's Helm chart gets. */
    @Test
    @Timeout(value = 2, unit = TimeUnit.MINUTES)
    void eachAlertNamesThePodAndThePulsarCluster(@TempDir Path folder) throws Exception {
        String tests = Project.read("docs/monitoring/alerts.test.yml")
                .replaceAll(
                        "instance=\"(\\w)\"",
                        "$0,pod=\"broker-$1\",namespace=\"pulsar\",cluster=\"east\",job=\"broker\"")
                .replaceAll("instance: (\\w)", "$0, pod: broker-$1, namespace: pulsar, cluster: east")
                .replace("{severity: critical}", "{severity: critical, namespace: pulsar, cluster: east}")
                .replaceAll(
                        "(summary: \"(?:.* have stopped|.* same time|.* hang(?=;)|.* failing|Data was lost))",
                        "$1 in Pulsar cluster east")
                .replaceAll("(summary: \"(?:.* (?:on|of) )?)([ab])\\b", "$1broker-$2 in Pulsar cluster east");
        Files.copy(Promtool.FOLDER.resolve("alerts.yml"), folder.resolve("alerts.yml"));

        Promtool.assertPasses(Files.writeString(folder.resolve("tests.yml"), tests));
    }

    @Test
    void everyMetricIsOnTheDashboard() throws IOException {
        String dashboard = Project.read("docs/monitoring/grafana-dashboard.json");
        Set<String> families = SAMPLE.matcher(exposed)
                .results()
                .map(found -> found.group(1).replaceFirst("_(bucket|sum|count)$", ""))
                .collect(Collectors.toCollection(TreeSet::new));
        assertThat(families)
                .hasSize(23)
                .allSatisfy(family -> assertThat(dashboard).contains(family));
    }

    /** The file has the types and labels that {@link #exposed()} gave in release 3.0.0. */
    @Test
    void everyMetricOfTheLastReleaseStillExists() {
        List<String> today = new ArrayList<>();
        for (String line : exposed.lines().toList()) {
            today.add(line.replace("# TYPE ", ""));
            SAMPLE_LABEL
                    .matcher(line)
                    .results()
                    .forEach(label -> today.add(line.replaceAll("\\{.*", " ") + label.group(1)));
        }

        assertThat(Project.read("it-tests/integration/src/test/resources/released/metrics.txt")
                        .lines())
                .hasSizeGreaterThan(22)
                .isSubsetOf(today);
    }

    private void assertMetricsAndLabelsExist(String query) {
        Set<String> metrics = METRIC.matcher(query)
                .results()
                .map(found -> found.group())
                .filter(name -> !name.matches("ack_recovery_(kind|phase|verdict|outcome|version|commit|bookie|cause)"))
                .collect(Collectors.toSet());
        assertThat(metrics).isNotEmpty();
        assertThat(names(SAMPLE)).containsAll(metrics);
        Set<String> labels =
                LABEL.matcher(query).results().map(found -> found.group(1)).collect(Collectors.toSet());
        labels.remove(INSTANCE);
        assertThat(names(SAMPLE_LABEL)).containsAll(labels);
    }

    private Set<String> names(Pattern pattern) {
        return pattern.matcher(exposed).results().map(found -> found.group(1)).collect(Collectors.toSet());
    }

    private static JsonNode alerts() throws IOException {
        return Promtool.read("alerts.yml");
    }

    private static List<String> expressions(JsonNode document) {
        return document.findValues("expr").stream()
                .map(JsonNode::asText)
                .collect(Collectors.toCollection(ArrayList::new));
    }

    /** The Prometheus text after every kind of event was recorded once. */
    static String exposed() {
        try (PrometheusText text = new PrometheusText()) {
            RecoveryMetrics metrics = RecoveryMetrics.create(text.meter());
            ActiveMetric.register(text.meter(), () -> true);
            JoinedMetric.register(text.meter(), () -> true);
            CertificateMetric.register(text.meter(), () -> Optional.of(Duration.ZERO));
            BuildInfo.CURRENT.register(text.meter());
            HangingMetrics.register(text.meter(), () -> HangingReport.EMPTY);
            HangingMetrics.registerDelay(text.meter(), () -> Duration.ZERO);
            new LossMetric().register(List.of(text.meter()));
            HeldBackMetric.register(text.meter(), () -> 0);
            ReadMetrics.register(text.meter(), () -> List.of(new ReadMetrics.Reads("bookie-1:3181", 100, 0)));
            metrics.phaseChanged("a", null, RecoveryPhase.OPENING);
            metrics.attemptBegan("a", 1);
            metrics.attemptFailed(
                    "a", 1, RecoveryPhase.OPENING, new IllegalStateException(), new Verdict.Restart(Duration.ZERO));
            metrics.progressed("a", Progress.NONE, new Progress(1, 1, 1));
            metrics.skipped("a", new Gap("ledger 1", 1));
            metrics.outageBegan(5);
            metrics.ended("a", new Outcome.Complete("a", Progress.NONE), 1, Duration.ofSeconds(1));
            return text.get();
        }
    }
}
