package io.ackrecovery.pulsaradmin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.store.hanging.Decision;
import io.ackrecovery.store.hanging.Fact;
import io.ackrecovery.store.hanging.Ruling;
import io.ackrecovery.store.internal.Advice;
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
import org.apache.pulsar.admin.cli.extensions.CommandExecutionContext;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The whole output of the commands for transactions and skips, with the real rule and advice behind a scripted broker. */
class FindingsTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String TOPIC = "persistent://shop/live/orders";
    private static final String FOREIGN = "never_assigned messages_open";

    @AutoClose
    private static ScriptedBroker broker;

    @AutoClose
    private static PulsarAdmin admin;

    private record Context(PulsarAdmin getPulsarAdmin, Properties getConfiguration)
            implements CommandExecutionContext {}

    @BeforeAll
    static void start() throws IOException {
        broker = new ScriptedBroker()
                .on("GET cluster", 200, "{\"state\":\"none\"}")
                .on("GET brokers", 200, "{\"brokers\":[\"broker-1\"]}");
        admin = PulsarAdmin.builder().serviceHttpUrl(broker.url()).build();
    }

    @ParameterizedTest
    @CsvSource({
        "foreign, unknown_to_coordinator, never_assigned messages_open",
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
        assertThat(Printed.rows(found)).isLessThanOrEqualTo(30);
    }

    @Test
    void fiftyTransactionsHaveNoSentenceTwice() throws Exception {
        script(50, "unknown_to_coordinator", FOREIGN);
        String found = run("find-hanging", Map.of());

        Printed.assertIsAsInFile("find-hanging-fifty", found);
        assertThat(found.lines()).doesNotHaveDuplicates();
        assertThat(found.replaceAll("\\s+", " ").split("\\. ", -1)).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource({"foreign, " + FOREIGN, "late-acknowledgement, forgotten commit_marker acks_late"})
    void anEndPrintsItsPreviewOrItsResult(String name, String facts) throws Exception {
        script(1, "unknown_to_coordinator", facts);

        Printed.assertIsAsInFile(
                "end-" + name + "-preview", run("end-transaction", Map.of("--transaction", "(0,900)")));
        Printed.assertIsAsInFile(
                "end-" + name + "-result",
                run("end-transaction", Map.of("--transaction", "(0,900)", "--commit", true, "--yes", true)));
    }

    @ParameterizedTest
    @CsvSource({
        "subscription, PENDING_ACKS",
        "transaction_buffer, TRANSACTION_BUFFER",
        "transaction_coordinator, COORDINATOR"
    })
    void aSkipPrintsItsPreviewOrItsResult(String kind, LogKind log) throws Exception {
        ObjectNode recovery = JSON.createObjectNode()
                .put("id", "log")
                .put("kind", kind)
                .put(
                        "topic",
                        log == LogKind.COORDINATOR
                                ? "persistent://pulsar/system/transaction_coordinator_assign-partition-0"
                                : TOPIC)
                .put("subscription", log == LogKind.PENDING_ACKS ? "billing" : null);
        answer("GET recoveries?scope=node&phase=stopped", Map.of("recoveries", List.of(recovery)));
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
                        Advice.beforeSkip(log, false)));
        answer("POST recoveries/log/skip", Map.of());

        Printed.assertIsAsInFile("skip-" + kind + "-preview", run("skip", Map.of()));
        Printed.assertIsAsInFile("skip-" + kind + "-result", run("skip", Map.of("--yes", true)));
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

    private static void script(int count, String kind, String names) {
        Set<String> facts = new TreeSet<>(List.of(names.split(" ", -1)));
        Ruling ruling = Ruling.of(
                facts.stream().map(name -> Fact.named(name).orElseThrow()).collect(Collectors.toSet()));
        List<?> transactions = IntStream.range(0, count)
                .mapToObj(index -> {
                    TxnId id = new TxnId(0, 900L + index);
                    return Map.of(
                            "transaction",
                            id.toString(),
                            "kind",
                            kind,
                            "ageInMillis",
                            480_000,
                            "facts",
                            facts,
                            "participants",
                            participants(names, index),
                            "commands",
                            ruling.commands(id, List.of(TOPIC), false));
                })
                .toList();
        answer(
                "GET hanging/now?broker=broker-1",
                Map.of("checkedAt", "now", "count", count, "transactions", transactions));
        answer("GET ruling?facts=" + String.join("%2C", facts), view(ruling));
        for (String command : List.of("preview", "commit")) {
            answer(
                    "POST " + EndHanging.path("(0,900)", command) + "?broker=broker-1",
                    Map.of(
                            "coordinator",
                            "forgotten",
                            "facts",
                            facts,
                            "examinedTopics",
                            List.of(TOPIC),
                            "participants",
                            participants(names, 0)));
        }
    }

    private static List<Map<String, String>> participants(String facts, int index) {
        return List.of(
                facts.contains("acks_")
                        ? Map.of(
                                "topic",
                                TOPIC,
                                "subscription",
                                "billing",
                                "state",
                                "holds back the acknowledged messages of 1 entry")
                        : Map.of("topic", TOPIC, "state", "holds back all messages from 52:" + index + " to 52:99"));
    }

    private static ObjectNode view(Ruling ruling) {
        ObjectNode view = JSON.createObjectNode()
                .put("outcome", ruling.outcome().toString())
                .put("decision", ruling.decision().map(Decision::toString).orElse(null))
                .put("reason", ruling.reason())
                .put("unexamined", ruling.unexamined().orElse(null))
                .put("needsSearch", ruling.needsSearch())
                .put("idMayBeReused", ruling.idMayBeReused());
        for (Decision decision : Decision.values()) {
            Ruling.End end = ruling.end(decision);
            view.putObject(decision.toString())
                    .put("refusal", end.refusal().orElse(null))
                    .put("acknowledgements", end.acknowledgements().toString())
                    .put("effect", end.effect() + " " + Advice.more(ruling.section()))
                    .put("withheld", !ruling.offers(decision));
        }
        return view;
    }

    private static void answer(String request, Object body) {
        broker.on(request, 200, JSON.valueToTree(body).toString());
    }

    private static String run(String name, Map<String, Object> options) throws Exception {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        Context context = new Context(admin, new Properties());
        new AckRecoveryCommands(new Output(new PrintStream(text, true, UTF_8), false, Printed.COLUMNS))
                .commands(context).stream()
                        .filter(command -> command.name().equals(name))
                        .findFirst()
                        .orElseThrow()
                        .execute(options, context);
        return text.toString(UTF_8);
    }
}
