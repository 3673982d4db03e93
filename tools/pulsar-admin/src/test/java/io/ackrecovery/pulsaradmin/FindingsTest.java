package io.ackrecovery.pulsaradmin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Advice;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.advice.EndAdvice;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.text.Wrapping;
import io.ackrecovery.store.internal.CleanUp;
import io.ackrecovery.store.internal.Decision;
import io.ackrecovery.store.record.TxnId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pulsar.admin.cli.extensions.CommandExecutionContext;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * The whole output of {@code find-hanging} and {@code skip}, with the real rule and advice behind a scripted broker.
 */
class FindingsTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TOPIC = "persistent://shop/live/orders";
    private static final String TABLES = "../../tools/operations/src/test/resources/cautions/";
    private static final String FOREIGN = "never_assigned messages_open";

    @AutoClose
    private static ScriptedBroker broker;

    @AutoClose
    private static PulsarAdmin admin;

    private record Context(PulsarAdmin getPulsarAdmin, Properties getConfiguration)
            implements CommandExecutionContext {}

    @BeforeAll
    static void start() throws IOException {
        broker = new ScriptedBroker().joined();
        admin = PulsarAdmin.builder().serviceHttpUrl(broker.url()).build();
    }

    @BeforeEach
    void listOneBroker() {
        answer("GET brokers", Map.of("brokers", List.of("broker-1")));
    }

    @ParameterizedTest
    @CsvSource({
        "foreign, unknown_to_coordinator, never_assigned messages_open",
        "no-coordinator, unknown_to_coordinator, never_assigned no_coordinator messages_open",
        "forgotten, unknown_to_coordinator, forgotten messages_open",
        "lost-log, unknown_to_coordinator, forgotten never_assigned messages_open",
        "late-acknowledgement, unknown_to_coordinator, forgotten commit_marker acks_late",
        "reused, unknown_to_coordinator, forgotten commit_marker messages_late",
        "conflict, stuck_committing, committing messages_aborted messages_open",
        "scalable, unknown_to_coordinator, never_assigned scalable_aborted messages_open",
        "no-end, unknown_to_coordinator, never_assigned scalable_open messages_open",
        "in-doubt, in_doubt, in_doubt entries_lost messages_open",
        "overdue, overdue, timed_out messages_open",
        "aborting, stuck_aborting, aborting acks_open",
        "terminated, stuck_committing, committing terminated"
    })
    void twoTransactionsWithOneCauseFitATerminal(String name, String kind, String facts) throws Exception {
        script(2, kind, facts);
        String found = run("find-hanging", Map.of());

        Printed.assertIsAsInFile("find-hanging-" + name, found);
        assertThat(Printed.rows(found)).isLessThanOrEqualTo(Printed.ROWS);
    }

    @Test
    void fiftyTransactionsShareTheirExplanationAndNoCommand() throws Exception {
        script(50, "unknown_to_coordinator", FOREIGN);
        String found = run("find-hanging", Map.of());

        assertThat(found.lines().filter(line -> !line.isEmpty() && !line.startsWith("  - If you know")))
                .doesNotHaveDuplicates();
        assertThat(found.lines().filter(line -> line.matches(".* --transaction .* --yes")))
                .hasSize(100);
        Printed.assertEachCommandStandsAlone(found);
        assertThat(found.split("\n\n", -1)).hasSize(53).allMatch(paragraph -> Printed.rows(paragraph) <= Printed.ROWS);
    }

    @Test
    void aTransactionOnTwoBrokersHasOnePairOfCommands() throws Exception {
        script(1, "unknown_to_coordinator", FOREIGN);
        JsonNode report = report(1, "unknown_to_coordinator", FOREIGN);
        answer("GET brokers", Map.of("brokers", List.of("broker-1", "broker-2")));
        answer(
                "GET brokers/broker-2/hanging/now",
                JSON.readTree(report.toString().replace("orders", "refunds")));

        assertThat(run("find-hanging", Map.of()).lines().filter(line -> line.endsWith(" --yes")))
                .hasSize(2)
                .allMatch(command -> command.contains(" --topics " + TOPIC + ",persistent://shop/live/refunds --"));
    }

    @ParameterizedTest
    @CsvFileSource(files = TABLES + "ends.csv")
    void anEndFollowsItsCautions(String end, String facts, String before) throws Exception {
        script(1, "unknown_to_coordinator", facts);
        String found = run("find-hanging", Map.of());

        assertThat(Printed.cautions(found.substring(0, found.indexOf("pulsar-admin ack-recovery end-"))))
                .isEqualTo(before);
        assertThat(Printed.rows(found)).isLessThanOrEqualTo(Printed.ROWS);
    }

    @Test
    void oneCommandStandsForManyWhoseDecisionIsProven() throws Exception {
        script(500, "unknown_to_coordinator", "erased commit_marker messages_open");
        String found = run("find-hanging", Map.of());

        assertThat(found).containsSubsequence("500 hanging", "caution", "And 480 more", "--all-decided --yes");
        assertThat(found.lines().filter(line -> line.contains("--commit"))).hasSize(20);
    }

    @Test
    void theShortFormForATransactionInDoubtHasTheCautionsToo() throws Exception {
        Map<String, Object> coordinator = Map.of(
                "id", "log",
                "kind", "transaction_coordinator",
                "topic", "persistent://pulsar/system/transaction_coordinator_assign-partition-0",
                "inDoubt", List.of("(0,900)"));
        answer("GET recoveries?scope=cluster&namespace=pulsar%2Fsystem", Map.of("recoveries", List.of(coordinator)));
        answer("GET recoveries/log", coordinator);
        answer(rulingRequest("in_doubt"), view(ruling("in_doubt")));

        assertThat(Printed.cautions(run("status", Map.of("--namespace", "pulsar/system"))))
                .isEqualTo("STOP_CLIENTS_IF_STOCK NO_STOCK_BROKER");
    }

    @Test
    void aTransactionWithManyParticipantsFitsATerminal() throws Exception {
        script(1, "unknown_to_coordinator", FOREIGN);
        JsonNode report = report(1, "unknown_to_coordinator", FOREIGN);
        for (int i = 0; i < 99; i++) {
            ((ArrayNode) report.at("/transactions/0/participants"))
                    .addObject()
                    .put("topic", TOPIC)
                    .put("subscription", "billing-" + i)
                    .put("state", "holds back the acknowledged messages of 1 entry")
                    .put("holds", true);
        }
        answer("GET brokers/broker-1/hanging/now", report);
        String found = run("find-hanging", Map.of());

        assertThat(found).contains("And 96 more");
        assertThat(Printed.rows(found)).isLessThanOrEqualTo(Printed.ROWS);
    }

    @ParameterizedTest
    @CsvFileSource(files = TABLES + "losses.csv")
    void aSkipPrintsItsPreviewOrItsResult(LogKind log, String cautions) throws Exception {
        String kind = scriptLoss(log, false);
        String preview = run("skip", Map.of());
        String result = run("skip", Map.of("--yes", true));

        Printed.assertIsAsInFile("skip-" + kind + "-preview", preview);
        Printed.assertIsAsInFile("skip-" + kind + "-result", result);
        assertThat(List.of(preview, result)).map(Printed::cautions).containsOnly(cautions);

        scriptLoss(log, true);

        assertThat(Printed.cautions(run("skip", Map.of()))).isEqualTo(("SKIP_ONLY_IF_GONE " + cautions).strip());
        assertThat(Printed.cautions(run("skip", Map.of("--yes", true)))).isEqualTo(cautions);
    }

    /** Returns the kind of the recovery. */
    private static String scriptLoss(LogKind log, boolean mayReturn) {
        String kind = switch (log) {
            case PENDING_ACKS -> "subscription";
            case TRANSACTION_BUFFER -> "transaction_buffer";
            case COORDINATOR -> "transaction_coordinator";
        };
        ObjectNode recovery = JSON.createObjectNode()
                .put("id", "log")
                .put("kind", kind)
                .put(
                        "topic",
                        log == LogKind.COORDINATOR
                                ? "persistent://pulsar/system/transaction_coordinator_assign-partition-0"
                                : TOPIC)
                .put("subscription", log == LogKind.PENDING_ACKS ? "billing" : null);
        List<String> notes = Advice.beforeSkip(log, mayReturn, CleanUp.UNKNOWN);
        answer("GET recoveries?scope=cluster&phase=stopped", Map.of("recoveries", List.of(recovery)));
        answer(
                "GET recoveries/log/preview",
                Map.of(
                        "preview",
                        "p",
                        "lastCause",
                        "LedgerLost: cannot open ledger 52",
                        "transactionCount",
                        0,
                        "gap",
                        Map.of("where", "ledger 52 from entry 0", "entries", 4),
                        "notes",
                        notes,
                        "paragraphs",
                        paragraphs(notes)));
        answer("POST recoveries/log/skip", Map.of());
        answer("GET recoveries/log", Map.of("gaps", List.of(Map.of("where", "ledger 52 from entry 0", "entries", 4))));
        return kind;
    }

    @Test
    void aCommandWithinASentenceStaysOnOneLine() {
        assertThat(Wrapping.lines(
                        "- ",
                        2,
                        "A bookie's id: 'bookkeeper shell x', or pulsar-admin topics stats a.b. Then go on.",
                        16))
                .containsExactly(
                        "- A bookie's id:",
                        "  'bookkeeper shell x',",
                        "  or",
                        "  pulsar-admin topics stats a.b.",
                        "  Then go on.");
    }

    private static Set<String> facts(String names) {
        return new TreeSet<>(List.of(names.split(" ", -1)));
    }

    private static Ruling ruling(String names) {
        return Ruling.of(facts(names).stream()
                .map(name -> Fact.named(name).orElseThrow())
                .collect(Collectors.toSet()));
    }

    private static String rulingRequest(String names) {
        return "GET ruling?facts=" + String.join("%2C", facts(names));
    }

    private static JsonNode report(int count, String kind, String names) {
        Set<String> facts = facts(names);
        Ruling ruling = ruling(names);
        List<?> transactions = IntStream.range(0, count)
                .mapToObj(index -> {
                    TxnId id = new TxnId(0, 900L + index);
                    ObjectNode hanging = JSON.valueToTree(Map.of(
                            "transaction",
                            id.toString(),
                            "kind",
                            kind,
                            "ageInMillis",
                            480_000,
                            "facts",
                            facts,
                            "participants",
                            participants(names, index)));
                    CommandParts.set(hanging, ruling.commandParts(id, List.of(TOPIC), false));
                    return hanging;
                })
                .toList();
        return JSON.valueToTree(Map.of("checkedAt", "now", "count", count, "transactions", transactions));
    }

    private static void script(int count, String kind, String names) {
        answer("GET brokers/broker-1/hanging/now", report(count, kind, names));
        answer(rulingRequest(names), view(ruling(names)));
    }

    private static List<Map<String, Object>> participants(String facts, int index) {
        return List.of(
                facts.contains("acks_")
                        ? Map.of(
                                "topic",
                                TOPIC,
                                "subscription",
                                "billing",
                                "state",
                                "holds back the acknowledged messages of 1 entry",
                                "holds",
                                true)
                        : Map.of(
                                "topic",
                                TOPIC,
                                "state",
                                "holds back all messages from 52:" + index + " to 52:99",
                                "holds",
                                true));
    }

    private static ObjectNode view(Ruling ruling) {
        ObjectNode view = JSON.createObjectNode()
                .put("outcome", ruling.outcome().toString())
                .put("decision", ruling.decision().map(Decision::toString).orElse(null))
                .put("reason", ruling.reason())
                .put("unexamined", EndAdvice.of(ruling).unexamined().orElse(null))
                .put("proven", ruling.proven().isPresent())
                .put("idMayBeReused", ruling.idMayBeReused());
        EndAdvice advice = EndAdvice.of(ruling);
        ObjectNode words = view.putObject("advice")
                .putPOJO("explanation", advice.explanation())
                .putPOJO("paragraphs", paragraphs(advice.explanation()))
                .put("section", advice.section())
                .putPOJO("notes", advice.notes());
        for (Decision decision : Decision.values()) {
            words.putObject(decision.toString())
                    .put("action", advice.action(decision))
                    .put("effect", advice.effect(decision))
                    .putPOJO(
                            "lastingCautions",
                            advice.cautions(List.of(decision)).stream()
                                    .filter(Caution::lasts)
                                    .map(Caution::line)
                                    .toList())
                    .putPOJO(
                            "cautions",
                            advice.cautions(List.of(decision)).stream()
                                    .map(Caution::line)
                                    .toList());
            Ruling.End end = ruling.end(decision);
            view.putObject(decision.toString())
                    .put("refusal", end.refusal().orElse(null))
                    .put("acknowledgements", end.acknowledgements().toString())
                    .put("effect", advice.effectWithCautions(decision) + " " + Advice.more(advice.section()))
                    .put("withheld", !ruling.offers(decision));
        }
        return view;
    }

    private static List<Paragraph> paragraphs(List<String> texts) {
        Map<String, String> kinds = Stream.of(Caution.values())
                .collect(Collectors.toMap(
                        Caution::line, each -> each.lasts() ? Paragraph.LASTING_CAUTION : Paragraph.CAUTION));
        return texts.stream()
                .map(text -> new Paragraph(kinds.getOrDefault(text, Paragraph.NOTE), text))
                .toList();
    }

    @Test
    void fieldsDecideAndNotTheWords() throws Exception {
        scriptLoss(LogKind.COORDINATOR, false);
        broker.on("GET recoveries/log/preview", 200, """
                {"preview": "p", "paragraphs": [{"kind": "lasting_caution", "text": "Stay away."},
                                                {"kind": "note", "text": "Lasting caution: is a name."}]}
                """);
        script(1, "unknown_to_coordinator", FOREIGN);
        ObjectNode hanging =
                (ObjectNode) report(1, "unknown_to_coordinator", FOREIGN).at("/transactions/0");
        hanging.putArray("commands").add("finish it");
        ((ObjectNode) hanging.at("/participants/0")).put("state", "blocks everything");
        broker.on(
                "GET brokers/broker-1/hanging/now",
                200,
                "{\"checkedAt\": \"now\", \"count\": 1, \"transactions\": [" + hanging + "]}");

        assertThat(run("skip", Map.of("--yes", true))).contains("Stay away.").doesNotContain("is a name");
        assertThat(run("find-hanging", Map.of()))
                .contains("Consumers of shop/live/orders are blocked", "--topics " + TOPIC + " --commit");
    }

    @Test
    void aFindingDoesNotHideALastingCautionOfThePulsarCluster() throws Exception {
        answer(
                "GET diagnosis/cluster",
                Map.of(
                        "findings",
                        List.of(Map.of("summary", "1 coordinator is full.")),
                        "checked",
                        List.of("Examined 2 brokers."),
                        "cautions",
                        List.of(Caution.NO_FAILOVER.line())));

        String output = run("diagnose", Map.of());

        assertThat(output).contains("1 coordinator is full.").doesNotContain("Examined");
        assertThat(Printed.cautions(output)).isEqualTo("NO_FAILOVER");
    }

    private static void answer(String request, Object body) {
        broker.on(request, 200, JSON.valueToTree(body).toString());
    }

    private static String run(String name, Map<String, Object> options) throws Exception {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        run(name, options, text);
        return text.toString(UTF_8);
    }

    private static void run(String name, Map<String, Object> options, ByteArrayOutputStream text) throws Exception {
        Context context = new Context(admin, new Properties());
        new AckRecoveryCommands(new Output(new PrintStream(text, true, UTF_8), false, Printed.COLUMNS))
                .commands(context).stream()
                        .filter(command -> command.name().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .execute(options, context);
    }
}
