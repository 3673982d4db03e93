package io.ackrecovery.pulsaradmin;

import static io.ackrecovery.pulsaradmin.ScriptedBroker.page;
import static io.ackrecovery.pulsaradmin.ScriptedBroker.recovery;
import static io.ackrecovery.pulsaradmin.ScriptedBroker.version;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.pulsar.client.admin.PulsarAdmin;
import org.apache.pulsar.client.admin.PulsarAdminException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AckRecoveryCommandsTest {

    private static final String LOG = "recoveries/t%2Fn%2Fpersistent%2Forders-billing__transaction_pending_ack";
    private static final String TWO_BROKERS = "{\"brokers\": [\"a\", \"b\"]}";
    private static final String TOO_OLD = "a release of the plug-in before 3.0.0";
    private static final String TOPIC = "persistent://t/n/orders";
    private static final String RUNNING =
            "{\"id\": \"7\", \"broker\": \"a\", \"done\": false, \"summary\": \"Asking\"}";

    private static ScriptedBroker broker;
    private static PulsarAdmin admin;

    private int width = Integer.MAX_VALUE;

    @BeforeAll
    static void start() throws IOException {
        broker = new ScriptedBroker();
        admin = PulsarAdmin.builder().serviceHttpUrl(broker.url()).build();
    }

    @BeforeEach
    void reset() {
        broker.reset().joined();
    }

    @AfterAll
    static void stop() {
        admin.close();
        broker.close();
    }

    private String run(String name, Map<String, Object> options) throws Exception {
        return run(name, options, new ByteArrayOutputStream());
    }

    private String run(String name, Map<String, Object> options, ByteArrayOutputStream out) throws Exception {
        return ScriptedBroker.run(admin, name, options, out, width);
    }

    private void scriptStopped(String filter, String... recoveries) {
        broker.on(
                "GET recoveries?scope=cluster&topic=persistent%3A%2F%2Ft%2Fn%2Forders" + filter + "&phase=stopped",
                200,
                page("null", recoveries));
    }

    @Test
    void skipShowsTheLossAndNeedsAConfirmation() throws Exception {
        scriptStopped("&subscription=billing", recovery("orders", "billing", "stopped"));
        broker.on("GET " + LOG + "/preview", 200, """
                        {"preview": "abc", "lastCause": "LedgerLost: ledger 5 is gone", "transactionCount": 1,
                         "gap": {"where": "ledger 5 from entry 0", "entries": 1000},
                         "transactions": [{"transaction": "(1,7)", "effect": "may_stay_pending"}], "notes": ["No message is lost"]}
                        """).on("POST " + LOG + "/skip", 202, "{}");

        assertThat(run("skip", Map.of("--topic", TOPIC, "--subscription", "billing")))
                .contains(
                        "ledger 5 from entry 0, 1000 entries",
                        "(1,7) may stay pending",
                        "No message is lost",
                        "Nothing was skipped");
        assertThat(broker.commands()).isEmpty();

        broker.on("GET " + LOG, 200, "{\"gaps\": [{\"where\": \"ledger 5 from entry 0\", \"entries\": 1000}]}");
        assertThat(run("skip", Map.of("--topic", TOPIC, "--subscription", "billing", "--yes", true)))
                .contains("Skipped ledger 5", "(1,7) may stay pending", "continues without this data")
                .doesNotContain("No message is lost");
        assertThat(broker.commands()).containsExactly("POST " + LOG + "/skip {\"preview\":\"abc\"} null");
    }

    @Test
    void skipSaysWhatToDoIfNothingHasStopped() {
        broker.on("GET recoveries?scope=cluster&subscription=billing&phase=backing_off", 200, page("null"));
        broker.on("GET recoveries?scope=cluster&subscription=billing&phase=stopped", 200, page("null"));

        assertFails("unload its topic first", "skip", Map.of("--subscription", "billing"));
    }

    @Test
    void aSecondSkipInACoordinatorSaysWhatHasHappened() {
        String topic = "persistent://pulsar/system/transaction_coordinator_assign-partition-0";
        String list = "GET recoveries?scope=cluster&topic=" + Recoveries.encode(topic);
        broker.on(list + "&phase=stopped", 200, page("null")).on(list, 200, page("null"));
        assertFails("The coordinator is not loaded", "skip", Map.of("--topic", topic));

        broker.on(list, 200, page("null", "{\"phase\": \"recovered\", \"gapCount\": 1}"));
        assertFails("already skipped", "skip", Map.of("--topic", topic));
    }

    @Test
    void skipNeedsASingleRecovery() {
        scriptStopped("", recovery("orders", "billing", "stopped"), recovery("orders", "shipping", "stopped"));

        assertFails("2 stopped recoveries match", "skip", Map.of("--topic", TOPIC, "--yes", true));
        assertThat(broker.commands()).isEmpty();
    }

    @Test
    void skipWaitsForThePreviewAndSaysFirstIfItStaysIncomplete() throws Exception {
        scriptStopped("", recovery("orders", "billing", "stopped"));
        String reading = """
                {"complete": false, "reading": true, "transactionCount": 1, "notes": ["The preview is incomplete: slow"]}
                """;
        broker.once("GET " + LOG + "/preview", 200, reading)
                .on("GET " + LOG + "/preview", 200, "{\"complete\": true, \"transactionCount\": 5}");
        assertThat(run("skip", Map.of("--topic", TOPIC))).contains("5 found,").doesNotContain("incomplete");

        broker.once("GET " + LOG + "/preview", 200, reading).on("GET " + LOG + "/preview", 503, "{}");
        assertThat(run("skip", Map.of("--topic", TOPIC)))
                .containsOnlyOnce("incomplete")
                .containsSubsequence("The preview is incomplete: slow", "are blocked", "1 found so far");
    }

    @Test
    void aSkipOfSnapshotsLeavesLostDataAlone() throws Exception {
        broker.on("GET recoveries?scope=cluster&namespace=t%2Fn", 200, page("null", """
                        {"id": "waiting", "skippable": true}, {"id": "damaged", "skippable": true}, {"id": "healthy"}
                        """))
                .on("GET recoveries/waiting/preview", 200, "{\"preview\":\"a\",\"gap\":{\"where\":\"snapshot\"}}")
                .on("GET recoveries/damaged/preview", 200, "{\"preview\":\"b\",\"gap\":{\"where\":\"ledger 5\"}}")
                .on("POST recoveries/waiting/skip", 202, "{}");

        assertFails("Specify --topic or --namespace", "skip", Map.of("--snapshot", true, "--yes", true));
        assertThat(run("skip", Map.of("--namespace", "t/n", "--snapshot", true)))
                .contains("waiting", "Nothing was skipped")
                .doesNotContain("damaged");
        assertThat(broker.commands()).isEmpty();

        run("skip", Map.of("--namespace", "t/n", "--snapshot", true, "--yes", true));
        assertThat(broker.commands()).containsExactly("POST recoveries/waiting/skip {\"preview\":\"a\"} null");
    }

    @Test
    void skipSelectsTheTransactionBufferByItsKind() throws Exception {
        scriptStopped("", recovery("orders", "billing", "stopped"), "{\"id\":\"b\",\"kind\":\"transaction_buffer\"}");
        broker.on("GET recoveries/b/preview", 200, "{\"preview\":\"p\"}").on("POST recoveries/b/skip", 202, "{}");

        run("skip", Map.of("--topic", TOPIC, "--kind", "transaction_buffer", "--yes", true));

        assertThat(broker.commands()).singleElement().asString().startsWith("POST recoveries/b/skip");
    }

    @Test
    void aFilterThatMatchesNothingIsNoSuccess() {
        String filter = "?scope=cluster&topic=persistent%3A%2F%2Fpublic%2Fdefault%2Ftypo";
        broker.on("GET recoveries" + filter, 200, page("null"))
                .on("GET recoveries" + filter + "&phase=stopped", 200, page("null"))
                .on("POST recoveries/retry" + filter, 200, "{\"retried\":0}");

        assertFails("No recovery matches", "list", Map.of("--topic", "typo", "--phase", "stopped"));
        assertFails("No recovery matches", "retry", Map.of("--topic", "typo"));
        assertFails("Cannot load topic persistent://public/default/typo", "skip", Map.of("--topic", "typo"));
    }

    @Test
    void skipsAnUnavailableLedgerBetweenTwoAttempts() throws Exception {
        String list = "GET recoveries?scope=cluster&topic=persistent%3A%2F%2Ft%2Fn%2Forders";
        String retrying = recovery("orders", "billing", "backing_off");
        Map<String, Object> options = Map.of("--topic", TOPIC, "--unavailable", true, "--yes", true);
        broker.on(list, 200, page("null", retrying));
        assertFails("does not say that a ledger stays unavailable", "skip", options);

        broker.on(list, 200, page("null", retrying.replace("\"attempts\"", "\"skippable\": true, \"attempts\"")))
                .on(
                        "GET " + LOG + "/preview",
                        200,
                        "{\"preview\": \"p\", \"gap\": {\"where\": \"ledger 5\"}, \"notes\": [\"a warning\"]}")
                .once("POST " + LOG + "/skip", 409, "{\"error\": \"an attempt is running\"}")
                .on("POST " + LOG + "/skip", 202, "{}");

        assertThat(run("skip", Map.of("--topic", TOPIC, "--unavailable", true)))
                .contains("a warning", "Nothing was skipped");
        assertThat(broker.commands()).isEmpty();
        assertThat(run("skip", options)).doesNotContain("a warning").containsOnlyOnce("continues without this data");
        assertThat(broker.commands()).hasSize(2);
    }

    @Test
    void namesStayText() throws Exception {
        broker.on("GET recoveries?scope=cluster", 200, page("null", recovery("日本", "a\\nb\\u001b[31m", "stopped")));

        assertThat(run("list", Map.of()))
                .hasLineCount(2)
                .contains("a\\u000ab\\u001b[31m")
                .doesNotContain("?");
        assertThat(run("list", Map.of("--json", true))).contains("persistent://t/n/\\u65e5\\u672c");
    }

    @Test
    void retryNeedsAFilter() {
        assertFails("or --all-stopped", "retry", Map.of());
        assertFails("or --all-stopped", "retry", Map.of("--topic", TOPIC, "--all-stopped", true));
    }

    @Test
    void retriesInTheWholeCluster() throws Exception {
        broker.on("GET cluster", 200, "{\"state\":\"joined\"}")
                .on("POST recoveries/retry?scope=cluster", 200, "{\"retried\":100,\"refused\":[],\"next\":\"x\"}")
                .on("POST recoveries/retry?scope=cluster&after=x", 200, "{\"retried\":7,\"refused\":[],\"next\":null}");

        assertThat(run("retry", Map.of("--all-stopped", true))).contains("Retried: 107");
    }

    @Test
    void statusPrintsTheGapsAsJson() throws Exception {
        broker.on(
                        "GET recoveries?scope=cluster&namespace=t%2Fn",
                        200, page("null", recovery("orders", "billing", "recovered")))
                .on("GET " + LOG, 200, "{\"id\":\"x\",\"gaps\":[{\"where\":\"ledger 3\",\"entries\":7}]}");

        JsonNode status = new ObjectMapper().readTree(run("status", Map.of("--namespace", "t/n", "--json", true)));

        assertThat(status.get(0).get("gaps").get(0).get("entries").asInt()).isEqualTo(7);
    }

    @Test
    void explainsThatABrokerHasNoPlugin() {
        broker.on("GET cluster", 404, "<html>");

        assertFails(broker.url() + " does not serve the API of Ack Recovery", "list", Map.of());
    }

    @Test
    void findHangingGivesNoAllClearWithoutTheResultOfEveryBroker() throws Exception {
        String none = "{\"checkedAt\": \"2026-01-01T00:00:00Z\", \"count\": 0}";
        broker.on("GET brokers", 200, TWO_BROKERS).on("GET brokers/a/hanging/now", 200, none);
        assertFails("Broker b did not answer", "find-hanging", Map.of());

        broker.on("GET brokers/b/hanging/now", 200, "{\"off\": \"it is off\"}");
        assertFails("Broker b has not checked: it is off", "find-hanging", Map.of());

        broker.on("GET brokers/b/hanging/now", 200, none.replace("}", ", \"notKnown\": [{}]}"));
        assertFails("not known whether they hang", "find-hanging", Map.of());

        broker.on("GET brokers/b/hanging/now", 200, none);
        assertThat(run("find-hanging", Map.of())).startsWith("No hanging transaction");
        assertThat(new ObjectMapper().readTree(run("find-hanging", Map.of("--json", true))))
                .hasSize(2);
    }

    @Test
    void findHangingCombinesTheFactsOfAllBrokersAndSaysWhatIsNotExamined() throws Exception {
        String report = """
                {"checkedAt": "now", "count": 1, "transactions": [
                 {"transaction": "(0,1)", "facts": ["%s"], "participants": [{"topic": "t"}],
                  "commandParts": {"decisions": ["abort"], "topics": ["t"], "confirmed": true}}]}
                """;
        scriptRulings();
        broker.on("GET brokers/a/hanging/now", 200, report.replace("%s", "acks_open"))
                .on("GET brokers/b/hanging/now", 200, report.replace("%s", "commit_marker"));
        assertThat(run("find-hanging", Map.of()))
                .contains("'(0,1)' --topics t --commit --yes")
                .doesNotContain("--abort");

        broker.on("GET brokers/a/hanging/now", 200, "{\"checkedAt\": \"now\"}");
        for (String omitted : List.of("\"pending\": 1", "\"notExamined\": [\"t\"]")) {
            broker.on("GET brokers/b/hanging/now", 200, "{\"checkedAt\": \"now\", " + omitted + "}");
            assertFails("not known whether they hang", "find-hanging", Map.of());
        }
    }

    @Test
    void findHangingPrintsNoEndWhileOneBrokerHasYetToSearch() throws Exception {
        scriptRulings();
        broker.on("GET brokers/a/hanging/now", 200, """
                {"checkedAt": "now", "count": 1, "transactions": [{"transaction": "(0,1)", "facts": ["acks_open"],
                 "commands": ["end --abort --yes"], "commandParts": {"decisions": ["abort"], "confirmed": true}}]}
                """).on("GET brokers/b/hanging/now", 200, """
                {"checkedAt": "now", "count": 1, "pending": 1, "transactions": [{"transaction": "(0,1)", "pending": true,
                 "facts": ["acks_open"], "outcome": "undecided", "reason": "not searched", "commands": [], "commandParts": {}}]}
                """);

        assertThat(run("find-hanging", Map.of()))
                .contains("Transaction (0,1) on brokers a, b", "End nothing yet", "Not examined yet on broker b: 1")
                .doesNotContain("--abort", "--commit");
    }

    @Test
    void anEndAsksOneBrokerAndFollowsItsProgress() throws Exception {
        broker.on("GET brokers", 200, TWO_BROKERS)
                .on("POST brokers/a/ends", 200, RUNNING)
                .once("GET brokers/a/ends/7", 200, RUNNING)
                .on("GET brokers/a/ends/7", 200, "{\"done\": true, \"summary\": \"2 transactions: 2 committed.\"}");

        assertThat(run(
                        "end-transaction",
                        Map.of(
                                "--transaction",
                                "\uFEFF(0,1), (0, 2)\r\n(0,1)\r\n",
                                "--topics",
                                "t/n/a%2Cb",
                                "--commit",
                                true,
                                "--yes",
                                true)))
                .contains("2 committed");
        assertThat(broker.commands())
                .singleElement()
                .asString()
                .contains(
                        "\"transactions\":[\"(0,1)\",\"(0,2)\"]",
                        "persistent://t/n/a,b",
                        "\"decision\":\"commit\"",
                        "\"confirmed\":true");

        broker.on("GET brokers/a/ends/7", 502, "{\"error\": \"broker a did not answer\"}");
        assertFails("repeat the command", "end-transaction", Map.of("--all-decided", true, "--yes", true));
    }

    @Test
    void anEndWithWrongOptionsAsksNoBroker() {
        assertFails(
                "--topics needs topic names", "end-transaction", Map.of("--transaction", "(0,1)", "--topics", "100%"));
        assertFails("has the form (0,12)", "end-transaction", Map.of("--transaction", "(0,1),(0,2"));
        assertFails("has the form (0,12)", "end-transaction", Map.of("--transaction", ""));
        assertFails("either --commit or --abort", "end-transaction", Map.of("--transaction", "(0,1)", "--yes", true));
        assertFails("follows the evidence", "end-transaction", Map.of("--all-decided", true, "--abort", true));
        assertFails("follows the evidence", "end-transaction", Map.of("--all-decided", true, "--accept-loss", true));
        assertThat(broker.commands()).isEmpty();
    }

    @Test
    void withoutAConfirmationNothingEnds() throws Exception {
        broker.on("GET brokers", 200, TWO_BROKERS).on("POST brokers/a/ends", 200, """
                {"done": true, "transactions": [{"state": "open"}], "detail": {"ruling": {}, "previews": [{"broker": "a"}]}}
                """);

        assertThat(run("end-transaction", Map.of("--transaction", "(0,1)", "--commit", true)))
                .contains("Nothing was ended");
        assertThat(run("end-transaction", Map.of("--transaction", "(0,1)", "--topics", "", "--commit", true)))
                .contains("Nothing was ended");
        assertThat(new ObjectMapper()
                        .readTree(run("end-transaction", Map.of("--transaction", "(0,1)", "--json", true))))
                .hasToString("[{\"broker\":\"a\"}]");
        assertThat(broker.commands()).allMatch(request -> request.contains("\"confirmed\":false"));
    }

    @Test
    void aDiagnosisWrapsSentencesButNoCommand() throws Exception {
        width = 100;
        String words = "word ".repeat(40).strip();
        broker.on("GET diagnosis?topic=orders&subscription=a%26b", 200, """
                {"findings": [{"summary": "two\\nlines", "steps": [{"paragraphs": [{"text": "%1$s"}], "command": "run %1$s"}]}]}
                """.formatted(words));
        String printed = run("diagnose", Map.of("TOPIC", "orders", "--subscription", "a&b"));
        assertThat(printed).doesNotContain("two\nlines");
        assertThat(printed.lines().filter(line -> line.length() > 100)).containsExactly("      run " + words);
    }

    @Test
    void aDiagnosisFailsIfItIsIncomplete() {
        broker.on("GET diagnosis?topic=a&subscription=", 200, "{\"incomplete\": [\"Not examined: broker b.\"]}");
        assertFails("Not examined: broker b.", "diagnose", Map.of("TOPIC", "a"));
    }

    private void scriptForwarding() {
        broker.on("GET cluster", 200, "{\"state\":\"none\",\"broker\":\"a\"}");
    }

    @Test
    void aListContinuesOnEachBrokerAndNamesOneThatFails() throws Exception {
        scriptForwarding();
        broker.on("GET recoveries?scope=brokers", 200, page("{\"b\":\"1\"}", "{\"id\":\"9\",\"node\":\"a\"}"))
                .on("GET brokers/b/recoveries?after=1", 200, page("\"2\"", "{\"id\":\"2\"}"))
                .on("GET brokers/b/recoveries?after=2", 504, "{\"error\":\"too slow\"}");
        assertFails("broker b: too slow", "list", Map.of());

        broker.on("GET brokers/b/recoveries?after=2", 200, page("null", "{\"id\":\"3\"}"));
        assertThat(new ObjectMapper()
                        .readTree(run("list", Map.of("--json", true)))
                        .findValuesAsText("node"))
                .containsExactly("b", "b", "a");
    }

    @Test
    void aRetryWithoutATopicStaysOnOneBrokerUnlessWidened() throws Exception {
        scriptForwarding();
        broker.on("POST brokers/a/recoveries/retry", 200, "{\"retried\":1}")
                .on("POST recoveries/retry?scope=brokers", 200, "{\"retried\":2}");

        assertThat(run("retry", Map.of("--all-stopped", true))).contains("Retried: 1");
        assertThat(run("retry", Map.of("--all-stopped", true, "--all-brokers", true)))
                .contains("Retried: 2");
        assertFails("either --all-brokers", "list", Map.of("--broker", "a", "--all-brokers", true));
    }

    @Test
    void aMissingBrokerPreventsTheSkipOfAPartitionOnlyWithAllBrokers() throws Exception {
        scriptForwarding();
        broker.on(
                "GET recoveries?scope=brokers&topic=persistent%3A%2F%2Ft%2Fn%2Forders&phase=stopped",
                200, page("null, \"unresponsive\":[\"b\"]", "{\"id\":\"p\",\"node\":\"a\"}"));

        assertFails("broker b did not answer", "skip", Map.of("--topic", TOPIC, "--yes", true, "--all-brokers", true));
        assertThat(broker.commands()).isEmpty();

        broker.on("GET brokers/a/recoveries/p/preview", 200, "{\"preview\":\"x\"}")
                .on("POST brokers/a/recoveries/p/skip", 202, "{}");
        run("skip", Map.of("--topic", TOPIC, "--yes", true));
        assertThat(ends()).containsExactly("a skip");
    }

    @Test
    void aClusterOfAllBrokersAnswersAListItself() throws Exception {
        broker.on("GET cluster", 200, "{\"state\":\"joined\",\"broker\":\"a\",\"unresponsive\":[]}")
                .on("GET recoveries?scope=cluster", 200, page("null", recovery("orders", "billing", "stopped")));

        assertThat(run("list", Map.of())).contains("billing");
    }

    @Test
    void inAClusterAListAsksAllBrokersAndAChangeToleratesASilentMember() throws Exception {
        String silent = "null, \"unresponsive\":[\"b\"]";
        broker.on("GET cluster", 200, "{\"state\":\"joined\",\"broker\":\"a\",\"unresponsive\":[\"b\"]}")
                .on("GET recoveries?scope=brokers", 200, page(silent))
                .on("POST recoveries/retry?scope=cluster", 200, "{\"retried\":1,\"unresponsive\":[\"b\"]}")
                .on("GET recoveries?scope=cluster&phase=stopped", 200, page(silent, "{\"id\":\"p\"}"))
                .on("GET recoveries/p/preview", 200, "{\"preview\":\"x\"}")
                .on("POST recoveries/p/skip", 202, "{}");

        assertFails("broker b did not answer", "list", Map.of());
        assertThat(run("retry", Map.of("--all-stopped", true))).contains("Retried: 1");
        assertThat(run("skip", Map.of("--yes", true))).contains("continues without this data");
    }

    @Test
    void requestsThatReachAStockBrokerAreRepeated() throws Exception {
        String diagnosis = "GET diagnosis?topic=a&subscription=";
        scriptForwarding();
        broker.once("GET cluster", 404, "<html>")
                .once("GET version", 404, "<html>")
                .on("GET recoveries?scope=brokers", 200, page("null", recovery("orders", "billing", "stopped")))
                .once(diagnosis, 404, "<html>")
                .on(diagnosis, 200, "{}");

        assertThat(run("list", Map.of())).contains("billing");
        assertThat(run("diagnose", Map.of("TOPIC", "a"))).contains("Found nothing");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0.1.0-SNAPSHOT", "1.0.0", "1.10.0", "2.0.0"})
    void anOldBrokerIsRefusedBeforeAnyCommand(String release) {
        broker.on("GET version", 200, version(release));

        assertFails(TOO_OLD, "list", Map.of());
        assertFails(TOO_OLD, "diagnose", Map.of());
        assertFails(TOO_OLD, "find-hanging", Map.of());
        assertFails(TOO_OLD, "retry", Map.of("--all-stopped", true));
        assertFails(TOO_OLD, "skip", Map.of("--topic", TOPIC, "--yes", true));
        assertFails(TOO_OLD, "repair", Map.of("--bookies", "b1", "--yes", true));
        assertFails(TOO_OLD, "end-transaction", Map.of("--transaction", "(0,1)", "--commit", true, "--yes", true));
        assertThat(broker.commands()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"3.0.0", "3.1.0-rc.1", "10.0.0", "20.0.0", "unknown"})
    void otherReleasesAreAccepted(String release) throws Exception {
        broker.on("GET version", 200, version(release)).on("GET diagnosis/cluster", 200, "{}");

        assertThat(run("diagnose", Map.of())).contains("Found nothing");
    }

    @Test
    void aBrokerWithoutAVersionIsOldButATenantNeedsNone() throws Exception {
        broker.on("GET diagnosis?topic=a&subscription=", 200, "{}")
                .on("GET version", 404, "{\"error\":\"no such path\"}");
        assertFails(TOO_OLD, "diagnose", Map.of("TOPIC", "a"));

        broker.on("GET version", 403, "{\"error\":\"only for monitoring roles\"}");
        assertThat(run("diagnose", Map.of("TOPIC", "a"))).contains("Found nothing");
    }

    @Test
    void anOldBrokerBehindANewOneOrAProxyEndsNothing() {
        Map<String, Object> options = Map.of("--transaction", "(0,1)", "--commit", true, "--yes", true);
        broker.on("GET brokers", 200, TWO_BROKERS).on("GET brokers/a/version", 200, version("1.7.0"));
        assertFails(TOO_OLD, "end-transaction", options);
        assertThat(broker.commands()).isEmpty();

        broker.on("GET brokers/a/version", 200, version("3.0.0"))
                .on("POST brokers/a/ends", 404, "{\"error\": \"no such path\"}");
        assertFails("Nothing was ended, because a broker runs an earlier release", "end-transaction", options);
    }

    @Test
    void aBrokerWhoseVersionCannotBeForwardedIsNotCalledOld() throws Exception {
        String quiet = "{\"checkedAt\": \"now\"}";
        broker.on("GET brokers", 200, TWO_BROKERS)
                .on("GET brokers/a/version", 200, version("3.0.0"))
                .on("GET brokers/a/hanging/now", 200, quiet)
                .on("GET brokers/b/version", 502, "{\"error\":\"broker b does not have the plug-in\"}");
        assertFails("broker b does not have the plug-in", "find-hanging", Map.of());

        broker.on("GET hanging/now?broker=b", 200, quiet);
        assertThat(run("find-hanging", Map.of())).startsWith("No hanging transaction");
    }

    @Test
    void withoutARulingAFindingKeepsTheWarningsOfItsBroker() {
        broker.on("GET brokers", 200, "{\"brokers\":[\"a\"]}").on("GET brokers/a/hanging/now", 200, """
                {"checkedAt": "now", "count": 1, "transactions": [{"transaction": "(0,1)", "facts": ["acks_open"],
                 "warnings": ["Caution: Stop the clients."], "commandParts": {"decisions": ["abort"], "confirmed": true}}]}
                """);
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        assertThatThrownBy(() -> run("find-hanging", Map.of(), out)).hasMessageContaining("were not combined");
        assertThat(out.toString()).containsSubsequence("Caution: Stop the clients.", "'(0,1)' --abort --yes");
    }

    @Test
    void findHangingFollowsARedirectWhereABrokerCannotForward() throws Exception {
        broker.on("GET brokers", 200, "{\"brokers\":[\"b\"],\"broker\":\"a\"}")
                .on("GET brokers/b/hanging/now", 502, "{\"error\":\"broker b cannot be asked\"}");
        assertFails("broker b cannot be asked", "find-hanging", Map.of());

        broker.on("GET hanging/now?broker=b", 200, "{\"checkedAt\":\"now\"}");
        assertThat(run("find-hanging", Map.of())).startsWith("No hanging transaction");
    }

    @Test
    void aDiagnosisWithoutATopicIsAProbeOnRequest() throws Exception {
        broker.once("GET diagnosis/cluster", 200, "{\"findings\": [], \"checked\": [\"Examined 2 brokers.\"]}")
                .on("GET diagnosis/cluster", 200, "{\"findings\": [{\"summary\": \"1 bookie is down.\"}]}");

        assertThat(run("diagnose", Map.of("--fail-on-findings", true)))
                .contains("Found nothing wrong in what was examined:", "Examined 2 brokers.");
        assertThat(run("diagnose", Map.of())).contains("1 bookie is down.").doesNotContain("Found nothing");
        assertFails("Findings: 1", "diagnose", Map.of("--fail-on-findings", true));
        assertFails("Specify the topic", "diagnose", Map.of("--subscription", "s"));
    }

    @Test
    void aDiagnosisWithACheckThatCouldNotRunIsNoAllClear() {
        String partial = "{\"findings\": [], \"incomplete\": [\"Not examined: the bookies.\"]}";
        broker.on("GET diagnosis/cluster", 200, partial).on("GET diagnosis?topic=a&subscription=", 200, partial);

        for (Map<String, Object> options : List.<Map<String, Object>>of(Map.of(), Map.of("TOPIC", "a"))) {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            assertThatThrownBy(() -> run("diagnose", options, out)).hasMessageContaining("the bookies");
            assertThat(out.toString()).contains("is not known").doesNotContain("Found nothing");
        }
    }

    @Test
    void aRepairGivesNoAllClearAboveDamageThatStays() throws Exception {
        String report = """
                {"state": "%s", "logs": 3, "totals": [], "unrepaired": ["Ledger 7 stays damaged."], "problems": %s}
                """;
        String start = "POST brokers/a/repairs?bookies=b1&namespace=&confirmed=";
        broker.on("GET brokers", 200, TWO_BROKERS)
                .on("GET diagnosis/cluster", 200, "{\"findings\": []}")
                .on(start + false, 200, report.formatted("previewed", "[]"))
                .on(start + true, 200, report.formatted("incomplete", "[\"Ledger 7 stays damaged.\"]"));
        ByteArrayOutputStream out = new ByteArrayOutputStream();

        assertThat(run("repair", Map.of("--bookies", "b1")))
                .contains("stays damaged")
                .doesNotContain("Found no");
        assertThatThrownBy(() -> run("repair", Map.of("--bookies", "b1", "--yes", true), out))
                .hasMessageContaining("not complete");
        assertThat(out.toString())
                .startsWith("The repair is not complete")
                .containsSubsequence("stays damaged", "Examined 3 logs")
                .doesNotContain("Found no");
        assertFails("stays damaged", "repair", Map.of("--bookies", "b1", "--yes", true, "--json", true));
    }

    @Test
    void aPreviewHasATableOfCandidatesAndEveryConsequence() throws Exception {
        broker.on("GET brokers", 200, TWO_BROKERS)
                .on("POST brokers/a/repairs?bookies=b1&namespace=&confirmed=false", 200, """
                        {"state": "previewed", "consequences": [%s"The eleventh."], "candidates": [
                          {"topic": "t", "ledger": 13, "created": "then", "readableEntries": 30, "lostEntries": 0,
                           "lastMessage": "7:29", "compactedTo": "7:30", "inTopic": true, "choice": "use"},
                          {"topic": "t", "ledger": 14, "created": "later", "readableEntries": 1, "lostEntries": 2,
                           "lastMessage": null, "compactedTo": "9:1", "inTopic": false, "choice": "give_up"}]}
                        """.formatted(
                                "\"One.\", ".repeat(10)));

        assertThat(run("repair", Map.of("--bookies", "b1"))).contains("The eleventh.", """
                Compacted ledgers with the name of t:
                  LEDGER  CREATED  READABLE  LOST  LAST MESSAGE  COMPACTED TO  IN TOPIC  CHOICE
                  13      then     30        0     7:29          7:30          yes       use
                  14      later    1         2     -             9:1           no        give up
                """);
    }

    @Test
    void aRowOfLossesStaysOnOneLine() throws Exception {
        width = 100;
        String topic = "shop/live/" + "orders".repeat(10);
        String loss = """
                {"kind": "topic", "topic": "%s", "logs": 1, "entries": 7, "ends": 0, "cursors": 0, "schemas": 0, "compacted": 0}
                """.formatted(topic);
        broker.on("GET brokers", 200, TWO_BROKERS)
                .on(
                        "POST brokers/a/repairs?bookies=b1&namespace=&confirmed=false",
                        200,
                        "{\"state\": \"previewed\", \"totals\": [%1$s], \"losses\": [%1$s]}".formatted(loss));

        assertThat(run("repair", Map.of("--bookies", "b1")).lines())
                .anyMatch(line -> line.matches(" +1 +7 .* topic: " + topic));
    }

    @Test
    void aRepairBeginsWithItsConclusionAndWhatIsLeft() throws Exception {
        String quiet = "{\"checkedAt\": \"now\", \"count\": 0}";
        broker.on("GET brokers", 200, TWO_BROKERS)
                .on("POST brokers/a/repairs?bookies=b1&namespace=&confirmed=true", 200, """
                        {"state": "repaired", "logs": 3, "steps": ["Load 1 topic again."], "next": [{"paragraphs": [{"text": "Copy."}]}]}
                        """)
                .on("GET brokers/a/hanging/now", 200, quiet)
                .on("GET diagnosis/cluster", 200, """
                        {"findings": [{"cause": "bookies_down", "reason": "1 is down.", "steps": [{"paragraphs": [{"text": "Start them."}]}]},
                                      {"cause": "bookies_emptied", "reason": "1 is empty."},
                                      {"cause": "recovery_stopped", "reason": "1 has stopped."}],
                         "incomplete": ["Not examined: cursors."]}
                        """);
        Map<String, Object> options = Map.of("--bookies", "b1", "--yes", true);

        assertThat(run("repair", options))
                .startsWith("The repair is complete")
                .containsSubsequence("Left to you", "can cut", "Copy.", "is not known", "find-hanging", "1 is down.")
                .containsSubsequence("1 has stopped.", "Not examined: cursors.", "recovery diagnose", "Examined 3 logs")
                .doesNotContain("Start them");
        broker.on("GET brokers/b/hanging/now", 200, quiet);
        assertThat(run("repair", options)).doesNotContain("find-hanging");
        broker.on("GET brokers/b/hanging/now", 200, quiet.replace('0', '1'));
        assertThat(run("repair", options)).containsSubsequence("End the hanging transactions", "find-hanging");
        assertThat(run("repair", Map.of("--bookies", "b1", "--yes", true, "--json", true)))
                .startsWith("{")
                .contains("\"hanging\"", "\"diagnosis\"", "Load 1 topic again.")
                .doesNotContain("find-hanging");
    }

    @Test
    void aDiagnosisPrintsASharedStepOnceAndKeepsItsPlace() throws Exception {
        broker.on("GET diagnosis/cluster", 200, """
                {"findings": [{"steps": [%1$s]}, {"steps": [{"paragraphs": [{"text": "Stop it."}]}, %1$s, {"paragraphs": [{"text": "Copy."}]}]},
                              {"steps": [%2$s]}, {"steps": [%2$s]}]}
                """.formatted(
                        "{\"paragraphs\": [{\"text\": \"Preview.\"}], \"command\": \"repair b1\"}",
                        "{\"paragraphs\": [{\"text\": \"The steps above also apply here.\"}], \"reference\": true}"));

        assertThat(run("diagnose", Map.of()))
                .containsOnlyOnce("repair b1")
                .containsSubsequence("- [1] Preview.", "- Stop it.", "- Step [1] above.", "- Copy.")
                .doesNotContain("[2]");
    }

    private void scriptRulings() {
        String ruling = """
                {"advice": {}, "decision": "commit", "needsSearch": true, "abort": {"refusal": "the recorded decision is commit"}}
                """;
        broker.on("GET ruling?facts=commit_marker", 200, ruling)
                .on("GET ruling?facts=acks_open%2Ccommit_marker", 200, ruling);
        broker.on("GET brokers", 200, TWO_BROKERS);
    }

    private List<String> ends() {
        return broker.commands().stream()
                .map(request -> request.replaceFirst("POST brokers/(\\w+)/\\S*/(\\S+) .*", "$1 $2"))
                .filter(command -> !command.endsWith("preview"))
                .toList();
    }

    private void assertFails(String message, String command, Map<String, Object> options) {
        assertThatThrownBy(() -> run(command, options))
                .isInstanceOf(PulsarAdminException.class)
                .hasMessageContaining(message);
    }
}
