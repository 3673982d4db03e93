package io.ackrecovery.it;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ackrecovery.it.support.Accessibility;
import io.ackrecovery.it.support.BrokerCluster;
import io.ackrecovery.it.support.Browser;
import io.ackrecovery.it.support.Coordinators;
import io.ackrecovery.it.support.Dashboard;
import io.ackrecovery.it.support.HangingCases;
import io.ackrecovery.it.support.HangingResource;
import io.ackrecovery.it.support.RecoveryResource;
import io.ackrecovery.it.support.RunningBroker;
import io.ackrecovery.log.LogKind;
import io.ackrecovery.operations.advice.Caution;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.Transaction;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.apache.pulsar.common.naming.TopicName;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The dashboard ends transactions that hang or are in doubt. Each test ends all that it has left open. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
class TransactionsDashboardIT {

    private static final String NAMESPACE = "persistent://public/default/";
    private static final Duration HOUR = Duration.ofHours(1);
    private static final String CONFIRM = "dialog[open] .danger:enabled:not([hidden])";
    private static final String MESSAGE = "dialog[open] .message";

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static HangingCases cases;
    private static HangingResource api;
    private static Browser browser;
    private static Dashboard page;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        cluster = BrokerCluster.withoutGarbageCollection(1);
        broker = cluster.run(BrokerCluster.OURS, HangingResource::configure);
        cases = new HangingCases(broker);
        api = new HangingResource(broker);
        browser = Browser.start();
        page = new Dashboard(browser);
    }

    @AfterAll
    static void stop() throws Exception {
        if (browser != null) {
            browser.close();
            broker.close();
            cluster.close();
        }
    }

    @AfterEach
    void leave() {
        browser.open("about:blank");
        assertThat(browser.consoleMessages()).allMatch(line -> line.contains("Failed to load"));
    }

    @Test
    void aCommitInTheDialogOfATopicAlsoEndsItInItsCoordinator() throws Exception {
        String results = NAMESPACE + "results";
        Transaction transaction = cases.send(results, HOUR);
        cases.acknowledge(NAMESPACE + "inputs", transaction);
        loseAndSkipLedgerOf(results);
        RecoveryResource coordinator = loseAndSkipLedgerOfCoordinator();
        TxnID id = transaction.getTxnID();
        assertThat(coordinator.get().get("inDoubt").toString()).contains(id.toString());

        open("#search=results+buffer");
        page.openRow("results");
        page.click("#details " + button("Commit", id));
        page.click(CONFIRM);
        page.eventually(() -> assertThat(browser.text(MESSAGE)).containsPattern("is committed|has ended"));

        assertThat(coordinator.get().get("inDoubt").toString()).doesNotContain(id.toString());
        assertThat(delivered(results)).startsWith(0, 1);
        assertThat(delivered(NAMESPACE + "inputs")).containsExactly(1);
        screenshots("result");
        browser.back();
        page.await("#details", "Recovered partially");
        page.awaitNo("#details-doubt");
    }

    @Test
    void hangingTransactionsHaveTheirEndsAndLeaveTheTableWithinReach() throws Exception {
        List<TxnID> ids = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            Transaction transaction = cases.send(NAMESPACE + "orders" + i, HOUR);
            if (i % 2 == 0) {
                cases.acknowledge(NAMESPACE + "requests" + i, transaction);
            }
            ids.add(transaction.getTxnID());
        }
        loseAndSkipLedgerOfCoordinator();

        open("");
        page.await("#hanging", "5 hanging transactions", "Evidence", "orders4", "requests4");
        page.await("#health", "5 transactions hang");
        screenshots("list");
        assertThat(browser.text("body")).containsOnlyOnce(Caution.CLIENTS_MAY_RUN.line());
        for (TxnID id : ids) {
            page.await("#hanging " + button("Commit", id), "Commit");
            page.await("#hanging " + button("Abort", id), "Abort");
        }
        browser.show(390, 800, false);
        page.eventually(() -> assertThat(page.inView("#to-recoveries")).hasSize(1));
        browser.click("#to-recoveries");
        page.eventually(() -> assertThat(page.inView("#scroll .row")).isNotEmpty());
        page.awaitNo("#to-recoveries");
        browser.show(1280, 800, false);

        page.click(button("Abort", ids.get(0)));
        page.await(CONFIRM, "Abort transaction " + ids.get(0));
        browser.reload();
        page.await(CONFIRM, "Abort transaction " + ids.get(0));
        page.await("#transaction-dialog", "orders0", "requests0", "sent its first message", "hides its messages");
        screenshots("preview");
        page.click("#cancel-end");
        assertThat(api.look().get("count").asInt()).isEqualTo(5);

        for (TxnID id : ids) {
            boolean commits = ids.indexOf(id) < 2;
            page.click(button(commits ? "Commit" : "Abort", id));
            page.click(CONFIRM);
            page.await(MESSAGE, id + (commits ? " is committed" : " is aborted"));
            page.click("#cancel-end");
            page.awaitNo(button("Abort", id));
        }
        page.awaitNo("#hanging");
        assertThat(delivered(NAMESPACE + "orders0")).containsExactly(0, 1);
        assertThat(delivered(NAMESPACE + "requests0")).containsExactly(1);
        assertThat(delivered(NAMESPACE + "orders4")).containsExactly(1);
        assertThat(delivered(NAMESPACE + "requests4")).containsExactly(0, 1);
    }

    @Test
    void offersOnlyTheEndThatTheEvidenceAllowsAndSaysWhatIsLeft() throws Exception {
        String topic = NAMESPACE + "late";
        TxnID id = cases.acknowledgeAfterAbort(topic);
        api.awaitHanging(id);

        open("#dialog=transaction&step=commit&transaction=" + id);
        page.await(MESSAGE, "Cannot commit", "the recorded decision is abort");
        page.await("#transaction-step .consent", "although messages can be lost");
        assertThat(browser.text(CONFIRM)).isEmpty();
        page.await("#hanging " + button("Abort", id), "Abort");
        assertThat(browser.text("#hanging " + button("Commit", id))).isEmpty();

        page.click("#transaction-dialog " + button("Abort", id));
        page.await(CONFIRM, "Abort");
        page.intercept(
                "/ends",
                "(send) => window.failed ? send() : (window.failed = Response.json({error: 'the topic does not answer'}, {status: 503}))");
        page.click(CONFIRM);
        page.await(MESSAGE, "may have ended only in part", "the topic does not answer");
        page.await("#transaction-dialog", "late, subscription sub");

        page.click(CONFIRM);
        page.await(MESSAGE, id + " is aborted");
        assertThat(delivered(topic)).contains(1);
    }

    @Test
    void sendsNoEndWhosePreviewIsOutdated() throws Exception {
        TxnID id = cases.send(NAMESPACE + "contested", HOUR).getTxnID();
        loseAndSkipLedgerOfCoordinator();
        open("");
        page.click(button("Abort", id));
        page.await(CONFIRM, "Abort");

        assertThat(api.send(id, "commit")).startsWith("200");
        page.click(CONFIRM);

        page.await(MESSAGE, "Nothing was ended, because the preview has changed", "no longer open");
        assertThat(delivered(NAMESPACE + "contested")).containsExactly(0, 1);
    }

    /** The diagnosis is polled less often than the list, so it can be older. */
    @Test
    void anOlderDiagnosisGivesNoAllClearAboveAHangingTransaction() throws Exception {
        open("");
        page.intercept("search=false", "() => Response.json({findings: [], checked: ['Examined 1.'], incomplete: []})");
        page.await("#health", "Found nothing wrong");

        TxnID id = cases.acknowledgeAfterAbort(NAMESPACE + "unnoticed");
        page.await("#hanging", id.toString());

        assertThat(browser.text("#health")).doesNotContain("nothing wrong");
        assertThat(api.send(id, "abort")).startsWith("200");
        page.await("#health", "Found nothing wrong");
    }

    private static void loseAndSkipLedgerOf(String topic) throws Exception {
        broker.unload(topic);
        broker.client().produce(topic, 2, 1);
        long lost = broker.loaded(topic).getLastPosition().getLedgerId();
        broker.unload(topic);
        broker.client().produce(topic, 3, 1);
        broker.unload(topic);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        broker.broker().getAdminClient().topics().getSubscriptions(topic);
        skip(LogKind.bufferOf(TopicName.get(topic).getPersistenceNamingEncoding()));
    }

    private static RecoveryResource loseAndSkipLedgerOfCoordinator() throws Exception {
        Coordinators coordinators = Coordinators.of(broker.broker());
        coordinators.unload(0);
        coordinators.loadEventually(0);
        coordinators.begin(0);
        long lost = Collections.max(coordinators.ledgers(0));
        coordinators.unload(0);
        coordinators.loadEventually(0);
        broker.broker().getBookKeeperClient().deleteLedger(lost);
        coordinators.unload(0);
        coordinators.connect(0);
        RecoveryResource recovery = skip(Coordinators.log(0));
        coordinators.loadEventually(0);
        return recovery;
    }

    private static RecoveryResource skip(String log) throws Exception {
        RecoveryResource recovery = new RecoveryResource(broker, log);
        recovery.await("stopped");
        recovery.skip();
        recovery.awaitRecovered();
        return recovery;
    }

    private static List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private static String button(String end, TxnID transaction) {
        return "[aria-label=\"%s transaction %s\"]".formatted(end, transaction);
    }

    private static void open(String fragment) {
        browser.show(1280, 800, false);
        browser.open(broker.api() + "/" + fragment);
        page.await("#live", "live");
    }

    private static void screenshots(String name) throws Exception {
        for (int width : List.of(390, 1280)) {
            browser.show(width, 800, false);
            browser.screenshot(Path.of("target/screenshots/transactions-" + name + "-" + width + ".png"));
            assertThat(Accessibility.violations(browser)).isEmpty();
        }
    }
}
