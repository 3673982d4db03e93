package io.ackrecovery.faults;

import static io.ackrecovery.faults.FaultRun.say;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.faults.Event.What;
import io.ackrecovery.it.support.AuditDocument;
import io.ackrecovery.it.support.JavaProcess;
import io.ackrecovery.it.support.OperatorShell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.metadata.api.MetadataStore;
import org.apache.pulsar.metadata.api.MetadataStoreConfig;
import org.apache.pulsar.metadata.api.MetadataStoreFactory;

/** The operator of a {@link Drill}, who pastes what the tools print, and knows only the application's own record. */
final class DrillOperator {

    private static final String TOOL = "pulsar-admin ack-recovery ";
    private static final String REPLICATION_LOCKS = "/ledgers/underreplication/locks";
    private static final Pattern TRANSACTION = Pattern.compile("\\(\\d+,\\d+\\)");

    /** The end of one transaction can show another. */
    private static final int MAX_ROUNDS = 3;

    private final PulsarCluster cluster;
    private final Path folder;
    private final OperatorShell shell;
    private final List<Event> application;

    /** The option with the compacted ledgers that the preview has asked for, or nothing. */
    private String choices = "";

    DrillOperator(PulsarCluster cluster, Path folder, List<Event> application) throws IOException {
        this.cluster = cluster;
        this.folder = folder;
        this.application = application;
        shell = new OperatorShell(
                Files.createDirectory(folder.resolve("operator")), cluster.webUrl(PulsarCluster.BROKERS.get(1)));
    }

    private static List<String> commands(String output, String start) {
        return output.lines()
                .map(String::strip)
                .filter(line -> line.startsWith(start))
                .distinct()
                .toList();
    }

    /** Returns the printed repair. */
    String diagnose() throws Exception {
        String diagnosis = shell.run(TOOL + "diagnose").output();
        List<String> repairs = commands(diagnosis, TOOL + "repair ");
        assertThat(repairs).as("printed repairs").isNotEmpty();
        assertThat(diagnosis).containsOnlyOnce(repairs.get(0));
        assertThat(diagnosis.substring(0, diagnosis.indexOf(repairs.get(0)))).contains("mount");
        return repairs.get(0);
    }

    /** A replication worker that has locked an open ledger still closes it after a grace period, so this waits. */
    void disableAutorecovery(String bookie) throws Exception {
        cluster.bookKeeperShell(bookie, "autorecovery", "--disable");
        MetadataStore store = MetadataStoreFactory.create(
                cluster.metadataUrl(), MetadataStoreConfig.builder().build());
        try {
            PulsarCluster.awaitRecovery()
                    .until(() -> store.getChildren(REPLICATION_LOCKS).get().isEmpty());
        } finally {
            store.close();
        }
    }

    void preview(String repair) throws Exception {
        // It asks to wait until the transactions of the stopped application have timed out.
        String preview = PulsarCluster.awaitRecovery()
                .until(() -> shell.paste(repair), output -> !output.contains("Before the repair:"));
        if (preview.contains("--compacted") || preview.contains("Check the keys")) {
            choices = chooseCompacted(repair);
            preview = shell.paste(repair + choices);
        }
        for (String keepMessages : commands(preview, "pulsar-admin namespaces set-retention ")) {
            shell.paste(keepMessages);
        }
    }

    /** Chooses the highest last message, as the manual says. The drill truncates no topic, and has no second Pulsar cluster. */
    private String chooseCompacted(String repair) throws Exception {
        String json = shell.paste(repair + " --json");
        Map<String, String> chosen = new TreeMap<>();
        new ObjectMapper()
                .readTree(json.substring(json.indexOf('{'))).get("candidates").findParents("choice").stream()
                        .filter(each -> each.get("choice").asText().equals("open"))
                        .sorted(Comparator.comparing(DrillOperator::lastMessage, Arrays::compare))
                        .forEach(each -> chosen.put(
                                each.get("topic").asText(),
                                each.hasNonNull("lastMessage")
                                        ? each.get("ledger").asText()
                                        : "none"));
        return chosen.isEmpty()
                ? ""
                : chosen.entrySet().stream()
                        .map(each -> each.getKey() + "=" + each.getValue())
                        .collect(Collectors.joining(",", " --compacted ", ""));
    }

    private static long[] lastMessage(JsonNode candidate) {
        return Stream.of(candidate.path("lastMessage").asText("-1").split(":"))
                .mapToLong(Long::parseLong)
                .toArray();
    }

    void repairUntilKilled(String repair) throws Exception {
        String broker = Collections.min(PulsarCluster.BROKERS, Comparator.comparing(cluster::brokerId));
        FutureTask<String> interrupted = new FutureTask<>(() -> shell.pasteRefused(repair + choices + " --yes"));
        new Thread(interrupted).start();
        PulsarCluster.awaitRecovery().pollInterval(Duration.ofMillis(20)).until(() -> {
            try (Stream<String> lines = cluster.logLines(broker)) {
                return lines.anyMatch(line -> line.contains(", gave up "));
            }
        });
        cluster.kill(broker);
        interrupted.get();
        cluster.start(broker);
        cluster.awaitReady();
    }

    /** Repairs, decides the transactions, and returns the output of the repair. */
    String repair(String repair) throws Exception {
        String output = shell.paste(repair + choices + " --yes");
        assertThat(output).doesNotContain("entries without a readable copy");
        int decisions = 0;
        List<String> ends = output.contains(TOOL + "find-hanging") ? offeredEnds() : List.of();
        for (int round = 0; !ends.isEmpty(); round++) {
            assertThat(round).as("rounds of decisions").isLessThan(MAX_ROUNDS);
            decisions += decide(ends);
            ends = offeredEnds();
        }
        say("Repaired. Decisions about transactions: %d.", decisions);
        return output;
    }

    private List<String> offeredEnds() throws Exception {
        return commands(shell.run(TOOL + "find-hanging").output(), TOOL + "end-transaction --transaction ");
    }

    void requireNoFindings() throws IOException {
        // A bookie may still be copying its entries back.
        String diagnosis = PulsarCluster.awaitRecovery()
                .until(() -> shell.paste(TOOL + "diagnose --json"), json -> !json.contains("bookies_emptied"));
        assertThat(new ObjectMapper()
                        .readTree(diagnosis.substring(diagnosis.indexOf('{')))
                        .get("findings")
                        .findValuesAsText("cause"))
                .isSubsetOf("bookies_down");
    }

    private int decide(List<String> ends) throws Exception {
        Map<String, List<String>> offers = ends.stream()
                .collect(Collectors.groupingBy(end -> TRANSACTION
                        .matcher(end)
                        .results()
                        .findFirst()
                        .orElseThrow()
                        .group()));
        for (Map.Entry<String, List<String>> offer : offers.entrySet()) {
            // If its commit got no answer, the application accepts either end.
            Optional<String> right = offer.getValue().stream()
                    .filter(end -> end.contains(" --commit")
                            ? has(What.COMMITTING, offer.getKey())
                            : !has(What.COMMITTED, offer.getKey()))
                    .findFirst();
            assertThat(right).as("the right end among %s", offer.getValue()).isPresent();
            // Pulsar may have ended it meanwhile. The next round shows what remains.
            shell.run(right.orElseThrow().replace(" --yes", "") + " --yes");
        }
        return offers.size();
    }

    private boolean has(What what, String transaction) {
        return application.stream().anyMatch(event -> event.what() == what && transaction.equals(event.transaction()));
    }

    /** Pulsar can fail to read a full segment on another broker than its owner, also if nothing is lost. */
    void skipForeignSegments(String topic) throws Exception {
        try (PulsarAdmin admin = cluster.admin()) {
            PulsarCluster.awaitRecovery().until(() -> {
                admin.topics().getSubscriptions(topic);
                if (admin.transactions().getTransactionBufferStats(topic).state.equals("Ready")) {
                    return true;
                }
                String diagnosis = shell.run(TOOL + "diagnose " + topic).output();
                if (diagnosis.contains("LastConfirmedEntry")) {
                    shell.run(commands(diagnosis, TOOL + "skip --snapshot ").get(0));
                }
                return false;
            });
        }
    }

    /** The other tool must agree that everything loads. */
    void audit() throws Exception {
        try (JavaProcess audit = JavaProcess.audit(folder.resolve("audit"), "--metadata-url", cluster.metadataUrl())) {
            audit.awaitExit();
            JsonNode report = AuditDocument.of(audit.out()).root();
            assertThat(report.get("logs"))
                    .isNotEmpty()
                    .allSatisfy(log -> assertThat(log.get("verdict").asText()).isIn("loads", "partial"));
            assertThat(report.get("damagedSnapshots")).isEmpty();
        }
    }
}
