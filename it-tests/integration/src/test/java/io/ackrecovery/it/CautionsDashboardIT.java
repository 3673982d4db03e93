package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.Pause;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Caution;
import io.ackrecovery.operations.hanging.Fact;
import io.ackrecovery.operations.hanging.Ruling;
import io.ackrecovery.operations.text.EndCommands;
import io.ackrecovery.store.record.TxnId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** The cautions on the dashboard, in a real browser. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class CautionsDashboardIT {

    private static final String TABLES = "../../tools/operations/src/test/resources/cautions/";
    private static final String NAMESPACE = "persistent://public/default/";
    private static final Duration HOUR = Duration.ofHours(1);

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static Browser browser;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        cluster = new BrokerCluster();
        broker = cluster.run(BrokerCluster.OURS, HangingResource::configure);
        browser = Browser.start();
        browser.show(1366, 768, false);
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
            broker.close();
            cluster.close();
        }
    }

    /** Only the list of transactions is made up. The page asks the real broker what follows from their facts. */
    @ParameterizedTest
    @CsvFileSource(files = TABLES + "ends.csv")
    void anEndFollowsItsCautions(String end, String names, String cautions) throws Exception {
        List<String> facts = List.of(names.split(" ", -1));
        Ruling ruling = Ruling.of(
                facts.stream().map(name -> Fact.named(name).orElseThrow()).collect(Collectors.toSet()));
        List<String> topics = List.of(NAMESPACE + "orders");
        List<Map<String, Object>> transactions = Stream.of(new TxnId(0, 900), new TxnId(0, 901))
                .map(id -> {
                    EndCommands ends = ruling.commandParts(id, topics, false);
                    return Map.<String, Object>of(
                            "transaction",
                            id.toString(),
                            "kind",
                            "overdue",
                            "ageInMillis",
                            0,
                            "facts",
                            facts,
                            "participants",
                            List.of(),
                            "commands",
                            ends.commands(),
                            "commandParts",
                            Map.of("decisions", ends.decisions(), "previews", ends.previews(), "topics", topics));
                })
                .toList();
        open();
        browser.script("""
                const real = fetch;
                const report = {count: 2, notKnown: [], transactions: %s};
                window.fetch = (url, options) => (/hanging/.test(url) ? Promise.resolve(Response.json(report)) : real(url, options));
                import("./assets/hanging.js").then((page) => new page.HangingTransactions({access: {headers: () => ({})}, connection: {}}, () => {}).poll());
                """.formatted(new ObjectMapper().writeValueAsString(transactions)));
        Pause.until(() -> {
            browser.script("document.querySelectorAll('#hanging details').forEach((each) => { each.open = true; })");
            return browser.text("#hanging").contains("'(0,901)'");
        });

        String shown = browser.text("#hanging");
        assertThat(cautions(shown.substring(0, shown.indexOf("pulsar-admin ack-recovery end-"))))
                .isEqualTo(withAllProviders(cautions));
        assertEachStepHasOneTransaction("#hanging");
        for (TxnId id : List.of(new TxnId(0, 900), new TxnId(0, 901))) {
            EndCommands ends = ruling.commandParts(id, topics, false);
            assertThat(shown.lines()).containsAll(ends.previews()).containsAll(ends.commands());
        }
    }

    @ParameterizedTest
    @CsvFileSource(files = TABLES + "losses.csv")
    void aSkipFollowsItsCautionsAndRepeatsThem(LogKind kind, String ofTable) throws Exception {
        String cautions = withAllProviders(ofTable);
        loseLedger(kind);
        open();
        Pause.until(() -> browser.text("#health").contains("has stopped"));
        browser.script("document.querySelectorAll('#health details').forEach((each) => { each.open = true; })");

        String finding = browser.text("#health details");
        assertThat(cautions(finding.substring(0, finding.indexOf("Preview the skip"))))
                .isEqualTo(cautions);

        Pause.until(() -> browser.text("#count").matches("[1-9].*"));
        browser.click("#health [aria-label^='Preview the skip']");
        Pause.until(() -> !browser.text("#preview-notes").isEmpty());
        assertThat(cautions(browser.text("#preview-notes"))).isEqualTo(cautions);

        browser.click("#consent");
        browser.click("#confirm-skip");
        Pause.until(() -> browser.text("#message").startsWith("Accepted"));
        assertThat(cautionsOfTheRecovery()).isEqualTo(cautions);
        Pause.until(() -> browser.text("#details-phase").contains("Recovered"));
        if (kind == LogKind.COORDINATOR) {
            assertDoubtsKeepTheirCautions();
        }
    }

    /** The tables are for a tool that does not know the broker's providers. This broker knows that it has all three. */
    private static String withAllProviders(String cautions) {
        return cautions.replaceAll("STOP_CLIENTS_IF_STOCK( NO_STOCK_BROKER)?", "CLIENTS_MAY_RUN")
                .replace(" STOP_SCALABLE_CLIENTS", "");
    }

    private static void assertDoubtsKeepTheirCautions() throws Exception {
        Pause.until(() -> browser.text("#details-doubt").contains("Commit"));
        browser.screenshot(Path.of("target/screenshots/cautions-after-skip.png"));
        assertThat(Accessibility.violations(browser)).isEmpty();

        // An operator who comes later has not seen the skip.
        open();
        Pause.until(() -> {
            browser.script("document.getElementById('scroll').scrollIntoView()");
            return browser.text("#scroll").contains("coordinator");
        });
        browser.script(
                "[...document.querySelectorAll('#scroll .row')].find((row) => row.innerText.includes('coordinator')).click()");
        Pause.until(() -> browser.text("#details-doubt").contains("Commit"));
        assertThat(cautionsOfTheRecovery()).isEqualTo("CLIENTS_MAY_RUN");

        browser.click("#details-doubt .transaction:last-child .actions button");
        Pause.until(() -> !browser.text("#confirm-end:enabled").isEmpty());
        assertThat(cautions(browser.text("#transaction-dialog"))).isEqualTo("CLIENTS_MAY_RUN");
        browser.click("#confirm-end");
        Pause.until(() -> browser.text("#transaction-message").contains("is committed"));
        assertThat(cautions(browser.text("#transaction-dialog"))).isEqualTo("CLIENTS_MAY_RUN");
    }

    @Test
    void theDiagnosisOfATopicGivesEachTransactionItsOwnCommands() throws Exception {
        String topic = NAMESPACE + "foreign";
        HangingCases cases = new HangingCases(broker);
        for (int i = 0; i < 2; i++) {
            Transaction transaction = cases.send(topic, HOUR);
            cases.failOver(transaction, 5, 0);
            broker.client().produce(topic, transaction, 2, 1);
        }
        open();
        browser.click("#diagnose");
        browser.type("#diagnose-topic", topic + "\n");
        Pause.until(() -> browser.text("#diagnose-result").contains("end-transaction"));
        browser.screenshot(Path.of("target/screenshots/cautions-diagnosis.png"));

        assertThat(browser.text("#diagnose-result"))
                .containsOnlyOnce(Caution.ASK_OTHER_CLUSTER.line())
                .containsSubsequence(Caution.ASK_OTHER_CLUSTER.line(), "--commit", "--abort", "--commit", "--abort");
        assertEachStepHasOneTransaction("#diagnose-result");
        assertThat(browser.text("#diagnose-result")).containsSubsequence("Commit …", "Abort …", "Commit …", "Abort …");
        assertThat(Accessibility.violations(browser)).isEmpty();
        broker.unload(topic);
    }

    @Test
    void aCheckThatCouldNotRunIsNoAllClear() throws Exception {
        open();
        browser.script("""
                const real = fetch;
                const diagnosis = {findings: [], checked: [], incomplete: ["Not examined: the bookies."]};
                const report = {count: 0, transactions: [], notKnown: [], notExamined: ["the doubts"]};
                window.fetch = (url, options) => (/diagnosis|hanging/.test(url)
                  ? Promise.resolve(Response.json(/hanging/.test(url) ? report : diagnosis)) : real(url, options));
                """);

        Pause.until(() -> browser.text("#health").matches("(?s)Whether anything is wrong.*the bookies.*")
                && browser.text("#hanging").matches("(?s)Whether transactions hang is not known.*the doubts.*"));
        browser.click("#diagnose");
        browser.type("#diagnose-topic", "any\n");
        Pause.until(() -> browser.text("#diagnose-result").contains("is not known"));
    }

    private static void loseLedger(LogKind kind) throws Exception {
        String topic = NAMESPACE + kind;
        switch (kind) {
            case PENDING_ACKS -> {
                broker.writeDamagedLog(topic);
                broker.unload(topic);
                broker.broker().getAdminClient().topics().getSubscriptions(topic);
            }
            case TRANSACTION_BUFFER -> {
                new HangingCases(broker).send(topic, HOUR);
                broker.unload(topic);
                broker.client().produce(topic, 1);
                long lost = broker.loaded(topic).getLastPosition().getLedgerId();
                broker.unload(topic);
                broker.client().produce(topic, 1);
                broker.unload(topic);
                broker.broker().getBookKeeperClient().deleteLedger(lost);
                broker.broker().getAdminClient().topics().getSubscriptions(topic);
            }
            case COORDINATOR -> {
                Coordinators coordinators = Coordinators.of(broker.broker());
                new HangingCases(broker).send(topic, HOUR);
                reload(coordinators);
                coordinators.begin(0);
                long lost = Collections.max(coordinators.ledgers(0));
                reload(coordinators);
                broker.broker().getBookKeeperClient().deleteLedger(lost);
                coordinators.unload(0);
                coordinators.connect(0);
                new RecoveryResource(broker, Coordinators.log(0)).await("stopped");
            }
        }
    }

    /** The coordinator then writes to a new ledger. */
    private static void reload(Coordinators coordinators) throws Exception {
        coordinators.unload(0);
        coordinators.loadEventually(0);
    }

    private static void open() {
        browser.open(broker.api() + "/");
        Pause.until(() -> browser.text("#live").equals("live"));
    }

    private static void assertEachStepHasOneTransaction(String section) {
        assertThat(browser.script("""
                        const steps = new Set([...document.querySelectorAll('%s .command')].map((each) => each.closest('ul')));
                        return [...steps].map((each) => new Set(each.innerText.match(/--transaction \\S+/g)).size)
                        """.formatted(section))).hasToString("[1,1]");
    }

    /** The dialog also has the cautions of its transactions. That of an earlier case has lost entries in its topic. */
    private static String cautionsOfTheRecovery() {
        return cautions(browser.text("#details").replace(Caution.CHECK_RESULTS.line(), ""));
    }

    private static String cautions(String text) {
        String unwrapped = text.replaceAll("\\s+", " ");
        return Stream.of(Caution.values())
                .filter(caution -> unwrapped.contains(caution.line()))
                .map(Caution::name)
                .collect(Collectors.joining(" "));
    }
}
