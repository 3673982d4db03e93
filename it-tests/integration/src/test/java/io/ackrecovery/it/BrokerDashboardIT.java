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
import io.ackrecovery.it.support.TransactionClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.apache.bookkeeper.client.api.LedgerMetadata;
import org.apache.bookkeeper.meta.LedgerManager;
import org.apache.pulsar.client.api.Consumer;
import org.apache.pulsar.client.api.transaction.TxnID;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Commands on the dashboard of a broker, and what they do for its clients. */
@Tag("long")
@Timeout(value = 4, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class BrokerDashboardIT {

    private static final String NAMESPACE = "persistent://public/default/";

    private static BrokerCluster cluster;
    private static RunningBroker broker;
    private static Browser browser;
    private static Dashboard page;

    @BeforeAll
    static void start() throws Exception {
        assumeTrue(Browser.isInstalled(), "chromium and chromium-driver are not installed");
        cluster = BrokerCluster.withoutGarbageCollection(1);
        broker = cluster.run(BrokerCluster.OURS, HangingResource::configure);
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

    /** Runs first, because the others leave transactions open. */
    @Test
    @Order(1)
    void aCoordinatorsPreviewThatFindsNoTransactionGivesNoAllClear() throws Exception {
        loseLedgerOfCoordinator();

        open("#search=coordinator");
        page.openRow("coordinator 0");
        page.click("#skip");
        page.await("#preview-title", "skip leaves out");
        assertThat(browser.text("#preview-transactions-title"))
                .isEqualTo("It is not known which transactions are affected");

        browser.click("#consent");
        page.click("#confirm-skip");
        page.await("#details-phase", "Recovered");

        browser.press(Dashboard.ESCAPE);
        page.click("#history");
        page.await(
                "#history-events", "transaction coordinator 0 on", "lost data skipped by", "Gap in entry ", ", sent ");
        assertThat(browser.text("#history-dialog")).doesNotContain("transaction_coordinator_assign");
        screenshots("history");
    }

    @Test
    void oneReloadRetriesBothSubscriptionsOfATopic() throws Exception {
        open("");
        page.eventually(() -> assertThat(browser.text("#health")).isNotEmpty());
        browser.script("getSelection().selectAllChildren(document.getElementById('health'))");

        String topic = NAMESPACE + "invoices";
        Map<Long, LedgerMetadata> saved = loseLedgerOfEach(topic, "first", "second");
        page.await("#health", "2 recoveries have stopped");
        page.click("#health li:first-child p button");
        page.await("#retry-title", "Retry 2 stopped");
        page.click("#cancel-retry");
        page.await("#retry-all", "Retry 2 stopped");
        page.click("#retry-all");
        page.await("#retry-dialog", "reloads its topic");

        for (Map.Entry<Long, LedgerMetadata> ledger : saved.entrySet()) {
            ledgerMetadata()
                    .createLedgerMetadata(ledger.getKey(), ledger.getValue())
                    .get();
        }
        // The second request arrives after the reload.
        page.intercept(
                "/retry",
                "(send) => (window.retries = (window.retries ?? 0) + 1) > 1 ? new Promise((go) => { window.release = go; }).then(send) : send()");
        page.click("#confirm-retry");
        page.awaitNo("#retry-all");
        browser.script("release()");
        page.await("#cancel-retry", "Done");
        assertThat(browser.text("#retry-message")).startsWith("2 recoveries retried.");
    }

    /** Stops the recoveries of these subscriptions, and returns the metadata that restores their ledgers. */
    private static Map<Long, LedgerMetadata> loseLedgerOfEach(String topic, String... subscriptions) throws Exception {
        Map<Long, LedgerMetadata> saved = new HashMap<>();
        for (String subscription : subscriptions) {
            try (Consumer<Integer> consumer = broker.client().subscribe(topic, subscription)) {
                broker.client().produce(topic, 40);
                TransactionClient.ack(consumer, broker.client().begin(), 35);
            }
            List<Long> ledgers = broker.ledgersOfLog(topic, subscription);
            long lost = ledgers.get(ledgers.size() / 2);
            saved.put(lost, ledgerMetadata().readLedgerMetadata(lost).get().getValue());
            broker.broker().getBookKeeperClient().deleteLedger(lost);
        }
        broker.unload(topic);
        broker.broker().getAdminClient().topics().getSubscriptions(topic);
        return saved;
    }

    private static LedgerManager ledgerMetadata() {
        return broker.broker().getBookKeeperClient().getLedgerManager();
    }

    @Test
    void aRetryAfterARestoreSucceedsAndEndsTheFinding() throws Exception {
        String topic = NAMESPACE + "payments";
        Map<Long, LedgerMetadata> saved = loseLedgerOfEach(topic, TransactionClient.SUBSCRIPTION);
        long lost = saved.keySet().iterator().next();

        open("");
        page.await("#health", "payments are blocked", "1 recovery has stopped");
        page.click("#diagnose");
        browser.type("#diagnose-topic", "payments\n");
        page.await("#diagnose-result", "ledger " + lost, "ack-recovery retry");
        screenshots("diagnosis");
        browser.reload();
        page.await("#diagnose-result", "ledger " + lost);
        assertThat(browser.script("return document.getElementById('diagnose-topic').value")
                        .asText())
                .isEqualTo("payments");
        page.await("#retry-all", "Retry 1 stopped");
        page.click("#diagnose-result [aria-label^='Preview the skip']");
        page.await("#preview-gap", "ledger " + lost);
        browser.press(Dashboard.ESCAPE);
        page.click("#diagnose-result [aria-label^='Retry']");
        page.await("#question", "Retry this recovery?", "reloads the topic");
        page.click("#confirm");
        page.await("#message", "The recovery has stopped again.");
        browser.back();
        page.await("#diagnose-result", "ledger " + lost);
        browser.back();
        page.awaitNo("#diagnose-dialog");

        page.openRow("Stopped");
        page.click("#retry");
        page.await("#message", "The recovery has stopped again.");
        screenshots("stopped");

        ledgerMetadata().createLedgerMetadata(lost, saved.get(lost)).get();
        page.click("#retry");
        page.await("#message", "The recovery has succeeded.");
        page.await("#details-history", "recovered after a failure");
        assertThat(browser.text("#details-phase")).isEqualTo("Recovered");
        assertThat(page.focused()).isEqualTo("message");
        page.eventually(() -> assertThat(browser.text("#health")).doesNotContain("has stopped"));
        browser.press(Dashboard.ESCAPE);
        page.click("#diagnose");
        page.await("#diagnose-status", topic);
        assertThat(browser.text("#diagnose-result")).isNotEmpty().doesNotContain("ledger " + lost);
        try (Consumer<Integer> consumer = broker.client().subscribe(topic)) {
            assertThat(TransactionClient.receive(consumer, 1).get(0).getValue()).isEqualTo(35);
        }
    }

    @Test
    void commitsAndAbortsTransactionsInDoubtOnlyAfterAPreview() throws Exception {
        HangingCases cases = new HangingCases(broker);
        TxnID committed =
                cases.send(NAMESPACE + "committed", Duration.ofHours(1)).getTxnID();
        TxnID aborted = cases.send(NAMESPACE + "aborted", Duration.ofHours(1)).getTxnID();
        loseLedgerOfCoordinator();

        open("#search=coordinator");
        page.openRow("coordinator 0");
        page.click("#skip");
        page.await("#preview-transactions", committed.toString(), aborted.toString());
        screenshots("coordinator");
        browser.click("#consent");
        page.click("#confirm-skip");

        page.click(button("Abort", committed));
        page.await("#transaction-step", "Abort it?", "hides its messages", "cannot be undone");
        page.click("#cancel-end");
        page.await(button("Commit", committed), "Commit");
        assertThat(page.focused()).isEqualTo("details-name");
        screenshots("doubts");

        page.click(button("Commit", committed));
        page.await("#confirm-end:enabled", "Commit");
        screenshots("commit");
        assertThat(page.inView("#transaction-dialog footer button"))
                .containsExactly("Commit transaction " + committed, "Cancel");
        page.click("#confirm-end");
        page.await("#transaction-message", committed + " is committed");
        page.click("#cancel-end");
        page.click(button("Abort", aborted));
        page.click("#confirm-end:enabled");
        page.await("#transaction-message", aborted + " is aborted");
        page.click("#cancel-end");
        page.await("#details-phase", "Recovered");
        assertThat(browser.text("#details-doubt")).doesNotContain(committed.toString(), aborted.toString());
        browser.press(Dashboard.ESCAPE);
        page.click("#history");
        page.await("#history-events", committed.toString(), aborted.toString());

        assertThat(delivered("committed")).containsExactly(0, 1);
        assertThat(delivered("aborted")).containsExactly(1);
    }

    private static void loseLedgerOfCoordinator() throws Exception {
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
        new RecoveryResource(broker, Coordinators.log(0)).await("stopped");
    }

    private static List<Integer> delivered(String topic) throws Exception {
        try (Consumer<Integer> consumer = broker.client().subscribe(NAMESPACE + topic)) {
            return broker.client().deliveredBeforeNext(consumer);
        }
    }

    private static String button(String end, TxnID transaction) {
        return "#details [aria-label='%s transaction %s']".formatted(end, transaction);
    }

    /** Without a slash at the end of the path. */
    private static void open(String fragment) {
        browser.show(1280, 800, false);
        browser.open(broker.api() + fragment);
        page.await("#live", "live");
    }

    private static void screenshots(String name) throws Exception {
        for (int width : List.of(390, 1280)) {
            browser.show(width, 800, false);
            browser.screenshot(Path.of("target/screenshots/broker-" + name + "-" + width + ".png"));
            assertThat(Accessibility.violations(browser)).isEmpty();
        }
    }
}
